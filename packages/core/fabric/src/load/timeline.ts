/**
 * Simulates link loads over time while moves start and end. A move starts at its time, or after all moves of earlier
 * waves. It ends when all its bytes are sent. Rates are constant between two events (move-rates.ts). At each event,
 * rates are recalculated, and flows of an arrived VM start at its new host. Each move has at most two events. Moves
 * that can never finish are reported.
 */
import { assert } from "@trunkline/model";
import type { Flow } from "../fabric.ts";
import type { FabricIndex, Placement } from "../fabric-index.ts";
import { limits } from "../limits.ts";
import { LoadSums, flowLoads, isUnknownAt } from "./flow-loads.ts";
import { singleTracks } from "./flow-tracks.ts";
import { pathOfStream } from "./hash-spread.ts";
import { linkTable } from "./link-table.ts";
import type { LinkTable } from "./link-table.ts";
import { LoadMeter } from "./load-meter.ts";
import type { LinkOverTime } from "./load-meter.ts";
import { uncertainStreams, streamRates } from "./move-rates.ts";
import type { RoutedStream } from "./move-rates.ts";
import { moveBandwidths } from "./move-room.ts";
import { routeMove } from "./move-streams.ts";
import type { MoveLoad } from "./move-streams.ts";
import { pathsOf } from "./paths.ts";
import type { Paths } from "./paths.ts";
import { trafficIndex } from "../measured/with-traffic.ts";
import type { FlowLoads } from "./flow-loads.ts";
import { LastingLoads } from "./lasting-loads.ts";
import type { PlannedMove } from "../traffic-path.ts";

export interface TimedMove extends MoveLoad {
  /** Milliseconds from the start of the simulation. Default 0. Cannot be combined with `wave`. */
  readonly startMs?: number;
  readonly wave?: number;
}

export interface TimelineRequest {
  readonly flows?: readonly Flow[];
  readonly placement?: Placement;
  readonly moves: readonly TimedMove[];
  /** Utilisation above which time is recorded. Default 0.8. */
  readonly threshold?: number;
  readonly seed?: number;
  /** Returns the load of each link over time. */
  readonly keepsPoints?: boolean;
  /** The rate that all moves together may have on a link, for example because of a policer. Default: no limit. */
  readonly limitBps?: (link: string, from: string) => number;
}

export interface LoadTimeline {
  /** Time until the last move started or ended. Moves that never end do not extend it. */
  readonly makespanMs: number;
  readonly moves: readonly MoveOverTime[];
  /** Links whose load changes or exceeds the threshold, sorted. */
  readonly links: readonly LinkOverTime[];
}

export type MoveOverTime =
  | {
      readonly kind: "ended";
      readonly endpoint: string;
      readonly target: string;
      readonly bytes: number;
      readonly startMs: number;
      readonly endMs: number;
      readonly averageBps: number;
      readonly doubts: readonly string[];
    }
  /** The move started or waits for an earlier wave, and cannot finish. */
  | {
      readonly kind: "never-ends";
      readonly endpoint: string;
      readonly target: string;
      readonly startMs?: number;
      readonly why: string;
    }
  | { readonly kind: "unknown"; readonly endpoint: string; readonly target: string; readonly why: string };

export function loadOverTime(index: FabricIndex, request: TimelineRequest): LoadTimeline {
  const whole = trafficIndex(index);
  return loadOverTimeOver(whole, pathsOf(whole), request);
}

/** @param paths must always be the same for an index, because the results are cached in the index. */
export function loadOverTimeOver(index: FabricIndex, paths: Paths, request: TimelineRequest): LoadTimeline {
  return new Simulation(index, paths, request).run();
}

interface Running {
  readonly at: number;
  readonly streams: readonly RoutedStream[];
  readonly bytes: number;
  readonly startMs: number;
  readonly doubts: Set<string>;
  leftBytes: number;
  bps: number;
}

class Simulation {
  readonly #index: FabricIndex;
  readonly #paths: Paths;
  readonly #request: TimelineRequest;
  readonly #table: LinkTable;
  readonly #base: FlowLoads;
  readonly #lasting: LastingLoads;
  readonly #loads: LoadSums;
  readonly #meter: LoadMeter;
  readonly #placement: Map<string, string>;
  readonly #waiting: Set<number>;
  readonly #results = new Map<number, MoveOverTime>();
  #running: Running[] = [];
  #nowMs = 0;

  constructor(index: FabricIndex, paths: Paths, request: TimelineRequest) {
    assert(request.moves.length <= limits.movesSimulated, "a timeline has a bounded number of moves");
    this.#index = index;
    this.#paths = paths;
    this.#request = request;
    this.#table = linkTable(index);
    this.#placement = new Map(request.placement);
    this.#base = flowLoads(index, paths, request.flows, request.placement);
    this.#lasting = new LastingLoads(index, paths, request);
    this.#loads = new LoadSums(this.#table, this.#base);
    this.#meter = new LoadMeter(
      this.#table,
      this.#loads.bps,
      request.threshold ?? defaultThreshold,
      request.keepsPoints,
    );
    this.#waiting = new Set(request.moves.keys());
  }

  run(): LoadTimeline {
    const { moves } = this.#request;
    for (let event = 0; event <= 2 * moves.length; event += 1) {
      this.#startWhatMay();
      this.#shareOut();
      const untilMs = Math.min(this.#nextEndMs(), this.#nextStartMs());
      if (untilMs === Infinity) break;
      this.#passUntil(untilMs);
    }
    for (const { at, startMs } of this.#running)
      this.#results.set(at, {
        ...this.#nameOf(at),
        kind: "never-ends",
        startMs,
        why: "other traffic leaves no bandwidth for it",
      });
    for (const at of this.#waiting)
      this.#results.set(at, {
        ...this.#nameOf(at),
        kind: "never-ends",
        why: "a migration of an earlier wave never ends",
      });
    return {
      makespanMs: this.#nowMs,
      moves: moves.flatMap((_, at) => this.#results.get(at) ?? []),
      links: this.#meter.links().map((load) => {
        const at = this.#table.numberOf(load.link, load.from) ?? 0;
        const afterUnknown = this.#lasting.whyUnknownAt(this.#base, at);
        return {
          ...load,
          ...(isUnknownAt(this.#index, this.#base, at, this.#request.flows) && { isBaseUnknown: true }),
          ...(afterUnknown !== undefined && { afterUnknown }),
        };
      }),
    };
  }

  #startWhatMay(): void {
    // A move without a known path ends immediately, so the next wave may start at the same time.
    for (let front = this.#startingNow(); front.length > 0; front = this.#startingNow())
      for (const at of front) {
        this.#waiting.delete(at);
        this.#start(at);
      }
  }

  #startingNow(): readonly number[] {
    const wave = this.#currentWave();
    return [...this.#waiting].filter((at) => this.#startOf(at, wave) <= this.#nowMs);
  }

  #startOf(at: number, currentWave: number): number {
    const { wave, startMs } = this.#request.moves[at] ?? {};
    if (wave === undefined) return startMs ?? 0;
    return wave <= currentWave ? this.#nowMs : Infinity;
  }

  #currentWave(): number {
    let lowest = Infinity;
    const see = (at: number): void => {
      lowest = Math.min(lowest, this.#request.moves[at]?.wave ?? Infinity);
    };
    for (const { at } of this.#running) see(at);
    for (const at of this.#waiting) see(at);
    return lowest;
  }

  #start(at: number): void {
    const move = this.#request.moves[at];
    if (move === undefined) return;
    const unknown = (why: string): void => {
      this.#results.set(at, { ...this.#nameOf(at), kind: "unknown", why });
    };
    const memoryMiB = this.#index.endpoint(move.endpoint)?.memoryMiB;
    const bytes = move.bytes ?? (memoryMiB === undefined ? undefined : memoryMiB * bytesPerMiB);
    if (bytes === undefined) return unknown("its memory size is unknown");
    const laid = routeMove(this.#index, this.#paths, move, this.#placement);
    if (laid.kind === "unplaced") {
      // The VM's traffic moves even if the path of its memory is unknown.
      if (this.#index.fabric.measured !== undefined) this.#arrive(move);
      return unknown(laid.why);
    }
    const streams = Array.from({ length: laid.streams }, (_, number): RoutedStream => ({
      move: laid,
      path: pathOfStream(laid, number, this.#request.seed ?? 0),
    }));
    const doubts = new Set(laid.doubts);
    this.#running.push({ at, streams, bytes, startMs: this.#nowMs, doubts, leftBytes: bytes, bps: 0 });
  }

  #shareOut(): void {
    const unlimited = moveBandwidths(this.#index, this.#loads);
    const rooms: typeof unlimited = (direction) => {
      const [room, { link = "", from = "" } = {}] = [unlimited(direction), this.#table.directions[direction]];
      const limitBps = this.#request.limitBps?.(link, from) ?? Infinity;
      return limitBps < room.bps ? { ...room, bps: limitBps } : room;
    };
    const streams = this.#running.flatMap((one) => one.streams);
    const rates = new Map(streamRates(this.#table, rooms, streams).map(({ bps }, at) => [streams[at], bps]));
    const uncertainties = uncertainStreams(this.#table, rooms, streams);
    const kept: Running[] = [];
    for (const one of this.#running) {
      one.bps = one.streams.reduce((sum, stream) => sum + (rates.get(stream) ?? 0), 0);
      for (const stream of one.streams) for (const why of uncertainties.get(stream) ?? []) one.doubts.add(why);
      if (one.bps < Infinity) kept.push(one);
      else this.#results.set(one.at, { ...this.#nameOf(one.at), kind: "unknown", why: unbounded });
    }
    // Moves without any limit share no link that limits others, so their rates stay valid.
    this.#running = kept;
    const movesBps = new Map<number, number>();
    const doubtful = new Map<number, ReadonlySet<string>>();
    for (const { streams: own, doubts: why } of kept)
      for (const stream of own)
        for (const direction of stream.path) {
          movesBps.set(direction, (movesBps.get(direction) ?? 0) + (rates.get(stream) ?? 0));
          if (why.size > 0) doubtful.set(direction, why);
        }
    this.#meter.set(this.#loads, movesBps, doubtful, this.#nowMs);
  }

  #nextEndMs(): number {
    return least(this.#running.map((one) => this.#nowMs + msFor(one)));
  }

  #nextStartMs(): number {
    const wave = this.#currentWave();
    return least([...this.#waiting].map((at) => this.#startOf(at, wave)));
  }

  #passUntil(untilMs: number): void {
    const passedMs = untilMs - this.#nowMs;
    const ended = this.#running.filter((one) => this.#nowMs + msFor(one) <= untilMs);
    for (const one of this.#running)
      one.leftBytes = Math.max(0, one.leftBytes - ((one.bps / bitsPerByte) * passedMs) / millisecondsPerSecond);
    this.#meter.passTo(untilMs);
    this.#nowMs = untilMs;
    const isOver = new Set(ended);
    this.#running = this.#running.filter((one) => !isOver.has(one));
    for (const one of ended) this.#end(one);
  }

  #end({ at, bytes, startMs, doubts }: Running): void {
    const name = this.#nameOf(at);
    const tookMs = this.#nowMs - startMs;
    const averageBps = tookMs === 0 ? 0 : (bytes * bitsPerByte * millisecondsPerSecond) / tookMs;
    const times = { bytes, startMs, endMs: this.#nowMs, averageBps };
    this.#results.set(at, { ...name, kind: "ended", ...times, doubts: [...doubts].toSorted() });
    this.#arrive(name);
  }

  /** The sums of the traffic classes follow the flows. The total of a link comes from `LastingLoads`. */
  #arrive(name: PlannedMove): void {
    const flows = this.#lasting.flowsOf([name.endpoint]);
    const trackOf = singleTracks(this.#index, this.#paths, this.#placement);
    for (const flow of flows) this.#loads.add(flow, trackOf(flow), -1);
    // Change the VM's host between the two calls of `trackOf`, which reads the current placement.
    this.#placement.set(name.endpoint, name.target);
    for (const flow of flows) this.#loads.add(flow, trackOf(flow), 1);
    for (const at of [...this.#lasting.arrive([name]).keys(), ...this.#loads.touchedSinceLastCall()])
      this.#loads.set(at, this.#lasting.bpsAt(this.#base, at));
  }

  #nameOf(at: number): { readonly endpoint: string; readonly target: string } {
    const { endpoint = "", target = "" } = this.#request.moves[at] ?? {};
    return { endpoint, target };
  }
}

const least = (numbers: readonly number[]): number => numbers.reduce((low, one) => Math.min(low, one), Infinity);

const msFor = ({ leftBytes, bps }: Running): number =>
  leftBytes === 0 ? 0 : (leftBytes * bitsPerByte * millisecondsPerSecond) / bps;

const defaultThreshold = 0.8;
const bitsPerByte = 8;
const millisecondsPerSecond = 1_000;
const bytesPerMiB = 2 ** 20;
const unbounded = "neither the capacity of a link on its path nor a bandwidth limit is known";
