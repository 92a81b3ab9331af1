import type { HandlersOf, HandlerContext } from "../call.ts";

export const updateHandlers = ({ plane: { updates } }: HandlerContext): HandlersOf<"updates"> => ({
  "updates.create": async ({ body: { hosts, dryRun, ...options }, caller, signal, note }) => {
    note({ isDryRun: dryRun });
    return dryRun
      ? { status: 200, body: await updates.preview({ hosts, options }, signal) }
      : { status: 202, body: await updates.begin({ hosts, options }, caller.actor) };
  },
  "updates.list": async ({ query: { limit } }) => ({ status: 200, body: { items: await updates.list(limit) } }),
  "updates.pending": async () => ({ status: 200, body: updates.pending() }),
  "updates.show": async ({ params: { id } }) => ({ status: 200, body: await updates.find(id) }),
  "updates.continue": async ({ params: { id }, caller }) => ({
    status: 200,
    body: await updates.proceed(id, caller.actor),
  }),
  "updates.stop": async ({ params: { id }, caller }) => ({ status: 200, body: await updates.stop(id, caller.actor) }),
});
