import { z } from "zod";
import type { Task } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import type { MoveId } from "@trunkline/model";
import type { JournalMove } from "@trunkline/ports";
import type { HandlersOf, HandlerContext } from "../call.ts";
import { changesOf } from "../changed-values.ts";
import { findEvents } from "../find-events.ts";
import { findTasks, matcherOf } from "../tasks/find-tasks.ts";
import { runningTasks } from "../tasks/running-tasks.ts";
import { cursorOf, placeOf } from "../cursors.ts";

/** These groups contain no secrets and no files of the controller, so viewers may read them. */
const clusterSettings = /^(?:balance|power|failover|storage)\./;

export function serviceHandlers(context: HandlerContext): HandlersOf<"service" | "events" | "tasks"> {
  const { about, configuration = [], settings, readiness, metrics, document, hub } = context;
  const { plane, clock } = context;
  const { events } = context.store;
  const endedMoves = new Map<number, Task>();
  const findMove = async (id: MoveId): Promise<JournalMove | undefined> =>
    await plane.moves.find(id).catch(withoutUnknown);
  return {
    "service.health": async () => ({
      status: 200,
      body: { status: "ok", leads: about.leads },
    }),
    "service.ready": async () => {
      const { isReady, why } = readiness();
      if (!isReady) throw new TrunklineError("service.unavailable", `the service is not ready: ${why}`);
      return { status: 200, body: { status: "ready" } };
    },
    "service.about": async () => ({ status: 200, body: about }),
    "service.configuration": async () => ({ status: 200, body: { items: settings?.list() ?? configuration } }),
    "service.settings": async () => ({
      status: 200,
      body: { items: (settings?.list() ?? configuration).filter(({ path }) => clusterSettings.test(path)) },
    }),
    "service.set": async ({ body: { path, value }, note }) => {
      note({ subject: path });
      if (settings !== undefined) {
        const before = settings.list().find((setting) => setting.path === path)?.value;
        const body = await settings.change(path, value);
        note({ changes: changesOf({ [path]: before }, { [path]: body.value }) });
        return { status: 200, body };
      }
      throw new TrunklineError("setting.fixed", "this controller was started without changeable settings");
    },
    "service.metrics": async ({ reply }) => {
      const body = await metrics.text({ eventClients: hub.size });
      void reply.type(metrics.contentType);
      return { status: 200, body };
    },
    "service.document": async () => ({ status: 200, body: document() }),
    "tasks.list": async ({ query: { limit, cursor, ...filter } }) => {
      const before = cursor === undefined ? undefined : placeOf(cursor, eventCursor)[1];
      const isPast = filter.until !== undefined && Date.parse(filter.until) < Date.parse(clock.timestamp());
      const running = before === undefined && !isPast ? await runningTasks(plane) : [];
      const matches = matcherOf(filter);
      const found = await findTasks({ events, findMove, endedMoves }, filter, { before, limit });
      const items = [...running.filter((task) => matches(task)), ...found.tasks];
      return {
        status: 200,
        body: { items, nextCursor: found.before === null ? null : cursorOf(["event", found.before]) },
      };
    },
    "events.list": async ({ query: { limit, cursor, ...filter } }) => {
      if (Object.keys(filter).length > 0) {
        const before = cursor === undefined ? undefined : placeOf(cursor, eventCursor)[1];
        const found = await findEvents(events, filter, { before, limit });
        const next = found.before === null ? null : cursorOf(["event", found.before]);
        return { status: 200, body: { items: found.events, nextCursor: next } };
      }
      // Event numbers have no gaps, so the start of a page can be calculated.
      const { oldest, newest } = await events.range();
      const end = cursor === undefined ? newest : Math.min(newest, placeOf(cursor, eventCursor)[1] - 1);
      const start = Math.max(oldest - 1, end - limit, 0);
      const items = end <= start ? [] : (await events.since(start, end - start)).toReversed();
      const nextCursor = start >= oldest && oldest > 0 ? cursorOf(["event", start + 1]) : null;
      return { status: 200, body: { items, nextCursor } };
    },
    "events.follow": async ({ query, caller, lastEventId, reply }) => {
      const after = lastEventId === undefined || lastEventId === "" ? query.after : sequenceOf(lastEventId);
      const body = hub.follow(caller, after);
      // Keeps proxies from buffering the events.
      void reply.headers({
        "content-type": "text/event-stream",
        "cache-control": "no-cache",
        "x-accel-buffering": "no",
      });
      return { status: 200, body };
    },
  };
}

function withoutUnknown(error: unknown): undefined {
  if (error instanceof TrunklineError && error.code === "move.unknown") return undefined;
  throw error;
}

const eventCursor = z.tuple([z.literal("event"), z.int().min(1)]);

function sequenceOf(lastEventId: string): number {
  const sequence = /^\d{1,16}$/.test(lastEventId) ? Number(lastEventId) : Number.NaN;
  if (Number.isSafeInteger(sequence)) return sequence;
  throw new TrunklineError("request.invalid", "the header Last-Event-ID is not a sequence number of an event");
}
