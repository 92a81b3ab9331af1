import type { HandlersOf, HandlerContext } from "../call.ts";

export function failoverHandlers({ plane }: HandlerContext): HandlersOf<"failover"> {
  return {
    "failover.status": async ({ query }) => ({
      status: 200,
      body: query.fresh ? await plane.failover.checkedStatus() : plane.failover.status(),
    }),
    "failover.show": async ({ params: { name }, signal }) => ({
      status: 200,
      body: await plane.hostPlans.failover(name, signal),
    }),
    "failover.confirm-off": async ({ params: { name }, body: { force }, caller, signal }) => ({
      status: 200,
      body: await plane.failover.confirmOff(name, caller.actor, force, signal),
    }),
    "failover.lease": async ({ params: { name }, body, caller, signal, note }) => {
      note({ isDryRun: body.dryRun });
      return { status: 200, body: await plane.failover.changeLease(name, body, caller.actor, signal) };
    },
    "failover.retry": async ({ body: { vms, ...consent }, caller }) => ({
      status: 200,
      body: await plane.failover.retry(vms, consent, caller.actor),
    }),
    "failover.cancel": async ({ params: { vm }, caller }) => ({
      status: 200,
      body: await plane.failover.cancel(vm, caller.actor),
    }),
  };
}
