import { changesOf } from "../changed-values.ts";
import type { HandlersOf, HandlerContext } from "../call.ts";

export function powerHandlers({ plane }: HandlerContext): HandlersOf<"power"> {
  return {
    "power.plan": async ({ signal }) => ({ status: 200, body: await plane.hosts.planPower(signal) }),
    "power.show": async ({ params }) => ({ status: 200, body: await plane.hosts.standby(params.name) }),
    "power.preview": async ({ params, query, signal }) => ({
      status: 200,
      body: await plane.hostPlans.standby(params.name, query.action, signal),
    }),
    "power.change": async ({ params, body, caller }) => ({
      status: 200,
      body: await plane.hosts.changePower(params.name, body.action, caller.actor, body.force),
    }),
    "power.set": async ({ params: { name }, body: { automation }, caller, note }) => {
      const before = await plane.hosts.standby(name);
      const after = await plane.hosts.setPowerAutomation(name, automation, caller.actor);
      note({ changes: changesOf({ automation: before.automation }, { automation: after.automation }) });
      return { status: 200, body: after };
    },
  };
}
