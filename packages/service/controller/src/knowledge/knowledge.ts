/**
 * Cached facts about hosts and the network that the snapshot does not contain. If a device cannot be read, its last
 * reading is used. A missing VLAN therefore keeps blocking migrations until a new reading shows it.
 */
import { endName } from "@trunkline/fabric";
import type { Fabric, FabricDevice, FabricPort, FabricSettings, HostCard, Link, MeasuredVm } from "@trunkline/fabric";
import type { HostChecks, HostNetworking, Known, NetworkUser } from "@trunkline/migration";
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
import { momentOf } from "@trunkline/ports";
import type { Clock, DeviceReading, HostLink, World } from "@trunkline/ports";
import { NetworkRecord } from "./network-record.ts";
import { RecentMap } from "./recent-map.ts";
import { SilentHosts } from "./silent-hosts.ts";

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

export class Knowledge {
  /** By the name of the switch or host. `StoredReadings` keeps them for the next process. */
  readonly readings = new Map<string, DeviceReading>();
  readonly hostNetworks = new Map<HostName, { readonly atMs: number; readonly network: HostNetwork }>();
  /** The last complete reading of each host's bridges. A restart compares its target with that of the failed host. */
  readonly bridges = new Map<HostName, HostNetworking>();
  readonly networks: NetworkRecord;
  readonly silent = new SilentHosts();
  /** The settings of hosts that the migrations of an evacuation or a batch have read, by its task. */
  readonly settingsOfTasks = new RecentMap<SettingsReadings>();
  /** The rate between two hosts at the last check of a migration, by source and target. */
  readonly pathRates = new RecentMap<number | undefined>();
  /** The last test whether a host can run the relay, unless it has failed. It may still run. */
  readonly relayTests = new Map<HostName, { readonly atMs: number; readonly answer: Promise<Known<string | null>> }>();
  /** The results of each host's last regular checks that did not pass. */
  readonly hostChecks = new Map<HostName, HostChecks>();
  /** The copies of each VM at the last regular test. Undefined: this process has not tested yet. */
  testedPlaces: ReadonlyMap<VmId, readonly NetworkUser[]> | undefined;
  /** Why the disks of a host count as slow. Each measurement replaces the map. */
  slowDisks: ReadonlyMap<HostName, string> = new Map();
  /** The mean time of the disk requests of each VM between its last two measurements. */
  diskLatenciesMs: ReadonlyMap<VmId, number> = new Map();
  /** The network at its last regular reading, without VMs. */
  fabric: Fabric | undefined;
  readonly #clock: Clock;
  #learned: Learned;
  #hostChecksVersion = 0;

  constructor(clock: Clock, settings?: FabricSettings) {
    this.#clock = clock;
    this.networks = new NetworkRecord(momentOf(clock));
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

  /** Counts the changes of what keeps VMs off hosts. Results that depend on it are outdated by each change. */
  get readinessVersion(): number {
    return this.networks.version + this.#hostChecksVersion;
  }

  hasArrivedSinceTest({ vm, host }: NetworkUser): boolean {
    return this.testedPlaces !== undefined && this.testedPlaces.get(vm.id)?.some((one) => one.host === host) !== true;
  }

  recordHostChecks(host: HostName, found: HostChecks): void {
    const blocksOf = (checks: HostChecks["checks"] = []): string =>
      JSON.stringify(checks.flatMap(({ severity, rule, subject }) => (severity === "block" ? [rule, subject] : [])));
    if (blocksOf(found.checks) !== blocksOf(this.hostChecks.get(host)?.checks)) this.#hostChecksVersion += 1;
    this.hostChecks.set(host, found);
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
