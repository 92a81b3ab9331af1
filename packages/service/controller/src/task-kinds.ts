/** The kinds of tasks: where the records of each kind are, and how a task of this kind is cancelled. */
import {
  batchId,
  evacuationTaskId,
  hostName,
  moveId,
  openFailoverTask,
  openStandbyTask,
  taskId,
  taskKey,
  taskOfBatch,
  taskOfBulk,
  taskOfDiskMove,
  taskOfEvacuation,
  taskOfMove,
  taskOfUpdate,
  withReason,
  copiedRatio,
} from "@trunkline/model";
import type { HostName, MoveId, TaskRecord, UpdateRun, WaitReason } from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import type { Parts } from "./components.ts";
import type { DiskMovePlane } from "./plane/disk-move-plane.ts";
import type { MovePlane } from "./plane/control-plane.ts";
import type { TaskKind, TaskKinds, UnfinishedTask } from "./tasks/tasks.ts";

export interface KindParts extends Pick<
  Parts,
  | "intents"
  | "queue"
  | "diskQueue"
  | "batches"
  | "bulk"
  | "maintenance"
  | "power"
  | "updates"
  | "parentTasks"
  | "drills"
> {
  readonly store: Store;
  readonly moves: MovePlane;
  readonly diskMoves: DiskMovePlane;
}

export function taskKinds(parts: KindParts): TaskKinds {
  const { store, intents, moves, diskMoves, queue, diskQueue, batches, bulk, maintenance, power, updates } = parts;
  const storage: TaskKind = {
    unfinished: "rows",
    cancel: async ({ id }, actor) => {
      await parts.parentTasks.cancel(id, actor);
      // A disk move that is already switching to its new image finishes.
      for (const child of await store.tasks.children(id))
        if (child.state === "running") await diskMoves.cancel(moveOf(child), actor).catch(() => undefined);
    },
  };
  const failovers = (): readonly TaskRecord[] =>
    intents.failures.all().flatMap((failure) => openFailoverTask(failure, intents.restarts.all()) ?? []);
  return {
    move: {
      unfinished: async () => (await store.journal.unfinished()).map((move) => ({ task: taskOfMove(move) })),
      find: async (key) => described(await store.journal.findMove(moveId(key)), taskOfMove),
      live: (task) => {
        const { waitsFor, progress } = queue.unfinished.queueStatusOf(moveOf(task));
        return standing(task, waitsFor, copiedRatio(progress));
      },
      cancel: async (task, actor) => await moves.cancel(moveOf(task), actor),
    },
    "disk-move": {
      unfinished: async () => (await store.disks.unfinishedMoves()).map((move) => ({ task: taskOfDiskMove(move) })),
      find: async (key) => described(await store.disks.findMove(moveId(key)), taskOfDiskMove),
      live: (task) => {
        const { waitsFor, progress } = diskQueue.queueStatusOf({ request: { id: moveOf(task) } });
        return standing(
          task,
          waitsFor,
          progress === null ? null : progress.copiedBytes / Math.max(1, progress.totalBytes),
        );
      },
      cancel: async (task, actor) => await diskMoves.cancel(moveOf(task), actor),
    },
    batch: {
      unfinished: async () =>
        (await store.intents.runningBatches()).map((batch) => ({
          task: taskOfBatch(batch, batch.requestedAt),
          children: migrations(batch.steps),
        })),
      find: async (key) =>
        described(await store.intents.findBatch(batchId(key)), (batch) => taskOfBatch(batch, batch.requestedAt)),
      cancel: async ({ id }, actor) => await batches.cancel(batchId(taskKey(id)), actor),
    },
    bulk: {
      unfinished: async () =>
        (await store.intents.runningBulkTasks()).map(([{ task, open }]) => ({
          task: taskOfBulk(task),
          children: migrations(open),
        })),
      find: async (key) => described((await store.intents.findBulkTask(key))?.task, taskOfBulk),
      cancel: async ({ id }, actor) => await bulk.cancel(taskKey(id), actor),
    },
    evacuation: {
      unfinished: async () =>
        intents.evacuations
          .all()
          .filter(({ state }) => state === "running")
          .map((evacuation) => ({
            task: taskOfEvacuation(evacuation, evacuation.requestedAt),
            children: [
              ...migrations(evacuation.vms),
              ...evacuation.vms.flatMap((vm) => (vm.diskMoves ?? []).map((id) => taskId("disk-move", id))),
            ],
          })),
      cancel: async (task, actor) => await maintenance.cancelEvacuation(hostOf(task), task, actor),
    },
    standby: {
      unfinished: async () =>
        intents.standbys.all().flatMap((standby): readonly UnfinishedTask[] => {
          const task = openStandbyTask(standby);
          const isEmptied = standby.phase === "emptying" && !standby.staysInMaintenance;
          return task === undefined ? [] : [{ task, children: isEmptied ? evacuationOf(parts, standby.host) : [] }];
        }),
      cancel: async (task, actor) => await power.controller.cancelStandby(hostOf(task), task, actor),
    },
    update: {
      unfinished: async () =>
        updates.openRuns().map((run) => ({ task: describeRun(run), children: childrenOfRun(parts, run) })),
      find: async (key) => described(await store.intents.findUpdateRun(key), describeRun),
      cancel: async ({ id }, actor) => await updates.stop(taskKey(id), actor),
    },
    failover: {
      unfinished: async () => failovers().map((task) => ({ task })),
      live: (task) => failovers().find(({ id }) => id === task.id) ?? task,
      cancel: "VMs of a failed host are restarted one by one. Cancel a restart with: trunkline failover cancel VM",
    },
    lease: { cancel: "the host would keep a half-configured watchdog" },
    drill: {
      live: (task) => (parts.drills.isRunning ? { ...task, result: parts.drills.latest().step } : task),
      cancel: async (_, actor) => parts.drills.cancel(actor),
    },
    "storage-drain": storage,
    "storage-balance": storage,
  };
}

const moveOf = ({ id }: TaskRecord): MoveId => moveId(taskKey(id));
const hostOf = ({ object }: TaskRecord): HostName => hostName(object?.id ?? "");

const described = <Found>(record: Found | undefined, describe: (record: Found) => TaskRecord): TaskRecord | undefined =>
  record === undefined ? undefined : describe(record);

const standing = (task: TaskRecord, [reason]: readonly WaitReason[], progress: number | null): TaskRecord => ({
  ...task,
  result: withReason(task.result, reason?.message),
  progress,
});

const migrations = (steps: readonly { readonly move?: MoveId | null }[]): readonly string[] =>
  steps.flatMap(({ move }) => (move === null || move === undefined ? [] : [taskId("move", move)]));

function evacuationOf({ intents }: KindParts, host: HostName): readonly string[] {
  const evacuation = intents.evacuations.get(host);
  return evacuation === undefined ? [] : [evacuationTaskId(evacuation)];
}

const describeRun = (run: UpdateRun): TaskRecord =>
  taskOfUpdate(
    run,
    run.hosts
      .map(({ since }) => since)
      .toSorted()
      .at(-1) ?? run.requestedAt,
  );

const childrenOfRun = (parts: KindParts, { hosts }: UpdateRun): readonly string[] =>
  hosts.flatMap(({ host, phase, batch }) => [
    ...(phase === "emptying" ? evacuationOf(parts, host) : []),
    ...(batch === null ? [] : [taskId("batch", batch)]),
  ]);
