/**
 * Rule move-limits: maximum distance and minimum bandwidth of migrations. The policy selects published limits by name.
 * QEMU has no limits, but a copy that is slower than the guest's writes never ends.
 */
import { remembered } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import { memoryPath } from "../path/memory-path.ts";
import type { Crossing, Path } from "../traffic-path.ts";
import type { Finding } from "./finding.ts";
import type { JudgedMove, MoveSituation } from "./situation.ts";
import { countText, figureText, latencyText, listText } from "../words.ts";
import { describedSite } from "../layer-two/vlan-domain.ts";

export function moveLimits(index: FabricIndex, situation: MoveSituation): readonly Finding[] {
  return [...tooFar(index, situation), ...tooNarrow(index, situation)];
}

function tooFar(index: FabricIndex, { moves, policy }: MoveSituation): readonly Finding[] {
  const { distance } = policy;
  const pairs = new Map<string, { readonly move: JudgedMove; readonly endpoints: string[] }>();
  for (const move of moves)
    remembered(pairs, `${move.source}\u0000${move.target}`, () => ({ move, endpoints: [] })).endpoints.push(
      move.endpoint.name,
    );
  return [...pairs.values()].flatMap(({ move: { source, target }, endpoints }): readonly Finding[] => {
    const paths = [memoryPath(index, source, target), memoryPath(index, target, source)];
    const roundTripUs = paths.reduce<number | undefined>((sum, path) => {
      const latency = latencyOf(path);
      return sum === undefined || latency === undefined ? undefined : sum + latency;
    }, 0);
    const base = { rule: "move-limits", subjects: [...endpoints, source, target] } as const;
    const isLatencyMissing =
      paths.every(({ kind }) => kind === "known") && describedSite(index, source) !== describedSite(index, target);
    if (roundTripUs === undefined)
      return !isLatencyMissing
        ? []
        : [
            {
              ...base,
              severity: "info",
              certainty: "unknown",
              message: `the round-trip time between ${source} and ${target} is unknown, so it cannot be compared with the limit of ${latencyText(distance.roundTripUs)}`,
              evidence: [...new Set(paths.flatMap(whyUnknown))],
              advice: "add the latency of the links between the sites to the fabric document",
            },
          ];
    if (roundTripUs <= distance.roundTripUs) return [];
    const isCertain = paths.every((path) => path.kind === "known" && (path.doubts ?? []).length === 0);
    return [
      {
        ...base,
        severity: isCertain ? "block" : "warn",
        certainty: isCertain ? "yes" : "unknown",
        message: `the round-trip time from ${source} to ${target} is ${latencyText(roundTripUs)}, above the limit of ${latencyText(distance.roundTripUs)}`,
        figures: [
          { name: "round trip of migration traffic", before: distance.roundTripUs, after: roundTripUs, unit: "us" },
        ],
        evidence: [distance.source],
        advice: "migrate in steps through a host in between, or shut the VM down and start it in the other site",
      },
    ];
  });
}

const latencyOf = (path: Path): number | undefined =>
  path.kind === "known" && path.latencyUs.known ? path.latencyUs.value : undefined;

const whyUnknown = (path: Path): readonly string[] =>
  path.kind === "known" && !path.latencyUs.known ? [path.latencyUs.why] : [];

/** Compares the bandwidth of each link between sites with the needs of its concurrent migrations. */
function tooNarrow(index: FabricIndex, { moves, policy }: MoveSituation): readonly Finding[] {
  const crossed = new Map<string, { readonly crossing: Crossing; readonly endpoints: Set<string> }>();
  for (const { endpoint, source, target } of moves) {
    const path = memoryPath(index, source, target);
    if (path.kind !== "known") continue;
    for (const crossing of path.legs.flatMap(({ crossings }) => crossings)) {
      const isOnlySet = [crossing.from, crossing.to].some((end) => describedSite(index, end) !== index.siteOf(end));
      if (!crossing.isBetweenSites || isOnlySet) continue;
      const key = `${crossing.link}\u0000${crossing.from}`;
      remembered(crossed, key, () => ({ crossing, endpoints: new Set() })).endpoints.add(endpoint.name);
    }
  }
  const { distance } = policy;
  return [...crossed.values()].flatMap(({ crossing, endpoints }): readonly Finding[] => {
    const view = index.linkFrom(crossing.link, crossing.from);
    const budgetBps = view?.link.moveBudget?.rateBps ?? policy.budgetBps;
    const allottedBps = Math.min(budgetBps ?? Infinity, view?.capacityBps ?? Infinity);
    const sessions = Math.min(endpoints.size, Math.max(1, policy.concurrentMoves));
    const needBps = sessions * distance.rateBps;
    if (needBps <= allottedBps) return [];
    const names = [...endpoints].sort();
    const fitting = Math.floor(allottedBps / distance.rateBps);
    return [
      {
        rule: "move-limits",
        severity: "block",
        certainty: "yes",
        subjects: [crossing.link, ...names],
        message: `${countText(sessions, "concurrent migration")} at ${megabits(distance.rateBps)} Mbit/s need ${megabits(needBps)} Mbit/s, but ${crossing.link} has only ${megabits(allottedBps)} Mbit/s for migrations`,
        figures: [{ name: "bandwidth for migrations", before: allottedBps, after: needBps, unit: "bps" }],
        evidence: [distance.source, `migrations: ${listText(names)}`],
        advice: fitting > 0 ? `run at most ${fitting} at a time` : "reserve more bandwidth of this link for migrations",
      },
    ];
  });
}

const megabits = (bps: number): string => figureText(bps / 1e6);
