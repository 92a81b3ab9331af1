import type { HandlersOf, HandlerContext } from "../call.ts";

export function managerHandlers({ plane }: HandlerContext): HandlersOf<"managers"> {
  return {
    "managers.list": async ({ signal }) => ({ status: 200, body: { items: await plane.managers.list(signal) } }),
    "managers.identify": async ({ query, signal }) => ({
      status: 200,
      body: await plane.managers.identify(query.url, signal),
    }),
    "managers.add": async ({ body, caller, signal, note }) => {
      const added = await plane.managers.add(body, caller.actor, signal);
      const { name, url, allows } = added.manager;
      const after = allows.length === 0 ? "read only" : allows.join(", ");
      note({ subject: `${name} ${url}`, changes: [{ what: "allowed", before: null, after }] });
      return { status: 201, body: added };
    },
    "managers.test": async ({ params, signal }) => ({
      status: 200,
      body: await plane.managers.test(params.name, signal),
    }),
    "managers.ssh": async ({ params: { name }, body: { user }, signal, note }) => {
      const before = (await plane.managers.list(signal)).find((one) => one.name === name)?.ssh?.user ?? null;
      const manager = await plane.managers.setSshUser(name, user ?? undefined, signal);
      note({ subject: name, changes: [{ what: "ssh user", before, after: user }] });
      return { status: 200, body: manager };
    },
    "managers.record": async ({ params, signal }) => ({
      status: 200,
      body: { recording: await plane.managers.record(params.name, signal) },
    }),
    "managers.remove": async ({ params, caller }) => {
      await plane.managers.remove(params.name, caller.actor);
      return { status: 204, body: null };
    },
  };
}
