import { TrunklineError } from "@trunkline/model";
import { linkHistory, rankedLinks, switchRow, taskCurves, unknownSwitches } from "@trunkline/controller";
import { vlanChanges, changesOf } from "../changed-values.ts";
import type { HandlersOf, HandlerContext } from "../call.ts";

export function fabricHandlers(context: HandlerContext): HandlersOf<"fabric"> {
  const { plane } = context;
  const show = async (isFresh: boolean, signal: AbortSignal) => {
    const answer = isFresh ? plane.fabric.readWithHosts(signal) : plane.fabric.current(signal);
    const { fabric: read, silent, documentProblem, matrix, readAt } = await answer;
    const fabric = { ...read, reserved: await plane.fabric.reserved(signal) };
    const devices = [...silent].map(([device, why]) => ({ device, why }));
    return {
      status: 200,
      body: { fabric, silent: devices, documentProblem: documentProblem ?? null, matrix, readAt },
    } as const;
  };
  return {
    "fabric.show": async ({ query, signal }) => await show(query.fresh, signal),
    "fabric.test": async ({ signal }) => {
      await plane.readiness.test(signal);
      return await show(true, signal);
    },
    "fabric.observe": async ({ query, signal }) => {
      const { observations, silent, document } = await plane.fabric.observe(query.listenMs, signal);
      const devices = [...silent].map(([device, why]) => ({ device, why }));
      return { status: 200, body: { observations, document: document ?? null, silent: devices } };
    },
    "fabric.discover": async ({ signal }) => {
      const [statuses, { fabric }] = await Promise.all([plane.fabric.switches(signal), plane.fabric.current(signal)]);
      const silent = statuses.flatMap(({ name, state, why }) =>
        state === "answers" ? [] : [{ device: name, why: why ?? "the switch has not been read yet" }],
      );
      return { status: 200, body: { items: unknownSwitches(statuses, fabric), silent } };
    },
    "fabric.traffic": async () => ({ status: 200, body: plane.traffic.status() }),
    "fabric.history": async ({ query }) => ({ status: 200, body: await linkHistory(context, query) }),
    "fabric.ranking": async ({ query }) => ({ status: 200, body: { items: await rankedLinks(context, query.span) } }),
    "fabric.curves": async ({ query }) => ({ status: 200, body: { items: await taskCurves(context, query.task) } }),
    "fabric.change": async ({ body, caller, signal, note }) => {
      const ports = body.changes.map(({ device, port }) => `${device}/${port}`);
      note({ subject: ports.join(", ") });
      const applied = await plane.fabric.changePorts(body.changes, caller.actor, signal);
      const changes = body.changes.flatMap(({ device, port, before, after }) =>
        vlanChanges(`${device}/${port}`, before, after),
      );
      note({ changes });
      return { status: 200, body: { applied } };
    },
  };
}

const [snmpPort, sshPort] = [161, 22];

export function switchHandlers({ plane }: HandlerContext): HandlersOf<"switches"> {
  return {
    "switches.list": async ({ signal }) => ({
      status: 200,
      body: { items: (await plane.fabric.switches(signal)).map(switchRow) },
    }),
    "switches.add": async ({ body: { name, address, port, login }, signal, note }) => {
      const access = { address, port: port ?? (login.version === "ssh" ? sshPort : snmpPort), login };
      note({ changes: changesOf({}, { address, port: access.port, login: login.version }) });
      return { status: 201, body: await plane.switches.add(name, access, signal) };
    },
    "switches.test": async ({ params, signal }) => ({
      status: 200,
      body: await plane.switches.test(params.name, signal),
    }),
    "switches.remove": async ({ params }) => {
      plane.switches.remove(params.name);
      return { status: 204, body: null };
    },
    "switches.show": async ({ params, signal }) => {
      const switches = await plane.fabric.switches(signal);
      const found = switches.find(({ name }) => name === params.name);
      if (found !== undefined) return { status: 200, body: found };
      throw new TrunklineError("switch.unknown", `there is no switch "${params.name}"`, {
        details: { known: switches.map(({ name }) => name) },
      });
    },
  };
}
