import type { CopyNeeds } from "@trunkline/migration";
import { TrunklineError, isBlocked } from "@trunkline/model";
import type { HostName, PlannedMove, VmObservation } from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import { judgeDiskMove } from "./disk-move-judge.ts";
import type { DiskMoveContext } from "./disk-move-judge.ts";
import { poolsOn, sameFoldersOn, withProofs } from "./inspect-pools.ts";
import type { HostPool } from "./inspect-pools.ts";

export interface SharedPlaces {
  readonly diskMoves: NonNullable<PlannedMove["diskMoves"]>;
  readonly needs: readonly CopyNeeds[];
  readonly totalMs: number;
}

/**
 * Finds storage pools of the VM's host that the target shares, and that can take these disks.
 * @returns undefined if a disk has no such place.
 */
export async function findSharedPlaces(
  context: DiskMoveContext & { readonly store: Pick<Store, "definitions"> },
  vm: VmObservation,
  disks: readonly string[],
  target: HostName,
  signal: AbortSignal,
): Promise<SharedPlaces | undefined> {
  const pools = await sharedPools(context, vm.host, target, signal);
  const diskMoves: SharedPlaces["diskMoves"][number][] = [];
  const needs: CopyNeeds[] = [];
  let totalMs = 0;
  for (const disk of disks) {
    const found = await firstPlace(context, vm, disk, pools, signal);
    if (found === undefined) return undefined;
    diskMoves.push(found.move);
    needs.push(found.needs);
    totalMs += found.totalMs;
  }
  return { diskMoves, needs, totalMs };
}

/** The pool with the most free space is the first. */
async function sharedPools(
  { world, store }: DiskMoveContext & { readonly store: Pick<Store, "definitions"> },
  host: HostName,
  target: HostName,
  signal: AbortSignal,
): Promise<readonly HostPool[]> {
  const own = (await poolsOn(world, host, signal)).filter(({ isActive, path }) => isActive && path !== undefined);
  const [there, proofs] = await Promise.all([
    sameFoldersOn(world, target, own, signal),
    store.definitions.folderProofs(),
  ]);
  const folders = new Set(withProofs(there, proofs).map(({ folder }) => folder));
  return withProofs(own, proofs)
    .filter(({ folder }) => folders.has(folder))
    .toSorted((one, other) => (other.freeBytes ?? 0) - (one.freeBytes ?? 0));
}

async function firstPlace(
  context: DiskMoveContext,
  vm: VmObservation,
  disk: string,
  pools: readonly HostPool[],
  signal: AbortSignal,
): Promise<
  { readonly move: SharedPlaces["diskMoves"][number]; readonly needs: CopyNeeds; readonly totalMs: number } | undefined
> {
  for (const { name: pool } of pools)
    try {
      const { checks, plan, predicted, room } = await judgeDiskMove(
        context,
        vm,
        { disk, to: pool, by: "preview" },
        signal,
      );
      if (isBlocked(checks) || room === null) continue;
      const { neededBytes: bytes, availableBytes } = room;
      const needs = { pool, fileSystem: `pool ${pool}`, availableBytes, places: [plan.to], bytes };
      return { move: { disk, pool, bytes: plan.allocatedBytes }, needs, totalMs: predicted.totalMs };
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof TrunklineError)) throw error;
    }
  return undefined;
}
