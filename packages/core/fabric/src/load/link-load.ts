/**
 * Calculates the load of each link direction before, during and after a set of moves.
 * - Flows request their full rate and are divided over equal paths. A utilisation above 1 means that the link is
 *   overloaded, and `slowedFlows` lists the affected flows.
 * - During the moves, VMs still run on their source hosts. Each migration stream uses one path, selected by hash.
 *   `spread` shows the effect of other hashes. Moves get the bandwidth that flows leave (max-min), or the share of
 *   their class on hosts with traffic shaping.
 * - After the moves, all VMs run on their targets and their flows start there.
 *
 * Links without a capacity have no utilisation. Rates of moves over such links are upper bounds, noted in `doubts`.
 * Flows and moves without a known path are listed. Loads are then lower bounds.
 */
import type { Flow } from "../fabric.ts";
import type { FabricIndex, Placement } from "../fabric-index.ts";
import type { Known, PlannedMove } from "../traffic-path.ts";
import { flowLoads, flowsInOrder, inOrder, isUnknownAt, tracksInOrder } from "./flow-loads.ts";
import type { FlowLoads, UncountedFlow } from "./flow-loads.ts";
import { sharedTracks } from "./flow-tracks.ts";
import type { TrackFinder } from "./flow-tracks.ts";
import { hashSpread, pathOfStream } from "./hash-spread.ts";
import type { HashSpread, Spread } from "./hash-spread.ts";
import { linkTable } from "./link-table.ts";
import type { Bundle, LinkTable } from "./link-table.ts";
import { uncertainStreams, streamRates } from "./move-rates.ts";
import type { RoutedStream, LimitedBy, StreamRate } from "./move-rates.ts";
import { moveBandwidths } from "./move-room.ts";
import { routeMove } from "./move-streams.ts";
import type { RoutedMove, MoveLoad } from "./move-streams.ts";
import { pathsOf } from "./paths.ts";
import type { Paths } from "./paths.ts";
import { directionAt } from "./flow-track.ts";
import type { FlowTrack, Track } from "./flow-track.ts";
import { maxMin } from "./max-min.ts";
import type { FairFlow } from "./max-min.ts";
import { trafficIndex } from "../measured/with-traffic.ts";
import { LastingLoads } from "./lasting-loads.ts";

/**
 * Calculates flows that get less than their requested rate: max-min sharing among all flows over overloaded links.
 * Other links limit no flow and are skipped.
 */
interface SlowedFlow {
  readonly flow: string;
  readonly direction: keyof FlowTrack;
  readonly wantedBps: number;
  readonly bps: number;
  readonly limitedBy: LimitedBy;
}

/**
 * @param tracks in the order of `flows`.
 * @returns the limited flows in the order of the flows.
 */
function slowedFlows(
  table: LinkTable,
  flows: readonly Flow[],
  tracks: readonly FlowTrack[],
  wantedBps: (direction: number) => number,
): readonly SlowedFlow[] {
  const crowded = new Int32Array(table.directions.length).fill(notCrowded);
  const capacities: number[] = [];
  const links: string[] = [];
  table.directions.forEach(({ link, capacityBps }, at) => {
    if (capacityBps === undefined || wantedBps(at) <= capacityBps * (1 + rounding)) return;
    crowded[at] = capacities.push(capacityBps) - 1;
    links.push(link);
  });
  if (capacities.length === 0) return [];

  const crossing: { flow: Flow; direction: keyof FlowTrack; fair: FairFlow; rateBps: number }[] = [];
  const take = (flow: Flow, direction: keyof FlowTrack, track: Track, rateBps: number): void => {
    const shares = new Map<number, number>();
    for (let place = 0; place < track.shares.length; place += 1) {
      const link = crowded[directionAt(track, place)] ?? notCrowded;
      if (link !== notCrowded) shares.set(link, (shares.get(link) ?? 0) + (track.shares[place] ?? 0));
    }
    if (shares.size === 0) return;
    const fair = { path: [...shares.keys()], shares: [...shares.values()], capBps: rateBps };
    crossing.push({ flow, direction, fair, rateBps });
  };
  for (const [at, flow] of flows.entries()) {
    const track = tracks[at];
    if (track === undefined) continue;
    take(flow, "forward", track.forward, flow.rateBps);
    if ((flow.reverseRateBps ?? 0) > 0) take(flow, "reverse", track.reverse, flow.reverseRateBps ?? 0);
  }
  const { ratesBps, stoppedBy } = maxMin(
    crossing.map(({ fair }) => fair),
    capacities,
  );
  return crossing.flatMap(({ flow, direction, rateBps }, at) => {
    const bps = ratesBps[at] ?? 0;
    if (bps >= rateBps * (1 - rounding)) return [];
    return [
      {
        flow: flow.name,
        direction,
        wantedBps: rateBps,
        bps,
        limitedBy: `link:${links[stoppedBy[at] ?? 0] ?? ""}` as const,
      },
    ];
  });
}

const notCrowded = -1;
const rounding = 1e-9;

export interface LinkLoadRequest {
  readonly flows?: readonly Flow[];
  readonly placement?: Placement;
  /** Concurrent moves, at most one per endpoint. */
  readonly moves?: readonly MoveLoad[];
  readonly seed?: number;
  /** Moves that send no memory any more. They change only `afterBps`. */
  readonly arrived?: readonly PlannedMove[];
  /**
   * "changed" returns only links that the moves affect, only uncounted flows of moved VMs, and no slowed flows. Default
   * "all".
   */
  readonly scope?: "all" | "changed";
}

export interface LinkLoadReport {
  readonly links: readonly LinkLoad[];
  readonly moves: readonly MoveRate[];
  readonly bundles: readonly BundleLoad[];
  /** Number of hash results behind the best and worst case, and of seeds behind the 95th percentile. */
  readonly hashing?: Pick<HashSpread, "over" | "outcomes" | "seeds">;
  readonly slowedFlows: { readonly before: readonly SlowedFlow[]; readonly after: readonly SlowedFlow[] };
  readonly uncountedFlows: { readonly before: readonly UncountedFlow[]; readonly after: readonly UncountedFlow[] };
}

export interface LinkLoad {
  readonly link: string;
  readonly from: string;
  readonly to: string;
  readonly capacityBps?: number;
  readonly baseBps: number;
  readonly baseFrom: "measured" | "flows";
  /** No counter and no flow is known, so all loads of the link are lower bounds. */
  readonly isBaseUnknown?: true;
  /** Load of flows and moves. Undefined if a move without a known limit uses the link. */
  readonly duringBps?: number;
  readonly afterBps: number;
  /** Why `afterBps` is incomplete. Absent: it is a prediction. */
  readonly afterUnknown?: string;
  readonly spread?: Spread;
  readonly utilisation: {
    readonly base: Known<number>;
    readonly during: Known<number>;
    readonly after: Known<number>;
  };
  /** Requested rate that flows do not get during the moves. Absent if they get all. */
  readonly displacedBps?: number;
  readonly moves: readonly string[];
  readonly doubts: readonly string[];
}

export type MoveRate =
  | {
      readonly kind: "known" | "estimate";
      readonly endpoint: string;
      readonly target: string;
      readonly bps: number;
      readonly spread: Spread;
      readonly limitedBy: LimitedBy;
      readonly doubts: readonly string[];
    }
  /** The path is unknown, or no link on the path has a known capacity. */
  | { readonly kind: "unknown"; readonly endpoint: string; readonly target: string; readonly why: string };

export interface BundleLoad extends Bundle {
  readonly members: readonly { readonly link: string; readonly from: string; readonly to: string }[];
  readonly fullest: Spread;
}

export function linkLoads(index: FabricIndex, request: LinkLoadRequest): LinkLoadReport {
  const whole = trafficIndex(index);
  return linkLoadsOver(whole, pathsOf(whole), request);
}

/**
 * Returns a lookup for the current load of each direction of a link.
 * @param counts `flows` ignores the port counters.
 */
export function currentLoads(index: FabricIndex, counts: "all" | "flows"): (link: string, from: string) => number {
  const whole = trafficIndex(index);
  const { bps } = flowLoads(whole, pathsOf(whole), counts === "flows" ? whole.fabric.flows : undefined, undefined);
  return (link, from) => bps[linkTable(whole).numberOf(link, from) ?? -1] ?? 0;
}

/** @param paths must always be the same for an index, because the results are cached in the index. */
export function linkLoadsOver(index: FabricIndex, paths: Paths, request: LinkLoadRequest): LinkLoadReport {
  const { placement, moves = [], seed = 0, scope = "all" } = request;
  const table = linkTable(index);
  const base = flowLoads(index, paths, request.flows, placement);
  const targets = moves.map(({ endpoint, target }) => [endpoint, target] as const);
  const tracksAfter = sharedTracks(index, paths, new Map([...(placement ?? []), ...targets]));
  const change = new LastingLoads(index, paths, request);
  const changed = change.arrive([...(request.arrived ?? []), ...moves]);
  const laid = moves.map((move) => routeMove(index, paths, move, placement));
  const during = duringMoves(index, table, base, laid, seed);
  const shown = scope === "all" ? table.directions.keys() : changedDirections(changed, during);
  const { spread } = during;
  return {
    links: [...shown].map((at) => ({
      ...linkLoad(table, at, base, change, during),
      ...(isUnknownAt(index, base, at, request.flows) && { isBaseUnknown: true }),
    })),
    moves: laid.map((move) => moveRate(move, during)),
    bundles: (spread?.byBundle ?? []).map(({ bundle, members, load }) => ({
      ...bundle,
      members: members.flatMap((at) => {
        const { link, from, to } = table.directions[at] ?? {};
        return link === undefined || from === undefined || to === undefined ? [] : [{ link, from, to }];
      }),
      fullest: load,
    })),
    ...(spread === undefined ? {} : { hashing: { over: spread.over, outcomes: spread.outcomes, seeds: spread.seeds } }),
    ...(scope === "changed"
      ? { slowedFlows: { before: [], after: [] }, uncountedFlows: change.uncounted }
      : wholeFlows(index, paths, request, base, change, tracksAfter)),
  };
}

function changedDirections(changed: ReadonlyMap<number, number>, during: DuringMoves): readonly number[] {
  const moved = [...changed].filter(([, bps]) => tidy(bps) !== 0).map(([at]) => at);
  const all = new Set([...moved, ...during.streamsByDirection.keys(), ...(during.spread?.byDirection.keys() ?? [])]);
  return [...all].toSorted((left, right) => left - right);
}

function wholeFlows(
  index: FabricIndex,
  paths: Paths,
  request: LinkLoadRequest,
  base: FlowLoads,
  change: LastingLoads,
  tracksAfter: TrackFinder,
): Pick<LinkLoadReport, "slowedFlows" | "uncountedFlows"> {
  const { placement, moves = [] } = request;
  const flows = request.flows === undefined ? flowsInOrder(index) : inOrder(request.flows);
  const isDefault = request.flows === undefined && placement === undefined;
  const tracks = isDefault ? tracksInOrder(index, paths) : flows.map(sharedTracks(index, paths, placement));
  const table = linkTable(index);
  const before = slowedFlows(table, flows, tracks, (at) => base.bps[at] ?? 0);
  const uncounted = [...base.uncounted.values()];
  if (moves.length === 0)
    return { slowedFlows: { before, after: before }, uncountedFlows: { before: uncounted, after: uncounted } };
  const moving = new Set(change.flowsOf(moves.map(({ endpoint }) => endpoint)).map(({ name }) => name));
  const moved = flows.flatMap((flow, at) => (moving.has(flow.name) ? tracksAfter(flow) : (tracks[at] ?? [])));
  const after = slowedFlows(table, flows, moved, (at) => change.bpsAt(base, at));
  const stayed = uncounted.filter(({ flow }) => !moving.has(flow));
  return {
    slowedFlows: { before, after },
    uncountedFlows: { before: uncounted, after: [...stayed, ...change.uncounted.after].toSorted(byFlow) },
  };
}

const byFlow = (left: UncountedFlow, right: UncountedFlow): number =>
  `${left.flow} ${left.direction}` < `${right.flow} ${right.direction}` ? -1 : 1;

interface DuringMoves {
  readonly rates: ReadonlyMap<RoutedStream, StreamRate>;
  readonly streamsByDirection: ReadonlyMap<number, readonly RoutedStream[]>;
  readonly streamsByMove: ReadonlyMap<RoutedMove, readonly RoutedStream[]>;
  readonly doubts: ReadonlyMap<RoutedStream, readonly string[]>;
  readonly spread?: HashSpread;
}

function duringMoves(
  index: FabricIndex,
  table: LinkTable,
  base: FlowLoads,
  laid: readonly RoutedMove[],
  seed: number,
): DuringMoves {
  const rooms = moveBandwidths(index, base);
  const moves = laid.flatMap((move) => (move.kind === "laid" ? [move] : []));
  const streams = moves.flatMap((move) =>
    Array.from({ length: move.streams }, (_, number): RoutedStream => ({
      move,
      path: pathOfStream(move, number, seed),
    })),
  );
  const rates = streamRates(table, rooms, streams);
  const streamsByDirection = new Map<number, RoutedStream[]>();
  for (const stream of streams)
    for (const direction of stream.path) {
      const own = streamsByDirection.get(direction) ?? [];
      streamsByDirection.set(direction, own);
      own.push(stream);
    }
  return {
    rates: new Map(streams.map((stream, at) => [stream, rates[at] ?? { bps: 0, limitedBy: "nothing" }])),
    streamsByDirection,
    streamsByMove: new Map(moves.map((move) => [move, streams.filter((stream) => stream.move === move)])),
    doubts: uncertainStreams(table, rooms, streams),
    ...(moves.length === 0 ? {} : { spread: hashSpread(table, rooms, base.bps, moves, seed) }),
  };
}

function linkLoad(table: LinkTable, at: number, base: FlowLoads, change: LastingLoads, during: DuringMoves): LinkLoad {
  const { link = "", from = "", to = "", capacityBps } = table.directions[at] ?? {};
  const baseBps = tidy(base.bps[at] ?? 0);
  const afterBps = tidy(change.bpsAt(base, at));
  const streams = during.streamsByDirection.get(at) ?? [];
  const movesBps = streams.reduce((sum, stream) => sum + (during.rates.get(stream)?.bps ?? 0), 0);
  const duringBps = tidy(baseBps + movesBps);
  const isBounded = duringBps < Infinity;
  const spread = during.spread?.byDirection.get(at);
  const ofCapacity = (bps: number): Known<number> =>
    capacityBps === undefined
      ? { known: false, why: `the capacity of ${link} from ${from} to ${to} is unknown` }
      : { known: true, value: bps / capacityBps };
  const displacedBps = capacityBps === undefined || movesBps === 0 ? 0 : tidy(Math.max(0, duringBps - capacityBps));
  const uncertainties = new Set(
    streams.flatMap((stream) => [...(during.doubts.get(stream) ?? []), ...stream.move.doubts]),
  );
  const uncertain = base.uncertain[at] ?? 0;
  const isUncertain = uncertain > 0 || uncertain + (change.uncertain.get(at) ?? 0) > 0;
  if (isUncertain) uncertainties.add("the path of some flows is uncertain");
  const afterUnknown = change.whyUnknownAt(base, at);
  return {
    link,
    from,
    to,
    capacityBps,
    baseBps,
    baseFrom: base.measured?.has(at) === true ? "measured" : "flows",
    ...(isBounded ? { duringBps } : {}),
    afterBps,
    ...(afterUnknown === undefined ? {} : { afterUnknown }),
    ...(spread === undefined || spread.worstBps === Infinity
      ? {}
      : {
          spread: {
            bestBps: tidy(baseBps + spread.bestBps),
            worstBps: tidy(baseBps + spread.worstBps),
            p95Bps: tidy(baseBps + spread.p95Bps),
          },
        }),
    utilisation: {
      base: ofCapacity(baseBps),
      during: isBounded
        ? ofCapacity(duringBps)
        : { known: false, why: "a migration without a known bandwidth limit uses this link" },
      after: afterUnknown === undefined ? ofCapacity(afterBps) : { known: false, why: afterUnknown },
    },
    ...(displacedBps > 0 ? { displacedBps } : {}),
    moves: [...new Set(streams.map(({ move }) => move.move.endpoint))].toSorted(),
    doubts: [...uncertainties].toSorted(),
  };
}

function moveRate(move: RoutedMove, during: DuringMoves): MoveRate {
  const { endpoint, target } = move.move;
  if (move.kind === "unplaced") return { kind: "unknown", endpoint, target, why: move.why };
  const streams = during.streamsByMove.get(move) ?? [];
  const rates = streams.flatMap((stream) => during.rates.get(stream) ?? []);
  const bps = tidy(rates.reduce((sum, rate) => sum + rate.bps, 0));
  const slowest = rates.reduce((least, rate) => (rate.bps < least.bps ? rate : least), rates[0] ?? nothing);
  const spread = during.spread?.byMove.get(move);
  if (bps === Infinity || spread === undefined)
    return {
      kind: "unknown",
      endpoint,
      target,
      why: "neither the capacity of a link on its path nor a bandwidth limit is known",
    };
  const uncertainties = new Set([...move.doubts, ...streams.flatMap((stream) => during.doubts.get(stream) ?? [])]);
  return {
    kind: uncertainties.size === 0 ? "known" : "estimate",
    endpoint,
    target,
    bps,
    spread: { bestBps: tidy(spread.bestBps), worstBps: tidy(spread.worstBps), p95Bps: tidy(spread.p95Bps) },
    limitedBy: slowest.limitedBy,
    doubts: [...uncertainties].toSorted(),
  };
}

const tidy = (bps: number): number => Math.round(bps * 1_000) / 1_000;

const nothing: StreamRate = { bps: 0, limitedBy: "nothing" };
