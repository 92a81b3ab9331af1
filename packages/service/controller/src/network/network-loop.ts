/**
 * Provides the links of the network with their loads to planners and the migration queue. Checks of a migration read
 * the switches again.
 */
import type { Fabric } from "@trunkline/fabric";
import { networkLinks } from "@trunkline/fabric";
import type { MoveReport, MoveRequest, NetworkLink, Snapshot } from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import { repeat, unlessAborted } from "@trunkline/ports";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { StoredReadings } from "../knowledge/stored-readings.ts";
import { fabricNow } from "./fabric-now.ts";
import { PortMeter } from "./port-loads.ts";
import { readFabric } from "./read-fabric.ts";
import type { FabricReading } from "./read-fabric.ts";
import { tryRead } from "../concurrency/try-read.ts";
import { Signal } from "../concurrency/signal.ts";
import { lastNetworkOf, networkOfHost } from "../discovery/known-networks.ts";
import { hostCards } from "./measurements.ts";
import { untilSilent } from "../knowledge/silent-hosts.ts";
import { copyStepMs } from "./link-points.ts";
import { LinkRecord } from "./link-record.ts";
import { MigrationTraffic } from "./migration-traffic.ts";

const limits = {
  networkCycleMs: 15_000,
  networkPollMs: 20_000,
  /** Timeout of the first reading. Until then, only the inventory's links are known. */
  networkFirstMs: 2_000,
  /** Interval at which new hosts are asked for their cards. `networkOfHost` asks known hosts less often. */
  cardsMs: 30_000,
} as const;

export interface SwitchesRead {
  readonly reading: FabricReading;
  /** The start of the reading. */
  readonly readAt: string;
}

export class NetworkLoop {
  readonly readings: StoredReadings;
  /** Emits after each regular reading. */
  readonly observed = new Signal<SwitchesRead | undefined>();
  readonly migrations = new MigrationTraffic();
  readonly record = new LinkRecord(this.migrations);
  readonly #history: Store["loads"];
  readonly #world: InformedWorld;
  readonly #meter: PortMeter;
  readonly #abortController = new AbortController();
  #links: readonly NetworkLink[] | undefined;
  #switches: SwitchesRead | undefined;
  #document: Fabric | undefined;
  #cycles: Promise<void> | undefined;
  #sampling: Promise<void> | undefined;

  constructor(world: InformedWorld, store: Store) {
    this.readings = new StoredReadings(world, store);
    this.#world = untilSilent(world);
    this.#meter = new PortMeter(this.#world, (loads) => this.record.add(loads));
    this.#history = store.loads;
  }

  /** Links of the network. Returns the same array until the next reading, and undefined before the first one. */
  get links(): readonly NetworkLink[] | undefined {
    return this.#links;
  }

  /** Reads the network once before any migration starts. Never rejects. */
  async first(): Promise<void> {
    await this.#observe(limits.networkFirstMs);
  }

  /** Never rejects. */
  async readAgain(): Promise<void> {
    this.#switches = undefined;
    await this.#observe(limits.networkPollMs);
    this.observed.emit(this.#switches);
  }

  start(snapshot: () => Snapshot): void {
    const cycle = async (): Promise<void> => {
      await this.readAgain();
      await this.readings.prune();
      await this.readings.save();
      await this.#storeCurves(this.#nowMs());
    };
    void repeat(async () => await this.#readCards(snapshot()), {
      clock: this.#world.clock,
      signal: this.#abortController.signal,
      pauseMs: limits.cardsMs,
      onError: () => undefined,
    });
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
    await Promise.all([this.#cycles, this.#sampling]);
    // A command reads no counters, so its charts would lack the other traffic.
    if (this.#cycles !== undefined) await this.#storeCurves(Infinity).catch(() => undefined);
  }

  /** @param bytes all bytes since the start of the copy. */
  noteProgress(request: MoveRequest, bytes: number, elapsedMs: number): void {
    this.migrations.note(request, { atMs: this.#nowMs(), bytes }, elapsedMs);
    if (this.#cycles !== undefined) this.#sampling ??= this.#sampleCopies().finally(() => (this.#sampling = undefined));
  }

  noteEnd({ moveId, measured }: MoveReport): void {
    this.migrations.end(moveId, measured?.bytesSent, this.#nowMs());
  }

  /**
   * Reads the network. Silent switches keep the ports of their links, and an unreadable fabric document is replaced by
   * the previous one.
   */
  async observe(signal: AbortSignal): Promise<void> {
    const readAt = this.#world.clock.timestamp();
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
    this.#world.knowledge.fabric = fabric;
    this.#links = this.migrations.addTo(networkLinks(fabric), fabric, Date.parse(readAt));
    this.record.follow(this.#links, Date.parse(readAt));
    this.#switches = { reading, readAt };
  }

  #nowMs(): number {
    return Date.parse(this.#world.clock.timestamp());
  }

  /** Reads the counters on the paths of running copies more often, because most copies end between two readings. */
  async #sampleCopies(): Promise<void> {
    const [{ clock }, { signal }] = [this.#world, this.#abortController];
    let devices = this.record.busyDevices(this.#nowMs());
    while (devices.size > 0 && !signal.aborted) {
      const bounded = AbortSignal.any([signal, clock.deadline(limits.networkPollMs)]);
      await unlessAborted(this.#meter.sample(devices, bounded), bounded).catch(() => undefined);
      const hasSlept = await clock.sleep(copyStepMs, signal).then(
        () => true,
        () => false,
      );
      devices = hasSlept ? this.record.busyDevices(this.#nowMs()) : new Set();
    }
  }

  async #storeCurves(nowMs: number): Promise<void> {
    for (const move of this.record.takeFinished(nowMs))
      await this.#history.putCurves(move, this.record.curvesOf(move) ?? []);
  }

  /** Omits hosts whose cables and migration network the inventory describes. */
  async #readCards(snapshot: Snapshot): Promise<void> {
    const up = new Set(snapshot.hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : [])));
    const world = this.#world;
    const cabled = new Set(world.inventory.links.flatMap(({ a, b }) => [a.device, b.device]));
    const asked = world.inventory.hosts.filter(
      ({ name, migration }) => !cabled.has(name) || migration?.vlan === undefined,
    );
    const hosts = await Promise.all(
      asked.map(async (host) => {
        if (up.has(host.name))
          await networkOfHost(
            world,
            host.name,
            AbortSignal.any([this.#abortController.signal, world.clock.deadline(limits.networkPollMs)]),
          );
        const network = lastNetworkOf(world, host.name);
        return network === undefined ? [] : [{ host, network }];
      }),
    );
    world.knowledge.learn({ cards: hostCards(hosts.flat()) });
  }

  /** Never rejects. */
  async #observe(ms: number): Promise<void> {
    const signal = AbortSignal.any([this.#abortController.signal, this.#world.clock.deadline(ms)]);
    await unlessAborted(this.observe(signal), signal).catch(() => undefined);
  }
}
