/**
 * Checks firewalls and load balancers that route a flow although the flow does not name them. A stateful service drops
 * a session whose first packet it did not see, unless its cluster shares sessions.
 *
 * A service on a switch or router only affects flows that name it.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Service } from "../fabric.ts";
import { uncertainty, knows, stateLost } from "./services.ts";
import type { Stage } from "./services.ts";
import type { Path, Waypoint } from "../traffic-path.ts";

/** Services that saw the first packet of the session. Undefined if unknown. */
export interface SessionBoxes {
  readonly seen: readonly Service[] | undefined;
  readonly named: ReadonlySet<string>;
}

const noBoxes: SessionBoxes = { seen: [], named: new Set() };
const inlineTable = memoTable<ReadonlyMap<string, readonly Service[]>>("inline services by device");

export function sessionBoxes(index: FabricIndex, forward: Path, stages: readonly Stage[]): SessionBoxes {
  if (inlineServices(index).size === 0) return noBoxes;
  const named = new Set(stages.flatMap(({ instances }) => instances.map(({ name }) => name)));
  const waypoints = forward.kind === "known" || forward.kind === "broken" ? forward.waypoints : undefined;
  const passed = waypoints?.flatMap((waypoint) => [...inlineAt(index, waypoint), ...namedAt(index, waypoint)]);
  return { seen: passed, named };
}

export function throughKnownBoxes(index: FabricIndex, path: Path, boxes: SessionBoxes): Path {
  if (inlineServices(index).size === 0) return path;
  if (path.kind === "open")
    return {
      ...path,
      paths: path.paths.map((branch) => ({ ...branch, path: throughKnownBoxes(index, branch.path, boxes) })),
    };
  if (path.kind !== "known") return path;
  for (const [place, waypoint] of path.waypoints.entries())
    for (const service of inlineAt(index, waypoint)) {
      if (boxes.named.has(service.name) || service.isStateful === "no") continue;
      if (boxes.seen === undefined)
        return { kind: "unknown", why: `it is unknown whether ${service.name} knows the session` };
      const verdict = knows(service, boxes.seen);
      if (verdict === "yes") continue;
      if (verdict === "unknown") return { kind: "unknown", why: uncertainty(service, boxes.seen) };
      const lost = stateLost(
        service,
        boxes.seen.find(({ cluster }) => cluster !== undefined && cluster === service.cluster),
      );
      const arrival = path.legs.findIndex((leg) => leg.to === waypoint.device);
      return {
        ...lost,
        ...(lost.kind === "broken"
          ? { waypoints: path.waypoints.slice(0, place + 1), legs: path.legs.slice(0, arrival + 1) }
          : {}),
      };
    }
  return path;
}

function inlineAt(index: FabricIndex, { role, device }: Waypoint): readonly Service[] {
  if (role === "endpoint" || role === "service") return [];
  return inlineServices(index).get(device) ?? [];
}

function namedAt(index: FabricIndex, { role, name }: Waypoint): readonly Service[] {
  const service = role === "service" && name !== undefined ? index.service(name) : undefined;
  return service === undefined ? [] : [service];
}

function inlineServices(index: FabricIndex): ReadonlyMap<string, readonly Service[]> {
  return index.remember(inlineTable, "", () => {
    const routing = index.fabric.services
      .filter(({ device }) => ["firewall", "load-balancer"].includes(index.device(device)?.kind ?? ""))
      .toSorted((left, right) => (left.name < right.name ? -1 : 1));
    return Map.groupBy(routing, ({ device }) => device);
  });
}
