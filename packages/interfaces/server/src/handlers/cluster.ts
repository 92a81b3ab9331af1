import { TrunklineError, assert } from "@trunkline/model";
import type { Batch, HostName, HostObservation } from "@trunkline/model";
import { loadsIn } from "@trunkline/controller";
import type { HandlersOf, HandlerContext } from "../call.ts";
import { requireRightsFor } from "../auth/host-rights.ts";
import { automationChecklist } from "../automation-checklist.ts";

export function clusterHandlers({
  plane,
  settings,
  configuration = [],
  store,
  clock,
}: HandlerContext): HandlersOf<"hosts" | "compatibility" | "maintenance" | "quarantine" | "snapshot" | "automation"> {
  const hostOf = (name: HostName): HostObservation => {
    const host = plane.cluster.snapshot().hosts.find((one) => one.name === name);
    if (host === undefined) throw new TrunklineError("host.unknown", `there is no host ${name}`);
    return host;
  };
  /** Maintenance has ended at this point, so the answer contains the problem instead of an error. */
  const returnVms = async (host: HostName, actor: string, signal: AbortSignal): Promise<Returned> => {
    try {
      return { batch: await plane.hosts.returnVms(host, actor, signal), notReturned: null };
    } catch (error) {
      if (!(error instanceof TrunklineError)) throw error;
      return { batch: null, notReturned: error.message };
    }
  };
  return {
    "hosts.list": async () => {
      const view = plane.activities.now();
      return { status: 200, body: { items: view.snapshot.hosts.toSorted(byName).map((host) => view.ofHost(host)) } };
    },
    "hosts.show": async ({ params }) => ({ status: 200, body: plane.activities.now().ofHost(hostOf(params.name)) }),
    "hosts.profile": async ({ params, signal }) => ({
      status: 200,
      body: await plane.hosts.profile(params.name, signal),
    }),
    "hosts.system": async ({ params, signal }) => ({
      status: 200,
      body: await plane.hosts.system(params.name, signal),
    }),
    "hosts.updates": async ({ params, signal }) => ({
      status: 200,
      body: await plane.hosts.updates(params.name, signal),
    }),
    "hosts.add": async ({ body, caller }) => {
      requireRightsFor(body, caller);
      return { status: 201, body: await plane.hosts.add(body, caller.actor) };
    },
    "hosts.migration-address": async ({ params, body, signal }) => {
      await plane.hosts.setMigrationAddress(params.name, body.address, signal);
      return { status: 204, body: null };
    },
    "hosts.migration-settings": async ({ params, body, caller }) => {
      requireRightsFor(body, caller);
      await plane.hosts.setMigrationSettings(params.name, body);
      return { status: 204, body: null };
    },
    "hosts.names": async ({ params }) => ({ status: 200, body: plane.hosts.names(params.name) }),
    "hosts.set-names": async ({ params, body, signal }) => {
      await plane.hosts.setNames(params.name, body, signal);
      return { status: 200, body: plane.hosts.names(params.name) };
    },
    "hosts.remove": async ({ params, caller }) => {
      await plane.hosts.remove(params.name, caller.actor);
      return { status: 204, body: null };
    },
    "hosts.loads": async ({ params: { name }, query: { span } }) => {
      hostOf(name);
      return {
        status: 200,
        body: {
          host: name,
          items: span === "hour" ? plane.loads.of(name) : await loadsIn({ plane, store, clock }, { host: name }, span),
        },
      };
    },
    "compatibility.baseline": async ({ query: { hosts }, signal }) => ({
      status: 200,
      body: await plane.hostPlans.cpuBaseline(hosts?.split(",").filter((name) => name !== "") ?? [], signal),
    }),
    "compatibility.show": async ({ params: { name, other }, signal }) => ({
      status: 200,
      body: await plane.hostPlans.compatibility(name, other, signal),
    }),
    "quarantine.change": async ({ params, body, caller }) => ({
      status: 200,
      body: await plane.hosts.changeQuarantine(params.name, body.reason, caller.actor),
    }),
    "maintenance.show": async ({ params }) => {
      const { name, maintenance } = hostOf(params.name);
      const evacuation = (await plane.hosts.evacuation(name)) ?? null;
      const vms = await plane.hosts.maintenanceVms(name);
      return { status: 200, body: { host: name, maintenance, evacuation, ...vms } };
    },
    "maintenance.change": async ({ params: { name }, body, caller, signal, note }) => {
      const { action, return: isReturning, moveStopped: movesStopped, shutDown, keepTargets: keepsTargets } = body;
      switch (action) {
        case "preview": {
          note({ isDryRun: true });
          const plan = await plane.hosts.previewEvacuation(name, signal, { movesStopped, shutDown, keepsTargets });
          return { status: 200, body: { action, plan } };
        }
        case "enter": {
          const evacuation = await plane.hosts.enterMaintenance(name, caller.actor, { movesStopped, shutDown });
          return { status: 200, body: { action, evacuation } };
        }
        case "exit": {
          const host = await plane.hosts.exitMaintenance(name, caller.actor);
          const returned = isReturning ? await returnVms(name, caller.actor, signal) : nothingReturned;
          return { status: 200, body: { action, host, ...returned } };
        }
      }
    },
    "maintenance.enter": async ({ body, caller, signal, note }) => {
      const {
        hosts: [first, ...others],
        moveStopped: movesStopped,
        shutDown,
        allowBlocked,
        dryRun,
      } = body;
      assert(first !== undefined, "the schema requires a host");
      const [hosts, options] = [[first, ...others] as const, { movesStopped, shutDown }];
      note({ isDryRun: dryRun, subject: hosts.join(" ") });
      if (dryRun) return { status: 200, body: await plane.hosts.previewEvacuations(hosts, signal, options) };
      const entering = { ...options, allowsBlocked: allowBlocked };
      const evacuations = await plane.hosts.enterMaintenanceOf(hosts, caller.actor, signal, entering);
      return { status: 202, body: { evacuations } };
    },
    "snapshot.show": async ({ query, signal }) => ({
      status: 200,
      body: plane.failover.withoutOldCopies(
        query.fresh ? await plane.cluster.refresh(signal) : plane.cluster.snapshot(),
      ),
    }),
    "automation.checklist": async () => ({
      status: 200,
      body: { items: await automationChecklist(plane, settings?.list() ?? configuration) },
    }),
    "automation.show": async () => ({ status: 200, body: plane.automation.current() }),
    "automation.pause": async ({ body, caller }) => ({
      status: 200,
      body: await plane.automation.pause(body.reason, caller.actor),
    }),
    "automation.resume": async ({ caller }) => ({ status: 200, body: await plane.automation.resume(caller.actor) }),
  };
}

interface Returned {
  readonly batch: Batch | null;
  readonly notReturned: string | null;
}

const nothingReturned: Returned = { batch: null, notReturned: null };

const byName = (one: HostObservation, other: HostObservation): number => (one.name < other.name ? -1 : 1);
