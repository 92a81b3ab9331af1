/** Collects the work of all components by VM and host, and asks the pure functions what it means. Asks no host. */
import {
  evacuationTaskId,
  failoverTaskId,
  holdsMemory,
  isTaskOpen,
  openFailoverTask,
  openStandbyTask,
  taskId,
  taskOfBatch,
  taskOfEvacuation,
} from "@trunkline/model";
import type {
  CurrentTask,
  HostEntry,
  HostName,
  HostObservation,
  Snapshot,
  TaskRecord,
  UpdateRun,
  VmActivity,
  VmId,
  VmObservation,
  VmRestart,
} from "@trunkline/model";
import { currentCopy, hostActivity, vmActivity, withoutMigrationCopies } from "@trunkline/scheduler";
import type { VmFacts } from "@trunkline/scheduler";
import type { ActivityPlane, ActivityView } from "../plane/activity-plane.ts";
import type { CurrentIntents } from "./current-intents.ts";
import type { RunningBatches } from "./running-batches.ts";
import type { TaskLog } from "./task-log.ts";
import type { UnfinishedMoves } from "./unfinished-moves.ts";

export type DiskJob = NonNullable<VmFacts["diskMove"]> & { readonly vm: VmId; readonly host: HostName };

export interface ActivitiesOptions {
  /** Returns the snapshot without the copies that a failover has replaced. */
  readonly snapshot: () => Snapshot;
  readonly intents: CurrentIntents;
  readonly unfinished: UnfinishedMoves;
  readonly batches: RunningBatches;
  readonly taskLog: TaskLog;
  readonly diskJobs: () => readonly DiskJob[];
  /** Returns the VMs that running actions on many VMs have not finished. */
  readonly bulkVms: () => Iterable<readonly [VmId, CurrentTask]>;
  readonly updateRun: () => UpdateRun | undefined;
  readonly waitingRestart: (vm: VmId) => VmRestart | undefined;
  readonly isSwitching: (vm: VmId) => boolean;
  readonly isOwnVm: (vm: VmObservation) => boolean;
  readonly isOff: (host: HostName) => boolean;
  readonly canSleepAndWake: (host: HostName) => boolean;
}

export class Activities implements ActivityPlane {
  readonly #options: ActivitiesOptions;

  constructor(options: ActivitiesOptions) {
    this.#options = options;
  }

  now(): View {
    return new View(this.#options);
  }
}

/** Builds each index at its first use, because most requests need only one of them. */
class View implements ActivityView {
  readonly snapshot: Snapshot;
  readonly #options: ActivitiesOptions;
  readonly #moves: ReturnType<UnfinishedMoves["jobs"]>;
  readonly #diskJobs: ReadonlyMap<VmId, DiskJob>;
  #copies: ReadonlyMap<VmId, readonly VmObservation[]> | undefined;
  #planned: ReadonlyMap<VmId, CurrentTask> | undefined;
  #activeVms: ReadonlyMap<HostName, readonly VmObservation[]> | undefined;
  #vmTasks: ReadonlyMap<HostName, readonly { readonly task: CurrentTask }[]> | undefined;

  constructor(options: ActivitiesOptions) {
    this.#options = options;
    this.snapshot = options.snapshot();
    this.#moves = options.unfinished.jobs();
    this.#diskJobs = new Map(options.diskJobs().map((job) => [job.vm, job]));
  }

  vms(): readonly VmObservation[] {
    const running = [...this.#moves].filter(([, { phase }]) => phase === "running");
    return withoutMigrationCopies(this.snapshot.vms, new Map(running.map(([vm, { request }]) => [vm, request])));
  }

  copyOf(vm: VmId): VmObservation | undefined {
    this.#copies ??= copiesByVm(this.snapshot.vms);
    return currentCopy(this.#copies.get(vm) ?? [], this.#moves.get(vm)?.request);
  }

  ofVm(copy: VmObservation): VmActivity {
    this.#planned ??= new Map(this.#plannedVms());
    return vmActivity({ ...this.factsOf(this.copyOf(copy.id) ?? copy), planned: this.#planned.get(copy.id) });
  }

  hasTask({ id }: VmObservation): boolean {
    this.#planned ??= new Map(this.#plannedVms());
    const isMoving = this.#moves.has(id) || this.#diskJobs.has(id);
    return isMoving || this.#planned.has(id) || this.#options.waitingRestart(id) !== undefined;
  }

  /** Returns the facts that decide about the actions of a VM. */
  factsOf(vm: VmObservation): VmFacts {
    const { intents, waitingRestart, isSwitching, isOwnVm, isOff } = this.#options;
    const restart = waitingRestart(vm.id);
    const failure = restart && intents.failures.get(restart.from);
    return {
      vm,
      move: this.#moves.get(vm.id),
      diskMove: this.#diskJobs.get(vm.id),
      restart: failure && { ...restart, taskId: failoverTaskId(failure) },
      isSwitching: isSwitching(vm.id),
      isHostOff: isOff(vm.host),
      isOwn: isOwnVm(vm),
    };
  }

  ofHost(host: HostObservation): HostEntry {
    const { intents, updateRun, canSleepAndWake } = this.#options;
    const { name, figures } = host;
    this.#activeVms ??= Map.groupBy(this.snapshot.vms.filter(holdsMemory), (vm) => vm.host);
    this.#vmTasks ??= Map.groupBy(this.#tasksOfVms(), (entry) => entry.host);
    const activity = hostActivity({
      host,
      evacuation: intents.evacuations.get(name),
      run: updateRun(),
      tasks: this.#tasksOn(name),
      vmTasks: (this.#vmTasks.get(name) ?? []).map(({ task }) => task),
      activeVms: (this.#activeVms.get(name) ?? []).map((vm) => vm.name),
      canSleepAndWake: host.manager === undefined && canSleepAndWake(name),
    });
    // The last reading of a host that is off is no load.
    const isOff = activity.state === "standby" && figures !== null;
    return { ...host, activity, ...(isOff && { figures: { ...figures, cpuUsedRatio: null } }) };
  }

  #tasksOn(host: HostName): readonly TaskRecord[] {
    const { intents, batches, taskLog } = this.#options;
    const { takenAt } = this.snapshot;
    const evacuation = intents.evacuations.get(host);
    const returns = [...batches.values()].filter(({ returnsTo }) => returnsTo === host);
    const tasks = [
      openFailoverTask(intents.failures.get(host), intents.restarts.all()),
      openStandbyTask(intents.standbys.get(host)),
      evacuation && taskOfEvacuation(evacuation, takenAt),
      ...returns.map((batch) => taskOfBatch(batch, takenAt)),
      ...taskLog.openOf("lease").filter(({ object }) => object?.id === host),
    ];
    return tasks.filter((task) => task !== undefined).filter(isTaskOpen);
  }

  *#tasksOfVms(): Iterable<{ readonly host: HostName; readonly task: CurrentTask }> {
    for (const id of new Set([...this.#moves.keys(), ...this.#diskJobs.keys()])) {
      const vm = this.copyOf(id);
      const own = vm && vmActivity(this.factsOf(vm)).task;
      if (vm === undefined || own === null || own === undefined) continue;
      const task = { ...own, text: `${vm.name}: ${own.text}` };
      const move = this.#moves.get(id)?.request;
      for (const host of move === undefined ? [vm.host] : [move.source, move.target]) yield { host, task };
    }
  }

  *#plannedVms(): Iterable<readonly [VmId, CurrentTask]> {
    const { intents, batches, bulkVms } = this.#options;
    const planned = { label: "Migration planned", isWaiting: true, progress: null } as const;
    yield* bulkVms();
    for (const { id, steps } of batches.values())
      for (const { vm, state, source, target } of steps) {
        const text = `Waiting to migrate from ${source} to ${target ?? "another host"}`;
        if (state === "waiting") yield [vm, { ...planned, id: taskId("batch", id), kind: "batch", text, why: null }];
      }
    for (const evacuation of intents.evacuations.all()) {
      const task = { ...planned, id: evacuationTaskId(evacuation), kind: "evacuation" } as const;
      const text = `Waiting to leave ${evacuation.host}, which is being evacuated`;
      for (const { vm, state, why } of evacuation.state === "running" ? evacuation.vms : [])
        if (state === "waiting") yield [vm, { ...task, text, why }];
    }
  }
}

/** A snapshot never changes, so all requests share its index. */
const copiesOfSnapshots = new WeakMap<Snapshot["vms"], ReadonlyMap<VmId, readonly VmObservation[]>>();

const copiesByVm = (vms: Snapshot["vms"]): ReadonlyMap<VmId, readonly VmObservation[]> =>
  copiesOfSnapshots.getOrInsertComputed(vms, () => Map.groupBy(vms, ({ id }) => id));
