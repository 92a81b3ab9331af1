/** Records the load of each direction over time: its peak, and the time above a threshold. */
import type { LinkPoint } from "@trunkline/model";
import type { Known } from "../traffic-path.ts";
import { loadAt } from "./flow-loads.ts";
import type { LoadSums } from "./flow-loads.ts";
import type { LinkTable } from "./link-table.ts";

export interface LinkOverTime {
  readonly link: string;
  readonly from: string;
  readonly to: string;
  readonly capacityBps?: number;
  readonly baseBps: number;
  readonly afterBps: number;
  /** As in `LinkLoad`. */
  readonly isBaseUnknown?: true;
  readonly afterUnknown?: string;
  readonly peakBps: number;
  readonly peakAtMs: number;
  readonly peakUtilisation: Known<number>;
  readonly aboveThresholdMs: Known<number>;
  readonly doubts: readonly string[];
  /** Only on request. */
  readonly points?: readonly LinkPoint[];
}

interface Reading {
  bps: number;
  movesBps: number;
  readonly points: LinkPoint[];
  peakBps: number;
  peakAtMs: number;
  aboveMs: number;
  isShown: boolean;
  readonly doubts: Set<string>;
}

export class LoadMeter {
  readonly #table: LinkTable;
  readonly #baseBps: Float64Array;
  readonly #threshold: number;
  readonly #readings = new Map<number, Reading>();
  readonly #keepsPoints: boolean;
  #nowMs = 0;

  constructor(table: LinkTable, baseBps: Float64Array, threshold: number, keepsPoints = false) {
    this.#keepsPoints = keepsPoints;
    this.#table = table;
    this.#baseBps = baseBps.slice();
    this.#threshold = threshold;
    // Directions above the threshold are recorded from the start.
    table.directions.forEach(({ capacityBps }, at) => {
      if (this.#isAbove(baseBps[at] ?? 0, capacityBps)) this.#reading(at).isShown = true;
    });
  }

  set(
    flows: LoadSums,
    movesBps: ReadonlyMap<number, number>,
    doubtful: ReadonlyMap<number, ReadonlySet<string>>,
    nowMs: number,
  ): void {
    for (const at of [...movesBps.keys(), ...flows.touchedSinceLastCall()]) this.#reading(at);
    for (const [at, reading] of this.#readings) {
      reading.movesBps = movesBps.get(at) ?? 0;
      reading.bps = loadAt(flows, at) + reading.movesBps;
      if (reading.bps > reading.peakBps * (1 + rounding)) [reading.peakBps, reading.peakAtMs] = [reading.bps, nowMs];
      reading.isShown ||= movesBps.has(at) || tidy(reading.bps) !== tidy(this.#baseBps[at] ?? 0);
      for (const why of doubtful.get(at) ?? []) reading.doubts.add(why);
    }
  }

  passTo(nowMs: number): void {
    for (const [at, reading] of this.#readings)
      if (this.#isAbove(reading.bps, this.#table.directions[at]?.capacityBps)) reading.aboveMs += nowMs - this.#nowMs;
    if (this.#keepsPoints) for (const reading of this.#readings.values()) extend(reading, nowMs);
    this.#nowMs = nowMs;
  }

  links(): readonly LinkOverTime[] {
    return [...this.#readings]
      .filter(([, { isShown }]) => isShown)
      .toSorted(([left], [right]) => left - right)
      .map(([at, reading]) => {
        const { link = "", from = "", to = "", capacityBps } = this.#table.directions[at] ?? {};
        const unknown = { known: false, why: `the capacity of ${link} from ${from} to ${to} is unknown` } as const;
        const peakBps = tidy(reading.peakBps);
        return {
          link,
          from,
          to,
          capacityBps,
          baseBps: tidy(this.#baseBps[at] ?? 0),
          afterBps: tidy(reading.bps),
          peakBps,
          peakAtMs: reading.peakAtMs,
          peakUtilisation: capacityBps === undefined ? unknown : { known: true, value: peakBps / capacityBps },
          aboveThresholdMs: capacityBps === undefined ? unknown : { known: true, value: reading.aboveMs },
          doubts: [...reading.doubts].toSorted(),
          ...(this.#keepsPoints && { points: reading.points }),
        };
      });
  }

  #reading(at: number): Reading {
    const known = this.#readings.get(at);
    if (known !== undefined) return known;
    const bps = this.#baseBps[at] ?? 0;
    const made: Reading = {
      bps,
      movesBps: 0,
      points: [],
      peakBps: bps,
      peakAtMs: 0,
      aboveMs: 0,
      isShown: false,
      doubts: new Set(),
    };
    if (this.#keepsPoints) extend(made, this.#nowMs);
    this.#readings.set(at, made);
    return made;
  }

  #isAbove(bps: number, capacityBps: number | undefined): boolean {
    return capacityBps !== undefined && bps > this.#threshold * capacityBps * (1 + rounding);
  }
}

/** Continues the points up to a time with the present load. */
function extend({ points, bps, movesBps }: Reading, untilMs: number): void {
  const [last, toMs] = [points.at(-1), Math.round(untilMs)];
  const rates = { otherBps: Math.round(bps - movesBps), migrationsBps: Math.round(movesBps) };
  if (toMs <= (last?.toMs ?? 0)) return;
  if (last?.otherBps === rates.otherBps && last.migrationsBps === rates.migrationsBps)
    points[points.length - 1] = { ...last, toMs };
  else points.push({ fromMs: last?.toMs ?? 0, toMs, ...rates });
}

const tidy = (bps: number): number => Math.round(bps * 1_000) / 1_000;

const rounding = 1e-9;
