import type { HandlersOf, HandlerContext } from "../call.ts";

export function ruleHandlers({ plane }: HandlerContext): HandlersOf<"rules"> {
  return {
    "rules.list": async ({ signal }) => ({ status: 200, body: { items: await plane.rules.list(signal) } }),
    "rules.add": async ({ body: { dryRun, ...spec }, caller, signal, note }) => {
      note({ isDryRun: dryRun });
      if (dryRun) return { status: 200, body: await plane.rules.preview(spec, signal) };
      return { status: 201, body: await plane.rules.add(spec, caller.actor) };
    },
    "rules.change": async ({ params, body: { isEnabled }, caller }) => ({
      status: 200,
      body: await plane.rules.setEnabled(params.name, isEnabled, caller.actor),
    }),
    "rules.remove": async ({ params, caller }) => {
      await plane.rules.remove(params.name, caller.actor);
      return { status: 204, body: null };
    },
  };
}

export function poolHandlers({ plane }: HandlerContext): HandlersOf<"pools"> {
  return {
    "pools.list": async ({ signal }) => ({ status: 200, body: { items: await plane.pools.list(signal) } }),
    "pools.set": async ({ params: { name }, body, caller, signal }) => ({
      status: 200,
      body: await plane.pools.set({ name, ...body }, caller.actor, signal),
    }),
    "pools.remove": async ({ params, caller }) => {
      await plane.pools.remove(params.name, caller.actor);
      return { status: 204, body: null };
    },
    "pools.assign": async ({ params, body: { vms, ...claims }, caller, signal }) => ({
      status: 200,
      body: await plane.pools.assign(params.name, vms, claims, caller.actor, signal),
    }),
    "pools.release": async ({ params, caller }) => ({
      status: 200,
      body: await plane.pools.release(params.name, params.vm, caller.actor),
    }),
  };
}
