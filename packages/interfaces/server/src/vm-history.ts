/** Gathers the load, the hosts and the tasks of a VM. */
import type { AnswerOf, Task } from "@trunkline/api";
import { loadsIn } from "@trunkline/controller";
import { TrunklineError, loadGrains, spanReaching, vmHistorySlots } from "@trunkline/model";
import type { VmObservation } from "@trunkline/model";
import type { HandlerContext } from "./call.ts";
import { findTasks } from "./tasks/find-tasks.ts";
import type { TaskFilter } from "./tasks/find-tasks.ts";

const limits = {
  tasks: 1_000,
  /** Each search reads 20,000 events, so these cover the default size of the event log. */
  searches: 10,
} as const;

const dayMs = 86_400_000;

type Context = Pick<HandlerContext, "plane" | "store" | "clock">;

/** @throws usage.invalid. */
export async function vmHistory(
  context: Context,
  { id, host }: VmObservation,
  { since, until }: Pick<TaskFilter, "since" | "until">,
): Promise<AnswerOf<"vms.history">> {
  const nowMs = Date.parse(context.clock.timestamp());
  const untilMs = Math.min(nowMs + 1, until === undefined ? Infinity : Date.parse(until));
  const wantedMs = since === undefined ? untilMs - dayMs : Date.parse(since);
  if (wantedMs >= untilMs)
    throw new TrunklineError("usage.invalid", "the time range is empty", {
      hint: "Choose a start that is in the past, and before the end.",
    });
  const span = spanReaching(nowMs - wantedMs);
  const { slotMs, slots } = loadGrains[span];
  const sinceMs = Math.max(wantedMs, nowMs - slotMs * slots);
  const [loads, { places }, { tasks, hasMoreTasks }] = await Promise.all([
    loadsIn(context, { vm: id }, span),
    context.plane.vms.placements(id),
    tasksOf(context, { about: id, since: new Date(sinceMs).toISOString(), until: new Date(untilMs).toISOString() }),
  ]);
  const items = vmHistorySlots({ span, sinceMs, untilMs, loads, places, hostNow: host, tasks });
  return { id, slotMs, items, hasMoreTasks };
}

async function tasksOf(
  { plane, store: { events, journal } }: Context,
  filter: TaskFilter,
): Promise<{ readonly tasks: readonly Task[]; readonly hasMoreTasks: boolean }> {
  const sources = {
    events,
    findMove: journal.findMove.bind(journal),
    stored: plane.tasks.stored.bind(plane.tasks),
    endedMoves: new Map<number, Task>(),
  };
  const tasks: Task[] = [];
  let before: number | undefined;
  for (let search = 0; search < limits.searches && tasks.length < limits.tasks; search += 1) {
    const found = await findTasks(sources, filter, { before, limit: limits.tasks - tasks.length });
    tasks.push(...found.tasks);
    if (found.before === null) return { tasks, hasMoreTasks: false };
    before = found.before;
  }
  return { tasks, hasMoreTasks: true };
}
