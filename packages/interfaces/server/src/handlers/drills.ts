import type { HandlerContext, HandlersOf } from "../call.ts";

export function drillHandlers({ plane: { drills } }: HandlerContext): HandlersOf<"drills"> {
  return {
    "drills.create": async ({ body: { dryRun, ...spec }, caller, signal, note }) => {
      note({ isDryRun: dryRun });
      return dryRun
        ? { status: 200, body: await drills.plan(spec, signal) }
        : { status: 202, body: await drills.start(spec, caller.actor, signal) };
    },
    "drills.show": async () => ({ status: 200, body: drills.latest() }),
  };
}
