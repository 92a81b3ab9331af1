/** Chooses among the hosts that fit and pass the checks, and explains the choice. Pure. */
import { memoryText } from "@trunkline/model";
import type { Candidate, Placing } from "./rooms.ts";

/** If this many hosts have doubts, the doubts are probably about the VM, and no further host is checked. */
const doubtfulHosts = 4;

/**
 * Returns the first proven host, or else the first one with the fewest doubts.
 * @param open best first.
 * @param doubtsOn number of doubts; undefined: the host has not been checked. It is chosen, so that the caller checks it.
 */
export function provenFirst(
  open: readonly Candidate[],
  doubtsOn: (candidate: Candidate) => number | undefined,
): Candidate | undefined {
  let best: { readonly candidate: Candidate; readonly doubts: number } | undefined;
  for (const [rank, candidate] of open.entries()) {
    const doubts = doubtsOn(candidate) ?? (rank < doubtfulHosts ? 0 : Infinity);
    if (doubts === 0) return candidate;
    if (best === undefined || doubts < best.doubts) best = { candidate, doubts };
  }
  return best?.candidate;
}

/** @param open the hosts among which the choice was made, best first. */
export function choiceText(chosen: Candidate, open: readonly Candidate[], placing: Placing = "spread"): string {
  if (open.length === 1) return `the only possible host: ${costText(chosen)}`;
  const emptiest = open.reduce((least, one) => (one.load < least.load ? one : least), chosen);
  const why =
    chosen !== open[0] ? "safest choice" : placing === "pack" ? "best fit" : advantages[differenceOf(emptiest, chosen)];
  return `${why} of ${open.length} hosts: ${costText(chosen)}`;
}

export const worseText = (other: Candidate, chosen: Candidate): string =>
  `${disadvantages[differenceOf(other, chosen)]}: ${costText(other)}`;

const advantages = {
  rules: "fewest broken rules",
  network: "shortest network paths",
  load: "most free capacity",
} as const;
const disadvantages = { rules: "breaks a rule", network: "longer network paths", load: "less free capacity" } as const;

function differenceOf(worse: Candidate, better: Candidate): keyof typeof advantages {
  if (worse.ruleCost > better.ruleCost) return "rules";
  return worse.network - better.network > Math.max(0, worse.load - better.load) ? "network" : "load";
}

export function costText({ memoryLeftMiB, memoryRatio, cpuRatio, detour }: Candidate): string {
  const percent = (ratio: number): string => `${Math.round(ratio * 100)} %`;
  const room = `${memoryText(memoryLeftMiB)} left, memory ${percent(memoryRatio)} taken, CPU ${percent(cpuRatio)} afterwards`;
  return detour === undefined ? room : `${room}; ${detour}`;
}
