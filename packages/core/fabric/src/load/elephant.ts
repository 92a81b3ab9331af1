/**
 * Finds the possible paths of a migration stream. A stream is a TCP connection: it is never split, so it uses a single
 * link at each step, and its speed is limited by this link.
 */
import type { Crossing, Leg, Path } from "../traffic-path.ts";
import { limits } from "../limits.ts";
import type { LinkTable } from "./link-table.ts";
import { mixed, nameHash, pickByHash } from "./path-hash.ts";

export interface StreamPath {
  readonly directions: readonly number[];
  readonly name: string;
}

export interface StreamChoices {
  /**
   * Returns the path for a seed.
   * @param stream hash of the stream's addresses and ports.
   */
  readonly choose: (seed: number, stream: number) => StreamPath;
  /** All possible paths, or undefined if there are more than `limits.streamPaths`. */
  readonly all: readonly StreamPath[] | undefined;
}

interface Fork {
  readonly hash: number;
  readonly directions: readonly number[];
  readonly targets: readonly string[];
  readonly shares: readonly number[];
}

interface Stage {
  readonly from: string;
  readonly to: string;
  readonly forks: ReadonlyMap<string, Fork>;
}

export function streamChoices(table: LinkTable, flowPath: Path): StreamChoices | string {
  switch (flowPath.kind) {
    case "known":
      return choicesAlong(flowPath.legs.map((leg, place) => stageOf(table, leg, place)));
    case "open":
      return flowPath.why;
    case "broken":
      return flowPath.why.message;
    case "unknown":
      return flowPath.why;
  }
}

function choicesAlong(stages: readonly Stage[]): StreamChoices {
  const all: StreamPath[] = [];
  const isAll = collect(stages, all);
  return {
    all: isAll ? all : undefined,
    choose: (seed, stream) => follow(stages, ({ hash, shares }) => pickByHash(shares, mixed(seed, stream, hash))),
  };
}

function stageOf(table: LinkTable, leg: Leg, place: number): Stage {
  const forks = new Map<string, { hash: number; directions: number[]; targets: string[]; shares: number[] }>();
  for (const { link, from, to, share } of leg.crossings.toSorted(byLink)) {
    const direction = table.numberOf(link, from);
    if (direction === undefined || share <= 0) continue;
    const fork = forks.get(from) ?? { hash: mixed(nameHash(from), place), directions: [], targets: [], shares: [] };
    forks.set(from, fork);
    fork.directions.push(direction);
    fork.targets.push(to);
    fork.shares.push(share);
  }
  return { from: leg.from, to: leg.to, forks };
}

function follow(stages: readonly Stage[], choose: (fork: Fork) => number): StreamPath {
  const directions: number[] = [];
  let name = "";
  for (const { from, to, forks } of stages) {
    const visited = new Set<string>();
    for (let at = from; at !== to && !visited.has(at);) {
      visited.add(at);
      const fork = forks.get(at);
      if (fork === undefined) break;
      const paths = fork.directions.length;
      const chosen = paths === 1 ? 0 : choose(fork);
      if (paths > 1) name += `${chosen}.`;
      directions.push(fork.directions[chosen] ?? 0);
      at = fork.targets[chosen] ?? to;
    }
  }
  return { directions, name };
}

/**
 * Enumerates all combinations of choices, like counting with digits.
 * @returns false if there are too many paths.
 */
function collect(stages: readonly Stage[], into: StreamPath[]): boolean {
  let digits: { chosen: number; readonly paths: number }[] = [];
  for (;;) {
    if (into.length === limits.streamPaths) return false;
    const next: typeof digits = [];
    const path = follow(stages, ({ directions }) => {
      const digit = digits[next.length] ?? { chosen: 0, paths: directions.length };
      next.push(digit);
      return digit.chosen;
    });
    into.push(path);
    // Advances to the next path like an odometer: the last fork with an untried branch takes that branch, and all later
    // forks start again.
    while (next.length > 0 && (next.at(-1)?.chosen ?? 0) + 1 === next.at(-1)?.paths) next.pop();
    const last = next.at(-1);
    if (last === undefined) return true;
    last.chosen += 1;
    digits = next;
  }
}

const byLink = (left: Crossing, right: Crossing): number =>
  left.link < right.link ? -1 : left.link > right.link ? 1 : left.from < right.from ? -1 : 1;
