import type { HandlersOf, HandlerContext } from "../call.ts";

export function failoverHandlers({ plane }: HandlerContext): HandlersOf<"failover"> {
  return {
    "failover.status": async () => ({ status: 200, body: await plane.failover.checkedStatus() }),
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
    "failover.retry": async ({ body: { vms, despiteAutostart }, caller }) => ({
      status: 200,
      body: await plane.failover.retry(vms, despiteAutostart, caller.actor),
    }),
    "failover.cancel": async ({ params: { vm }, caller }) => ({
      status: 200,
      body: await plane.failover.cancel(vm, caller.actor),
    }),
  };
}
