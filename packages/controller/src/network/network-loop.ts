/**
 * Provides the links of the network with their loads to planners and the migration queue. Checks of a migration read
 * the switches again.
 */
import type { Fabric } from "@trunkline/fabric";
import { networkLinks } from "@trunkline/fabric";
import type { NetworkLink } from "@trunkline/model";
import type { Store, World } from "@trunkline/ports";
import { repeat, unlessAborted } from "@trunkline/ports";
import { fabricNow } from "./fabric-now.ts";
import { StoredReadings } from "./last-readings.ts";
import { PortMeter } from "./port-loads.ts";
import { readFabric } from "./read-fabric.ts";
import { tryRead } from "../concurrency/try-read.ts";

const limits = {
  networkCycleMs: 15_000,
  networkPollMs: 20_000,
  /** Timeout of the first reading. Until then, only the inventory's links are known. */
  networkFirstMs: 2_000,
} as const;

export class NetworkLoop {
  readonly readings: StoredReadings;
  readonly #world: World;
  readonly #meter: PortMeter;
  readonly #abortController = new AbortController();
  #links: readonly NetworkLink[] | undefined;
  #document: Fabric | undefined;
  #cycles: Promise<void> | undefined;

  constructor(world: World, store: Store) {
    this.readings = new StoredReadings(world, store);
    this.#world = world;
    this.#meter = new PortMeter(world);
  }

  /** Links of the network. Returns the same array until the next reading, and undefined before the first one. */
  get links(): readonly NetworkLink[] | undefined {
    return this.#links;
  }

  /** Reads the network once before any migration starts. Never rejects. */
  async first(): Promise<void> {
    await this.#observe(limits.networkFirstMs);
  }

  start(): void {
    const cycle = async (): Promise<void> => {
      await this.#observe(limits.networkPollMs);
      await this.readings.prune();
      await this.readings.save();
    };
    this.#cycles ??= repeat(cycle, {
      clock: this.#world.clock,
      signal: this.#abortController.signal,
      pauseMs: limits.networkCycleMs,
      isLater: true,
      onError: () => undefined,
    });
  }

  async stop(): Promise<void> {
    this.#abortController.abort();
    await this.#cycles;
  }

  /**
   * Reads the network. Silent switches keep the ports of their links, and an unreadable fabric document is replaced by
   * the previous one.
   */
  async observe(signal: AbortSignal): Promise<void> {
    const [reading, document, loadOf] = await Promise.all([
      readFabric(this.#world, signal),
      tryRead(this.#world.fabricDocument()),
      this.#meter.observe(signal),
    ]);
    if (document.known) this.#document = document.value;
    const { inventory } = this.#world;
    const fabric = fabricNow({
      document: this.#document,
      inventory,
      reading,
      placements: { get: () => undefined, loadOf },
    });
    this.#links = networkLinks(fabric);
  }

  /** Never rejects. */
  async #observe(ms: number): Promise<void> {
    const signal = AbortSignal.any([this.#abortController.signal, this.#world.clock.deadline(ms)]);
    await unlessAborted(this.observe(signal), signal).catch(() => undefined);
  }
}
