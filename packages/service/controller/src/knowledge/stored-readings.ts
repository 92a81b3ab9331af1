import { migrationNetworkId } from "@trunkline/migration";
import type { Observation } from "@trunkline/migration";
import type { HostName, VmId } from "@trunkline/model";
import type { DeviceReading, Store, World } from "@trunkline/ports";
import type { InformedWorld } from "./knowledge.ts";

/** Keeps the readings and the losses of the record of networks in the store, for the next command or controller. */
export class StoredReadings {
  readonly #last: Map<string, DeviceReading>;
  readonly #world: InformedWorld;
  readonly #store: Store;
  /** The losses with which each reading was compared last. */
  readonly #compared = new WeakMap<DeviceReading, string>();
  readonly #written = new Map<string, string>();

  constructor(world: InformedWorld, store: Store) {
    this.#last = world.knowledge.readings;
    this.#world = world;
    this.#store = store;
  }

  async load(): Promise<void> {
    const { networks } = this.#world.knowledge;
    for (const stored of await this.#store.intents.deviceReadings()) {
      const { observations = [], missingNetworks = {}, blocks = {}, ...reading } = stored;
      const host = reading.device as HostName;
      this.#last.set(host, reading);
      this.#written.set(host, versionOf(stored));
      networks.add([...observations, ...lossesOfOlderSchema(host, missingNetworks, this.#world)]);
      for (const [vm, found] of Object.entries(blocks))
        networks.replaceBlocks({ host, vm: vm as VmId, purpose: "migration", networks: [] }, found);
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
      world.knowledge.networks.forgetHost(device as HostName);
      this.#written.delete(device);
    }
  }

  /** Writes the readings that have changed. */
  async save(): Promise<void> {
    if (this.#store.journal.readOnly) return;
    const { inventory, knowledge } = this.#world;
    for (const { name: device } of inventory.hosts)
      if (!this.#last.has(device) && knowledge.networks.lossesAt(device).length > 0) this.#last.set(device, { device });
    for (const [device, reading] of this.#last) {
      const observations = knowledge.networks.lossesAt(device as HostName);
      const losses = JSON.stringify(observations);
      if (this.#compared.get(reading) === losses) continue;
      const whole = observations.length === 0 ? reading : { ...reading, observations };
      const text = versionOf(whole);
      if (this.#written.get(device) !== text) await this.#store.intents.putDeviceReading(whole);
      this.#compared.set(reading, losses);
      this.#written.set(device, text);
    }
  }
}

/** These results do not name the other hosts. Those without a group come from the host's own configuration. */
const lossesOfOlderSchema = (
  host: HostName,
  missing: NonNullable<DeviceReading["missingNetworks"]>,
  { inventory }: World,
): readonly Observation[] =>
  Object.entries(missing).map(([network, { group, ...test }]) => {
    const peers = group === undefined ? [] : inventory.hosts.flatMap(({ name }) => (name === host ? [] : [name]));
    const by = group === undefined && network !== migrationNetworkId ? "host" : "cluster";
    return { ...test, network, host, by, peers };
  });

/** Includes only the hour of the reading, so that an unchanged device is written once an hour. */
const versionOf = (reading: DeviceReading): string =>
  JSON.stringify({ ...reading, readAt: reading.readAt?.slice(0, "2000-01-01T00".length) });
