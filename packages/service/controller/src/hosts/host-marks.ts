/**
 * Makes each host obey one store. Renews this controller's mark on all hosts, and reads the marks of others.
 * `whyPassive` answers for all work that would be harmful if two controllers did it.
 */
import { messageOf, TrunklineError, markKeyOf } from "@trunkline/model";
import type { ControllerMark, HostName, Snapshot } from "@trunkline/model";
import { repeat, sharedLimits } from "@trunkline/ports";
import type { ServiceLog, World, Store } from "@trunkline/ports";
import { isInherited, markLimits, nextMarkStep, renewalsOf, watchedAfter, watchedFrom } from "@trunkline/scheduler";
import type { WatchedMark } from "@trunkline/scheduler";
import { Signal } from "../concurrency/signal.ts";
import { withOwnSignal } from "../concurrency/own-signal.ts";
import type { CurrentIntents } from "../state/current-intents.ts";

const limits = {
  /** Interval of the rounds while this controller claims the hosts. */
  claimMs: 1_000,
  /** Time that a stop waits for the last mark. A mark that remains ends by itself. */
  stopMs: 1_000,
} as const;

export interface HostMarksOptions {
  readonly world: World;
  readonly store: Pick<Store, "identity" | "intents">;
  readonly stored: CurrentIntents["otherMarks"];
  readonly machine: string;
  readonly snapshot: () => Snapshot;
  readonly log: ServiceLog;
}

export interface OtherController {
  readonly machine: string;
  readonly why: string;
  readonly since: string;
  /** False until a renewal shows that the controller still runs. */
  readonly isProven: boolean;
}

export interface UnmarkedHost {
  readonly host: HostName;
  readonly why: string;
}

export class HostMarks {
  /** Emits when another controller is found or gone. */
  readonly changed = new Signal<OtherController | undefined>();
  readonly #options: HostMarksOptions;
  readonly #abortController = new AbortController();
  readonly #unmarked = new Map<HostName, string>();
  /** Undefined in commands and followers, which write no mark. */
  #own: ControllerMark | undefined;
  #other: OtherController | undefined;
  #watched: readonly WatchedMark[] = [];
  #renewing: Promise<void> | undefined;
  #leadsSinceMs = 0;
  /** Start of the last round in which a host has answered. */
  #renewedMs = -Infinity;
  #dueMs = 0;

  constructor(options: HostMarksOptions) {
    this.#options = options;
  }

  get other(): OtherController | undefined {
    return this.#other;
  }

  /** Returns the hosts that refuse marks, so that another controller there would stay unnoticed. */
  unmarked(): readonly UnmarkedHost[] {
    return [...this.#unmarked].map(([host, why]) => ({ host, why }));
  }

  /** Returns why this controller must leave hosts and VMs alone. null: it leads them, or it is a command. */
  whyPassive(): string | null {
    if (this.#own === undefined || this.#leads()) return null;
    return this.#other?.why ?? "this controller has yet to check that no other one manages the hosts";
  }

  /**
   * Resolves after the first round.
   * @param surveyed resolves after every host was surveyed once.
   */
  async startAfter(surveyed: Promise<unknown>): Promise<void> {
    const { world, store, stored, machine, log } = this.#options;
    const { signal } = this.#abortController;
    const startedAt = world.clock.timestamp();
    this.#own = { store: store.identity, machine, startedAt, role: "claims", counter: 0, ledMs: 0 };
    this.#watched = watchedFrom(stored.all());
    const poll = async (): Promise<void> => await withOwnSignal(signal, async (own) => await this.#poll(own));
    const onError = (error: unknown): void => log.warn(`could not mark the hosts: ${messageOf(error)}`);
    await surveyed;
    if (signal.aborted) return;
    const first = poll().catch(onError);
    const rounds = { clock: world.clock, signal, pauseMs: limits.claimMs, isLater: true, onError };
    this.#renewing = first.then(async () => await repeat(poll, rounds));
    await first;
  }

  /** Lets a controller that starts later lead at once. */
  async stop(): Promise<void> {
    this.#abortController.abort();
    await this.#renewing;
    if (this.#own === undefined || this.#own.counter === 0) return;
    const last = (this.#own = { ...this.#own, role: "stopped", counter: this.#own.counter + 1 });
    await this.#renew(last, limits.stopMs, new AbortController().signal);
  }

  #leads(): boolean {
    return this.#own?.role === "leads" && this.#options.world.clock.nowMs() - this.#renewedMs < markLimits.leadMs;
  }

  async #poll(signal: AbortSignal): Promise<void> {
    const { clock } = this.#options.world;
    const beganMs = clock.nowMs();
    if (this.#own === undefined || beganMs < this.#dueMs) return;
    // Throws if another process has taken the store over. Further renewals would make this one look like a clone.
    await this.#options.store.intents.automation();
    // After a time without renewals, another controller may have taken the hosts.
    const role = this.#own.role === "leads" && !this.#leads() ? "claims" : this.#own.role;
    const ledMs = role === "leads" ? Math.round(beganMs - this.#leadsSinceMs) : 0;
    const own = (this.#own = { ...this.#own, role, counter: this.#own.counter + 1, ledMs });
    const { readings, hasAnswer } = await this.#renew(own, sharedLimits.hostAnswerMs, signal);
    this.#watched = watchedAfter(this.#watched, readings, clock.nowMs());
    if (!hasAnswer || signal.aborted) return;
    const { role: next, rival } = nextMarkStep(own, this.#watched);
    if (next === "leads" && role !== "leads") this.#leadsSinceMs = beganMs;
    [this.#own, this.#renewedMs] = [{ ...own, role: next }, beganMs];
    this.#dueMs = next === role && next !== "claims" ? beganMs + markLimits.renewMs : 0;
    this.#note(rival);
    void this.#removeEnded(own);
    await this.#store(rival?.hasLed === true ? rival : undefined);
  }

  /** Writes only if the leader or its hosts have changed. */
  async #store(leader: WatchedMark | undefined): Promise<void> {
    const { stored } = this.#options;
    for (const { host } of stored.all()) if (leader?.hosts.has(host) !== true) await stored.remove(host);
    if (leader === undefined) return;
    const { mark, hosts } = leader;
    for (const host of hosts.keys()) {
      const before = stored.get(host)?.mark;
      if (before === undefined || markKeyOf(before) !== markKeyOf(mark)) await stored.put({ host, mark });
    }
  }

  /** A host that refuses marks has answered, so that it does not turn the automation off. */
  async #renew(own: ControllerMark, limitMs: number, signal: AbortSignal) {
    const { world, snapshot } = this.#options;
    const up = new Set(snapshot().hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : [])));
    for (const host of this.#unmarked.keys()) if (!up.has(host)) this.#unmarked.delete(host);
    const ask = async (host: HostName): Promise<readonly ControllerMark[] | undefined> => {
      if (!up.has(host)) return undefined;
      try {
        const marks = await world
          .hypervisor(host)
          .renewMark?.(own, AbortSignal.any([signal, world.clock.deadline(limitMs)]));
        this.#unmarked.delete(host);
        return marks ?? [];
      } catch (error) {
        if (error instanceof TrunklineError && error.code === "host.failed") this.#unmarked.set(host, error.message);
        return undefined;
      }
    };
    const asked = world.inventory.hosts.map(async ({ name }) => [name, await ask(name)] as const);
    const readings = new Map(await Promise.all(asked));
    const hasAnswer = this.#unmarked.size > 0 || [...readings.values()].some((marks) => marks !== undefined);
    return { readings, hasAnswer };
  }

  #note(rival: WatchedMark | undefined): void {
    const { world, log } = this.#options;
    const before = this.#other;
    const machine = rival?.mark.machine;
    // A restart of the other controller does not undo the proof.
    const isProven =
      rival !== undefined && (renewalsOf(rival) > 0 || (before?.isProven === true && before.machine === machine));
    if (machine === before?.machine && isProven === (before?.isProven ?? false)) return;
    const why = `a controller with another store on ${machine} ${isProven ? "manages" : "may still manage"} these hosts`;
    const since = before?.since ?? world.clock.timestamp();
    this.#other = machine === undefined ? undefined : { machine, why, since, isProven };
    if (machine === undefined) log.info("no other controller manages the hosts any more");
    else log.warn(`${why}, so this one changes nothing by itself`);
    this.changed.emit(this.#other);
  }

  /** Never rejects. The next round repeats a removal that has failed. */
  async #removeEnded(own: ControllerMark): Promise<void> {
    const { world } = this.#options;
    const removals = this.#watched
      .filter((one) => one.hasEnded || isInherited(one, own))
      .flatMap(({ mark, hosts }) =>
        [...hosts]
          .filter(([, { isPresent, quietSinceMs }]) => isPresent && quietSinceMs !== undefined)
          .map(async ([host]) => {
            await world.hypervisor(host).removeMark?.(mark, world.clock.deadline(sharedLimits.hostAnswerMs));
          }),
      );
    await Promise.allSettled(removals);
  }
}
