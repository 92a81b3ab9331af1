/** Deletes the details of migrations, finished tasks and old entries of the audit log once a day, as configured. */
import { countText, evacuationTaskId, messageOf, taskId } from "@trunkline/model";
import type { HostRecord, MoveId, UpdateRun } from "@trunkline/model";
import { repeat } from "@trunkline/ports";
import type { Clock, ExpiredTask, ServiceLog, Store } from "@trunkline/ports";

const dayMs = 86_400_000;

/** Days to keep each kind of history. 0: for ever. */
export interface RetentionSettings {
  readonly taskDays: number;
  readonly detailDays?: number;
  readonly auditDays: number;
}

export interface RetentionOptions {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: ServiceLog;
  /** Absent: nothing is deleted. */
  readonly settings: RetentionSettings | undefined;
}

export async function applyRetention(
  { store, clock, log, settings }: RetentionOptions,
  signal: AbortSignal,
): Promise<void> {
  const { taskDays = 0, detailDays = 0, auditDays = 0 } = settings ?? {};
  const ago = (days: number): string => new Date(Date.parse(clock.timestamp()) - days * dayMs).toISOString();
  const prune = async (): Promise<void> => {
    // Also completes the chain of hashes, so it runs without a retention time, too.
    while (!signal.aborted && (await store.audit.tidy(auditDays === 0 ? null : ago(auditDays))));
    if (detailDays > 0 && !signal.aborted)
      await store.tasks.pruneDetails(ago(detailDays), await neededHistory(store), signal);
    if (taskDays === 0 || signal.aborted) return;
    const deleted = await store.tasks.prune(ago(taskDays), await neededHistory(store), signal);
    if (deleted > 0)
      log.info(`deleted ${countText(deleted, "task")} that ended more than ${countText(taskDays, "day")} ago`);
  };
  const onError = (error: unknown): void => log.warn(`could not delete old history: ${messageOf(error)}`);
  await repeat(prune, { clock, signal, pauseMs: dayMs, onError });
}

/** Returns a test for finished tasks that open work, a leftover or a proof still reads. */
async function neededHistory({
  tasks,
  intents,
  journal,
  disks,
  definitions,
}: Store): Promise<(task: ExpiredTask) => boolean> {
  const needed = new Set<string>();
  const keep = (ids: readonly string[]): void => {
    for (const id of ids) needed.add(id);
  };
  // A Set also visits the entries that are added during the loop, so this finds all descendants.
  const open = await tasks.open();
  const family = new Set(open.flatMap(({ id, kind }) => (kind === "move" || kind === "disk-move" ? [] : [id])));
  for (const id of family) for (const child of await tasks.children(id)) family.add(child.id);
  keep([...family, ...open.flatMap(({ parent }) => parent ?? [])]);
  for (const record of await intents.hostRecords()) keep(namedByHost(record));
  for (const run of await intents.listUpdateRuns(1)) keep(namedByUpdate(run));
  for (const { steps } of await intents.runningBatches()) keep(moves(steps.map(({ move }) => move)));
  for (const [{ open: steps }] of await intents.runningBulkTasks()) keep(moves(steps.map(({ move }) => move)));
  keep(moves((await journal.carried()).map(({ move }) => move)));
  // The ID of a leftover is that of its disk move, or that of its disk move or migration with a suffix.
  for (const { id } of await disks.leftovers())
    for (const key of [id, id.replace(/-[^-]*$/, "")]) keep([taskId("disk-move", key), taskId("move", key)]);
  // Migrations since the backup of a definition prove that the VM's present host shares its disks.
  const readAt = new Map((await definitions.list()).map((entry) => [entry.vm, entry.readAt]));
  return ({ id, vm, endedAt }) => {
    const backedUpAt = vm === undefined ? undefined : readAt.get(vm);
    return needed.has(id) || (backedUpAt !== undefined && endedAt >= backedUpAt);
  };
}

const moves = (ids: readonly (MoveId | null | undefined)[]): readonly string[] =>
  ids.flatMap((id) => (id === null || id === undefined ? [] : [taskId("move", id)]));

function namedByHost({ evacuation, away }: HostRecord): readonly string[] {
  const vms = [...(evacuation?.vms ?? []), ...(away?.vms ?? [])];
  const diskMoves = [
    ...vms.flatMap((vm) => vm.diskMoves ?? []),
    ...(evacuation?.vms ?? []).flatMap((vm) => vm.diskMove ?? []),
  ];
  return [
    ...(evacuation === undefined
      ? []
      : [evacuationTaskId(evacuation), ...moves(evacuation.vms.map(({ move }) => move))]),
    ...diskMoves.map((id) => taskId("disk-move", id)),
    ...(away?.batch === undefined ? [] : [taskId("batch", away.batch)]),
  ];
}

/** The newest run can be continued, explains the holds of failed hosts, and gives the next plan its durations. */
const namedByUpdate = ({ id, hosts }: UpdateRun): readonly string[] => [
  taskId("update", id),
  ...hosts.flatMap(({ batch }) => (batch === null ? [] : [taskId("batch", batch)])),
];
