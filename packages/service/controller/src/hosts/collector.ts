/**
 * Polls every host of the inventory and builds cluster snapshots.
 *
 * 1. `current` never waits, and returns the same object until something changes.
 * 2. Changes of the inventory apply within half a second, or immediately after `hostsChanged`.
 * 3. No host delays another one, because slow surveys give up their slots.
 * 4. Each change is reported once as an event, after `current` contains it.
 * 5. A collector can be handed to the next control plane with its readings.
 */
import type { ClusterEvent, HostName, Inventory, NetworkLink, Snapshot } from "@trunkline/model";
import { Deadlines, Slots, unlessAborted, sharedLimits } from "@trunkline/ports";
import type { HypervisorEvent, World } from "@trunkline/ports";
import { changesOf } from "./cluster-changes.ts";
import { HostObserver } from "./host-observer.ts";
import type { HostState } from "@trunkline/scheduler";
import type { OperatorIntents } from "../state/operator-intents.ts";
import { snapshotOf, unasked } from "./snapshot-builder.ts";
import type { HostReading } from "./snapshot-builder.ts";
import type { CollectorStats } from "../metrics/collector-stats.ts";
import { OwnDelay } from "./own-delay.ts";

/** Measures how long it takes to survey every host once, in any order. */
class Rounds {
  readonly #missing = new Set<string>();
  #beganMs = 0;
  #lastedMs: number | null = null;

  get lastedMs(): number | null {
    return this.#lastedMs;
  }

  begin(hosts: Iterable<string>, nowMs: number): void {
    this.#missing.clear();
    for (const host of hosts) this.#missing.add(host);
    this.#beganMs = nowMs;
  }

  asked(host: string, nowMs: number): boolean {
    this.#missing.delete(host);
    if (this.#missing.size > 0) return false;
    this.#lastedMs = nowMs - this.#beganMs;
    return true;
  }
}

const limits = {
  /** Minimum time after which a slow survey gives up its slot. */
  slotMs: 2_000,
  /** The slot timeout is at least this multiple of the average survey duration. */
  slotTimes: 4,
  /** Weight of the moving average of survey durations: one new survey counts 1/8. */
  slotAnswers: 8,
  /** The first surveys after a start are spread over this time. */
  firstQuestionsMs: 1_000,
} as const;

export interface CollectorOptions {
  readonly world: World;
  readonly intervalMs: number;
  /** Must not throw. */
  readonly onEvents: (events: readonly ClusterEvent[]) => void;
  /** Called for each libvirt event of a host. Must not throw. */
  readonly onHostEvent?: (host: HostName, event: HypervisorEvent) => void;
  readonly intents: OperatorIntents;
  /**
   * Links of the network. Returns the same array until the network is read again, and undefined before the first
   * reading.
   */
  readonly links?: () => readonly NetworkLink[] | undefined;
  readonly limits?: Partial<CollectorLimits>;
}

export interface CollectorLimits {
  readonly questionMs: number;
  readonly hostsAskedAtOnce: number;
}

export class Collector {
  readonly ownDelay: OwnDelay;
  #options: CollectorOptions;
  readonly #limits: CollectorLimits;
  readonly #slots: Slots;
  readonly #deadlines: Deadlines;
  readonly #abortController = new AbortController();
  readonly #observers = new Map<HostName, HostObserver>();
  readonly #leaving = new Set<Promise<void>>();
  readonly #rounds = new Rounds();
  readonly #counts = { questions: 0, failures: 0 };
  #usualMs = 0;
  #inventory: Inventory | undefined;
  #snapshot: Snapshot | undefined;
  #sequence = 0;
  #hasChanged = true;
  #isStarted = false;
  #outlivesOwner = false;
  readonly #unannounced = new Set<HostName>();
  #housekeeping: Promise<void> | undefined;

  constructor(options: CollectorOptions) {
    this.#options = options;
    this.#limits = {
      questionMs: sharedLimits.surveyMs,
      hostsAskedAtOnce: sharedLimits.hostsAskedAtOnce,
      ...options.limits,
    };
    this.ownDelay = new OwnDelay(options.world.clock);
    this.#slots = new Slots(this.#limits.hostsAskedAtOnce);
    const span = { afterMs: this.#limits.questionMs, momentMs: sharedLimits.deadlineMomentMs };
    this.#deadlines = new Deadlines(options.world.clock, span);
  }

  /** Takes over the collector of a stopped owner with its readings. Reports every host once to the new owner. */
  static continued(earlier: Collector | undefined, options: CollectorOptions): Collector {
    if (earlier === undefined) return new Collector(options);
    earlier.#options = options;
    earlier.#hasChanged = true;
    for (const [name, observer] of earlier.#observers) {
      earlier.#unannounced.add(name);
      observer.continueWith(options);
    }
    return earlier;
  }

  /** Makes the next `stop` do nothing, because another owner takes over. */
  outliveOwner(): void {
    this.#outlivesOwner = true;
    this.#options = { ...this.#options, onEvents: () => undefined };
  }

  /** Starts periodic surveys. Before this call, hosts are surveyed only on request. */
  start(): void {
    this.#isStarted = true;
    for (const observer of this.#observers.values()) this.#startObserver(observer);
    this.hostsChanged();
    this.#housekeeping ??= this.#keepHouse();
  }

  /** Surveys every host. Resolves when each host has answered or timed out. Rejects if the caller aborts. */
  async refresh(signal: AbortSignal): Promise<void> {
    this.hostsChanged();
    await this.#ask([...this.#observers.values()], signal);
  }

  /** Surveys the given hosts and ignores unknown names. Resolves as `refresh` does. */
  async refreshHosts(hosts: readonly HostName[], signal: AbortSignal): Promise<void> {
    this.hostsChanged();
    await this.#ask(
      hosts.flatMap((host) => this.#observers.get(host) ?? []),
      signal,
    );
  }

  current(): Snapshot {
    const { world, intents } = this.#options;
    this.hostsChanged();
    const observers = [...this.#observers.values()];
    const states = observers.map(({ host }) => intents.stateOf(host.name));
    const before = this.#snapshot;
    const links = this.#options.links?.();
    const surroundings = {
      inventory: world.inventory,
      ...(links !== undefined && { links }),
      automation: intents.automation(),
      rules: intents.rules.all(),
      pools: intents.pools.all(),
    };
    if (before !== undefined && !this.#hasChanged && isSame(before, states, surroundings)) return before;
    this.#sequence += 1;
    this.#hasChanged = false;
    const readings = observers.map(({ reading }, at) => ({
      ...reading,
      observation: { ...reading.observation, ...states[at] },
    }));
    this.#snapshot = snapshotOf(readings, {
      ...surroundings,
      sequence: this.#sequence,
      takenAt: world.clock.timestamp(),
    });
    return this.#snapshot;
  }

  hostsChanged(): void {
    const { world, intervalMs } = this.#options;
    const { inventory } = world;
    if (this.#abortController.signal.aborted || inventory === this.#inventory) return;
    this.#inventory = inventory;
    const declared = new Map(inventory.hosts.map((host) => [host.name, host]));
    for (const [name, observer] of this.#observers) {
      const host = declared.get(name);
      // A new observer would forget the last known VMs of an unreachable host.
      if (host?.uri === observer.host.uri) {
        observer.host = host;
        continue;
      }
      this.#observers.delete(name);
      this.#retire(observer);
    }
    for (const host of inventory.hosts) {
      if (this.#observers.has(host.name)) continue;
      const observer: HostObserver = new HostObserver(host, {
        world,
        intervalMs,
        deadlines: this.#deadlines,
        slots: this.#slots,
        ownDelay: this.ownDelay,
        onReading: (before, after) => this.#take(observer, before, after),
        onEvent: (name, event) => this.#options.onHostEvent?.(name, event),
      });
      this.#observers.set(host.name, observer);
      if (this.#isStarted) this.#startObserver(observer);
    }
    this.#hasChanged = true;
    this.#rounds.begin(this.#observers.keys(), world.clock.nowMs());
  }

  stats(): CollectorStats {
    const nowMs = this.#options.world.clock.nowMs();
    return {
      ...this.#counts,
      cycleMs: this.#rounds.lastedMs,
      hosts: [...this.#observers.values()].map(({ host, reading, readMs, questionLastedMs }) => ({
        host: host.name,
        isUp: reading.observation.reach.kind === "up",
        lagMs: readMs === undefined ? null : nowMs - readMs,
        questionMs: questionLastedMs,
      })),
    };
  }

  async stop(): Promise<void> {
    if (this.#outlivesOwner) {
      this.#outlivesOwner = false;
      return;
    }
    this.#abortController.abort();
    for (const observer of this.#observers.values()) this.#retire(observer);
    await Promise.all([this.#housekeeping, ...this.#leaving]);
  }

  async #ask(observers: readonly HostObserver[], signal: AbortSignal): Promise<void> {
    this.#housekeeping ??= this.#keepHouse();
    const asked = observers.map(async (observer) => await observer.ask());
    await unlessAborted(Promise.all(asked), signal);
  }

  #startObserver(observer: HostObserver): void {
    const { world, intervalMs } = this.#options;
    observer.start(world.random.next() * Math.min(intervalMs, limits.firstQuestionsMs));
  }

  #take(observer: HostObserver, before: HostReading, after: HostReading): void {
    const { name } = observer.host;
    if (this.#observers.get(name) !== observer) return;
    this.#hasChanged = true;
    this.#counts.questions += 1;
    if (after.observation.reach.kind !== "up") this.#counts.failures += 1;
    else this.#usualMs += (observer.questionLastedMs - this.#usualMs) / limits.slotAnswers;
    const nowMs = this.#options.world.clock.nowMs();
    if (this.#rounds.asked(name, nowMs)) this.#rounds.begin(this.#observers.keys(), nowMs);
    const events = changesOf(this.#unannounced.delete(name) ? unasked(observer.host) : before, after);
    if (events.length > 0) this.#options.onEvents(events);
  }

  #retire(observer: HostObserver): void {
    const leaving = observer.stop().finally(() => this.#leaving.delete(leaving));
    this.#leaving.add(leaving);
  }

  async #keepHouse(): Promise<void> {
    const { clock } = this.#options.world;
    while (!this.#abortController.signal.aborted) {
      await this.ownDelay.tick(this.#abortController.signal);
      this.hostsChanged();
      // Hung hosts must not delay the others. The timeout grows with the average duration: if all hosts are slow, more
      // parallel surveys would make it worse.
      this.#slots.takeBack(clock.nowMs() - Math.max(limits.slotMs, limits.slotTimes * this.#usualMs));
    }
  }
}

function isSame(
  before: Snapshot,
  states: readonly HostState[],
  now: Pick<Snapshot, "inventory" | "links" | "automation" | "rules" | "pools">,
): boolean {
  const isCalm =
    before.inventory === now.inventory && before.links === now.links && before.automation === now.automation;
  return (
    isCalm &&
    before.rules === now.rules &&
    before.pools === now.pools &&
    states.every(({ maintenance, holds }, at) => {
      const host = before.hosts[at];
      return host?.maintenance === maintenance && host.holds === holds;
    })
  );
}
