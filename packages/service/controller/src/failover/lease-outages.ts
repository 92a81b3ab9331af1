/**
 * Releases the leases of hosts before their watchdogs reset them, if storage fails for many hosts at once, and takes
 * them again afterwards.
 *
 * Invariant: the record of a lease says that it is released before the host is told to release it, and until the host
 * uses it again. In between, the host runs on without storage, so a dead lease proves nothing.
 */
import { isOverdue, leasesToRelease, spreadSample } from "@trunkline/scheduler";
import { messageOf } from "@trunkline/model";
import type { HostLease, HostName } from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import type { LeaseManager, ServiceLog } from "@trunkline/ports";
import type { HostParts } from "../state/host-records.ts";
import type { HostLeases, LeaseWorld } from "./host-leases.ts";
import type { LeaseReading } from "./read-lease.ts";

const limits = {
  /**
   * Interval between checks for an outage of the lease storage. A lease must be released within 80 s of its last
   * renewal.
   */
  outagePollMs: 5_000,
  /** Hosts that are asked in each round. The sample contains a host of every consecutive third of all hosts. */
  sampledHosts: 16,
  /** Minimum time that a lease counts as released, because the command to release it may arrive this late. */
  leastReleasedMs: 30_000,
  joinAgainMs: 20_000,
} as const;

export interface LeaseOutagesOptions {
  readonly world: LeaseWorld;
  readonly known: HostParts<HostLease>;
  readonly leases: Pick<HostLeases, "learnNow" | "keep" | "managerOf">;
  readonly log: ServiceLog;
}

interface Reading {
  readonly lease: HostLease;
  /** null: the host has no lease. undefined: it does not answer. */
  readonly found: LeaseReading | null | undefined;
}

export class LeaseOutages {
  readonly #options: LeaseOutagesOptions;
  readonly #joinedMs = new Map<HostName, number>();
  #polledMs = -Infinity;
  #isPolling = false;
  #round = 0;

  constructor(options: LeaseOutagesOptions) {
    this.#options = options;
  }

  /** Also asks hosts with a silent libvirt, which may hang on the failed storage. @param isOff excludes a host. */
  observe(isOff: (host: HostName) => boolean, signal: AbortSignal): void {
    const { world, known, log } = this.#options;
    const nowMs = world.clock.nowMs();
    if (this.#isPolling || nowMs - this.#polledMs < limits.outagePollMs) return;
    const leases = known.all().filter(({ host }) => !isOff(host));
    if (leases.length === 0) return;
    this.#polledMs = nowMs;
    this.#isPolling = true;
    this.#step(leases, signal)
      .catch((error: unknown) => {
        if (!signal.aborted) log.warn(`could not check the leases of hosts: ${messageOf(error)}`);
      })
      .finally(() => {
        this.#isPolling = false;
      });
  }

  async #step(leases: readonly HostLease[], signal: AbortSignal): Promise<void> {
    const released = leases.filter(({ releasedAt }) => releasedAt !== undefined);
    const held = leases.filter(({ releasedAt }) => releasedAt === undefined);
    const sample = spreadSample(held, limits.sampledHosts, this.#round);
    this.#round += 1;
    const [sampled, gone] = await Promise.all([this.#read(sample, signal), this.#read(released, signal)]);
    const isFailing = released.length > 0 || sampled.some(isLate);
    const others = isFailing
      ? await this.#read(
          held.filter((lease) => !sample.includes(lease)),
          signal,
        )
      : [];
    const renewals = [...sampled, ...others].flatMap(({ lease: { host }, found }) =>
      found?.resetsHost === true ? [{ host, renewedAgoS: found.renewedAgoS }] : [],
    );
    const { known } = this.#options;
    const resetting = new Set(renewals.map(({ host }) => host));
    const guarded = leases
      .flatMap(({ host }) => known.get(host) ?? [])
      .filter(({ host, problem, releasedAt }) => problem === null || releasedAt !== undefined || resetting.has(host));
    const failing = new Set(leasesToRelease(guarded, renewals));
    await Promise.all([
      ...guarded.filter(({ host }) => failing.has(host)).map(async (lease) => await this.#release(lease, signal)),
      ...gone.map(async (reading) => await this.#takeAgain(reading, signal)),
    ]);
  }

  async #read(leases: readonly HostLease[], signal: AbortSignal): Promise<readonly Reading[]> {
    const readings = await Promise.all(
      leases.map(async (lease): Promise<Reading> => {
        const reading = this.#options.leases.learnNow(lease.host, signal);
        const found = await reading.then((one) => (one?.state === "held" ? one : null)).catch(() => undefined);
        return { lease, found };
      }),
    );
    signal.throwIfAborted();
    return readings;
  }

  async #release(lease: HostLease, signal: AbortSignal): Promise<void> {
    const { known, log, world } = this.#options;
    const { host } = lease;
    await known.put({ ...lease, releasedAt: world.clock.timestamp() });
    log.warn(`the storage of the leases has failed for many hosts, so ${host} gives up its lease`, { host });
    await this.#change(host, async (manager) => await manager.release(signal), signal);
  }

  async #takeAgain({ lease, found }: Reading, signal: AbortSignal): Promise<void> {
    const { leases, log, world } = this.#options;
    const { host, number, path, renewS, releasedAt = "" } = lease;
    if (found === undefined) return;
    const isUsed = found?.resetsHost === true;
    if (found !== null && isOverdue(lease, found.renewedAgoS)) {
      if (isUsed) await this.#change(host, async (manager) => await manager.release(signal), signal);
      return;
    }
    if (msSince(world.clock, releasedAt) < limits.leastReleasedMs) return;
    if (found === null) {
      const nowMs = world.clock.nowMs();
      if (nowMs - (this.#joinedMs.get(host) ?? -Infinity) < limits.joinAgainMs) return;
      this.#joinedMs.set(host, nowMs);
      const settings = { number, path: path ?? "", ioTimeoutS: renewS / 2 };
      await this.#change(host, async (manager) => await manager.rejoin(settings, signal), signal);
      return;
    }
    await this.#change(host, async (manager) => await manager.use(signal), signal);
    const [after] = await this.#read([lease], signal);
    if (after?.found?.resetsHost !== true) return;
    await leases.keep(after.found.own);
    log.info(`${host} has its lease again`, { host });
  }

  async #change(host: HostName, change: (manager: LeaseManager) => Promise<void>, signal: AbortSignal): Promise<void> {
    const { leases, log } = this.#options;
    try {
      await change(leases.managerOf(host));
    } catch (error) {
      if (signal.aborted) throw error;
      log.warn(`could not change the lease of ${host}: ${messageOf(error)}`, { host });
    }
  }
}

const isLate = ({ lease, found }: Reading): boolean =>
  found !== undefined && found !== null && isOverdue(lease, found.renewedAgoS);
