/**
 * Keeps the last VLANs that were read from each switch and host. They stand in as assumptions while a device cannot be
 * read, so that a proven gap holds until a newer reading disproves it.
 */
import { endName } from "@trunkline/fabric";
import type { FabricDevice, FabricPort, Link } from "@trunkline/fabric";
import type { EarlierChecks, Known } from "@trunkline/migration";
import type { ManagedHost, ManagedHostNetwork, SwitchStatus, TrafficHistory } from "@trunkline/model";
import type { DeviceReading, HostLink, Store, World } from "@trunkline/ports";
import type { Learned } from "./measurements.ts";

const limits = {
  /** Number of VMs whose blocks are kept for each host. */
  blockedVms: 500,
} as const;

const readings = new WeakMap<World, Map<string, DeviceReading>>();

function readingsOf(world: World): Map<string, DeviceReading> {
  const last = readings.get(world) ?? new Map<string, DeviceReading>();
  readings.set(world, last);
  return last;
}

const learned = new WeakMap<object, Learned>();

/** Returns the settings and measurements that every fabric of this world contains. */
export const learnedOf = (world: World): Learned => learned.get(readingsOf(world)) ?? {};

export function learn(world: World, news: Learned): void {
  learned.set(readingsOf(world), { ...learnedOf(world), ...news });
}

/** Makes `view`, a wrapper of `world`, use the same readings. */
export function withReadingsOf(world: World, view: World): World {
  readings.set(view, readingsOf(world));
  return view;
}

/** Keeps the readings in the store, for the next command or controller. */
export class StoredReadings {
  readonly #last: Map<string, DeviceReading>;
  readonly #world: World;
  readonly #store: Store;
  readonly #compared = new WeakSet<DeviceReading>();
  readonly #written = new Map<string, string>();

  constructor(world: World, store: Store) {
    this.#last = readingsOf(world);
    this.#world = world;
    this.#store = store;
  }

  async load(): Promise<void> {
    for (const reading of await this.#store.intents.deviceReadings()) {
      this.#last.set(reading.device, reading);
      this.#written.set(reading.device, JSON.stringify(reading));
    }
  }

  /** Deletes the readings of hosts and switches that were removed. */
  async prune(): Promise<void> {
    if (this.#store.journal.readOnly) return;
    const world = this.#world;
    const managed = (world.managedClusters?.() ?? []).map(({ reading }) => reading?.hosts);
    // The hosts of a manager are unknown until it answers.
    if (managed.includes(undefined)) return;
    const devices = [...world.inventory.hosts, ...world.virtualSwitches(), ...(world.physicalSwitches?.() ?? [])];
    const names = new Set<string>([...devices, ...managed.flatMap((hosts) => hosts ?? [])].map(({ name }) => name));
    for (const device of [...this.#last.keys()].filter((name) => !names.has(name))) {
      await this.#store.intents.removeDeviceReading(device);
      this.#last.delete(device);
      this.#written.delete(device);
    }
  }

  /** Writes the readings that have changed. */
  async save(): Promise<void> {
    if (this.#store.journal.readOnly) return;
    for (const [device, reading] of this.#last) {
      if (this.#compared.has(reading)) continue;
      const text = JSON.stringify(reading);
      if (this.#written.get(device) !== text) await this.#store.intents.putDeviceReading(reading);
      this.#compared.add(reading);
      this.#written.set(device, text);
    }
  }
}

/** Records the ports that were read. Returns the earlier reading of those whose VLANs are unknown now. */
export function recordPorts(world: World, { name, ports }: FabricDevice): readonly FabricPort[] {
  const last = readingsOf(world);
  const read = ports.filter(({ vlans }) => vlans.kind !== "unknown");
  const unread = new Set(ports.flatMap((port) => (port.vlans.kind === "unknown" ? [port.name] : [])));
  const earlier = (last.get(name)?.ports ?? []).filter((port) => read.length === 0 || unread.has(port.name));
  if (read.length > 0) last.set(name, { ...last.get(name), device: name, ports: [...read, ...earlier] });
  return earlier;
}

/** Records the network devices of a host. If an earlier reading has facts that this one lacks, returns both merged. */
export function recordLinks(
  world: World,
  host: string,
  links: Known<readonly HostLink[]>,
): readonly HostLink[] | undefined {
  const last = readingsOf(world);
  if (!links.known) return last.get(host)?.links;
  const earlier = new Map(last.get(host)?.links?.map(({ name, portVlans }) => [name, portVlans]));
  const merged = links.value.map((link) => {
    const portVlans = link.portVlans?.kind === "unknown" ? earlier.get(link.name) : undefined;
    return portVlans === undefined || portVlans.kind === "unknown" ? link : { ...link, portVlans };
  });
  last.set(host, { ...last.get(host), device: host, links: merged });
  return merged.some((link, at) => link !== links.value[at]) ? merged : undefined;
}

/** Records the network of a managed host. Returns the earlier reading if this one does not show what is applied. */
export function recordManagedNetwork(world: World, { name, network }: ManagedHost): ManagedHostNetwork | undefined {
  const last = readingsOf(world);
  if (network.isUnread === true || network.pendingChanges !== undefined) return last.get(name)?.network;
  last.set(name, { ...last.get(name), device: name, network });
  return undefined;
}

/** Records the cables of each switch. Returns them with the earlier cables of switches that have not answered yet. */
export function recordCables(
  world: World,
  statuses: readonly SwitchStatus[],
  found: readonly Link[],
  devices: Pick<ReadonlySet<string>, "has">,
): readonly Link[] {
  const last = readingsOf(world);
  const taken = new Set(found.flatMap(({ a, b }) => [endName(a), endName(b)]));
  const isPossible = ({ a, b }: Link): boolean =>
    [a, b].every((end) => devices.has(end.device) && !taken.has(endName(end)));
  const earlier: Link[] = [];
  for (const { name, answer } of statuses) {
    const before = last.get(name);
    if (answer === null) earlier.push(...(before?.cables ?? []).filter(isPossible));
    else last.set(name, { ...before, device: name, cables: found.filter(({ a }) => a.device === name) });
  }
  return [...found, ...earlier];
}

export const recordedBlocks = (world: World, host: string, vm: string): EarlierChecks | undefined =>
  readingsOf(world).get(host)?.blocks?.[vm];

/** A result without blocks is recorded only after one with blocks, which it then disproves. */
export function recordBlocks(world: World, host: string, vm: string, found: EarlierChecks): void {
  const last = readingsOf(world);
  const { [vm]: before, ...others } = last.get(host)?.blocks ?? {};
  if (found.checks.length === 0 && (before?.checks.length ?? 0) === 0) return;
  const blocks = Object.fromEntries([...Object.entries(others), [vm, found] as const].slice(-limits.blockedVms));
  last.set(host, { ...last.get(host), device: host, blocks });
}

export const recordedTraffic = (world: World): readonly TrafficHistory[] =>
  [...readingsOf(world).values()].flatMap(({ traffic = [] }) => traffic);

export function recordTraffic(world: World, host: string, traffic: readonly TrafficHistory[]): void {
  const last = readingsOf(world);
  if (traffic.length > 0 || last.get(host)?.traffic !== undefined)
    last.set(host, { ...last.get(host), device: host, traffic });
}
