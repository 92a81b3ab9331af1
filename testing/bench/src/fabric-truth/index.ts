/**
 * Compares the fabric's predictions with real packets: for all lab topologies, VM placements and endpoint pairs, the
 * frame counters of every link, direction and VLAN must match the predicted path. A difference is a defect of the
 * model.
 */
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { TrunklineError } from "@trunkline/model";
import { atMost } from "../bench-result.ts";
import type { Bar, BenchOptions, BenchResult } from "../bench-result.ts";
import { tableOf } from "../table.ts";
import type { ElectionCase } from "./elections.ts";
import { truthOf } from "./one-lab.ts";
import type { TruthCase } from "./one-lab.ts";

export const description =
  "predicted paths and active gateways, compared with the counters of every link in all lab topologies";

const tolerance = 0.05;
const casesAtLeast = 60;

/**
 * Sending from a guest causes about 15 additional TCP frames. With this number of packets, they stay within the
 * tolerance.
 */
const inFull = { count: 600, intervalMs: 5, backgroundMs: 10_000, placements: [1, 64], pairsAtMost: 1_000 } as const;
const whenQuick = { count: 200, intervalMs: 5, backgroundMs: 3_000, placements: [1, 2], pairsAtMost: 6 } as const;
const topologyWhenQuick = "two-dc-stretched";

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const wanted = args["topology"]?.split(",") ?? (quick ? [topologyWhenQuick] : everyTopology());
  const form = quick ? whenQuick : { ...inFull, placements: placementsOf(args["placements"]) };
  const isFound = isNetworkFound(args["network"]);
  const cases: TruthCase[] = [];
  const elections: ElectionCase[] = [];
  for (const topology of wanted) {
    const found = await truthOf({ topology, isFound, tolerance, log, signal, ...form });
    cases.push(...found.cases);
    elections.push(...found.elections);
  }
  const isWhole = !quick && args["topology"] === undefined;
  return {
    figures: { cases, elections },
    bars: barsOf(cases, elections, isWhole),
    table: pageOf(wanted, cases, elections),
  };
}

function isNetworkFound(text = "described"): boolean {
  if (text === "found" || text === "described") return text === "found";
  throw new TrunklineError("usage.invalid", `--network ${text} must be "found" or "described"`);
}

/** `--placements 4` selects the first four placements, `--placements 5-8` the next four. */
function placementsOf(text: string | undefined): readonly [number, number] {
  if (text === undefined) return inFull.placements;
  const [, first = "1", last = ""] = /^(?:([1-9]\d?)-)?([1-9]\d?)$/.exec(text) ?? [];
  if (last !== "" && Number(first) <= Number(last)) return [Number(first), Number(last)];
  throw new TrunklineError(
    "usage.invalid",
    `--placements ${text} is neither a number from 1 to 99 nor a range of them`,
  );
}

function everyTopology(): readonly string[] {
  const folder = fileURLToPath(new URL("../../../lab/topologies/", import.meta.url));
  return readdirSync(folder)
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => file.slice(0, -".yaml".length))
    .sort();
}

function barsOf(cases: readonly TruthCase[], elections: readonly ElectionCase[], isWhole: boolean): readonly Bar[] {
  return [
    atMost("cases that disagree", cases.filter(({ agrees }) => !agrees).length, "cases", 0),
    atMost("largest difference on any link where the way agrees", worst(cases), "", tolerance),
    atMost("elections that went otherwise", elections.filter(({ agrees }) => !agrees).length, "elections", 0),
    ...(isWhole
      ? [{ what: "cases", value: cases.length, unit: "", limit: casesAtLeast, holds: cases.length >= casesAtLeast }]
      : []),
  ];
}

const worst = (cases: readonly TruthCase[]): number =>
  Math.max(0, ...cases.filter(({ agrees }) => agrees).map(({ worstRatio }) => worstRatio));

function pageOf(
  topologies: readonly string[],
  cases: readonly TruthCase[],
  elections: readonly ElectionCase[],
): string {
  const rows = topologies.map((topology) => {
    const own = cases.filter((one) => one.topology === topology);
    const ownElections = elections.filter((one) => one.topology === topology);
    return [
      topology,
      String(own.length),
      String(own.filter(({ agrees }) => agrees).length),
      String(own.filter(({ isOpen }) => isOpen).length),
      `${(worst(own) * 100).toFixed(1)} %`,
      ownElections.length === 0
        ? "–"
        : `${ownElections.filter(({ agrees }) => agrees).length} of ${ownElections.length}`,
    ];
  });
  const wrong = cases
    .filter(({ agrees }) => !agrees)
    .map(({ topology, placement, pair, differing }) => `${topology}, ${placement}: ${pair}: ${differing.join("; ")}`);
  const lost = elections
    .filter(({ agrees }) => !agrees)
    .map(
      ({ topology, situation, gateway, predicted, seen }) =>
        `${topology}, ${situation}: ${gateway} ${predicted.join(" ")} predicted, ${seen.join(" ")} seen`,
    );
  return [
    tableOf([["topology", "cases", "agree", "left open", "largest difference", "elections"], ...rows]),
    ...(wrong.length + lost.length === 0 ? [] : ["", ...wrong, ...lost]),
  ].join("\n");
}
