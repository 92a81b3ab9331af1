import { hostsWithSlots } from "@trunkline/scheduler";
import type { MoveRequest, Snapshot } from "@trunkline/model";
import type { MoveContext } from "./judged-move.ts";

type Move = Pick<MoveRequest, "vm" | "source" | "target"> & { readonly isQuiet: boolean };

/** Returns the snapshot with the number of concurrent migrations of each host. The queue and the plans both use it. */
export function withSlots(
  { world, policy }: Pick<MoveContext, "world" | "policy">,
  snapshot: Snapshot,
  moves: readonly Move[],
): Snapshot {
  const { pathRates } = world.knowledge;
  const users = moves.map((move) => ({ ...move, pathBps: pathRates.get(`${move.source} ${move.target}`) }));
  return {
    ...snapshot,
    inventory: { ...snapshot.inventory, hosts: hostsWithSlots(snapshot, users, policy.concurrent) },
  };
}
