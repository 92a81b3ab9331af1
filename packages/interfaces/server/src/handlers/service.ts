import { TrunklineError, assert } from "@trunkline/model";
import type { HandlersOf, HandlerContext } from "../call.ts";
import { changesOf } from "../changed-values.ts";
import { findEvents } from "../find-events.ts";
import { cursorOf, eventCursor, placeOf } from "../cursors.ts";

/** These groups contain no secrets and no files of the controller, so viewers may read them. */
const clusterSettings =
  /^(?:balance|power|failover|network|storage|pools|migration)\.|^alarms\.(?:host\w+Ratio|holdMs)$|^updates\.(?:hours|timeZone)$/;

export function serviceHandlers(context: HandlerContext): HandlersOf<"service" | "events"> {
  const { about, configuration = [], settings, readiness, metrics, document, hub } = context;
  const { events } = context.store;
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
    "service.set": async ({ body: { path, value, others }, note }) => {
      const paths = [path, ...others.map((one) => one.path)];
      note({ subject: paths.join(" ") });
      if (settings !== undefined) {
        const values = (): object =>
          Object.fromEntries(
            settings.list().flatMap((one) => (paths.includes(one.path) ? [[one.path, one.value]] : [])),
          );
        const before = values();
        const body = await settings.change(path, value, others);
        note({ changes: changesOf(before, values()) });
        return { status: 200, body };
      }
      throw new TrunklineError("setting.fixed", "this controller was started without changeable settings");
    },
    "service.metrics": async ({ setHeaders }) => {
      assert(metrics !== undefined, "only a web server is asked for metrics");
      const body = await metrics.text({ eventClients: hub.size });
      setHeaders({ "content-type": metrics.contentType });
      return { status: 200, body };
    },
    "service.document": async () => {
      assert(document !== undefined, "only a web server is asked for its OpenAPI document");
      return { status: 200, body: document() };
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
    "events.follow": async ({ query, caller, lastEventId, setHeaders }) => {
      const after = lastEventId === undefined || lastEventId === "" ? query.after : sequenceOf(lastEventId);
      const body = hub.follow(caller, after);
      // Keeps proxies from buffering the events.
      setHeaders({
        "content-type": "text/event-stream",
        "cache-control": "no-cache",
        "x-accel-buffering": "no",
      });
      return { status: 200, body };
    },
  };
}

function sequenceOf(lastEventId: string): number {
  const sequence = /^\d{1,16}$/.test(lastEventId) ? Number(lastEventId) : Number.NaN;
  if (Number.isSafeInteger(sequence)) return sequence;
  throw new TrunklineError("request.invalid", "the header Last-Event-ID is not a sequence number of an event");
}
