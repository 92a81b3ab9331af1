import type { Tri } from "../fabric.ts";
import { scaled, sum } from "./compose.ts";
import type { Known, Path, Waypoint } from "../traffic-path.ts";

/**
 * Number of crossings between sites. Returns the mean for a path with alternatives. A broken path counts up to the
 * break.
 */
export function siteCrossingsOf(path: Path): number {
  switch (path.kind) {
    case "known":
    case "broken": {
      let total = 0;
      for (const { crossings } of path.legs)
        for (const crossing of crossings) if (crossing.isBetweenSites) total += crossing.share;
      return total;
    }
    case "open":
      return path.paths.reduce((total, branch) => total + branch.probability * siteCrossingsOf(branch.path), 0);
    case "unknown":
      return 0;
  }
}

export function latencyOf(path: Path): Known<number> {
  switch (path.kind) {
    case "known":
      return path.latencyUs;
    case "broken":
      return { known: false, why: path.why.message };
    case "open":
      return path.paths
        .map(({ probability, path: branch }) => scaled(latencyOf(branch), probability))
        .reduce(sum, { known: true, value: 0 });
    case "unknown":
      return { known: false, why: path.why };
  }
}

export function asymmetryOf(forward: Path, reverse: Path): Tri {
  if (forward.kind === "known" && reverse.kind === "known" && isMirrored(forward.waypoints, reverse.waypoints))
    return "no";
  const forwardBoxes = boxesOf(forward);
  const back = boxesOf(reverse);
  if (forwardBoxes === undefined || back === undefined) return "unknown";
  const verdicts = new Set(forwardBoxes.flatMap((boxes) => back.map((others) => boxes === others)));
  if (verdicts.size !== 1) return "unknown";
  return verdicts.has(true) ? "no" : "yes";
}

function isMirrored(forward: readonly Waypoint[], back: readonly Waypoint[]): boolean {
  return forward.length === back.length && forward.every(({ device }, place) => device === back.at(-1 - place)?.device);
}

function boxesOf(path: Path): readonly string[] | undefined {
  switch (path.kind) {
    case "known": {
      const between = path.waypoints.filter(({ role }) => role !== "endpoint").map(({ device }) => device);
      return [[...new Set(between)].toSorted().join("\u0000")];
    }
    case "open": {
      const lists = path.paths.map((branch) => boxesOf(branch.path));
      return lists.every((list) => list !== undefined) ? lists.flat() : undefined;
    }
    case "broken":
    case "unknown":
      return undefined;
  }
}
