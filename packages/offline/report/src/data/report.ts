/**
 * The data of a network report: problems, topology, VLANs by host, trombones, evacuations, sprawl and open questions.
 * The JSON output is this value, and the HTML page only presents it. The report names files and lines, and of a line
 * at most its first keywords.
 */
import { indexFabric } from "@trunkline/fabric";
import type { Fabric, ImportNote } from "@trunkline/fabric";
import { cabledPortFindings } from "../settings/cabled-ports.ts";
import { unequalFindings } from "../settings/equal-groups.ts";
import { gatewayFindings } from "../settings/gateway-settings.ts";
import { teamingFindings } from "../settings/teaming.ts";
import { tunnelFindings } from "../settings/tunnels.ts";
import { vlanFindings } from "../settings/vlan-settings.ts";
import { evacuations } from "./evacuations.ts";
import type { Evacuations } from "./evacuations.ts";
import { hostJudge } from "./host-verdict.ts";
import { localDetours } from "./local-detours.ts";
import { openQuestions } from "./open-questions.ts";
import type { OpenQuestion } from "./open-questions.ts";
import { problemsOf } from "./problems.ts";
import type { Problem } from "./problems.ts";
import type { InputFile, ReportSources } from "./sources.ts";
import { topologyOf } from "./topology.ts";
import type { ReportTopology } from "./topology.ts";
import { trombonesOf } from "./trombones.ts";
import type { Trombone } from "./trombones.ts";
import { bridgedSegments, clusterMatrices, judgedClusters, switchMatrix, withRedCells } from "./vlan-matrix.ts";
import type { ClusterMatrix, VlanMatrix } from "./vlan-matrix.ts";
import { wideTrunks } from "./wide-trunks.ts";
import type { WideTrunk } from "./wide-trunks.ts";
import { lineFinder, unreadCommands } from "./unread-lines.ts";
import type { UnreadCommand } from "./unread-lines.ts";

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
  readonly unreadCommands: readonly UnreadCommand[];
  readonly files: readonly InputFile[];
  readonly notes: readonly ImportNote[];
}

export function fabricReport(fabric: Fabric, sources: ReportSources): FabricReport {
  const index = indexFabric(fabric);
  const settings = [
    cabledPortFindings,
    teamingFindings,
    gatewayFindings,
    vlanFindings,
    tunnelFindings,
    unequalFindings,
  ].flatMap((rule) => rule(index, sources));
  const judge = hostJudge(index, settings, lineFinder(index, sources));
  const judged = judgedClusters(index, judge);
  const problems = problemsOf(index, sources, withRedCells(index, judged, settings));
  const clusters = clusterMatrices(index, judged, problems);
  const evacuated = evacuations(index, sources, judge);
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
    switchVlans: clusters.length === 0 ? switchMatrix(index, sources, problems) : null,
    trombones: [...trombonesOf(index, sources), ...localDetours(index, sources)],
    evacuations: evacuated,
    sprawl: wideTrunks(index, sources),
    unchecked: openQuestions(index, sources),
    unreadCommands: unreadCommands(sources),
    files: sources.files,
    notes: sources.notes,
  };
}
