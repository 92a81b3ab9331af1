import { TrunklineError, countText, vmsNamed } from "@trunkline/model";
import type { VmId } from "@trunkline/model";
import type { HandlersOf, HandlerContext } from "../call.ts";

export function storageHandlers({ plane }: HandlerContext): HandlersOf<"storage"> {
  return {
    "storage.pools": async ({ query, signal }) => ({
      status: 200,
      body: await plane.storage.pools(signal, query.fresh),
    }),
    "storage.disks": async ({ query: { vm, host, pool, fresh }, signal }) => {
      const { items, silent, readAt } = await plane.storage.disks(signal, fresh);
      const id = vm === undefined ? undefined : onlyVm(plane.cluster.snapshot().vms, vm);
      const wanted = items.filter(
        (disk) =>
          (id === undefined || disk.vm === id) &&
          (host === undefined || disk.host === host) &&
          (pool === undefined || disk.pool === pool),
      );
      return { status: 200, body: { items: wanted, silent, readAt } };
    },
    "storage.balance": async ({ signal }) => ({
      status: 200,
      body: await plane.storage.plan({ kind: "balance" }, signal),
    }),
    "storage.apply-balance": async ({ caller, signal, note }) => {
      const body = await plane.storage.carryOut({ kind: "balance" }, caller.actor, signal);
      note({ subject: countText(body.requested.length, "disk move") });
      return { status: 202, body };
    },
    "storage.drain": async ({ body: { host, pool, dryRun }, caller, signal, note }) => {
      const spec = { kind: "drain", host, pool } as const;
      note({ isDryRun: dryRun });
      if (dryRun) return { status: 200, body: await plane.storage.plan(spec, signal) };
      note({ subject: `${host}/${pool}` });
      return { status: 202, body: await plane.storage.carryOut(spec, caller.actor, signal) };
    },
    "storage.leftovers": async ({ signal }) => ({
      status: 200,
      body: { items: await plane.storage.leftovers(signal) },
    }),
    "storage.remove-leftover": async ({ params, caller, signal }) => {
      await plane.storage.removeLeftover(params.id, caller.actor, signal);
      return { status: 204, body: null };
    },
  };
}

function onlyVm(vms: readonly { readonly id: VmId; readonly name: string }[], typed: string): VmId {
  const [first, ...others] = new Set(vmsNamed(vms, typed).map(({ id }) => id));
  if (first === undefined) throw new TrunklineError("vm.unknown", `no host has a VM "${typed}"`);
  if (others.length > 0) throw new TrunklineError("vm.ambiguous", `several VMs are called "${typed}"`);
  return first;
}
