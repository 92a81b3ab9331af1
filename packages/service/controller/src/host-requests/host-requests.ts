/** Requests of operators that concern one host: add and remove, maintenance, quarantine, standby. */
import type {
  Batch,
  Evacuation,
  EvacuationPlan,
  HostMigrationSettings,
  HostName,
  HostObservation,
  HostProfile,
  HostStandby,
  HostSystem,
  HostUpdates,
  MaintenanceVms,
  NameChanges,
  PowerAutomation,
  PowerOverview,
  RememberedNames,
  HostAction,
} from "@trunkline/model";
import { refuseReadOnly, uriOfHost, clusterOfHost, refuseManaged } from "@trunkline/ports";
import { withShownTargets, throwIfRefused } from "@trunkline/scheduler";
import type { CutOffHost, VerdictOf } from "@trunkline/scheduler";
import { readHostSystem } from "../discovery/host-system.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { PowerControlRequests } from "./power-control-requests.ts";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { HostPlane, MaintenanceOptions, NewHost, PowerSpec, HostGroup } from "../plane/control-plane.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import type { CutOffHosts } from "../maintenance/cut-off-hosts.ts";
import type { Failover } from "../failover/failover.ts";
import type { HostController } from "../hosts/host-controller.ts";
import type { MaintenanceController } from "../maintenance/maintenance-controller.ts";
import type { PowerLoop } from "../power/power-loop.ts";
import type { UpdateController } from "../updates/update-controller.ts";
import type { VmReturns } from "../maintenance/vm-returns.ts";
import type { QuarantineController } from "../maintenance/quarantine-controller.ts";
import { completedEvacuation, completedPlan } from "./managed-evacuation.ts";
import { untilSilent } from "../knowledge/silent-hosts.ts";
import { proposedAddressOf } from "../hosts/ping-from-peers.ts";
import type { Activities } from "../state/activities.ts";
import { TrunklineError, countText, listText } from "@trunkline/model";

export interface HostRequestsOptions {
  readonly world: InformedWorld;
  readonly cluster: ClusterView;
  readonly intents: CurrentIntents;
  readonly activities: Activities;
  readonly hosts: HostController;
  readonly maintenance: MaintenanceController;
  readonly quarantine: QuarantineController;
  readonly power: PowerLoop;
  readonly powerControls: PowerControlRequests;
  readonly returns: VmReturns;
  readonly updates: UpdateController;
  readonly cutOff: CutOffHosts;
  readonly autostarts: Failover["autostarts"];
  /** Absent in a command, because only a service restarts VMs. */
  readonly failover: Pick<Failover, "capacityWithout"> | undefined;
  /** Signal that aborts when the controller stops. */
  readonly stopSignal: AbortSignal;
}

export class HostRequests implements HostPlane {
  readonly #options: HostRequestsOptions;

  constructor(options: HostRequestsOptions) {
    this.#options = options;
  }

  async profile(host: HostName, signal: AbortSignal): Promise<HostProfile> {
    return await this.#options.hosts.profile(host, signal);
  }

  async system(host: HostName, signal: AbortSignal): Promise<HostSystem> {
    return await readHostSystem(untilSilent(this.#options.world), host, signal);
  }

  async updates(host: HostName, signal: AbortSignal): Promise<HostUpdates> {
    return await this.#options.updates.checks.check(host, signal);
  }

  async add(host: NewHost, actor: string): Promise<HostObservation> {
    return await this.#options.hosts.add(host, actor, this.#options.stopSignal);
  }

  proposedMigrationAddress(host: HostName): string | undefined {
    return proposedAddressOf(this.#options.world, host);
  }

  async setMigrationAddress(host: HostName, address: string, signal: AbortSignal): Promise<void> {
    await this.#options.hosts.setMigrationAddress(host, address, signal);
  }

  async setMigrationSettings(host: HostName, changes: HostMigrationSettings): Promise<void> {
    await this.#options.hosts.setMigrationSettings(host, changes);
  }

  names(host: HostName): RememberedNames {
    return this.#options.hosts.names(host);
  }

  async setNames(host: HostName, changes: NameChanges, signal: AbortSignal): Promise<void> {
    await this.#options.hosts.setNames(host, changes, signal);
  }

  async remove(host: HostName, actor: string): Promise<void> {
    const { hosts, power, quarantine, maintenance, updates, autostarts, stopSignal } = this.#options;
    this.#refuse(host, "exit-maintenance");
    await updates.takeBack(host, actor, stopSignal);
    await hosts.refuseRemoval(host);
    await autostarts.giveBackBefore(host, async () => await hosts.remove(host, actor), stopSignal);
    this.#options.powerControls.forget(host);
    // Otherwise a host that is added with this name would be in maintenance.
    await Promise.all([power.controller.forget(host), quarantine.exit(host, actor), maintenance.exit(host, actor)]);
  }

  async previewEvacuation(
    host: HostName,
    signal: AbortSignal,
    options: MaintenanceOptions = {},
  ): Promise<EvacuationPlan> {
    return await this.previewEvacuations([host], signal, options);
  }

  async previewEvacuations(hosts: HostGroup, signal: AbortSignal, asked: MaintenanceOptions): Promise<EvacuationPlan> {
    const { world, cluster, maintenance, failover } = this.#options;
    const [host, ...others] = hosts;
    const options = this.#ofGroup(hosts, asked);
    await cluster.observe(signal);
    const shownOf = (one: HostName) => (asked.keepsTargets === true ? maintenance.previews.get(one) : undefined) ?? [];
    const shown = hosts.flatMap(shownOf).filter(({ target }) => !hosts.includes(target));
    const verdicts = (verdictOf: VerdictOf): VerdictOf => withShownTargets(shown, verdictOf);
    const plan = await maintenance.preview(host, options, signal, { verdicts, others });
    const moves = plan.waves.flat();
    // A VM that has lost its target keeps it, so that the evacuation leaves the VM where this plan does.
    const added = moves.filter(({ vm }) => !shown.some((move) => move.vm === vm));
    for (const one of hosts) {
      const kept = shownOf(one).filter((move) => shown.includes(move));
      maintenance.previews.add(one, [...kept, ...added.filter(({ source = host }) => source === one)]);
    }
    const isManaged = clusterOfHost(world, host) !== undefined;
    return {
      ...(isManaged ? await this.#completed(plan, hosts) : plan),
      failoverCapacity: failover?.capacityWithout(host, moves, others),
    };
  }

  async #completed(plan: EvacuationPlan, hosts: HostGroup): Promise<EvacuationPlan> {
    let completed = plan;
    const steps: string[] = [];
    for (const host of hosts) {
      completed = await completedPlan(this.#options, { ...completed, host, managerStep: undefined });
      if (completed.managerStep !== undefined) steps.push(completed.managerStep);
    }
    return { ...completed, host: plan.host, managerStep: steps.length === 0 ? undefined : steps.join("; ") };
  }

  /** @throws host.unknown, usage.invalid. */
  #ofGroup(hosts: HostGroup, options: MaintenanceOptions): MaintenanceOptions {
    const { world } = this.#options;
    for (const host of hosts) uriOfHost(world, host);
    const twice = hosts.find((host, at) => hosts.indexOf(host) !== at);
    if (twice !== undefined) throw new TrunklineError("usage.invalid", `${twice} is in the request twice`);
    if (new Set(hosts.map((host) => clusterOfHost(world, host))).size > 1)
      throw new TrunklineError("usage.invalid", `${listText(hosts)} belong to different clusters`, {
        hint: "Make one request for the libvirt hosts, and one for the hosts of each manager.",
      });
    return this.#possible(hosts[0], options);
  }

  async enterMaintenanceOf(
    hosts: HostGroup,
    actor: string,
    signal: AbortSignal,
    { allowsBlocked, ...asked }: MaintenanceOptions & { readonly allowsBlocked: boolean },
  ): Promise<readonly Evacuation[]> {
    const { world, maintenance, returns } = this.#options;
    const options = this.#ofGroup(hosts, asked);
    for (const host of hosts) refuseReadOnly(world, host);
    const { blocked } = await this.previewEvacuations(hosts, signal, { ...asked, keepsTargets: true });
    const [first] = blocked;
    if (first !== undefined && !allowsBlocked)
      throw new TrunklineError(
        "maintenance.blocked",
        `${countText(blocked.length, "VM")} cannot leave ${listText(hosts)}, such as ${first.name}: ${first.why}`,
        { details: { blocked: blocked.map(({ name, why }) => `${name}: ${why}`) } },
      );
    for (const host of hosts) this.#refuse(host, "enter-maintenance");
    const evacuations = await maintenance.enterAll(hosts, actor, options);
    for (const host of hosts) await returns.cancel(host, actor);
    return await Promise.all(evacuations.map(async (one) => await completedEvacuation(this.#options, one)));
  }

  async enterMaintenance(host: HostName, actor: string, options: MaintenanceOptions = {}): Promise<Evacuation> {
    const { world, maintenance, returns } = this.#options;
    uriOfHost(world, host);
    refuseReadOnly(world, host);
    this.#refuse(host, "enter-maintenance");
    const evacuation = await maintenance.enter(host, actor, this.#possible(host, options));
    await returns.cancel(host, actor);
    return await completedEvacuation(this.#options, evacuation);
  }

  #refuse(name: HostName, action: HostAction): void {
    const view = this.#options.activities.now();
    const host = view.snapshot.hosts.find((one) => one.name === name);
    if (host !== undefined) throwIfRefused(view.ofHost(host).activity.actions[action]);
  }

  /** VMs of a manager that are off stay on their host. @throws host.managed if VMs are to be shut down. */
  #possible(host: HostName, options: MaintenanceOptions): MaintenanceOptions {
    const { world } = this.#options;
    if ((options.shutDown ?? []).length > 0) refuseManaged(world, host, "the power of its VMs");
    return clusterOfHost(world, host) === undefined ? options : {};
  }

  async exitMaintenance(host: HostName, actor: string): Promise<HostObservation> {
    const { world, cluster, hosts, maintenance, updates, stopSignal } = this.#options;
    uriOfHost(world, host);
    this.#refuse(host, "exit-maintenance");
    await updates.takeBack(host, actor, stopSignal);
    await maintenance.exit(host, actor);
    return cluster.snapshot().hosts.find(({ name }) => name === host) ?? hosts.observationOf(host);
  }

  async returnVms(host: HostName, actor: string, signal: AbortSignal): Promise<Batch | null> {
    uriOfHost(this.#options.world, host);
    return await this.#options.returns.begin(host, actor, signal);
  }

  async maintenanceVms(host: HostName): Promise<MaintenanceVms> {
    uriOfHost(this.#options.world, host);
    return await this.#options.returns.show(host);
  }

  async evacuation(host: HostName): Promise<Evacuation | undefined> {
    uriOfHost(this.#options.world, host);
    const evacuation = this.#options.intents.evacuations.get(host);
    return evacuation && (await completedEvacuation(this.#options, evacuation));
  }

  async changeQuarantine(host: HostName, reason: string | null, actor: string): Promise<HostObservation> {
    await this.#options.quarantine.change(host, reason, actor);
    return this.#options.hosts.observationOf(host);
  }

  cutOff(): readonly CutOffHost[] {
    return this.#options.cutOff.list();
  }

  async planPower(signal: AbortSignal): Promise<PowerOverview> {
    await this.#options.cluster.refreshLoads(signal);
    return await this.#options.power.overview();
  }

  async standby(host: HostName): Promise<HostStandby> {
    uriOfHost(this.#options.world, host);
    return this.#options.power.controller.known(host);
  }

  async changePower(host: HostName, spec: PowerSpec, actor: string, isForced = false): Promise<HostStandby> {
    const { world, cluster, power } = this.#options;
    world.hypervisor(host);
    cluster.requireReady();
    this.#refuse(host, spec === "wake" ? "wake" : "standby");
    if (spec === "wake") return await power.controller.wake(host, actor);
    return await power.controller.putToSleep(host, actor, { wakesNext: spec === "test-wake", isForced });
  }

  async setPowerAutomation(host: HostName, automation: PowerAutomation | null, actor: string): Promise<HostStandby> {
    this.#options.world.hypervisor(host);
    return await this.#options.power.controller.setAutomation(host, automation, actor);
  }
}
