import { isIP } from "node:net";
import type { SearchHit, VmObservation } from "@trunkline/model";
import type { HandlersOf, HandlerContext } from "../call.ts";
import { findAnything } from "../find-anything.ts";

const limits = {
  /** Timeout of the search for a guest by address, including the ping that fills neighbour tables. */
  addressSearchMs: 8_000,
  addressSearchedMs: 30_000,
} as const;

export function searchHandlers({ plane, clock }: HandlerContext): HandlersOf<"search"> {
  /** Start times of searches by address. Limits repeated searches while the user types. */
  const lookedUp = new Map<string, number>();
  const lookUp = async (address: string): Promise<void> => {
    const nowMs = clock.nowMs();
    for (const [one, atMs] of lookedUp) if (nowMs - atMs >= limits.addressSearchedMs) lookedUp.delete(one);
    if (lookedUp.has(address)) return;
    lookedUp.set(address, nowMs);
    // After an error, the address stays unknown.
    await plane.vms.lookUpAddress(address, clock.deadline(limits.addressSearchMs)).catch(() => undefined);
  };
  return {
    "search.find": async ({ query: { text, limit }, signal }) => {
      // Without the network, the search still finds hosts and VMs.
      const fabric = (await plane.fabric.current(signal).catch(() => undefined))?.fabric ?? null;
      const find = (view = plane.activities.now()): readonly SearchHit[] =>
        findAnything(
          {
            snapshot: { ...view.snapshot, vms: view.vms() },
            taskOf: (vm) => view.ofVm(vm).task,
            addresses: plane.vms.addresses(),
            fabric,
            pools: plane.storage.observed().pools,
          },
          text,
          limit,
        );
      const items = find();
      const address = text.trim().toLowerCase();
      if (items.length > 0 || isIP(address) === 0) return { status: 200, body: { items } };
      await lookUp(address);
      const found = find();
      if (found.length > 0) return { status: 200, body: { items: found } };
      const known = plane.vms.addresses();
      const isUnknown = ({ id, power }: VmObservation): boolean =>
        power === "running" && (known.get(id) ?? []).length === 0;
      return {
        status: 200,
        body: { items: [], withoutAddress: plane.cluster.snapshot().vms.filter(isUnknown).length },
      };
    },
  };
}
