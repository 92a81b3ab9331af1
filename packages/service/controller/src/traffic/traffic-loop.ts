/** Samples the traffic of all libvirt hosts and Proxmox nodes in rounds, and hands peers and gateways to the fabric. */
import { indexFabric, peersOf } from "@trunkline/fabric";
import type { FabricIndex, MeasuredNic } from "@trunkline/fabric";
import type { Known } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type {
  ClusterEvent,
  FoundGateway,
  ManagerReading,
  Snapshot,
  TrafficStatus,
  VmId,
  VmObservation,
  VmTraffic,
} from "@trunkline/model";
import { repeat, Slots } from "@trunkline/ports";
import type { ServiceLog } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { FabricAccess } from "../network/fabric-view.ts";
import type { NetworkSettings } from "../network/measurements.ts";
import type { TrafficPlane } from "../plane/control-plane.ts";
import { routerChanges } from "./find-gateways.ts";
import { MacPlaces } from "./mac-places.ts";
import type { WantedMac } from "./mac-places.ts";
import { sampleHost } from "./sample-host.ts";
import type { Guest, SampledVm } from "./sample-host.ts";
import { TrafficTable } from "./traffic-table.ts";
import { testedClusters } from "../knowledge/tested-clusters.ts";
import { nodeGuests, sampleNode } from "./sample-node.ts";

const limits = {
  /** Duration of a sample. HSRP and GLBP send a hello every 3 s by default. */
  sampleS: 10,
  hostsAtOnce: 200,
  /** Interval at which the setting is read while sampling is off. */
  idleMs: 15_000,
  storeMs: 900_000,
  /** VMs that are averaged before other work gets a turn. */
  vmsPerTurn: 200,
} as const;

export interface TrafficLoopOptions {
  readonly world: InformedWorld;
  readonly settings: NetworkSettings;
  readonly snapshot: () => Snapshot;
  readonly fabric: Pick<FabricAccess, "current" | "withRoutes" | "outdate">;
  readonly publish: (events: readonly ClusterEvent[]) => Promise<unknown>;
  readonly log: ServiceLog;
}

export class TrafficLoop implements TrafficPlane {
  readonly #options: TrafficLoopOptions;
  readonly #places: MacPlaces;
  #running: { readonly sources: readonly object[]; readonly vms: ReadonlyMap<VmId, Guest> } | undefined;
  #table = new TrafficTable();
  #gateways: readonly FoundGateway[] = [];
  #storedAtMs = -Infinity;
  #isStarted = false;

  constructor(options: TrafficLoopOptions) {
    this.#options = options;
    this.#places = new MacPlaces(options.world);
  }

  start(signal: AbortSignal): void {
    const { world, settings, log } = this.#options;
    this.#isStarted = true;
    const stored = world.knowledge.recordedTraffic().toSorted((one, other) => one.sampledAtMs - other.sampledAtMs);
    for (const history of stored) this.#table.histories.set(history.vm, history);
    void repeat(async () => (settings.measureTraffic ? await this.#round(signal) : this.#forget()), {
      clock: world.clock,
      signal,
      pauseMs: () => (settings.measureTraffic ? settings.sampleIntervalMs - this.#seconds() * 1000 : limits.idleMs),
      onError: (error) => log.warn(`could not measure the traffic of the VMs: ${messageOf(error)}`),
    });
  }

  /** Hands the sums to the stored readings of the hosts. */
  store(): void {
    if (!this.#isStarted) return;
    const { world, snapshot } = this.#options;
    const { hosts, vms } = snapshot();
    const readings = this.#readings();
    const vmsOn = Map.groupBy([...vms, ...readings.flatMap((reading) => reading.vms)], ({ host }) => host);
    this.#storedAtMs = world.clock.nowMs();
    for (const { name } of [...hosts, ...readings.flatMap((reading) => reading.hosts)])
      world.knowledge.recordTraffic(
        name,
        (vmsOn.get(name) ?? []).flatMap(({ id }) => this.#table.histories.get(id) ?? []),
      );
  }

  status(): TrafficStatus {
    const nowMs = this.#nowMs();
    const hosts = [...Map.groupBy([...this.#vms().values()], ({ host }) => host)].map(([host, vms]) => {
      const problems = vms.flatMap(({ id }) => this.#whyOff() ?? this.#table.samplingOf(id, nowMs).notMeasured ?? []);
      const explainedRatio = this.#table.explainedRatio(
        vms.map(({ id }) => id),
        nowMs,
      );
      return {
        host,
        vms: vms.length,
        measuredVms: vms.length - problems.length,
        notMeasured: problems[0] ?? null,
        explainedRatio,
      };
    });
    return { isOn: this.#whyOff() === undefined, hosts, gateways: this.#gateways };
  }

  async ofVm({ id, name }: Pick<VmObservation, "id" | "name">): Promise<VmTraffic> {
    const sampling = this.#table.samplingOf(id, this.#nowMs());
    const why = this.#vms().has(id)
      ? this.#whyOff()
      : "only running VMs with a NIC are sampled, on libvirt hosts and on Proxmox nodes with an ssh login";
    const fabric = await this.#options.fabric.withRoutes();
    return {
      id,
      ...sampling,
      notMeasured: why ?? sampling.notMeasured,
      peers: fabric === undefined ? [] : peersOf(indexFabric(fabric), name),
    };
  }

  #whyOff(): string | undefined {
    if (!this.#isStarted) return "sampling needs a running controller";
    return this.#options.settings.measureTraffic ? undefined : "the setting network.measureTraffic is off";
  }

  #forget(): void {
    const hadSums = this.#table.histories.size > 0;
    [this.#table, this.#gateways] = [new TrafficTable(), []];
    this.#options.world.knowledge.learn({ traffic: undefined });
    if (hadSums) this.store();
  }

  async #round(signal: AbortSignal): Promise<void> {
    const { world, fabric } = this.#options;
    const index = indexFabric((await fabric.current()).fabric);
    const nics = nicsByMac(index);
    for (const { reading, logins } of testedClusters(world)) {
      const untried = reading.hosts.flatMap(({ name }) => (logins.statusOf(name).state === "not-tried" ? [name] : []));
      await logins.verify(untried, "later", signal);
    }
    const results = await this.#sampleAll(nics, signal);
    signal.throwIfAborted();
    let count = 0;
    for (const _ of this.#table.add([...this.#vms().values()], results, this.#nowMs()))
      if ((count += 1) % limits.vmsPerTurn === 0) await world.clock.sleep(0, signal);
    await this.#handOver(index, nics, signal);
    if (world.clock.nowMs() - this.#storedAtMs >= limits.storeMs) this.store();
  }

  async #sampleAll(nics: NicsByMac, signal: AbortSignal): Promise<ReadonlyMap<VmId, Known<SampledVm>>> {
    const { world } = this.#options;
    const sampling = {
      world,
      seconds: this.#seconds(),
      segmentOf: (mac: string) => String(nics.get(mac)?.[0]?.vlan ?? mac),
      current: (vm: VmId) => this.#vms().get(vm),
    };
    const waiting = [...this.#vms().values()]
      .filter(({ txBps, isLastSeen, devices }) => devices !== undefined || (txBps !== null && !isLastSeen))
      .toSorted((one, other) => this.#table.attemptedAtMs(one.id) - this.#table.attemptedAtMs(other.id));
    const slots = new Slots(limits.hostsAtOnce);
    const results = [...Map.groupBy(waiting, ({ host }) => host)].map(async ([host, vms]) => {
      const own = AbortSignal.any([signal]);
      const release = await slots.take(() => world.clock.nowMs(), own);
      const sample = vms[0]?.devices === undefined ? sampleHost : sampleNode;
      return [...(await sample(sampling, host, vms, own).finally(release))];
    });
    return new Map((await Promise.all(results)).flat());
  }

  async #handOver(index: FabricIndex, nics: NicsByMac, signal: AbortSignal): Promise<void> {
    const { world, publish } = this.#options;
    const vlanOf = (mac: string): number | undefined => nics.get(mac)?.[0]?.vlan;
    const nowMs = this.#nowMs();
    const vms = [...this.#vms().values()].map((vm) => ({ vm, averages: this.#table.averagesOf(vm.id, nowMs) }));
    // A round may sample no NIC of a VLAN, and then hears none of its hellos.
    const found = this.#table
      .gateways(vlanOf)
      .map((one) =>
        one.protocol === null
          ? (this.#gateways.find(({ mac, vlan }) => mac === one.mac && vlan === one.vlan) ?? one)
          : one,
      );
    const wanted = [
      ...vms
        .flatMap(({ averages }) => (averages?.peers ?? []).filter(({ kind }) => kind !== "vm"))
        .map(({ nextHop, nic }) => ({ mac: nextHop, vlan: vlanOf(nic) })),
      ...found.map(({ mac, vlan, routers }) => ({ mac, vlan: vlan ?? undefined, routers: routers.join() })),
    ].flatMap(({ mac, vlan, ...rest }): readonly WantedMac[] =>
      mac === undefined || vlan === undefined ? [] : [{ mac, vlan, ...rest }],
    );
    await this.#places.update(index, wanted, signal);
    const gateways = found.map((one) => ({ ...one, devices: this.#places.of(one.mac, one.vlan) }));
    const changes = routerChanges(this.#gateways, gateways);
    this.#gateways = gateways;
    const sampled = vms.map(({ vm: { name, macs }, averages }) => {
      const peers = averages?.peers.map((peer) => {
        const devices = peer.kind === "vm" ? [] : this.#places.of(peer.nextHop, vlanOf(peer.nic));
        return devices.length === 1 ? { ...peer, device: devices[0] } : peer;
      });
      return [name, { ...averages, peers, nics: macs.flatMap((mac) => nics.get(mac) ?? []) }] as const;
    });
    world.knowledge.learn({ traffic: { vms: new Map(sampled), gateways } });
    this.#options.fabric.outdate();
    if (changes.length > 0) await publish(changes.map((change) => ({ kind: "gateway", ...change })));
  }

  #vms(): ReadonlyMap<VmId, Guest> {
    const [snapshot, readings] = [this.#options.snapshot(), this.#readings()];
    const [sources, before] = [[snapshot, ...readings], this.#running];
    if (before?.sources.length === sources.length && sources.every((one, at) => one === before.sources[at]))
      return before.vms;
    const own = snapshot.vms
      .filter(({ power, macs }) => power === "running" && macs.length > 0)
      .toSorted((one, other) => Number(other.isLastSeen) - Number(one.isLastSeen));
    const vms = new Map([...own, ...readings.flatMap(nodeGuests)].map((vm): [VmId, Guest] => [vm.id, vm]));
    this.#running = { sources, vms };
    return vms;
  }

  #readings(): readonly ManagerReading[] {
    return testedClusters(this.#options.world).map(({ reading }) => reading);
  }

  #seconds(): number {
    return Math.min(limits.sampleS, Math.floor(this.#options.settings.sampleIntervalMs / 1000) - 1);
  }

  #nowMs(): number {
    return Date.parse(this.#options.world.clock.timestamp());
  }
}

/** A NIC that is a trunk has an entry for each VLAN. */
type NicsByMac = ReadonlyMap<string, readonly MeasuredNic[]>;

function nicsByMac(index: FabricIndex): NicsByMac {
  const nics = index.fabric.endpoints.flatMap((endpoint) =>
    endpoint.nics.flatMap(({ mac, segment, network, attachment }) => {
      const vlan = index.vlanOf(segment, endpoint.device);
      return mac === undefined || vlan === undefined ? [] : [{ mac, vlan, network, attachment }];
    }),
  );
  return Map.groupBy(nics, ({ mac }) => mac);
}
