/**
 * The data of a network report: problems, topology, VLANs by host, trombones, evacuations, sprawl and open questions.
 * The JSON output is this value, and the HTML page only presents it. The report names files and lines, but never
 * contains the text of a configuration.
 */
import { indexFabric, rangeText, sprawlReport, unknownCablesOf } from "@trunkline/fabric";
import type { Fabric, FabricIndex, ImportNote } from "@trunkline/fabric";
import { evacuations } from "./evacuations.ts";
import type { Evacuations } from "./evacuations.ts";
import { openQuestions } from "./open-questions.ts";
import type { OpenQuestion } from "./open-questions.ts";
import { problemsOf } from "./problems.ts";
import type { Problem } from "./problems.ts";
import type { InputFile, ReportSources, SourcePlace } from "./sources.ts";
import { topologyOf } from "./topology.ts";
import type { ReportTopology } from "./topology.ts";
import { trombonesOf } from "./trombones.ts";
import type { Trombone } from "./trombones.ts";
import { bridgedSegments, clusterMatrices, switchMatrix } from "./vlan-matrix.ts";
import type { ClusterMatrix, VlanMatrix } from "./vlan-matrix.ts";

export interface FabricReport {
  readonly counts: Readonly<Record<"sites" | "switches" | "hosts" | "vms" | "vlans" | "links", number>>;
  readonly problems: readonly Problem[];
  readonly topology: ReportTopology;
  readonly clusters: readonly ClusterMatrix[];
  /** VLANs by switch. Only if the input has no hosts with networks. */
  readonly switchVlans: VlanMatrix | null;
  readonly trombones: readonly Trombone[];
  readonly evacuations: Evacuations;
  readonly sprawl: readonly WideTrunk[];
  readonly unchecked: readonly OpenQuestion[];
  readonly files: readonly InputFile[];
  readonly notes: readonly ImportNote[];
}

/** A trunk of a switch that allows VLANs without a known use. */
export interface WideTrunk {
  readonly device: string;
  /** The link group, or the port if it is in none. */
  readonly port: string;
  readonly allowsAll: boolean;
  readonly allowed: number;
  readonly unused: number;
  /** The unused VLANs as ranges, such as `40,100-199`. Null if the trunk allows all and its switch lists none. */
  readonly unusedVlans: string | null;
  readonly place?: SourcePlace;
}

export function fabricReport(fabric: Fabric, sources: ReportSources): FabricReport {
  const index = indexFabric(fabric);
  const problems = problemsOf(index, sources);
  const clusters = clusterMatrices(index, problems);
  const evacuated = evacuations(index);
  const hosts = fabric.devices.filter(({ kind }) => kind === "host").length;
  return {
    counts: {
      sites: fabric.sites.length,
      switches: fabric.devices.filter(({ kind }) => kind === "switch" || kind === "router").length,
      hosts,
      vms: fabric.endpoints.filter(({ kind }) => kind === "vm").length,
      vlans: bridgedSegments(index).length,
      links: fabric.links.length,
    },
    problems,
    topology: topologyOf(index, problems),
    clusters,
    switchVlans: clusters.length === 0 ? switchMatrix(index) : null,
    trombones: trombonesOf(index, sources),
    evacuations: evacuated,
    sprawl: wideTrunks(index, sources, problems),
    unchecked: openQuestions(index, sources),
    files: sources.files,
    notes: sources.notes,
  };
}

function wideTrunks(index: FabricIndex, sources: ReportSources, problems: readonly Problem[]): readonly WideTrunk[] {
  // An interrupted VLAN looks unused on the trunks that it needs after its repair.
  const interrupted = problems
    .filter(({ rule, certainty }) => rule === "vlan-path" && certainty === "yes")
    .flatMap(({ subjects }) => subjects.filter((subject) => index.segment(subject) !== undefined));
  // A host with unknown cables may be behind any trunk.
  const unplaced = index.fabric.endpoints
    .filter(({ device }) => unknownCablesOf(index, device).length > 0)
    .flatMap(({ nics }) => nics.map(({ segment }) => segment));
  const migrations = index.fabric.devices.flatMap(({ name, migration }) =>
    migration !== undefined && unknownCablesOf(index, name).length > 0 ? [migration.segment] : [],
  );
  const segments = [...new Set([...interrupted, ...unplaced, ...migrations])];
  const trunks = new Map<string, WideTrunk>();
  for (const { end, allowed, inUse, neededByPolicy, removable } of sprawlReport(index).ports) {
    const port = index.port(end);
    if (removable === 0 || port?.vlans.kind !== "trunk" || index.device(end.device)?.kind === "host") continue;
    const name = port.lagInterface ?? port.lag ?? port.name;
    const carried = port.vlans.trunks === "all" ? index.device(end.device)?.vlans : port.vlans.trunks;
    const needed = new Set([...inUse, ...neededByPolicy, port.vlans.native]);
    for (const segment of segments) needed.add(index.vlanOf(segment, end.device));
    const unused = carried?.filter((vlan) => !needed.has(vlan));
    if (unused?.length === 0) continue;
    trunks.set(`${end.device}/${name}`, {
      device: end.device,
      port: name,
      allowsAll: port.vlans.trunks === "all",
      allowed,
      unused: unused?.length ?? removable,
      unusedVlans: unused === undefined ? null : rangeText(unused),
      place: sources.places.get(end.device)?.ports.get(end.port)?.vlans,
    });
  }
  return [...trunks.values()].sort((left, right) => right.unused - left.unused);
}
