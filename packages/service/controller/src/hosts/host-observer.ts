/**
 * Keeps the reading of one host up to date.
 *
 * 1. Runs one survey at a time, each with a timeout, until `stop`.
 * 2. Surveys early after libvirt events. An event during a survey causes another one, because the answer may be older.
 * 3. Reuses cached VM data only while it is subscribed to the host's events.
 * 4. `ask` resolves after a survey that started after the call.
 */
import { hintOf, messageOf } from "@trunkline/model";
import type { HostName, InventoryHost, VmId, VmSummary } from "@trunkline/model";
import type { Hypervisor, HypervisorEvent, World, Deadlines, Slots } from "@trunkline/ports";
import { unasked, withAnswer, withSilence } from "./snapshot-builder.ts";
import type { HostReading } from "./snapshot-builder.ts";
import { sharedLimits } from "@trunkline/ports";
import type { OwnDelay } from "./own-delay.ts";

const limits = {
  /** Timeout to subscribe to the events of a host before its survey. */
  watchMs: 2_000,
  /** From this interval on, the second surveys of all hosts are spread over the whole interval. */
  longIntervalMs: 15_000,
  /** Random variation, as a share of the interval. */
  intervalSpreadRatio: 0.1,
  /** Time to gather events before a survey. Changes by other tools must show within two seconds. */
  eventGatherMs: 100,
  /** Maximum time to gather events if surveys are slow. */
  eventGatherMaxMs: 750,
  /** Each survey questions every QEMU of the host, whose migrations cause most events. */
  restsPerSurvey: 4,
  /** Share of a survey's time limit in which the controller must have been able to work before it blames the host. */
  attentiveRatio: 0.8,
  /** First retry delay for a silent host. It doubles up to `silentRetryMaxMs`. */
  silentRetryFirstMs: 1_000,
  silentRetryDoublings: 10,
  silentRetryMaxMs: 15_000,
} as const;

export interface HostObserverOptions {
  readonly world: World;
  readonly intervalMs: number;
  /** Survey timeout. */
  readonly deadlines: Deadlines;
  readonly slots: Slots;
  readonly ownDelay: Pick<OwnDelay, "lostMs">;
  /** Called after each survey, successful or not. Must not throw. */
  readonly onReading: (before: HostReading, after: HostReading) => void;
  /** Must not throw. */
  readonly onEvent?: (host: HostName, event: HypervisorEvent) => void;
}

export class HostObserver {
  /** A changed capacity applies from the next reading. */
  host: InventoryHost;
  #options: HostObserverOptions;
  readonly #abortController = new AbortController();
  readonly #waiting: (() => void)[] = [];
  readonly #changed = new Set<VmId>();
  #reading: HostReading;
  #readMs: number | undefined;
  #questionLastedMs = 0;
  #failures = 0;
  #hasChanges = false;
  #unwatch: (() => void) | undefined;
  #asked: Hypervisor | undefined;
  #known: ReadonlyMap<VmId, VmSummary> = new Map();
  #wakeUp = new AbortController();
  #isAsleep = false;
  /** Abort signal of surveys. It is reused until a survey times out, because creating a signal is expensive. */
  #asking: Question;
  #loop: Promise<void> | undefined;

  constructor(host: InventoryHost, options: HostObserverOptions) {
    this.host = host;
    this.#options = options;
    this.#reading = unasked(host);
    this.#asking = new Question(this.#abortController.signal);
  }

  get reading(): HostReading {
    return this.#reading;
  }

  get readMs(): number | undefined {
    return this.#readMs;
  }

  get questionLastedMs(): number {
    return this.#questionLastedMs;
  }

  start(firstDelayMs: number): void {
    this.#loop ??= this.#run(firstDelayMs);
  }

  continueWith({ world, intervalMs }: Pick<HostObserverOptions, "world" | "intervalMs">): void {
    this.#options = { ...this.#options, world, intervalMs };
  }

  async ask(): Promise<void> {
    if (this.#abortController.signal.aborted) return;
    await new Promise<void>((resolve) => {
      this.#waiting.push(resolve);
      this.#wake();
      this.start(0);
    });
  }

  async stop(): Promise<void> {
    this.#abortController.abort();
    this.#wake();
    await this.#loop;
    this.#endWatch();
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  async #run(firstDelayMs: number): Promise<void> {
    await this.#waitForChange(firstDelayMs);
    let isFirst = true;
    while (!this.#abortController.signal.aborted) {
      const served = this.#waiting.splice(0);
      this.#hasChanges = false;
      await this.#question();
      for (const resolve of served) resolve();
      await this.#waitForChange(this.#failures === 0 ? this.#nextMs(isFirst) : this.#retryMs());
      isFirst = false;
    }
  }

  async #waitForChange(ms: number): Promise<void> {
    if (!this.#hasChanges || this.#failures > 0) await this.#sleep(ms);
    // Frequent events must not keep the host busy, so the wait grows with the duration of the last survey.
    const restMs = limits.restsPerSurvey * this.#questionLastedMs;
    const gatherMs = Math.min(limits.eventGatherMaxMs, Math.max(limits.eventGatherMs, restMs));
    if (this.#hasChanges && this.#failures === 0) await this.#sleep(gatherMs);
  }

  async #sleep(ms: number): Promise<void> {
    if (this.#abortController.signal.aborted || this.#waiting.length > 0) return;
    this.#isAsleep = true;
    await this.#options.world.clock.sleep(ms, this.#wakeUp.signal).catch(() => undefined);
    this.#isAsleep = false;
  }

  #wake(): void {
    if (!this.#isAsleep) return;
    this.#wakeUp.abort(awake);
    this.#wakeUp = new AbortController();
  }

  async #question(): Promise<void> {
    const { world, slots, deadlines, ownDelay } = this.#options;
    const since = world.clock.timestamp();
    let release: (() => void) | undefined;
    try {
      // A login can take longer than a survey and must not use up its timeout or slot.
      await world.reach?.(this.host.name, this.#abortController.signal);
      release = await slots.take(() => world.clock.nowMs(), this.#abortController.signal);
    } catch (error) {
      if (this.#abortController.signal.aborted) return;
      this.#failures += 1;
      this.#settle(withSilence(this.#reading, { since, why: messageOf(error), hint: hintOf(error) }));
      return;
    }
    const [beganMs, lostBeforeMs] = [world.clock.nowMs(), ownDelay.lostMs];
    if (this.#asking.signal.aborted) this.#asking = new Question(this.#abortController.signal);
    const question = this.#asking;
    let cancelDeadline: () => void;
    // The measured time would change the text of alarms with every poll.
    let allowedMs = 0;
    const onDeadline = (): void => {
      allowedMs += deadlines.afterMs;
      const [passedMs, lostMs] = [world.clock.nowMs() - beganMs, ownDelay.lostMs - lostBeforeMs];
      // The answer may be waiting for a controller that had no time to read it.
      const isOwnFault = passedMs - lostMs < deadlines.afterMs * limits.attentiveRatio;
      const isBusy = passedMs < sharedLimits.identifyMs && this.#asked?.isBusy?.() === true;
      if (isOwnFault || isBusy) cancelDeadline = deadlines.add(onDeadline);
      else question.giveUp();
    };
    cancelDeadline = deadlines.add(onDeadline);
    try {
      const survey = await this.#askHost(question.signal);
      if (this.#abortController.signal.aborted) return;
      this.#failures = 0;
      this.#readMs = world.clock.nowMs();
      this.#questionLastedMs = this.#readMs - beganMs;
      const answer = { survey, at: world.clock.timestamp(), atMs: this.#readMs };
      if (!isAsKnown(survey.vms, this.#known)) this.#known = new Map(survey.vms.map((vm) => [vm.id, vm]));
      this.#settle(withAnswer(this.#reading, this.host, answer));
    } catch (error) {
      if (this.#abortController.signal.aborted) return;
      this.#failures += 1;
      const why = question.signal.aborted ? `no answer within ${allowedMs} ms` : messageOf(error);
      this.#settle(withSilence(this.#reading, { since, why, hint: hintOf(error) }));
    } finally {
      cancelDeadline();
      if (question.signal.aborted) question.end();
      release();
      this.#questionLastedMs = world.clock.nowMs() - beganMs;
    }
  }

  async #askHost(signal: AbortSignal): ReturnType<ReturnType<World["hypervisor"]>["survey"]> {
    const hypervisor = this.#options.world.hypervisor(this.host.name);
    this.#asked = hypervisor;
    if (this.#unwatch === undefined) await this.#watch(signal);
    const known = this.#unwatch === undefined ? nothing : this.#remembered();
    return await hypervisor.survey(known, signal);
  }

  #remembered(): ReadonlyMap<VmId, VmSummary> {
    if (this.#changed.size === 0) return this.#known;
    const known = new Map(this.#known);
    for (const vm of this.#changed) known.delete(vm);
    this.#changed.clear();
    return known;
  }

  /** Subscribes to events. Without a subscription, the host is surveyed without cached data. */
  async #watch(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options.world;
    const attempt = new Question(signal, clock.deadline(limits.watchMs));
    try {
      const hypervisor = this.#options.world.hypervisor(this.host.name);
      // Cached data from before the subscription may be outdated.
      this.#known = nothing;
      this.#changed.clear();
      let isLost = false;
      const stop = await hypervisor.watch((event) => {
        isLost ||= event.kind === "connection-lost";
        this.#onEvent(event);
      }, attempt.signal);
      if (isLost || this.#abortController.signal.aborted) stop();
      else this.#unwatch = stop;
    } catch {
      this.#unwatch = undefined;
    } finally {
      attempt.end();
    }
  }

  #onEvent(event: HypervisorEvent): void {
    this.#options.onEvent?.(this.host.name, event);
    switch (event.kind) {
      case "started":
      case "suspended":
      case "resumed":
      case "stopped":
      case "changed":
        this.#changed.add(event.vm);
        break;
      // Changed disks need no new survey, because surveys do not read disks.
      case "disks-changed":
        return;
      case "connection-lost":
        this.#endWatch();
        break;
      // The end of a migration also causes start and stop events.
      case "round":
      case "transfer-completed":
        return;
      default:
        event satisfies never;
    }
    // Only the first event ends the wait. Silent hosts keep their retry delay.
    if (!this.#hasChanges && this.#failures === 0) this.#wake();
    this.#hasChanges = true;
  }

  #endWatch(): void {
    this.#unwatch?.();
    this.#unwatch = undefined;
  }

  #settle(after: HostReading): void {
    const before = this.#reading;
    this.#reading = after;
    this.#options.onReading(before, after);
  }

  /** Varies the interval, so that hosts are not surveyed at the same time. */
  #nextMs(isFirst: boolean): number {
    const { intervalMs, world } = this.#options;
    const random = world.random.next();
    if (isFirst && intervalMs >= limits.longIntervalMs) return intervalMs * random;
    return intervalMs * (1 + limits.intervalSpreadRatio * (2 * random - 1));
  }

  #retryMs(): number {
    const doublings = Math.min(this.#failures - 1, limits.silentRetryDoublings);
    const wholeMs = Math.min(limits.silentRetryMaxMs, limits.silentRetryFirstMs * 2 ** doublings);
    return (wholeMs * (1 + this.#options.world.random.next())) / 2;
  }
}

/**
 * Combines abort signals. Unlike `AbortSignal.any`, `end` removes the listeners from long-lived signals and so leaks no
 * memory.
 */
class Question {
  readonly #controller = new AbortController();
  readonly #sources: readonly AbortSignal[];
  readonly #onAbort = (): void => this.giveUp();

  constructor(...sources: readonly AbortSignal[]) {
    this.#sources = sources;
    for (const source of sources) source.addEventListener("abort", this.#onAbort, { once: true });
    if (sources.some((source) => source.aborted)) this.#onAbort();
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  giveUp(): void {
    this.#controller.abort();
  }

  end(): void {
    for (const source of this.#sources) source.removeEventListener("abort", this.#onAbort);
  }
}

/** Compares only the fields that the next survey reuses. */
const isAsKnown = (vms: readonly VmSummary[], known: ReadonlyMap<VmId, VmSummary>): boolean =>
  vms.length === known.size &&
  vms.every(({ id, name, memoryMiB, macs, persistent }) => {
    const before = known.get(id);
    return (
      before?.name === name &&
      before.memoryMiB === memoryMiB &&
      before.macs === macs &&
      before.persistent === persistent
    );
  });

const awake = new Error("there is something to ask");

const nothing: ReadonlyMap<VmId, VmSummary> = new Map();
