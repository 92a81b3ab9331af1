/**
 * Combines partial paths, in sequence or as alternatives. Paths that share the traffic are combined in split.ts.
 *
 * A partial path does not contain its start device. A broken path keeps the hops before the break, so that its location
 * is visible.
 */
import type { Known, Leg, Path, Waypoint } from "../traffic-path.ts";

export type KnownPath = Extract<Path, { kind: "known" }>;

export interface WayPart {
  readonly probability: number;
  readonly path: Path;
}

/** Shared zero latency. `sum` compares it by identity. */
const nothing: Known<number> = { known: true, value: 0 };
export const emptyPath: KnownPath = { kind: "known", waypoints: [], legs: [], latencyUs: nothing };

export const at = (waypoint: Waypoint): KnownPath => ({ ...emptyPath, waypoints: [waypoint] });

export function andThen(path: Path, next: (soFar: KnownPath) => Path): Path {
  switch (path.kind) {
    case "known":
      return joined(path, next(path));
    case "open":
      return alternatives(
        path.paths.map((branch) => ({ probability: branch.probability, path: andThen(branch.path, next) })),
        path.why,
      );
    case "broken":
    case "unknown":
      return path;
  }
}

/**
 * Joins consecutive partial paths. Avoids recursion for known paths because large fabrics have hundreds of thousands of
 * them.
 */
export function inRow(stretches: readonly Path[]): Path {
  const known: KnownPath[] = [];
  for (const stretch of stretches) {
    if (stretch.kind !== "known") return stretches.reduceRight((rest, one) => andThen(one, () => rest));
    known.push(stretch);
  }
  return chained(known);
}

export function alternatives(paths: readonly WayPart[], why: string): Path {
  const [first] = paths;
  if (paths.length === 1 && first !== undefined) return first.path;
  const spread = paths.flatMap(({ probability, path }) =>
    path.kind === "open"
      ? path.paths.map((inner) => ({ probability: probability * inner.probability, path: inner.path }))
      : [{ probability, path }],
  );
  const reasons = new Set([why, ...paths.flatMap(({ path }) => (path.kind === "open" ? path.why.split("; ") : []))]);
  return { kind: "open", paths: spread, why: [...reasons].join("; ") };
}

export function scaled(part: Known<number>, factor: number): Known<number> {
  return part.known ? { known: true, value: part.value * factor } : part;
}

export function sum(left: Known<number>, right: Known<number>): Known<number> {
  if (!left.known) return left;
  if (right === nothing) return left;
  if (left === nothing) return right;
  return right.known ? { known: true, value: left.value + right.value } : right;
}

function joined(path: KnownPath, rest: Path): Path {
  if (path === emptyPath) return rest;
  switch (rest.kind) {
    case "known":
      return chained([path, rest]);
    case "broken":
      return { ...rest, waypoints: [...path.waypoints, ...rest.waypoints], legs: [...path.legs, ...rest.legs] };
    case "open":
      return {
        ...rest,
        paths: rest.paths.map((branch) => ({ probability: branch.probability, path: joined(path, branch.path) })),
      };
    case "unknown":
      return rest;
  }
}

function chained(paths: readonly KnownPath[]): KnownPath {
  const waypoints: Waypoint[] = [];
  const legs: Leg[] = [];
  let latencyUs: Known<number> = nothing;
  let mtu: number | undefined;
  let doubts: readonly string[] | undefined;
  for (const path of paths) {
    for (const waypoint of path.waypoints) waypoints.push(waypoint);
    for (const leg of path.legs) legs.push(leg);
    latencyUs = sum(latencyUs, path.latencyUs);
    mtu = smallest(mtu, path.mtu);
    if (path.doubts !== undefined) doubts = [...new Set([...(doubts ?? []), ...path.doubts])];
  }
  const chain: KnownPath = { kind: "known", waypoints, legs, latencyUs };
  if (doubts === undefined) return mtu === undefined ? chain : { ...chain, mtu };
  return { ...chain, ...(mtu === undefined ? {} : { mtu }), doubts };
}

export function smallest(left: number | undefined, right: number | undefined): number | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return Math.min(left, right);
}
