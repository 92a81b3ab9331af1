import { TrunklineError, vmId } from "@trunkline/model";
import type { VmId, VmObservation } from "@trunkline/model";
import { loadsIn } from "@trunkline/controller";
import { vmHistory } from "../vm-history.ts";
import type { HandlersOf, HandlerContext } from "../call.ts";
import { entryOf, vmNames, vmPage } from "../vm-pages.ts";
import type { VmSources } from "../vm-pages.ts";
import { changesOf } from "../changed-values.ts";

export function vmHandlers({ plane, consoles, store, clock }: HandlerContext): HandlersOf<"vms"> {
  const { vms } = plane;
  const history = { plane, store, clock };
  const now = (): number => Date.parse(clock.timestamp());
  const sources = (): VmSources => ({
    view: plane.activities.now(),
    addresses: vms.addresses(),
    runningSince: (vm) => vms.runningSince(vm),
    nowMs: now(),
  });
  return {
    "vms.list": async ({ query }) => ({ status: 200, body: vmPage(sources(), query) }),
    "vms.names": async ({ query }) => ({
      status: 200,
      body: { items: vmNames(sources(), query) },
    }),
    "vms.placements": async ({ params }) => ({ status: 200, body: await vms.placements(params.id) }),
    "vms.targets": async ({ params, signal }) => ({ status: 200, body: await plane.moves.targets(params.id, signal) }),
    "vms.show": async ({ params }) => {
      const id = vmId(params.id);
      const known = sources();
      const { view } = known;
      const current = view.copyOf(id);
      if (current === undefined) throw noVm(id);
      const entries = (all: readonly VmObservation[]) =>
        all.filter((vm) => vm.id === id).map((vm) => entryOf(vm, known));
      const copies = entries(view.snapshot.vms);
      const strayCopies = entries(view.vms()).filter(({ host }) => host !== current.host);
      return { status: 200, body: { id, vm: entryOf(current, known), copies, strayCopies } };
    },
    "vms.loads": async ({ params, query: { span } }) => {
      const id = vmId(params.id);
      if (!plane.cluster.snapshot().vms.some((vm) => vm.id === id)) throw noVm(id);
      return {
        status: 200,
        body: { id, items: span === "hour" ? plane.loads.vms.of(id) : await loadsIn(history, { vm: id }, span) },
      };
    },
    "vms.history": async ({ params, query }) => {
      const vm = plane.failover.withoutOldCopies(plane.cluster.snapshot()).vms.find(({ id }) => id === vmId(params.id));
      if (vm === undefined) throw noVm(vmId(params.id));
      return { status: 200, body: await vmHistory(history, vm, query) };
    },
    "vms.slowdowns": async ({ params, signal }) => ({
      status: 200,
      body: { items: await plane.slowdowns.of(params.id, signal) },
    }),
    "vms.traffic": async ({ params }) => {
      const id = vmId(params.id);
      const found = plane.cluster.snapshot().vms.find((vm) => vm.id === id);
      if (found === undefined) throw noVm(id);
      return { status: 200, body: await plane.traffic.ofVm(found) };
    },
    "vms.details": async ({ params, signal }) => ({ status: 200, body: await vms.details(params.id, signal) }),
    "vms.definitions": async () => ({ status: 200, body: { items: await vms.definitions() } }),
    "vms.definition": async ({ params }) => ({ status: 200, body: await vms.definition(params.id) }),
    "vms.start-plan": async ({ params, query, signal }) => ({
      status: 200,
      body: await vms.planStart(params.id, query.host, signal),
    }),
    "vms.power": async ({ params, body, caller, signal }) => ({
      status: 200,
      body: await vms.power(params.id, body, caller.actor, signal),
    }),
    "vms.autostart": async ({ params, body: { enabled }, caller, signal, note }) => {
      const before = await vms.details(params.id, signal).catch(() => undefined);
      await vms.setAutostart(params.id, enabled, caller.actor, signal);
      note({ changes: changesOf({ autostart: before?.isAutostarted }, { autostart: enabled }) });
      return { status: 204, body: null };
    },
    "vms.console": async ({ params, query, caller, requestId }) => ({
      status: 101,
      serve: async (socket) => await consoles.serve(socket, { vm: params.id, kind: query.kind, caller, requestId }),
    }),
  };
}

const noVm = (id: VmId): TrunklineError => new TrunklineError("vm.unknown", `no host has a VM ${id}`);
