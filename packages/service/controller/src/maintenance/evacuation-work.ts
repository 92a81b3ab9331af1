import { isDiskMoveOver } from "@trunkline/migration";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { EvacuatedVm, Evacuation, HostName, MoveId, Snapshot, VmId } from "@trunkline/model";
import type { JournalDiskMove, ServiceLog, Store, World } from "@trunkline/ports";
import type { EvacuationDiskMove, EvacuationMove, KnownVerdicts, OtherWork, WantedMove } from "@trunkline/scheduler";
import type { DiskMovePlane } from "../plane/disk-move-plane.ts";
import type { VmPlane } from "../plane/vm-plane.ts";

const limits = {
  requestMs: 30_000,
  /**
   * Interval at which shutdowns and starts are repeated. Guests may ignore the first request to shut down, and a host
   * may need time before a start.
   */
  repeatMs: 30_000,
  starts: 3,
  shutdownMs: 300_000,
} as const;

export interface EvacuationWorkOptions {
  readonly world: World;
  readonly store: Store;
  readonly log: ServiceLog;
  readonly requestDiskMove: DiskMovePlane["request"];
  readonly diskMoveOf: (vm: VmId) => JournalDiskMove | undefined;
  readonly power: VmPlane["power"];
  /** Aborted when the controller stops. */
  readonly stopSignal: AbortSignal;
}

export class EvacuationWork {
  readonly #options: EvacuationWorkOptions;
  readonly #requestedMs = new Map<VmId, number>();
  readonly #failures = new Map<VmId, readonly string[]>();
  /** Facts on which the known verdicts about a VM are based. */
  readonly #basis = new Map<VmId, string>();
  /** The ended work of each host's evacuation at its last step. */
  readonly #ended = new Map<HostName, ReadonlySet<MoveId>>();

  constructor(options: EvacuationWorkOptions) {
    this.#options = options;
  }

  async of({ vms }: Evacuation): Promise<OtherWork> {
    const moves = await Promise.all(vms.map(async (entry) => await this.#diskMoveOf(entry)));
    const failed = [...this.#failures].flatMap(([vm, why]): readonly (readonly [VmId, string])[] =>
      why.length < limits.starts ? [] : [[vm, why.at(-1) ?? ""]],
    );
    return { diskMoves: moves.flatMap((move) => move ?? []), failedStarts: new Map(failed) };
  }

  async #diskMoveOf({ vm, diskMove }: EvacuatedVm): Promise<EvacuationDiskMove | undefined> {
    const open = this.#options.diskMoveOf(vm);
    if (open !== undefined) return { id: open.request.id, vm, end: null };
    if (diskMove === undefined) return undefined;
    const move = await this.#options.store.disks.findMove(diskMove);
    if (move === undefined)
      return { id: diskMove, vm, end: { isCompleted: false, why: "its disk move has no record" } };
    if (!isDiskMoveOver(move.state)) return { id: diskMove, vm, end: null };
    const { phase } = move.state;
    const why = move.report?.failure?.message ?? `the move of its disk was ${phase}`;
    return { id: diskMove, vm, end: { isCompleted: phase === "completed", why } };
  }

  /**
   * Verdicts about a VM are outdated when it was shut down, or when its disks have moved. Those that claim room in a
   * storage pool are also outdated when another copy has ended, and are kept while the VM's own copy holds the claims.
   * @param work the migrations and disk moves that the evacuation knows.
   */
  forgetChanged(
    known: KnownVerdicts,
    { host, vms }: Evacuation,
    snapshot: Snapshot,
    work: readonly (EvacuationMove | EvacuationDiskMove)[],
  ): void {
    const claiming = new Set([...known.all()].flatMap(({ vm, verdict }) => (verdict.claims === undefined ? [] : [vm])));
    const open = work.filter(({ end }) => end === null);
    const hasEnded = work.some(({ id, end }) => end !== null && this.#ended.get(host)?.has(id) !== true);
    this.#ended.set(host, new Set(work.flatMap(({ id, end }) => (end === null ? [] : [id]))));
    const entries = new Map(vms.map((entry) => [entry.vm, entry]));
    for (const { id, power, host: place } of snapshot.vms) {
      if (place !== host) continue;
      if (claiming.has(id) && open.some(({ vm }) => vm === id)) continue;
      if (claiming.has(id) && hasEnded) known.forget(id);
      const { diskMove, keepsDisks } = entries.get(id) ?? {};
      const basis = [power, diskMove, keepsDisks].join(" ");
      if (this.#basis.has(id) && this.#basis.get(id) !== basis) known.forget(id);
      this.#basis.set(id, basis);
    }
  }

  /** @returns what changes in the VM's entry. After a failure, the disks are copied with the VM. */
  async moveDisks({ vm, diskMoves = [] }: WantedMove, actor: string, parent: string): Promise<Partial<EvacuatedVm>> {
    const moves: MoveId[] = [];
    try {
      for (const { disk, pool } of diskMoves) {
        const spec = { vm, disk, to: pool, pause: true, priority: 0, parent, origin: "evacuation" } as const;
        moves.push((await this.#options.requestDiskMove(spec, actor, this.#deadline())).request.id);
      }
      return { diskMove: moves.at(-1), diskMoves: moves };
    } catch (error) {
      if (!(error instanceof TrunklineError) || error.code === "store.failed") throw error;
      return { diskMove: moves.at(-1), diskMoves: moves, keepsDisks: true, why: error.message };
    }
  }

  async shutDown({ vm, name }: WantedMove, actor: string): Promise<void> {
    if (!this.#isDue(vm)) return;
    await this.#options.power(vm, { action: "shutdown" }, actor, this.#deadline()).catch((error: unknown) => {
      this.#options.log.warn(`could not shut down ${name}: ${messageOf(error)}`, { vm });
    });
  }

  async start({ vm, name, target }: WantedMove, actor: string): Promise<void> {
    if (!this.#isDue(vm)) return;
    try {
      await this.#options.power(vm, { action: "start", host: target }, actor, this.#deadline());
      this.#failures.delete(vm);
    } catch (error) {
      const why = messageOf(error);
      this.#failures.set(vm, [...(this.#failures.get(vm) ?? []), why]);
      this.#options.log.warn(`could not start ${name} on ${target}: ${why}`, { vm, host: target });
    }
  }

  startLeft({ vms }: Evacuation, actor: string): void {
    for (const entry of vms)
      if (entry.shutDownAt !== undefined && entry.startedAgain === undefined) void this.#startWhenOff(entry, actor);
  }

  async #startWhenOff({ vm, name }: EvacuatedVm, actor: string): Promise<void> {
    const { world, power, log, stopSignal } = this.#options;
    const endMs = world.clock.nowMs() + limits.shutdownMs;
    while (!stopSignal.aborted)
      try {
        await power(vm, { action: "start" }, actor, this.#deadline());
        return;
      } catch (error) {
        // The guest may still be shutting down.
        if (world.clock.nowMs() < endMs) await world.clock.sleep(limits.repeatMs, stopSignal).catch(() => undefined);
        else {
          const isRunning = error instanceof TrunklineError && error.code === "vm.running";
          if (!isRunning)
            log.warn(`${name} was shut down for maintenance and does not start: ${messageOf(error)}`, { vm });
          return;
        }
      }
  }

  #isDue(vm: VmId): boolean {
    const nowMs = this.#options.world.clock.nowMs();
    if (nowMs - (this.#requestedMs.get(vm) ?? -Infinity) < limits.repeatMs) return false;
    this.#requestedMs.set(vm, nowMs);
    return true;
  }

  #deadline(): AbortSignal {
    return this.#options.world.clock.deadline(limits.requestMs);
  }
}
