/** The benchmarks of the manual with their options, and the figures that its tables read from each. */
import { z } from "zod";
import { faults, phases } from "../faults/faults.ts";

const number = z.number();
const spread = z.object({ min: number, median: number, max: number });
const numbers = z.array(number);
const cost = z.object({ waitMs: number, cpuMs: number, questions: z.record(z.string(), number) });
const week = z.object({ kwh: number, leastKwh: number, unmetPercent: number, movesPerDay: number });
const report = z.object({ wallS: number, peakMiB: number });

export const figuresSchema = z.object({
  "switch-over": z.object({
    runs: z.array(z.object({ method: z.string(), packetsLost: number, downtimeMs: number, outageMs: number })),
  }),
  transfer: z.object({
    cases: z.array(
      z.object({
        memory: z.string(),
        rateBps: number,
        virshMs: number,
        oursMs: number,
        toDefault: spread,
        firstError: number,
        laterError: number,
      }),
    ),
  }),
  "migrate-command": z.object({
    cases: z.array(z.object({ work: z.string(), ratio: spread, virshMs: spread, oursMs: spread })),
  }),
  gentle: z.object({
    rounds: z.array(
      z.object({ moves: number, follows: z.boolean(), foregroundBps: number, makespanMs: number, optimumMs: number }),
    ),
  }),
  faults: z.object({
    cells: z.array(
      z.object({ fault: z.enum(faults), phase: z.enum(phases), outcome: z.string(), copies: z.array(z.string()) }),
    ),
    // JSON has null for a pause that only the repair ended.
    pauses: z.array(z.object({ name: z.string(), promise: z.string().optional(), pauseS: number.nullable() })),
  }),
  "disk-move": z.object({ convertMs: spread, virshMs: spread, oursMs: spread }),
  failover: z.object({ firstS: spread, lastS: spread }),
  "drs-day": z.object({
    summaries: z.array(z.object({ name: z.string(), unmetPercent: number, movesPerDay: number, gibPerDay: number })),
  }),
  "dpm-week": z.object({ weeks: z.array(z.object({ name: z.string(), ours: week, alwaysOn: week })) }),
  views: z.object({ minutes: number, large: z.object({ look: cost, hungStatus: cost, hungPlan: cost, idle: cost }) }),
  web: z.object({ firstListMs: numbers, overviewMs: numbers, filterMs: numbers, planMs: numbers }),
  "report-scale": z.object({ small: report, large: report }),
});

export type Figures = z.infer<typeof figuresSchema>;
export type Spread = z.infer<typeof spread>;

export const optionsOf: Readonly<Record<keyof Figures, string>> = {
  "switch-over": "--pairs 9",
  transfer: "--rounds 5 --memory files,random --link 250,1000 --size 512 --release bookworm",
  "migrate-command": "--pairs 5 --vms 8",
  gentle: "",
  faults: "",
  "disk-move": "--rounds 5",
  failover: "--rounds 3",
  "drs-day": "--seed 7",
  "dpm-week": "--seed 7",
  views: "--minutes 5",
  web: "--quick --hosts 50",
  "report-scale": "--quick",
};
