/**
 * Controls the rates of running moves on shared links. The rate available on each link is divided among its moves. If the link's capacity is known, other
 * traffic has priority: the counters are polled about twice a second, and the rates follow (scheduler/rates).
 *
 * On uplinks with a low-priority queue for memory, the queue yields to other traffic, so moves may use the full capacity.
 *
 * Rates are set in the source's hypervisor and retried after errors. With several connections QEMU 10.0 exceeds its limit, so the limit is reduced by the
 * measured excess.
 */
import { currentLoads, indexFabric, linkId } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { LinkYield, rateStepBps, shareRates } from "@trunkline/scheduler";
import type { MoveInFlight } from "@trunkline/scheduler";
import { isBefore } from "@trunkline/model";
import type { CopyTrace, HostName, LinkTraffic, MoveId } from "@trunkline/model";
import { timelineOf } from "@trunkline/ports";
import type { PortCounters, World } from "@trunkline/ports";
import { busyLinks, roomOn } from "../busy-links.ts";
import { sentBytes } from "./sent-bytes.ts";
import type { LinkUser, RateOffers } from "../judged-move.ts";
import { carriedBytes, hasLiveCounters, readCounters } from "../verify/link-meter.ts";
import { moveLimits } from "../limits.ts";

type ChangedLimits = Pick<CopyTrace, "lowestLimitBps" | "highestLimitBps">;

interface Keeping extends LinkUser {
  changed?: ChangedLimits;
  askedBps?: number;
  shareBps: number | undefined;
  /** Limit set in the hypervisor. Lower than the share if QEMU exceeds its limit. */
  appliedBps: number | undefined;
  excessBps: number;
  /** False before the copy runs: its rate cannot be changed yet. */
  isCopying: boolean;
  sent: Reading | undefined;
  sentBefore: Reading | undefined;
}

interface Reading {
  readonly bytes: number;
  readonly atMs: number;
}

/** One direction of a full-duplex link. */
interface BoundLink {
  readonly path: Pick<LinkTraffic, "link" | "from" | "to">;
  readonly budgetBps: number | undefined;
  readonly yielding: LinkYield | undefined;
  readonly port: string;
  readonly capacityBps: number | undefined;
  isQueued: boolean;
  carried: Reading | undefined;
  /** Other traffic according to the fabric. */
  readonly othersBps: () => number;
  /** Rate that moves left unused or exceeded because of rounding. The next interval corrects it. */
  owedBps: number;
}

const directionOf = ({ link, from }: Pick<LinkTraffic, "link" | "from">): string => `${link} from ${from}`;

export class RateLimiter implements RateOffers {
  readonly #world: World;
  readonly #moves = new Map<MoveId, Keeping>();
  readonly #released = new Map<MoveId, ChangedLimits>();
  readonly #links = new Map<string, BoundLink>();
  /** When the last move ended on each direction. */
  readonly #usedUntil = new Map<string, string>();
  readonly #abortController = new AbortController();
  #isPolling = false;
  #diskMoves: () => readonly MoveInFlight[] = () => [];

  constructor(world: World) {
    this.#world = world;
  }

  /** Disk moves keep the rates that they were granted. Migrations share the rest of a link's budget. */
  leaveRoomFor(diskMoves: () => readonly MoveInFlight[]): void {
    this.#diskMoves = diskMoves;
  }

  offerBps(move: LinkUser, fabric: Fabric): number | undefined {
    this.#learn(move, fabric);
    return this.#shares([...this.#moves.values(), move]).get(move.id);
  }

  async roomBps({ links }: LinkUser, fabric: Fabric, signal: AbortSignal): Promise<number | undefined> {
    const busy = busyLinks(fabric, links).filter(({ path, since }) => !this.#carriedMoves(directionOf(path), since));
    return busy.length === 0 ? undefined : await roomOn(this.#world, busy, signal);
  }

  /** Beside migrations, the other traffic is only an estimate, which must not slow the next one. */
  #carriedMoves(direction: string, since?: string): boolean {
    const usedUntil = this.#usedUntil.get(direction);
    const wasUsed =
      usedUntil !== undefined && (since === undefined || isBefore(timelineOf(this.#world.clock), since, usedUntil));
    return (
      wasUsed || [...this.#moves.values()].some(({ links }) => links.some((path) => directionOf(path) === direction))
    );
  }

  /** Reads the links again, because they may have been removed when the last other move ended. */
  begin(move: LinkUser, grantedBps: number | undefined, fabric: Fabric): void {
    this.#learn(move, fabric);
    const isBound = move.links.some((path) => this.#links.has(directionOf(path)));
    if (isBound || (mayExceed(move) && move.askedBps !== undefined)) this.#keep(move, grantedBps);
  }

  #keep(move: LinkUser, grantedBps: number | undefined): void {
    const sent = { bytes: 0, atMs: this.#world.clock.nowMs() };
    const rates = { shareBps: grantedBps, appliedBps: grantedBps, excessBps: 0 };
    this.#moves.set(move.id, { ...move, ...rates, isCopying: false, sent, sentBefore: undefined });
    void this.#observe();
  }

  /** Limits a running move from the next interval on. Also starts to control a move that had no limit. */
  bound(move: LinkUser, maxRateBps: number): void {
    const kept = this.#moves.get(move.id);
    if (kept !== undefined) kept.askedBps = maxRateBps;
    else this.#keep({ ...move, askedBps: maxRateBps }, undefined);
  }

  /** On these uplinks moves have a low-priority queue until the last move ends. */
  queuesAdded(host: HostName, ports: readonly string[]): void {
    for (const link of this.#links.values())
      if (link.path.from === host && ports.includes(link.port)) link.isQueued = true;
  }

  changedLimits(id: MoveId): ChangedLimits {
    return this.#moves.get(id)?.changed ?? this.#released.get(id) ?? {};
  }

  end(id: MoveId): void {
    this.release(id);
    this.#released.delete(id);
  }

  /** Gives the rate of a finished copy to the other moves. Its changed limits stay known until `end`. */
  release(id: MoveId): void {
    this.#released.set(id, this.changedLimits(id));
    for (const path of this.#moves.get(id)?.links ?? [])
      this.#usedUntil.set(directionOf(path), this.#world.clock.timestamp());
    this.#moves.delete(id);
  }

  close(): void {
    this.#abortController.abort();
  }

  /** Adds links with a capacity or budget. Clears the cache while no move runs, because capacities and budgets change. */
  #learn({ links }: LinkUser, fabric: Fabric): void {
    if (this.#moves.size === 0) this.#links.clear();
    const described = new Map(fabric.links.map((link) => [linkId(link), link]));
    const loads = { all: loadsOn(fabric, "all"), flows: loadsOn(fabric, "flows") };
    for (const { link: id, from, to } of links) {
      const link = described.get(id);
      const direction = directionOf({ link: id, from });
      if (link === undefined || this.#links.has(direction)) continue;
      const capacityBps = from === link.a.device ? link.capacityBps : (link.capacityBackBps ?? link.capacityBps);
      const budgetBps = link.moveBudget?.rateBps;
      if (capacityBps === undefined && budgetBps === undefined) continue;
      const yielding = capacityBps === undefined ? undefined : new LinkYield(capacityBps, budgetBps);
      const { port } = from === link.a.device ? link.a : link.b;
      const loadOf = this.#carriedMoves(direction, link.measured?.since) ? loads.flows : loads.all;
      const seen = { carried: undefined, owedBps: 0, isQueued: false, othersBps: () => loadOf(id, from) };
      const bound = { path: { link: id, from, to }, port, capacityBps, budgetBps, yielding, ...seen };
      if (!hasLiveCounters(this.#world, bound.path)) trustFabric(bound);
      this.#links.set(direction, bound);
    }
  }

  async #observe(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    try {
      while (this.#moves.size > 0) {
        await this.#measure();
        await this.#renew();
        await this.#world.clock.sleep(moveLimits.ratePollMs, this.#abortController.signal);
      }
    } catch {
      // The limiter was closed or the clock stopped: the rates stay as they are.
    } finally {
      this.#isPolling = false;
    }
  }

  /** Reads links and moves at the same time, because QEMU sends ten bursts per second. */
  async #measure(): Promise<void> {
    const yielding = [...this.#links.values()].filter((link) => link.yielding !== undefined);
    const moves = [...this.#moves.values()];
    const used = moves.flatMap(({ links }) => links);
    const watched = used.filter((path) => yielding.some((link) => directionOf(link.path) === directionOf(path)));
    const deadline = this.#world.clock.deadline(moveLimits.meterMs);
    // The counters get their own time, because a busy QEMU answers much later.
    const [{ counters, atMs }] = await Promise.all([
      readCounters(this.#world, watched, deadline).then((read) => ({
        counters: read,
        atMs: this.#world.clock.nowMs(),
      })),
      ...moves.map(async (move) => {
        await this.#ask(move, deadline);
      }),
    ]);
    for (const link of yielding) this.#yield(link, counters, atMs);
  }

  async #ask(move: Keeping, deadline: AbortSignal): Promise<void> {
    const { clock } = this.#world;
    move.sentBefore = move.sent;
    try {
      const progress = await this.#world.hypervisor(move.source).progress(move.vm, deadline);
      if (progress !== undefined) move.isCopying = true;
      const bytes = progress === undefined ? move.sentBefore?.bytes : sentBytes(progress);
      move.sent = bytes === undefined ? undefined : { bytes, atMs: clock.nowMs() };
      move.excessBps = excessBps(move);
    } catch {
      move.sent = undefined;
    }
  }

  /** If a switch does not answer, nothing changes. If it never answered, the described traffic is used. */
  #yield(link: BoundLink, counters: ReadonlyMap<string, readonly PortCounters[]>, atMs: number): void {
    const bytes = carriedBytes(counters, link.path);
    if (bytes === undefined) {
      if (link.carried === undefined) trustFabric(link);
      return;
    }
    const before = link.carried;
    link.carried = { bytes, atMs };
    if (before === undefined || bytes < before.bytes) return;
    const movesBps = this.#movesBps(link.path);
    if (movesBps === undefined || link.yielding === undefined) return;
    link.owedBps = stillOwedBps(link, link.yielding.allowedBps, movesBps);
    link.yielding.observe({ carriedBps: bpsBetween(before, { bytes, atMs }), movesBps });
  }

  /**
   * Returns the traffic of all moves on a link. Undefined if the progress of one move is missing, because its data
   * would count as other traffic.
   */
  #movesBps({ link, from }: BoundLink["path"]): number | undefined {
    let sum = 0;
    for (const { links, sent, sentBefore } of this.#moves.values()) {
      if (!links.some((path) => path.link === link && path.from === from)) continue;
      if (sent === undefined || sentBefore === undefined || sent.atMs <= sentBefore.atMs) return undefined;
      sum += bpsBetween(sentBefore, sent);
    }
    return sum;
  }

  async #renew(): Promise<void> {
    const shares = this.#shares([...this.#moves.values()]);
    const copying = [...this.#moves.values()].filter(({ isCopying }) => isCopying);
    for (const move of copying) move.shareBps = shares.get(move.id);
    // Reductions come first, so that the sum never exceeds the available rate.
    const changes = copying
      .flatMap((move) => {
        if (move.shareBps === undefined) return [];
        const bps = move.shareBps - Math.min(move.excessBps, move.shareBps * mostExcess);
        return Math.abs(bps - (move.appliedBps ?? Infinity)) >= rateStepBps ? [{ move, bps }] : [];
      })
      .toSorted((a, b) => a.bps - (a.move.appliedBps ?? Infinity) - (b.bps - (b.move.appliedBps ?? Infinity)));
    for (const { move, bps } of changes) {
      const deadline = this.#world.clock.deadline(moveLimits.progressDeadlineMs);
      try {
        await this.#world.hypervisor(move.source).tune(move.vm, { maxRateBps: bps }, deadline);
        move.appliedBps = bps;
        move.changed = widened(move.changed, move.shareBps ?? bps);
      } catch {
        // Ignore the error: either the move is over, or the next interval sets the rate again.
      }
    }
  }

  #shares(moves: readonly LinkUser[]): ReadonlyMap<MoveId, number> {
    const diskMoves = this.#diskMoves();
    const grantedBps = (direction: string): number =>
      diskMoves
        .filter(({ links = [] }) => links.some((path) => directionOf(path) === direction))
        .reduce((sum, { maxRateBps = 0 }) => sum + maxRateBps, 0);
    const left = new Map(
      [...this.#links].map(([direction, { yielding, capacityBps, budgetBps, owedBps, isQueued }]) => [
        direction,
        Math.min(
          isQueued ? (capacityBps ?? Infinity) : (yielding?.allowedBps ?? Infinity) + owedBps,
          Math.max(rateStepBps, (budgetBps ?? Infinity) - grantedBps(direction)),
          budgetBps ?? Infinity,
        ),
      ]),
    );
    return shareRates(
      moves.map(({ id, links, askedBps }) => ({
        id,
        links: [...new Set(links.map(directionOf))],
        askedBps,
      })),
      left,
    );
  }
}

const widened = (before: ChangedLimits | undefined, bps: number): ChangedLimits => ({
  lowestLimitBps: Math.min(before?.lowestLimitBps ?? bps, bps),
  highestLimitBps: Math.max(before?.highestLimitBps ?? bps, bps),
});

/** Calculates the loads at their first use. Without described flows, moves slow down only for live counters. */
function loadsOn(fabric: Fabric, counts: "all" | "flows"): ReturnType<typeof currentLoads> {
  if (fabric.flows.length === 0) return () => 0;
  let loadOf: ReturnType<typeof currentLoads> | undefined;
  return (link, from) => {
    loadOf ??= currentLoads(indexFabric(fabric), counts);
    return loadOf(link, from);
  };
}

function trustFabric({ yielding, othersBps }: BoundLink): void {
  if (yielding !== undefined && othersBps() > 0) yielding.trust(othersBps());
}

/** Returns the rate that is still owed to the moves because of rounding. Rounding matters only on slow links. */
function stillOwedBps({ owedBps }: BoundLink, allowedBps: number, movesBps: number): number {
  if (allowedBps > rateStepBps * stepsOfAFastLink) return 0;
  return Math.min(Math.max(owedBps + allowedBps - movesBps, -rateStepBps), rateStepBps);
}

const stepsOfAFastLink = 100;

const mayExceed = ({ connections }: LinkUser): boolean => connections !== undefined;

/**
 * Estimates by how much a copy exceeds its rate. Each measurement counts for a quarter, because it may include an additional burst (QEMU sends ten per
 * second).
 */
function excessBps(move: Keeping): number {
  const { shareBps, sent, sentBefore, excessBps: before } = move;
  if (!mayExceed(move) || shareBps === undefined || sent === undefined || sentBefore === undefined) return before;
  const overBps = bpsBetween(sentBefore, sent) - shareBps;
  return Math.min(Math.max(before + overBps / 4, 0), shareBps * mostExcess);
}

/** Maximum reduction as a fraction of the share, so that the copy never stops. */
const mostExcess = 0.75;

function bpsBetween(before: Reading, after: Reading): number {
  const ms = after.atMs - before.atMs;
  return ms <= 0 ? 0 : ((after.bytes - before.bytes) * 8 * 1000) / ms;
}
