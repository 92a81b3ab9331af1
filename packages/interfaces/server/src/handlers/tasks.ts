import { scopesToCancel } from "@trunkline/api";
import type { Task, TaskDetails } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { MoveId, TaskRecord } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";
import { missingScope } from "../auth/rights.ts";
import type { HandlerContext, HandlersOf } from "../call.ts";
import { cursorOf, eventCursor, placeOf } from "../cursors.ts";
import { findTasks, matcherOf } from "../tasks/find-tasks.ts";
import { entryOf } from "../tasks/task-entry.ts";

const limits = {
  /** Open tasks in the list. Running ones come first, so only queued migrations are left out. */
  openTasks: 200,
  /** Tasks below one task. A bulk task can have 100,000. */
  children: 1_000,
} as const;

export function taskHandlers({ plane, clock, store: { events } }: HandlerContext): HandlersOf<"tasks"> {
  const endedMoves = new Map<number, Task>();
  const findMove = async (id: MoveId): Promise<JournalMove | undefined> =>
    await plane.moves.find(id).catch(withoutUnknown);
  const stored = async (ids: readonly string[]) => await plane.tasks.stored(ids);
  const sources = { events, findMove, endedMoves, stored };
  const stepsOf = async ({ id, requestedAt: since }: TaskRecord): Promise<readonly Task[]> =>
    (await findTasks(sources, { since, parent: id }, { before: undefined, limit: limits.children })).tasks.toReversed();
  const detailsOf = async (task: TaskRecord): Promise<TaskDetails> => {
    const family = [task];
    for (const { id, kind } of family)
      if (kind !== "move" && kind !== "disk-move" && family.length <= limits.children)
        family.push(...(await plane.tasks.children(id, limits.children + 1 - family.length)));
    const steps = task.kind === "failover" ? await stepsOf(task) : [];
    return { ...entryOf(task), children: [...family.slice(1).map(entryOf), ...steps] };
  };
  return {
    "tasks.list": async ({ query: { limit, cursor, ...filter } }) => {
      const before = cursor === undefined ? undefined : placeOf(cursor, eventCursor)[1];
      const isPast = filter.until !== undefined && Date.parse(filter.until) < Date.parse(clock.timestamp());
      const open = before === undefined && !isPast ? await plane.tasks.open(limits.openTasks) : [];
      const matches = matcherOf(filter);
      const running = open.map(entryOf).toSorted((one, other) => (one.at < other.at ? 1 : -1));
      const found = await findTasks(sources, filter, { before, limit });
      // A task that has ended during the search is listed with its end.
      const ended = new Set(found.tasks.map(({ id }) => id));
      const items = [...running.filter((task) => !ended.has(task.id) && matches(task)), ...found.tasks];
      return {
        status: 200,
        body: { items, nextCursor: found.before === null ? null : cursorOf(["event", found.before]) },
      };
    },
    "tasks.show": async ({ params }) => ({ status: 200, body: await detailsOf(await plane.tasks.find(params.id)) }),
    "tasks.cancel": async ({ params, caller: { actor, scopes } }) => {
      const { id, kind } = await plane.tasks.find(params.id);
      if (scopes !== undefined && !scopes.includes(scopesToCancel[kind]))
        throw missingScope(actor, scopes, scopesToCancel[kind]);
      return { status: 200, body: await detailsOf(await plane.tasks.cancel(id, actor)) };
    },
  };
}

function withoutUnknown(error: unknown): undefined {
  if (error instanceof TrunklineError && error.code === "move.unknown") return undefined;
  throw error;
}
