/**
 * Keeps the last VLANs that were read from each switch and host. They stand in as assumptions while a device cannot be
 * read, so that a proven gap holds until a newer reading disproves it.
 */
import type { FabricDevice, FabricPort } from "@trunkline/fabric";
import type { Known } from "@trunkline/migration";
import type { DeviceReading, HostLink, Store, World } from "@trunkline/ports";
import type { ManagedHost, ManagedHostNetwork } from "@trunkline/model";

const readings = new WeakMap<World, Map<string, DeviceReading>>();

function readingsOf(world: World): Map<string, DeviceReading> {
  const last = readings.get(world) ?? new Map<string, DeviceReading>();
  readings.set(world, last);
  return last;
}

/** Makes `view`, a wrapper of `world`, use the same readings. */
export function withReadingsOf(world: World, view: World): World {
  readings.set(view, readingsOf(world));
  return view;
}

/** Keeps the readings in the store, for the next command or controller. */
export class StoredReadings {
  readonly #last: Map<string, DeviceReading>;
  readonly #store: Store;
  readonly #written = new Map<string, string>();

  constructor(world: World, store: Store) {
    this.#last = readingsOf(world);
    this.#store = store;
  }

  async load(): Promise<void> {
    for (const reading of await this.#store.intents.deviceReadings()) {
      this.#last.set(reading.device, reading);
      this.#written.set(reading.device, JSON.stringify(reading));
    }
  }

  /** Writes the readings that have changed. */
  async save(): Promise<void> {
    if (this.#store.journal.readOnly) return;
    for (const [device, reading] of this.#last) {
      const text = JSON.stringify(reading);
      if (this.#written.get(device) === text) continue;
      await this.#store.intents.putDeviceReading(reading);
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
