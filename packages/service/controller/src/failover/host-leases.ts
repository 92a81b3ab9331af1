/** Stores the leases of running hosts, and asks other hosts about the lease of a silent one. */
import { judgeLease, noLease } from "@trunkline/scheduler";
import type { LeaseVerdict } from "@trunkline/scheduler";
import { messageOf } from "@trunkline/model";
import type { HostLease, HostName, Snapshot } from "@trunkline/model";
import { noShell, sharedLimits, msSince } from "@trunkline/ports";
import type { LeaseManager, World } from "@trunkline/ports";
import { HostRounds } from "../concurrency/host-rounds.ts";
import type { HostParts } from "../state/host-records.ts";
import { failoverLimits } from "./limits.ts";
import { readLease } from "./read-lease.ts";
import type { LeaseReading } from "./read-lease.ts";

const limits = {
  /** A lease that somebody has released since the last reading would be a wrong proof. */
  leaseReadMs: 60_000,
  /** A lease that could not be read for so long, although libvirt answers, may have changed unnoticed. */
  unreadMs: 180_000,
  witnesses: 3,
} as const;

export type LeaseWorld = Pick<World, "leases" | "clock">;

export class HostLeases {
  readonly #world: LeaseWorld;
  readonly #known: HostParts<HostLease>;
  readonly #rounds: HostRounds;
  /** Hosts that were silent, and may have rebooted without taking their lease. */
  readonly #silent = new Set<HostName>();
  readonly #unreadSinceMs = new Map<HostName, number>();
  /** Hosts that are giving their lease back. */
  readonly #leaving = new Set<HostName>();

  constructor(world: LeaseWorld, known: HostParts<HostLease>) {
    this.#world = world;
    this.#known = known;
    this.#rounds = new HostRounds({
      clock: world.clock,
      everyMs: limits.leaseReadMs,
      atOnce: failoverLimits.powerAsksAtOnce,
      ask: async ({ name }, signal) => await this.#learnOrMarkUnknown(name, signal),
    });
  }

  /** @param isFailing true if the caller reports the silence and the answers of this host itself. */
  async learn(snapshot: Snapshot, isFailing: (host: HostName) => boolean, signal: AbortSignal): Promise<void> {
    for (const { name, reach } of snapshot.hosts) {
      if (this.#known.get(name) === undefined || isFailing(name)) continue;
      if (reach.kind === "unreachable") this.wasSilent(name);
      else if (reach.kind === "up" && this.#silent.has(name)) await this.hasAnswered(name);
    }
    this.#rounds.observe(snapshot, signal);
  }

  wasSilent(host: HostName): void {
    this.#silent.add(host);
    this.#unreadSinceMs.delete(host);
  }

  /**
   * After a reboot, the old lease stays dead while the host runs. If the host then lost its network, this lease would be
   * a wrong proof, so it does not count until it was read again.
   */
  async hasAnswered(host: HostName): Promise<void> {
    if (!this.#silent.has(host)) return;
    await this.#markUnknown(host, "the lease was not read since the host was last unreachable");
    this.#silent.delete(host);
  }

  get(host: HostName): HostLease | undefined {
    return this.#known.get(host);
  }

  all(): readonly HostLease[] {
    return this.#known.all();
  }

  async judge(host: HostName, snapshot: Snapshot, silentSince: string, signal: AbortSignal): Promise<LeaseVerdict> {
    const lease = this.#known.get(host);
    if (lease === undefined) return noLease;
    const up = snapshot.hosts.flatMap(({ name, reach }) => (reach.kind === "up" ? [name] : []));
    const readings = await this.#readingsOf(lease, up, signal);
    const observations = readings.flatMap(({ seen }) => seen.get(lease.number) ?? []);
    const silentMs = msSince(this.#world.clock, silentSince);
    return judgeLease(lease, observations, silentMs / 1_000);
  }

  /** Returns hosts that see the same lease as alive, which proves that both use the same storage. */
  async seenBy(lease: HostLease, signal: AbortSignal): Promise<readonly HostName[]> {
    const others = this.#known.all().map(({ host }) => host);
    const readings = await this.#readingsOf(lease, others, signal);
    return readings.flatMap(({ own, seen }) => {
      const observation = seen.get(lease.number);
      const isSame = observation?.owner === lease.owner && observation.generation === lease.generation;
      return isSame && observation.state === "LIVE" ? [own.host] : [];
    });
  }

  /** Reads and stores the lease of a host. @throws if the host does not answer. */
  async learnNow(host: HostName, signal: AbortSignal): Promise<LeaseReading | undefined> {
    const manager = this.#world.leases(host);
    if (manager === undefined) return undefined;
    const reading = await readLease(host, manager, this.#withLogin(signal));
    this.#unreadSinceMs.delete(host);
    const known = this.#known.get(host);
    // Only the controller that released a lease ends this state, after it is in use again.
    if (known?.releasedAt !== undefined || this.#leaving.has(host)) return reading;
    if (reading !== undefined) await this.keep(reading.own);
    else if (known !== undefined) await this.#known.remove(host);
    if (reading?.state === "waiting") await manager.take(signal);
    return reading;
  }

  async keep(own: HostLease): Promise<void> {
    const known = this.#known.get(own.host);
    const watchdogTriedAt = own.watchdogTriedAt ?? known?.watchdogTriedAt;
    const lease = watchdogTriedAt === undefined ? own : { ...own, watchdogTriedAt };
    if (JSON.stringify(lease) !== JSON.stringify(known)) await this.#known.put(lease);
  }

  /** Forgets the lease of a host before `giveBack` runs, because a lease that is no longer in use proves nothing. */
  async leave<Result>(host: HostName, giveBack: () => Promise<Result>): Promise<Result> {
    this.#leaving.add(host);
    try {
      await this.#known.remove(host);
      return await giveBack();
    } finally {
      this.#leaving.delete(host);
    }
  }

  /** Lets the host `by` ask a host through the storage to reset itself. */
  async reset(host: HostName, by: HostName, signal: AbortSignal): Promise<void> {
    const lease = this.#known.get(host);
    if (lease === undefined) throw new Error(`${host} has no lease`);
    await this.managerOf(by).requestReset(lease, signal);
  }

  /** @throws if the host has no shell. */
  managerOf(host: HostName): LeaseManager {
    const manager = this.#world.leases(host);
    if (manager === undefined) throw new Error(noShell);
    return manager;
  }

  /** The timeout of a command excludes the login, and one silent host must not delay the release of other leases. */
  #withLogin(signal: AbortSignal): AbortSignal {
    return AbortSignal.any([signal, this.#world.clock.deadline(sharedLimits.shellMs)]);
  }

  async #learnOrMarkUnknown(host: HostName, signal: AbortSignal): Promise<void> {
    try {
      await this.learnNow(host, signal);
    } catch (error) {
      if (signal.aborted || this.#known.get(host) === undefined) return;
      const nowMs = this.#world.clock.nowMs();
      const sinceMs = this.#unreadSinceMs.get(host) ?? nowMs;
      this.#unreadSinceMs.set(host, sinceMs);
      if (nowMs - sinceMs >= limits.unreadMs)
        await this.#markUnknown(host, `the lease cannot be read: ${messageOf(error)}`);
    }
  }

  async #markUnknown(host: HostName, problem: string): Promise<void> {
    const known = this.#known.get(host);
    if (known?.problem === null && known.releasedAt === undefined) await this.#known.put({ ...known, problem });
  }

  async #readingsOf(
    { host }: HostLease,
    hosts: readonly HostName[],
    signal: AbortSignal,
  ): Promise<readonly LeaseReading[]> {
    const isAble = (name: HostName): boolean => (this.#known.get(name)?.generation ?? 0) > 0;
    const witnesses = hosts.filter((name) => name !== host && isAble(name));
    const readings = await Promise.all(
      witnesses.slice(0, limits.witnesses).map(async (name) => {
        const manager = this.#world.leases(name);
        return manager && (await readLease(name, manager, this.#withLogin(signal)).catch(() => undefined));
      }),
    );
    signal.throwIfAborted();
    return readings.flatMap((reading) => reading ?? []);
  }
}
