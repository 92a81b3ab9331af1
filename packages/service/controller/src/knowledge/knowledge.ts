/**
 * Cached facts about hosts and the network that the snapshot does not contain. If a device cannot be read, its last
 * reading is used. A missing VLAN therefore keeps blocking migrations until a new reading shows it.
 */
import { endName } from "@trunkline/fabric";
import type { Fabric, FabricDevice, FabricPort, FabricSettings, HostCard, Link, MeasuredVm } from "@trunkline/fabric";
import type {
  EarlierChecks,
  HostNetworking,
  HostReadiness,
  Known,
  NetworkTest,
  PlacedVm,
  VlanProof,
} from "@trunkline/migration";
import type {
  FoundGateway,
  HostName,
  HostNetwork,
  ManagedHost,
  ManagedHostNetwork,
  SwitchStatus,
  TrafficHistory,
  VmId,
} from "@trunkline/model";
import type { Clock, DeviceReading, HostLink, World } from "@trunkline/ports";
import { RecentMap } from "./recent-map.ts";

const limits = {
  /** Number of VMs whose blocks are kept for each host. */
  blockedVms: 500,
} as const;

/** The ports and the cached facts about hosts and the network. Wrappers, such as the logger, share this cache. */
export interface InformedWorld extends World {
  readonly knowledge: Knowledge;
}

export const withKnowledge = (world: World, settings?: FabricSettings): InformedWorld =>
  Object.create(world, { knowledge: { value: new Knowledge(world.clock, settings) } }) as InformedWorld;

export interface Learned {
  readonly settings?: FabricSettings;
  readonly cards?: readonly HostCard[];
  readonly traffic?:
    | {
        /** By name. */
        readonly vms: ReadonlyMap<string, Partial<Pick<MeasuredVm, "rates" | "nics" | "peers">>>;
        readonly gateways: readonly FoundGateway[];
      }
    | undefined;
}

/** By host and setting. */
export type SettingsReadings = Map<string, { readonly atMs: number; readonly answer: Promise<Known<unknown>> }>;

export interface PacketTest {
  readonly proof: VlanProof;
  readonly atMs: number;
  /** Consecutive VMs without a conclusive result. A silent VM proves nothing. */
  readonly silentVms: number;
}

export class Knowledge {
  /** By the name of the switch or host. `StoredReadings` keeps them for the next process. */
  readonly readings = new Map<string, DeviceReading>();
  readonly hostNetworks = new Map<HostName, { readonly atMs: number; readonly network: HostNetwork }>();
  /** The last complete reading of each host's bridges. A restart compares its target with that of the failed host. */
  readonly bridges = new Map<HostName, HostNetworking>();
  /** The last test of each network between two hosts, and the failed tests that nothing has disproved. */
  readonly packetTests = { last: new RecentMap<PacketTest>(), gaps: new RecentMap<PacketTest>() };
  /** The last blocks about a target's network, by purpose, VM and target. Includes results without blocks. */
  readonly blocks = new RecentMap<EarlierChecks>();
  /** The settings of hosts that the migrations of an evacuation or a batch have read, by its task. */
  readonly settingsOfTasks = new RecentMap<SettingsReadings>();
  /** The rate between two hosts at the last check of a migration, by source and target. */
  readonly pathRates = new RecentMap<number | undefined>();
  /** The last regular test of each host. */
  readonly readiness = new Map<HostName, HostReadiness>();
  /** Counts the changes of `readiness`. Results that depend on it are outdated by each change. */
  readinessVersion = 0;
  /** The copies of each VM at the last regular test. Undefined: this process has not tested yet. */
  testedPlaces: ReadonlyMap<VmId, readonly PlacedVm[]> | undefined;
  /** Why the disks of a host count as slow. Each measurement replaces the map. */
  slowDisks: ReadonlyMap<HostName, string> = new Map();
  /** The network at its last regular reading, without VMs. */
  fabric: Fabric | undefined;
  readonly #clock: Clock;
  #learned: Learned;

  constructor(clock: Clock, settings?: FabricSettings) {
    this.#clock = clock;
    this.#learned = { settings };
  }

  /** The settings and measurements that every fabric contains. */
  get learned(): Learned {
    return this.#learned;
  }

  learn(news: Learned): void {
    this.#learned = { ...this.#learned, ...news };
  }

  /** Stores the ports with known VLANs. For the other ports, returns their previous reading. */
  recordPorts({ name, ports }: FabricDevice, readAt = this.#clock.timestamp()): readonly FabricPort[] {
    const read = ports.filter(({ vlans }) => vlans.kind !== "unknown");
    const unread = new Set(ports.flatMap((port) => (port.vlans.kind === "unknown" ? [port.name] : [])));
    const earlier = (this.readings.get(name)?.ports ?? []).filter((port) => read.length === 0 || unread.has(port.name));
    if (read.length > 0) this.#record(name, { ports: [...read, ...earlier], readAt });
    return earlier;
  }

  /** Records the network devices of a host. If an earlier reading has facts that this one lacks, returns both merged. */
  recordLinks(host: string, links: Known<readonly HostLink[]>): readonly HostLink[] | undefined {
    const before = this.readings.get(host)?.links;
    if (!links.known) return before;
    const earlier = new Map(before?.map(({ name, portVlans }) => [name, portVlans]));
    const merged = links.value.map((link) => {
      const portVlans = link.portVlans?.kind === "unknown" ? earlier.get(link.name) : undefined;
      return portVlans === undefined || portVlans.kind === "unknown" ? link : { ...link, portVlans };
    });
    this.#record(host, { links: merged, readAt: this.#clock.timestamp() });
    return merged.some((link, at) => link !== links.value[at]) ? merged : undefined;
  }

  /** Records the network of a managed host. If it is unread or has pending changes, returns the last record instead. */
  recordManagedNetwork({ name, network }: ManagedHost): ManagedHostNetwork | undefined {
    if (network.isUnread === true || network.pendingChanges !== undefined) return this.readings.get(name)?.network;
    this.#record(name, { network, readAt: this.#clock.timestamp() });
    return undefined;
  }

  /** Records the cables of each switch. Returns them with the earlier cables of switches that have not answered yet. */
  recordCables(
    statuses: readonly SwitchStatus[],
    found: readonly Link[],
    devices: Pick<ReadonlySet<string>, "has">,
  ): readonly Link[] {
    const taken = new Set(found.flatMap(({ a, b }) => [endName(a), endName(b)]));
    const isPossible = ({ a, b }: Link): boolean =>
      [a, b].every((end) => devices.has(end.device) && !taken.has(endName(end)));
    const earlier: Link[] = [];
    for (const { name, answer } of statuses)
      if (answer === null) earlier.push(...(this.readings.get(name)?.cables ?? []).filter(isPossible));
      else this.#record(name, { cables: found.filter(({ a }) => a.device === name) });
    return [...found, ...earlier];
  }

  /** Stores the blocks of a migration. A result without blocks is stored only after one with blocks, which it disproves. */
  recordBlocks(host: string, vm: string, found: EarlierChecks): void {
    const { [vm]: before, ...others } = this.readings.get(host)?.blocks ?? {};
    if (found.checks.length === 0 && (before?.checks.length ?? 0) === 0) return;
    const blocks = Object.fromEntries([...Object.entries(others), [vm, found] as const].slice(-limits.blockedVms));
    this.#record(host, { blocks });
  }

  /** Of an earlier process, only the missing networks are known. */
  networkTest(host: HostName, network: string): NetworkTest | undefined {
    return (this.readiness.get(host)?.networks ?? this.readings.get(host)?.missingNetworks)?.[network];
  }

  hasArrivedSinceTest({ vm, host }: PlacedVm): boolean {
    return this.testedPlaces !== undefined && this.testedPlaces.get(vm.id)?.some((one) => one.host === host) !== true;
  }

  recordReadiness(host: HostName, readiness: HostReadiness): void {
    const before = this.readiness.get(host);
    this.readiness.set(host, readiness);
    const missing = Object.entries(readiness.networks).filter(([, { state }]) => state === "missing");
    const wereMissing = Object.keys(this.readings.get(host)?.missingNetworks ?? {});
    if (missing.length + wereMissing.length > 0) this.#record(host, { missingNetworks: Object.fromEntries(missing) });
    const problemsOf = (networks: readonly string[], checks: HostReadiness["checks"] = []): string =>
      JSON.stringify([
        networks,
        checks.flatMap(({ severity, rule, subject }) => (severity === "block" ? [rule, subject] : [])),
      ]);
    if (
      problemsOf(
        missing.map(([id]) => id),
        readiness.checks,
      ) === problemsOf(wereMissing, before?.checks)
    )
      return;
    this.readinessVersion += 1;
    this.packetTests.last.clear();
  }

  recordedTraffic(): readonly TrafficHistory[] {
    return [...this.readings.values()].flatMap(({ traffic = [] }) => traffic);
  }

  recordTraffic(host: string, traffic: readonly TrafficHistory[]): void {
    if (traffic.length > 0 || this.readings.get(host)?.traffic !== undefined) this.#record(host, { traffic });
  }

  #record(device: string, news: Partial<DeviceReading>): void {
    this.readings.set(device, { ...this.readings.get(device), device, ...news });
  }
}
