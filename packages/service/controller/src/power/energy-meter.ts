/** Measures the energy that hosts use and that standby saves. Hosts without a power reading use a linear model. */
import { countText } from "@trunkline/model";
import { wattsOf } from "@trunkline/scheduler";
import type { PowerFigures } from "@trunkline/scheduler";
import type { EnergyFigures, HostName, HostObservation, HostStandby, Snapshot } from "@trunkline/model";
import type { World } from "@trunkline/ports";

const limits = {
  /** Interval between writes of the power record: about 60 kB for 28 days. */
  powerLedgerMs: 900_000,
  /** A longer delay of a reading is a gap, because the load and the standby of the hosts are unknown meanwhile. */
  lateMs: 900_000,
  wattsAskedAtOnce: 16,
  /** Days whose savings are kept. */
  days: 31,
} as const;

export class EnergyMeter {
  readonly #usual: PowerFigures & { readonly intervalMs: number };
  readonly #since: string;
  /** Measured watts divided by the watts of the model. */
  readonly #factors = new Map<HostName, number>();
  readonly #savedWhByDay: Map<string, number>;
  readonly #savedWhByHost: Map<HostName, number>;
  #usedJ: number;
  #savedJ: number;
  #gapMs: number;
  #readAt: string | undefined;
  #readMs: number | undefined;
  #writtenMs = Number.NEGATIVE_INFINITY;
  #turn = 0;

  constructor(usual: PowerFigures & { readonly intervalMs: number }, since: string, before?: EnergyFigures) {
    this.#usual = usual;
    this.#since = since;
    this.#usedJ = (before?.usedWh ?? 0) * joulesPerWh;
    this.#gapMs = before?.gapMs ?? 0;
    this.#readAt = before?.readAt;
    this.#savedJ = (before?.savedWh ?? 0) * joulesPerWh;
    this.#savedWhByDay = new Map(before?.savedByDay?.map(({ day, savedWh }) => [day, savedWh]));
    this.#savedWhByHost = new Map(before?.savedByHost?.map(({ host, savedWh }) => [host, savedWh]));
  }

  figures(): EnergyFigures {
    return {
      since: this.#since,
      readAt: this.#readAt,
      gapMs: this.#gapMs,
      usedWh: this.#usedJ / joulesPerWh,
      savedWh: this.#savedJ / joulesPerWh,
      savedByDay: [...this.#savedWhByDay].map(([day, savedWh]) => ({ day, savedWh })),
      savedByHost: [...this.#savedWhByHost].map(([host, savedWh]) => ({ host, savedWh })),
    };
  }

  figuresOf(host: HostObservation | undefined, standby: HostStandby | undefined): PowerFigures {
    const factor = host === undefined ? 1 : (this.#factors.get(host.name) ?? 1);
    const { idleWatts, peakWatts, asleepWatts, wakeMs } = this.#usual;
    const exit = standby?.lastExit;
    const tookMs = exit?.outcome === "succeeded" ? exit.tookMs : wakeMs;
    return {
      idleWatts: idleWatts * factor,
      peakWatts: peakWatts * factor,
      asleepWatts,
      wakeMs: Math.max(tookMs, leastWakeMs),
    };
  }

  assumptions(): readonly string[] {
    const { idleWatts, peakWatts, asleepWatts } = this.#usual;
    const model = `${idleWatts} W idle, ${peakWatts} W at full load, ${asleepWatts} W in standby, with linear growth between idle and full load`;
    const measured = this.#factors.size;
    return [
      measured === 0
        ? `no host measures its power consumption; assumption: ${model}`
        : `${countText(measured, "host measures its", "hosts measure their")} power consumption; assumption for the others: ${model}`,
    ];
  }

  isWorthWriting(atMs: number): boolean {
    if (atMs - this.#writtenMs < limits.powerLedgerMs) return false;
    this.#writtenMs = atMs;
    return true;
  }

  async read(
    world: World,
    snapshot: Snapshot,
    standbyOf: (host: HostName) => HostStandby | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    await this.#measure(world, snapshot, signal);
    const atMs = world.clock.nowMs();
    const at = world.clock.timestamp();
    const passedMs = atMs - (this.#readMs ?? -Infinity);
    const isGap = passedMs > this.#usual.intervalMs + limits.lateMs;
    // The time of day also spans the time in which no controller ran.
    if (isGap) this.#gapMs += Math.max(0, Date.parse(at) - Date.parse(this.#readAt ?? at));
    const passedS = isGap ? 0 : passedMs / 1_000;
    [this.#readMs, this.#readAt] = [atMs, at];
    for (const host of snapshot.hosts) {
      const standby = standbyOf(host.name);
      const figures = this.figuresOf(host, standby);
      const isAsleep = standby?.phase === "asleep";
      this.#usedJ += passedS * (isAsleep ? figures.asleepWatts : wattsOf(figures, busyRatio(host)));
      if (isAsleep && !isGap)
        this.#addSaving(host.name, snapshot.takenAt, passedS * (figures.idleWatts - figures.asleepWatts));
    }
  }

  #addSaving(host: HostName, at: string, joules: number): void {
    const [days, hosts, day] = [this.#savedWhByDay, this.#savedWhByHost, at.slice(0, "YYYY-MM-DD".length)];
    this.#savedJ += joules;
    days.set(day, (days.get(day) ?? 0) + joules / joulesPerWh);
    hosts.set(host, (hosts.get(host) ?? 0) + joules / joulesPerWh);
    for (const old of [...days.keys()].slice(0, -limits.days)) days.delete(old);
  }

  async #measure(world: World, { hosts }: Snapshot, signal: AbortSignal): Promise<void> {
    const up = hosts.filter(({ reach }) => reach.kind === "up");
    const asked = up.slice(this.#turn, this.#turn + limits.wattsAskedAtOnce);
    this.#turn = this.#turn + asked.length >= up.length ? 0 : this.#turn + asked.length;
    await Promise.all(
      asked.map(async (host) => {
        const path = world.power(host.name).find(({ can }) => can.includes("tell"));
        const { watts } = path === undefined ? {} : await path.read(signal, "watts");
        // Some management controllers report 0 W for a running host.
        if (watts !== undefined && watts > 0)
          this.#factors.set(host.name, watts / wattsOf(this.#usual, busyRatio(host)));
      }),
    );
  }
}

const busyRatio = ({ figures }: HostObservation): number => figures?.cpuUsedRatio ?? 0;
const joulesPerWh = 3_600;
/** Minimum wake-up time. A shorter one means that the host was already on. */
const leastWakeMs = 30_000;
