/**
 * Reduces a fabric to a graph that fits on a page. An MLAG pair is one node, and so are the hosts of one cluster on the
 * same switches. Each site has rows, with hosts at the bottom. If a row is too wide, nodes with the same uplinks merge.
 */
import { bridgeTable, unknownCablesOf } from "@trunkline/fabric";
import type { FabricIndex } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import { hostGroups, vmsOn } from "./host-groups.ts";
import { naturally } from "./natural-order.ts";
import type { Problem } from "./problems.ts";

export interface ReportTopology {
  readonly nodes: readonly TopologyNode[];
  readonly edges: readonly TopologyLine[];
}

export interface TopologyNode {
  /** "group" stands for several switches that are not one MLAG pair. */
  readonly kind: "device" | "pair" | "group" | "hosts";
  /** Empty if the site is unknown. */
  readonly site: string;
  /** Counts from the bottom row of hosts, which is 0. */
  readonly row: number;
  readonly devices: readonly string[];
  readonly clusters: readonly string[];
  readonly vms: number;
  readonly isGateway: boolean;
  readonly unknownCables: number;
  readonly problems: readonly number[];
}

export interface TopologyLine {
  /** Positions in `nodes`. */
  readonly a: number;
  readonly b: number;
  readonly links: number;
  readonly isAssumed: boolean;
  readonly technology?: string;
  readonly problems: readonly number[];
}

/** Nodes in one row of a site, and sites in the picture. More make the names too small for a printed page. */
const nodesInRow = 6;
const sitesShown = 12;
const unlinkedShown = 4 * nodesInRow;

interface Unit {
  readonly devices: readonly string[];
  readonly site: string;
  readonly cluster?: string;
}

type Neighbours = (unit: Unit) => readonly Unit[];

export function topologyOf(index: FabricIndex, problems: readonly Problem[]): ReportTopology {
  const critical = problems.filter(({ severity }) => severity === "block");
  const faulty = new Set(critical.flatMap(({ causes }) => causes.map(({ device }) => device)));
  const groups = [...Map.groupBy(unitsOf(index), ({ site }) => site)]
    .sort(([left], [right]) => naturally(left, right))
    .flatMap(([, units]) => groupsOfSite(index, units, faulty));
  const nodeOf = new Map(groups.flatMap(({ units }, at) => devicesOf(units).map((device) => [device, at] as const)));
  const marks = problemMarks(index, problems, nodeOf);
  const routers = new Set(index.fabric.gateways.flatMap(({ members }) => members.map(({ device }) => device)));
  const nodes = groups.map(({ units, row }, at): TopologyNode => {
    const devices = devicesOf(units).toSorted(naturally);
    const single = devices.length > 1 ? "pair" : "device";
    return {
      kind: row === 0 ? "hosts" : units.length > 1 ? "group" : single,
      site: units[0]?.site ?? "",
      row,
      devices,
      clusters: [...new Set(units.flatMap(({ cluster = "" }) => (cluster === "" ? [] : [cluster])))],
      vms: devices.reduce((sum, device) => sum + vmsOn(index, device).length, 0),
      isGateway: devices.some((device) => routers.has(device)),
      unknownCables: devices
        .flatMap((device) => unknownCablesOf(index, device))
        .filter((end) => {
          const port = index.port(end);
          return port?.vlans.kind === "trunk" && port.isRouted !== true;
        }).length,
      problems: [...(marks.get(String(at)) ?? [])],
    };
  });
  const between = Map.groupBy(index.fabric.links, ({ a, b }) => edgeKey(nodeOf.get(a.device), nodeOf.get(b.device)));
  const edges = [...between].flatMap(([key, links]): readonly TopologyLine[] => {
    const [a, b] = key.split(" ").map(Number);
    if (a === undefined || b === undefined) return [];
    const isAssumed = links.every(({ knowledge }) => knowledge === "assumed");
    const technology = links.find(({ dci }) => dci !== undefined)?.dci?.technology;
    return [{ a, b, links: links.length, isAssumed, technology, problems: [...(marks.get(key) ?? [])] }];
  });
  return { nodes, edges };
}

const devicesOf = (units: readonly Unit[]): readonly string[] => units.flatMap(({ devices }) => devices);

/** The key of a link within one node is the key of that node. */
const edgeKey = (a = 0, b = 0): string => (a === b ? String(a) : `${Math.min(a, b)} ${Math.max(a, b)}`);

/** Marks the link of each port that causes a certain problem, or its device. */
function problemMarks(
  index: FabricIndex,
  problems: readonly Problem[],
  nodeOf: ReadonlyMap<string, number>,
): ReadonlyMap<string, ReadonlySet<number>> {
  const marks = new Map<string, Set<number>>();
  for (const { number, causes, severity, certainty } of problems) {
    if (severity === "info" || certainty !== "yes") continue;
    for (const { device, port } of causes) {
      const far = index.linksOf(device).find(({ near }) => near.port === port)?.far.device ?? device;
      remembered(marks, edgeKey(nodeOf.get(device), nodeOf.get(far)), () => new Set()).add(number);
    }
  }
  return marks;
}

function unitsOf(index: FabricIndex): readonly Unit[] {
  const sizes = Map.groupBy(index.fabric.devices, ({ site }) => site ?? "");
  const shown = new Set(
    [...sizes]
      .sort(([, a], [, b]) => b.length - a.length)
      .slice(0, sitesShown - 1)
      .map(([site]) => site),
  );
  const siteOf = (device: string): string => {
    // A host takes the name of its datacenter as its site, even if its switches have none.
    const isAtUnplaced =
      index.device(device)?.kind === "host" &&
      index.linksOf(device).some(({ far }) => index.siteOf(far.device) === undefined);
    const site = isAtUnplaced ? "" : (index.siteOf(device) ?? "");
    return sizes.size <= sitesShown || shown.has(site) ? site : `${sizes.size - shown.size} smaller sites`;
  };
  const clusterOf = new Map(hostGroups(index).flatMap(({ name, hosts }) => hosts.map((host) => [host, name] as const)));
  return bridgeTable(index)
    .bridges.map(({ devices }): Unit => ({
      devices,
      site: siteOf(devices[0] ?? ""),
      cluster: clusterOf.get(devices[0] ?? ""),
    }))
    .sort((left, right) => naturally(left.devices[0] ?? "", right.devices[0] ?? ""));
}

interface UnitGroup {
  readonly units: readonly Unit[];
  readonly row: number;
}

/** @param faulty devices with a critical problem, which do not merge with the others. */
function groupsOfSite(index: FabricIndex, units: readonly Unit[], faulty: ReadonlySet<string>): readonly UnitGroup[] {
  const unitOf = new Map(units.flatMap((unit) => unit.devices.map((device) => [device, unit] as const)));
  const near = new Map<Unit, readonly Unit[]>();
  const neighbours: Neighbours = (unit) =>
    remembered(near, unit, () => {
      const far = unit.devices.flatMap((device) =>
        index.linksOf(device).flatMap(({ far }) => unitOf.get(far.device) ?? []),
      );
      return [...new Set(far)].filter((other) => other !== unit);
    });
  const leavesSite = ({ devices }: Unit): boolean =>
    devices.some((device) => index.linksOf(device).some(({ far }) => !unitOf.has(far.device)));
  const unlinked = units.filter(
    (unit) => unit.cluster === undefined && neighbours(unit).length === 0 && !leavesSite(unit),
  );
  const rows = new Map(rowsOf(units, neighbours, leavesSite));
  // Switches without known cables have nothing in common, so they get further rows instead of one box.
  if (unlinked.length > nodesInRow && unlinked.length <= unlinkedShown) {
    const top = Math.max(...rows.values()) + Math.ceil(unlinked.length / nodesInRow);
    for (const [at, unit] of unlinked.entries()) rows.set(unit, top - Math.floor(at / nodesInRow));
  }
  const groups: UnitGroup[] = [];
  const groupOf = new Map<Unit, number>();
  for (const [row, members] of [...Map.groupBy(units, (unit) => rows.get(unit) ?? 0)].sort(([a], [b]) => b - a)) {
    const uplinks = (unit: Unit): string =>
      [...new Set(neighbours(unit).flatMap((other) => groupOf.get(other) ?? []))].sort((a, b) => a - b).join();
    const ways: readonly ((unit: Unit) => unknown)[] = [
      (unit) => (row === 0 ? `${uplinks(unit)} ${unit.cluster}` : unit),
      (unit) => `${uplinks(unit)} ${leavesSite(unit)} ${unit.devices.some((device) => faulty.has(device))}`,
    ];
    const tries = ways.map((keyOf) => [...Map.groupBy(members, keyOf).values()]);
    const merged = tries.find(({ length }) => length <= nodesInRow) ?? tries.at(-1) ?? [];
    const fitting = [...merged.slice(0, nodesInRow - 1), merged.slice(nodesInRow - 1).flat()].filter(
      ({ length }) => length > 0,
    );
    for (const own of fitting) {
      for (const unit of own) groupOf.set(unit, groups.length);
      groups.push({ units: own, row });
    }
  }
  return groups;
}

/**
 * Switches with only one switch as neighbour are below that neighbour, round after round. Of the meshed rest, the leaves
 * share a row, and the others are above them by their distance.
 */
function rowsOf(
  units: readonly Unit[],
  neighbours: Neighbours,
  leavesSite: (unit: Unit) => boolean,
): ReadonlyMap<Unit, number> {
  const rows = new Map(units.filter(({ cluster }) => cluster !== undefined).map((unit) => [unit, 0]));
  const open = (unit: Unit): readonly Unit[] => neighbours(unit).filter((other) => !rows.has(other));
  const above = (unit: Unit): number =>
    neighbours(unit).reduce((row, other) => Math.max(row, rows.get(other) ?? 0), 0) + 1;
  let rest = units.filter((unit) => !rows.has(unit));
  for (;;) {
    const stubs = rest.filter((unit) => open(unit).length <= 1 && !leavesSite(unit));
    if (stubs.length === 0) break;
    for (const [unit, row] of stubs.map((stub) => [stub, above(stub)] as const)) rows.set(unit, row);
    rest = rest.filter((unit) => !rows.has(unit));
  }
  const meshed = new Set(rest);
  for (const start of meshed) {
    if (rows.has(start)) continue;
    const part = new Set([start]);
    for (const unit of part) for (const other of open(unit)) part.add(other);
    const serving = [...part].filter((unit) => neighbours(unit).some((other) => rows.has(other)));
    const fewest = Math.min(...[...part].map((unit) => open(unit).length));
    const leaves = serving.length > 0 ? serving : [...part].filter((unit) => open(unit).length === fewest);
    const first = leaves.reduce((row, unit) => Math.max(row, above(unit)), 1);
    const queue = new Map(leaves.map((unit) => [unit, first]));
    for (const [unit, row] of queue) for (const other of open(unit)) if (!queue.has(other)) queue.set(other, row + 1);
    for (const [unit, row] of queue) rows.set(unit, row);
  }
  return rows;
}
