/** Observes all added managers, and provides their part of the snapshot. */
import { messageOf } from "@trunkline/model";
import type { ClusterEvent, HostName, HostObservation } from "@trunkline/model";
import { clusterOfHost, refuseManaged, repeat, unlessAborted } from "@trunkline/ports";
import type { AddedManager, ManagedCluster, Managers, NodePorts, ServiceLog } from "@trunkline/ports";
import type { HostState } from "@trunkline/scheduler";
import { Signal } from "../concurrency/signal.ts";
import { changesOf } from "../hosts/cluster-changes.ts";
import type { ManagedHosts, ManagedPart } from "../hosts/managed-part.ts";
import type { HostReading } from "../hosts/snapshot-builder.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { replaced } from "../metrics/measured-ports.ts";
import { managedHosts, managedRules } from "./managed-hosts.ts";
import { ManagerObserver, managerLimits } from "./manager-observer.ts";
import type { TakenNames } from "./taken-names.ts";
import { withAppliedNetworks } from "./applied-networks.ts";

export interface ManagedClustersOptions {
  readonly world: InformedWorld;
  readonly log: ServiceLog;
  readonly stateOf: (host: HostName) => HostState;
  /** Must not throw. */
  readonly onEvents: (events: readonly ClusterEvent[]) => void;
}

export class ManagedClusters implements ManagedHosts {
  /** The world for all other components: it knows the clusters, and refuses access to their hosts with a reason. */
  readonly world: InformedWorld;
  /** Sent after each reading or failure. `isBack`: the manager was silent before. */
  readonly changed = new Signal<{ readonly cluster: ManagedCluster; readonly isBack: boolean }>();
  readonly #options: ManagedClustersOptions;
  readonly #closing = new Set<Promise<void>>();
  readonly #hosts = new WeakMap<ManagedCluster, readonly HostReading[]>();
  #observers: readonly ManagerObserver[] = [];
  #part: { readonly part: ManagedPart; readonly states: readonly HostState[] } | undefined;
  #isStopped = false;

  constructor(options: ManagedClustersOptions) {
    this.#options = options;
    const { world } = options;
    const view = { managedClusters: () => this.#observers };
    const refuse = (host: HostName): void => {
      if (!world.declared.has(host)) refuseManaged(view, host);
    };
    const clusterOf = (host: HostName): ManagedCluster | undefined =>
      world.declared.has(host) ? undefined : clusterOfHost(view, host);
    const nodeOf = (host: HostName): NodePorts | undefined => clusterOf(host)?.logins?.portsOf(host);
    this.world =
      world.managers === undefined
        ? world
        : replaced(world, {
            ...view,
            hypervisor: (host) => (refuse(host), world.hypervisor(host)),
            software: (host) => (refuse(host), world.software(host)),
            power: (host) => (refuse(host), world.power(host)),
            network: (host) => (clusterOf(host) === undefined ? world.network(host) : nodeOf(host)?.network),
            packets: (host) => (clusterOf(host) === undefined ? world.packets(host) : nodeOf(host)?.packets),
            neighbours: async (host, ...words) =>
              await (nodeOf(host)?.neighbours(...words) ?? world.neighbours(host, ...words)),
          });
  }

  /** Follows the registry. Does not read the managers. @throws store.foreign. */
  load(): void {
    const { managers } = this.#options.world;
    if (managers === undefined || this.#isStopped) return;
    const before = this.#observers;
    this.#observers = managers.registry
      .list()
      .map(
        (added) =>
          before.find((one) => one.added.name === added.name && one.added.addedAt === added.addedAt) ??
          this.#observerOf(added, managers),
      );
    for (const observer of before) if (!this.#observers.includes(observer)) this.#close(observer);
    if (before.length !== this.#observers.length || before.some((one, at) => one !== this.#observers[at]))
      this.#part = undefined;
  }

  /** A slow manager delays no other, because a cycle does not wait for its readings. */
  async watch(signal: AbortSignal): Promise<void> {
    const { world, log } = this.#options;
    if (world.managers === undefined) return;
    const cycle = (): void => {
      for (const observer of this.#observers) void observer.poll();
    };
    const onError = (error: unknown): void => log.warn(`could not read the managers: ${messageOf(error)}`);
    await repeat(cycle, { clock: world.clock, signal, pauseMs: managerLimits.intervalMs, isLater: true, onError });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const observer of this.#observers) this.#close(observer);
    await Promise.all(this.#closing);
  }

  /** Reads all managers, and continues in the background if that takes longer than an interval. */
  async first(signal: AbortSignal): Promise<void> {
    if (this.#observers.length === 0) return;
    const timeout = AbortSignal.any([signal, this.#options.world.clock.deadline(managerLimits.intervalMs)]);
    await this.refresh("all", timeout).catch(() => undefined);
  }

  async refresh(hosts: readonly HostName[] | "all", signal: AbortSignal): Promise<void> {
    const asked = this.#observers.filter(
      ({ added }) => hosts === "all" || hosts.some((host) => added.hosts.includes(host)),
    );
    if (asked.length > 0) await unlessAborted(Promise.all(asked.map(async (one) => await one.refresh())), signal);
  }

  current(): ManagedPart | undefined {
    if (this.#observers.length === 0) return undefined;
    const readings = this.#observers.flatMap((observer) => this.#hostsOf(observer));
    const states = readings.map(({ observation }) => this.#options.stateOf(observation.name));
    const before = this.#part;
    const isSame = (state: HostState, at: number): boolean =>
      state.maintenance === before?.states[at]?.maintenance && state.holds === before.states[at].holds;
    if (before !== undefined && states.every(isSame)) return before.part;
    const part = {
      hosts: readings.map(({ observation }, at) => withState(observation, states[at])),
      vms: readings.flatMap(({ vms }) => vms),
      rules: this.#observers.flatMap(managedRules),
    };
    this.#part = { part, states };
    return part;
  }

  #hostsOf(cluster: ManagedCluster): readonly HostReading[] {
    const hosts = this.#hosts.get(cluster) ?? managedHosts(cluster);
    this.#hosts.set(cluster, hosts);
    return hosts;
  }

  #observerOf(added: AddedManager, managers: Managers): ManagerObserver {
    const { world, log, onEvents } = this.#options;
    let wasSilent = false;
    const onChange = (): void => {
      const before = new Map(this.#hostsOf(observer).map((host) => [host.observation.name, host]));
      const hosts = managedHosts(observer);
      this.#hosts.set(observer, hosts);
      this.#part = undefined;
      const events = hosts.flatMap((host): readonly ClusterEvent[] => {
        const { name } = host.observation;
        const known = before.get(name);
        before.delete(name);
        return known === undefined ? [{ kind: "host", host: name, change: "added" }] : changesOf(known, host);
      });
      const left = [...before.keys()].map((host): ClusterEvent => ({ kind: "host", host, change: "removed" }));
      if (events.length + left.length > 0) onEvents([...events, ...left]);
      const isBack = wasSilent && observer.silence === undefined;
      wasSilent = observer.silence !== undefined;
      this.changed.emit({ cluster: observer, isBack });
    };
    const taken = (): TakenNames => {
      const earlier = this.#observers.slice(0, Math.max(0, this.#observers.indexOf(observer)));
      return {
        hosts: new Set([
          ...world.inventory.hosts.map(({ name }) => name),
          ...earlier.flatMap((one) => one.added.hosts),
        ]),
        vms: new Set(earlier.flatMap(({ reading }) => reading?.vms.map(({ name }) => name) ?? [])),
      };
    };
    const observer = new ManagerObserver(added, {
      ...managers,
      clock: world.clock,
      log,
      taken,
      onChange,
      applied: (reading) => withAppliedNetworks(this.world, reading),
    });
    this.#hostsOf(observer);
    return observer;
  }

  #close(observer: ManagerObserver): void {
    const closing = observer.close().finally(() => this.#closing.delete(closing));
    this.#closing.add(closing);
  }
}

/** Adds Trunkline's own holds to those of the manager. */
function withState(host: HostObservation, state: HostState | undefined): HostObservation {
  if (state === undefined) return host;
  const maintenance = state.maintenance === "no" ? host.maintenance : state.maintenance;
  return { ...host, ...state, maintenance, holds: [...(host.holds ?? []), ...(state.holds ?? [])] };
}
