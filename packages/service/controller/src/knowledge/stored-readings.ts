import type { DeviceReading, Store, World } from "@trunkline/ports";
import type { InformedWorld } from "./knowledge.ts";

/** Keeps the readings in the store, for the next command or controller. */
export class StoredReadings {
  readonly #last: Map<string, DeviceReading>;
  readonly #world: World;
  readonly #store: Store;
  readonly #compared = new WeakSet<DeviceReading>();
  readonly #written = new Map<string, string>();

  constructor(world: InformedWorld, store: Store) {
    this.#last = world.knowledge.readings;
    this.#world = world;
    this.#store = store;
  }

  async load(): Promise<void> {
    for (const reading of await this.#store.intents.deviceReadings()) {
      this.#last.set(reading.device, reading);
      this.#written.set(reading.device, versionOf(reading));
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
      const text = versionOf(reading);
      if (this.#written.get(device) !== text) await this.#store.intents.putDeviceReading(reading);
      this.#compared.add(reading);
      this.#written.set(device, text);
    }
  }
}

/** Includes only the hour of the reading, so that an unchanged device is written once an hour. */
const versionOf = (reading: DeviceReading): string =>
  JSON.stringify({ ...reading, readAt: reading.readAt?.slice(0, "2000-01-01T00".length) });
