/**
 * Measures time and memory of the balancer for growing clusters that are badly balanced: for a complete plan, and for
 * the moves of one interval.
 */
import { readConfig } from "@trunkline/config";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runInChild } from "../child-task.ts";
import { tableOf } from "../table.ts";
import type { Size } from "./synthetic-snapshot.ts";
import type { Order, PassResult } from "./pass.ts";

export const description = "time and memory of a complete balancing plan, for 10 to 5,000 hosts";

const program = new URL("./pass.ts", import.meta.url);

const sizeOf = (hosts: number): Size => ({ hosts, vms: hosts * vmsPerHost, rules: Math.round(hosts * rulesPerHost) });
const vmsPerHost = 20;
const rulesPerHost = 0.3;
const sizes = { full: [10, 30, 100, 300, 1_000, 5_000], quick: [10, 100] } as const;
const movesOfInterval = readConfig().balance.maxMoves;

interface Row {
  readonly size: Size;
  readonly isBounded: boolean;
  readonly passed: PassResult;
}

export async function run({ quick, log, signal }: BenchOptions): Promise<BenchResult> {
  const rows: Row[] = [];
  for (const hosts of sizes[quick ? "quick" : "full"])
    for (const isBounded of [false, true]) {
      const size = sizeOf(hosts);
      const order: Order = { ...size, ...(isBounded ? { maxMoves: movesOfInterval } : {}) };
      const passed = await runInChild<PassResult>(program, order, "the pass", signal);
      log(`${hosts} hosts${isBounded ? `, ${movesOfInterval} moves` : ""}: ${passed.cpuS.toFixed(2)} s`);
      rows.push({ size, isBounded, passed });
    }
  const of = (hosts: number): PassResult | undefined =>
    rows.find(({ size, isBounded }) => size.hosts === hosts && !isBounded)?.passed;
  const [small, large, largest] = [of(100), of(1_000), of(5_000)];
  return {
    figures: { rows },
    bars: [
      atMost("100 hosts, 2,000 VMs, to the end: processor time", small?.cpuS ?? Number.NaN, "s", 0.1),
      atMost("the same, first in a new process", small?.firstCpuS ?? Number.NaN, "s", 0.3),
      ...(large === undefined
        ? []
        : [
            atMost("1,000 hosts, 20,000 VMs, 300 rules, to the end: processor time", large.cpuS, "s", 2),
            atMost("the same, first in a new process", large.firstCpuS, "s", 4),
            atMost("1,000 hosts, 20,000 VMs, 300 rules: memory of the process", large.memoryMiB, "MiB", 512),
          ]),
      ...(largest === undefined
        ? []
        : [
            atMost("5,000 hosts, 100,000 VMs, first in a new process: processor time", largest.firstCpuS, "s", 20),
            atMost("5,000 hosts, 100,000 VMs: memory of the process", largest.memoryMiB, "MiB", 1_536),
          ]),
    ],
    table: tableOf([header, ...rows.map(cellsOf)]),
  };
}

const header = [
  "hosts",
  "VMs",
  "rules",
  "moves",
  "of",
  "rounds",
  "cpu s",
  "first",
  "wall s",
  "MiB",
  "score",
  "after",
  "bound",
  "breaches fixed",
  "left",
];

function cellsOf({ size, isBounded, passed }: Row): readonly string[] {
  const { moves, cpuS, firstCpuS, wallS, memoryMiB, scoreBefore, scoreAfter, bound, mended, brokenAfter } = passed;
  const counts = [size.hosts, size.vms, size.rules, moves].map(String);
  const costs = [
    isBounded ? String(movesOfInterval) : "any",
    String(passed.rounds),
    cpuS.toFixed(3),
    firstCpuS.toFixed(3),
    wallS.toFixed(3),
    memoryMiB.toFixed(0),
  ];
  const scores = [scoreBefore, scoreAfter, bound].map((value) => value.toFixed(2));
  return [...counts, ...costs, ...scores, String(mended), String(brokenAfter)];
}
