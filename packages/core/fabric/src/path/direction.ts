/**
 * Finds the path for one direction of a flow. Traffic within a segment is bridged (R1), unless LISP routes between its
 * sites. Other traffic goes to the sender's gateway, through the services of the flow, and from router to router to the
 * receiver (R2 to R4).
 *
 * First-hop redundancy only affects the path from a host to its router. Any router with an interface in the receiver's
 * segment delivers packets, including standby routers.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { areApart } from "./apart.ts";
import { bridged } from "./bridged-stretch.ts";
import type { KnownPath, WayPart } from "./compose.ts";
import { alternatives, andThen, at, inRow, emptyPath } from "./compose.ts";
import { deviceDestination } from "./destination.ts";
import { firstRouters } from "./first-router.ts";
import type { FlowEnd } from "./flow-ends.ts";
import { routesForItself } from "./flow-ends.ts";
import { nextStep } from "./next-hop.ts";
import { routed } from "./routed-stretch.ts";
import type { Face } from "./routers.ts";
import { faceAfter, plainFace, stretchTo } from "./routers.ts";
import type { BoxReach, Owners, Stage } from "./services.ts";
import { throughStage } from "./services.ts";
import { split, splitEqually } from "./split.ts";
import type { Path } from "../traffic-path.ts";

export function direction(
  index: FabricIndex,
  from: FlowEnd,
  to: FlowEnd,
  stages: readonly Stage[],
  owners: Owners,
): Path {
  const onwards = (face: Face, segment?: string): readonly Path[] => {
    const toGoal = (here: Face): readonly Path[] => [
      segment === undefined ? routed(index, here, to.destination) : bridged(index, segment, here.device, to.device),
      to.standing,
    ];
    if (stages.length === 0) return toGoal(face);
    const reach: BoxReach =
      segment === undefined
        ? (here, device) => routed(index, here, deviceDestination(index, device))
        : (here, device) => bridged(index, segment, here.device, device);
    const served = stages.reduce<Path>(
      (path, stage) =>
        andThen(path, (soFar) => throughStage(index, faceAfter(index, soFar, face), stage, owners, reach)),
      emptyPath,
    );
    return [andThen(served, (soFar) => inRow(toGoal(faceAfter(index, soFar, face))))];
  };
  const begun = plainFace(from.device);
  const { segment: own } = from;
  if (own !== undefined && own === to.segment && !areApart(index, own, from.device, to.device))
    return inRow([from.standing, ...onwards(begun, own)]);
  const path = routesForItself(index, from)
    ? inRow([from.standing, ...(stages.length === 0 ? onwards(begun) : [byEntry(index, begun, to, onwards)])])
    : byGateway(index, from, (soFar) => onwards(faceAfter(index, soFar, begun)));
  return to.isOutside ? withExit(path) : path;
}

/**
 * For traffic from an external device, the route to the receiver selects the entry router. The services follow after
 * it.
 */
function byEntry(index: FabricIndex, outside: Face, to: FlowEnd, onwards: (face: Face) => readonly Path[]): Path {
  const step = nextStep(index, outside, to.destination);
  if (step.kind !== "forward") return inRow(onwards(outside));
  return splitEqually(
    step.next.map((next) =>
      inRow([
        stretchTo(index, outside.device, next),
        at({ device: next.face.device, role: "router" }),
        ...onwards(next.face),
      ]),
    ),
    `${outside.device} has several equal routes to ${to.name}`,
  );
}

function byGateway(index: FabricIndex, from: FlowEnd, onwards: (soFar: KnownPath) => readonly Path[]): Path {
  const start = from.standing;
  const first = firstRouters(index, from);
  const paths = (parts: readonly WayPart[]): readonly WayPart[] =>
    parts.map(({ probability, path }) => ({
      probability,
      path: path.kind === "known" ? inRow([start, path, ...onwards(path)]) : inRow([start, path]),
    }));
  switch (first.kind) {
    case "hashed":
      return split(paths(first.parts), first.why);
    case "one-of":
      return alternatives(paths(first.parts), first.why);
    case "broken":
      return { kind: "broken", waypoints: start.waypoints, legs: [], why: first.why };
    case "unknown":
      return first;
  }
}

/** Marks the last router before an external receiver as the exit, unless it is also the sender's gateway. */
function withExit(path: Path): Path {
  if (path.kind === "open")
    return { ...path, paths: path.paths.map((branch) => ({ ...branch, path: withExit(branch.path) })) };
  if (path.kind !== "known") return path;
  const last = path.waypoints.findLastIndex(({ role }) => role !== "endpoint");
  return {
    ...path,
    waypoints: path.waypoints.map((waypoint, place) =>
      place === last && waypoint.role === "router" ? { ...waypoint, role: "exit" } : waypoint,
    ),
  };
}
