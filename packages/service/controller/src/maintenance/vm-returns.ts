/** Moves VMs back to a host after its maintenance or failure. The batch has the checks and the queue of every other migration. */
import { returnableVms } from "@trunkline/scheduler";
import { TrunklineError, commandLine } from "@trunkline/model";
import type { AwayVm, AwayVms, Batch, HostName, MaintenanceVms, MovedDisk, PlanProgress } from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import type { Store, World } from "@trunkline/ports";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import type { BatchCause, BatchController } from "../moves/batch-controller.ts";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";
import type { RunningBatches } from "../state/running-batches.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { planProgress, vmsOfBatch, vmsOfEvacuation } from "./plan-progress.ts";
import type { PlannedVm } from "./plan-progress.ts";

const limits = {
  /** Disk moves of a VM that are searched for a later one of the same disk. */
  laterMoves: 50,
  /** Maximum time that a return waits for VMs which are still leaving the host. The API must answer within 240 s. */
  leavingMs: 180_000,
  leavingPollMs: 500,
} as const;

export interface VmReturnsOptions {
  readonly store: Store;
  readonly world: World;
  readonly intents: CurrentIntents;
  readonly cluster: ClusterView;
  readonly batches: RunningBatches;
  readonly batchRequests: BatchController;
  readonly unfinished: UnfinishedMoves;
}

/** Omits the VMs that the batch has brought back, so that another return does not undo their later migrations. */
function withoutReturned(away: AwayVms | undefined, batch: Batch | null | undefined): AwayVms | undefined {
  const returned = new Set(batch?.steps.flatMap(({ vm, state }) => (state === "moved" ? [vm] : [])));
  return away && { ...away, vms: away.vms.filter(({ vm }) => !returned.has(vm)) };
}

export class VmReturns {
  readonly #options: VmReturnsOptions;

  constructor(options: VmReturnsOptions) {
    this.#options = options;
  }

  async show(host: HostName): Promise<MaintenanceVms> {
    const { intents, cluster, world } = this.#options;
    const returning = (await this.#batchOf(host)) ?? null;
    const evacuation = intents.evacuations.get(host);
    const progress =
      evacuation?.state === "running"
        ? this.#progress(vmsOfEvacuation(evacuation), evacuation.requestedAt)
        : returning?.state === "running"
          ? this.#progress(vmsOfBatch(returning), returning.requestedAt)
          : null;
    const away = returnableVms(
      withoutReturned(intents.away.get(host), returning),
      cluster.snapshot(),
      world.clock.timestamp(),
    );
    const disks = await Promise.all((intents.away.get(host)?.vms ?? []).map(async (vm) => await this.#movedDisks(vm)));
    return { progress, away, returning, movedDisks: disks.flat() };
  }

  /** Returns the VMs that can return to each host which is back after a failover. */
  afterFailovers(): ReadonlyMap<HostName, readonly AwayVm[]> {
    const { intents, cluster, world, batches } = this.#options;
    const snapshot = cluster.snapshot();
    const isBack = (host: HostName): boolean =>
      snapshot.hosts.some(
        ({ name, reach, holds = [] }) => name === host && reach.kind === "up" && holds.length === 0,
      ) &&
      intents.failures.get(host) === undefined &&
      ![...batches.values()].some(({ returnsTo }) => returnsTo === host);
    const open = intents.away
      .all()
      .filter(({ host, failover, batch }) => failover !== undefined && batch === undefined && isBack(host));
    const found = open.map((away) => [away.host, returnableVms(away, snapshot, world.clock.timestamp())] as const);
    return new Map(found.filter(([, vms]) => vms.length > 0));
  }

  async #movedDisks({ vm, name, diskMoves = [] }: AwayVm): Promise<readonly MovedDisk[]> {
    if (diskMoves.length === 0) return [];
    const { disks } = this.#options.store;
    const later = await disks.pageMoves({ vm, isOver: true, limit: limits.laterMoves });
    const completed = later.filter(({ state }) => state.phase === "completed");
    return diskMoves.flatMap((id) => {
      const move = completed.find(({ request }) => request.id === id);
      if (move === undefined) return [];
      const { disk, plan } = move.request;
      const isNewest = completed.find(({ request }) => request.disk === disk) === move;
      const [from, to] = [plan.from.pool ?? plan.from.path, plan.to.pool ?? plan.to.path];
      return isNewest ? [{ vm, name, disk, from, to }] : [];
    });
  }

  /** Returns a running batch again. null: no VM can return. @throws host.in-maintenance, batch.refused, vm.busy. */
  async begin(host: HostName, actor: string, signal: AbortSignal, cause: BatchCause = {}): Promise<Batch | null> {
    const { intents, cluster, batchRequests, world } = this.#options;
    intents.refuseArrival(host);
    await this.#waitForLeavingVms(host, signal);
    const current = await this.#batchOf(host);
    if (current?.state === "running") return current;
    await cluster.observe(signal);
    const vms = returnableVms(
      withoutReturned(intents.away.get(host), current),
      cluster.snapshot(),
      world.clock.timestamp(),
    );
    if (vms.length === 0) return null;
    const moves = vms.map(({ vm }) => ({ vm, target: host, after: [] }));
    const batch = await batchRequests.request(
      { moves, onFailure: "continue", options: { ...defaultMoveOptions, allowOffline: true }, copiesDisks: true },
      actor,
      signal,
      { ...cause, returnsTo: host },
    );
    await intents.hosts.change(host, (record) => {
      const away = withoutReturned(record.away, current);
      return away === undefined ? record : { ...record, away: { ...away, batch: batch.id } };
    });
    return batch;
  }

  /** The migrations of an evacuation that were running when maintenance ended still finish. */
  async #waitForLeavingVms(host: HostName, signal: AbortSignal): Promise<void> {
    const { intents, unfinished, world } = this.#options;
    const away = new Set(intents.away.get(host)?.vms.map(({ vm }) => vm));
    const endMs = world.clock.nowMs() + limits.leavingMs;
    for (;;) {
      const move = unfinished.all().find(({ vm, source }) => source === host && away.has(vm));
      if (move === undefined) return;
      if (world.clock.nowMs() >= endMs) {
        const again = commandLine`trunkline host maintenance exit ${host} --return`;
        const why = `${move.vmName} is still being migrated to ${move.target}. When this has ended, run: ${again}`;
        throw new TrunklineError("vm.busy", why);
      }
      await world.clock.sleep(limits.leavingPollMs, signal);
    }
  }

  /** Call this when the host enters maintenance again. */
  async cancel(host: HostName, actor: string): Promise<void> {
    const batch = await this.#batchOf(host);
    if (batch?.state === "running") await this.#options.batchRequests.cancel(batch.id, actor);
    // The end of this maintenance forgets the batch, but keeps the VMs that have not returned yet.
    if (batch !== undefined)
      await this.#options.intents.hosts.change(host, (record) => ({
        ...record,
        away: withoutReturned(record.away, batch),
      }));
  }

  async #batchOf(host: HostName): Promise<Batch | undefined> {
    const { intents, batches, store } = this.#options;
    // A controller can die after it has stored the batch, and before it has named the batch in the host's record.
    const running = [...batches.values()].find(({ returnsTo }) => returnsTo === host);
    if (running !== undefined) return running;
    const id = intents.away.get(host)?.batch;
    return id === undefined ? undefined : (batches.get(id) ?? (await store.intents.findBatch(id)));
  }

  #progress(vms: readonly PlannedVm[], startedAt: string): PlanProgress {
    const { unfinished, cluster, world } = this.#options;
    return planProgress({
      vms,
      snapshot: cluster.snapshot(),
      progressOf: (move) => unfinished.running.get(move)?.progress ?? null,
      elapsedMs: msSince(world.clock, startedAt),
    });
  }
}
