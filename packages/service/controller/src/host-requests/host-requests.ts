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
} from "@trunkline/model";
import { refuseReadOnly, uriOfHost, clusterOfHost, refuseManaged } from "@trunkline/ports";
import { withShownTargets } from "@trunkline/scheduler";
import type { CutOffHost, VerdictOf } from "@trunkline/scheduler";
import { readHostSystem } from "../discovery/host-system.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { PowerControlRequests } from "./power-control-requests.ts";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { HostPlane, MaintenanceOptions, NewHost, PowerSpec } from "../plane/control-plane.ts";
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

export interface HostRequestsOptions {
  readonly world: InformedWorld;
  readonly cluster: ClusterView;
  readonly intents: CurrentIntents;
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
    const { hosts, power, quarantine, updates, autostarts, stopSignal } = this.#options;
    power.controller.refuseExit(host);
    await updates.takeBack(host, actor, stopSignal);
    await hosts.refuseRemoval(host);
    await autostarts.giveBackBefore(host, async () => await hosts.remove(host, actor), stopSignal);
    this.#options.powerControls.forget(host);
    await Promise.all([power.controller.forget(host), quarantine.exit(host, actor)]);
  }

  async previewEvacuation(
    host: HostName,
    signal: AbortSignal,
    options: MaintenanceOptions = {},
  ): Promise<EvacuationPlan> {
    uriOfHost(this.#options.world, host);
    await this.#options.cluster.observe(signal);
    const { maintenance } = this.#options;
    const shown = (options.keepsTargets === true ? maintenance.previews.get(host) : undefined) ?? [];
    const verdicts = (verdictOf: VerdictOf): VerdictOf => withShownTargets(shown, verdictOf);
    const plan = await maintenance.preview(host, this.#possible(host, options), signal, { verdicts });
    // A VM that has lost its target keeps it, so that the evacuation leaves the VM where this plan does.
    const others = plan.waves.flat().filter(({ vm }) => !shown.some((move) => move.vm === vm));
    maintenance.previews.add(host, [...shown, ...others]);
    return {
      ...(await completedPlan(this.#options, plan)),
      failoverCapacity: this.#options.failover?.capacityWithout(host, plan.waves.flat()),
    };
  }

  async enterMaintenance(host: HostName, actor: string, options: MaintenanceOptions = {}): Promise<Evacuation> {
    const { world, maintenance, returns } = this.#options;
    uriOfHost(world, host);
    refuseReadOnly(world, host);
    const evacuation = await maintenance.enter(host, actor, this.#possible(host, options));
    await returns.cancel(host, actor);
    return await completedEvacuation(this.#options, evacuation);
  }

  /** VMs of a manager that are off stay on their host. @throws host.managed if VMs are to be shut down. */
  #possible(host: HostName, options: MaintenanceOptions): MaintenanceOptions {
    const { world } = this.#options;
    if ((options.shutDown ?? []).length > 0) refuseManaged(world, host, "the power of its VMs");
    return clusterOfHost(world, host) === undefined ? options : {};
  }

  async exitMaintenance(host: HostName, actor: string): Promise<HostObservation> {
    const { world, cluster, hosts, maintenance, power, updates, stopSignal } = this.#options;
    uriOfHost(world, host);
    power.controller.refuseExit(host);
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
    if (spec === "wake") return await power.controller.wake(host, actor);
    return await power.controller.putToSleep(host, actor, { wakesNext: spec === "test-wake", isForced });
  }

  async setPowerAutomation(host: HostName, automation: PowerAutomation | null, actor: string): Promise<HostStandby> {
    this.#options.world.hypervisor(host);
    return await this.#options.power.controller.setAutomation(host, automation, actor);
  }
}
