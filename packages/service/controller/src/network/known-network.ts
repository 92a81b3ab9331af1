/** The last reading of switches, bridges and the NICs of VMs. A loop keeps it current, and views answer from it. */
import type { Fabric } from "@trunkline/fabric";
import type { Known } from "@trunkline/migration";
import { assert, isBefore } from "@trunkline/model";
import type { HostName, Snapshot, Timeline } from "@trunkline/model";
import { sharedLimits, timelineOf } from "@trunkline/ports";
import { CatchUp } from "../concurrency/catch-up.ts";
import { Signal } from "../concurrency/signal.ts";
import { tryRead } from "../concurrency/try-read.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { untilSilent } from "../knowledge/silent-hosts.ts";
import type { SwitchesRead } from "./network-loop.ts";
import { readFabric } from "./read-fabric.ts";
import type { FabricReading } from "./read-fabric.ts";
import { readLinuxHosts } from "./read-hosts.ts";
import type { HostReadings } from "./read-hosts.ts";
import { VmDescriptions } from "./vm-descriptions.ts";
import type { ActiveVms } from "./vm-descriptions.ts";

const limits = {
  /** Age at which the bridges of all hosts are read again. A process without the loop then reads everything. */
  hostsMs: 30_000,
  /** Interval at which two VMs of each host are read again, in case an event was lost. */
  vmsMs: 300_000,
  /** Time limit of a reading on request. */
  freshMs: 45_000,
} as const;

export interface NetworkReadings extends SwitchesRead {
  readonly document: Known<Fabric | undefined>;
  readonly hosts: HostReadings;
  readonly vms: ActiveVms;
  /** Hosts that did not answer then. */
  readonly down: ReadonlySet<string>;
}

export interface ObservedCluster {
  own(): Snapshot;
  observe(signal: AbortSignal): Promise<void>;
}

export class KnownNetwork {
  /** Emits after each reading. */
  readonly wasRead = new Signal<void>();
  readonly descriptions: VmDescriptions;
  readonly #world: InformedWorld;
  readonly #cluster: ObservedCluster;
  readonly #catchUp: CatchUp;
  #readings: NetworkReadings | undefined;
  #isWatched = false;
  #due: { isFresh?: true; hasChanged?: true; switches?: SwitchesRead; readonly hosts: Set<string> } = {
    hosts: new Set(),
  };
  #readMs = { hosts: -Infinity, vms: -Infinity };

  constructor(world: InformedWorld, cluster: ObservedCluster) {
    this.#world = untilSilent(world);
    this.#cluster = cluster;
    this.descriptions = new VmDescriptions(this.#world);
    this.#catchUp = new CatchUp(world.clock, async () => await this.#read());
  }

  /** The loop calls this at its start, and with each regular reading of the switches. */
  poll(switches?: SwitchesRead): void {
    this.#isWatched = true;
    this.#due.switches = switches;
    this.#catchUp.read().catch(() => undefined);
  }

  /** Makes the next view read these hosts again. Default: the switches. */
  outdate(hosts?: readonly HostName[]): void {
    if (hosts === undefined) this.#due.hasChanged = true;
    for (const host of hosts ?? []) this.#due.hosts.add(host);
    this.#catchUp.outdate();
  }

  /** Also reads the physical switches, and many known VMs. */
  async fresh(signal: AbortSignal): Promise<NetworkReadings> {
    this.#due.isFresh = true;
    await this.#catchUp.read(signal);
    return await this.current(signal);
  }

  async current(signal?: AbortSignal): Promise<NetworkReadings> {
    const isOld = !this.#isWatched && this.#world.clock.nowMs() - this.#readMs.hosts >= limits.hostsMs;
    if (this.#readings !== undefined && !isOld) await this.#catchUp.afterActions();
    else await this.#catchUp.read(signal);
    assert(this.#readings !== undefined, "a reading that succeeds is kept");
    return this.#readings;
  }

  async #read(): Promise<void> {
    const [world, before, due] = [this.#world, this.#readings, this.#due];
    const { isFresh = false, hasChanged = false } = due;
    this.#due = { hosts: new Set() };
    const [nowMs, readAt] = [world.clock.nowMs(), world.clock.timestamp()];
    const signal = world.clock.deadline(isFresh || before === undefined ? limits.freshMs : sharedLimits.questionMs);
    await this.#cluster.observe(signal);
    const snapshot = this.#cluster.own();
    const down = new Set<string>(
      snapshot.hosts.flatMap(({ name, reach }) => (reach.kind === "unreachable" ? [name] : [])),
    );
    const up = snapshot.hosts.flatMap(({ name }) => (down.has(name) ? [] : [name]));
    const areAllDue = isFresh || nowMs - this.#readMs.hosts >= limits.hostsMs;
    const areVmsDue = nowMs - this.#readMs.vms >= limits.vmsMs;
    const isOutdated = isFresh || hasChanged || (!this.#isWatched && areAllDue);
    const timeline = timelineOf(this.#world.clock);
    const regular = isOutdated ? undefined : newerOf(due.switches, before, timeline);
    const reading = this.#switches(regular, due.hosts, isFresh, signal);
    const asked = up.filter((host) => areAllDue || due.hosts.has(host) || before?.hosts.has(host) !== true);
    const [read, vms, document] = await Promise.all([
      readLinuxHosts(world, asked, reading, signal),
      this.descriptions.read(snapshot, signal, isFresh ? "many" : areVmsDue ? "few" : "none"),
      tryRead(world.fabricDocument()),
      reading,
    ]);
    const known = new Set<string>(up);
    const kept = [...(before?.hosts ?? [])].filter(([host]) => known.has(host));
    const hosts = new Map([...kept, ...read]);
    this.#readings = { reading: await reading, readAt: regular?.readAt ?? readAt, document, hosts, vms, down };
    this.#readMs = { hosts: areAllDue ? nowMs : this.#readMs.hosts, vms: areVmsDue ? nowMs : this.#readMs.vms };
    this.wasRead.emit();
  }

  async #switches(
    known: SwitchesRead | undefined,
    hosts: ReadonlySet<string>,
    isFresh: boolean,
    signal: AbortSignal,
  ): Promise<FabricReading> {
    if (known === undefined) return await readFabric(this.#world, signal, { freshAt: isFresh ? "all" : [] });
    const { reading } = known;
    return hosts.size === 0 ? reading : await readFabric(this.#world, signal, { only: { hosts, reading } });
  }
}

const newerOf = (
  one: SwitchesRead | undefined,
  other: SwitchesRead | undefined,
  timeline: Timeline,
): SwitchesRead | undefined =>
  one !== undefined && (other === undefined || isBefore(timeline, other.readAt, one.readAt)) ? one : other;
