/** Reports the leaves whose control plane keeps a VLAN from crossing VXLAN. */
import { checkFabric, segmentReach, tunnelAdvice } from "@trunkline/fabric";
import type { FabricIndex, SegmentReach } from "@trunkline/fabric";
import type { LeafFault } from "@trunkline/importers";
import type { ReportSources } from "../data/sources.ts";
import { warning } from "./setting-finding.ts";
import type { SettingFinding } from "./setting-finding.ts";

const advices: Readonly<Record<LeafFault["kind"], string>> = {
  unmapped: "map the VLAN to the same VNI on all its leaves, unless it is meant to be local",
  vni: "use one VNI for the VLAN",
  targets:
    "let each leaf import a route target that the others export; automatic targets contain the autonomous system",
  "flood-list": "list all other leaves of the VLAN on each leaf, or use EVPN on all",
  multicast: "replicate the VNI in the same way on all leaves",
  "udp-port": "use one UDP port on all leaves",
  sessions: "check the BGP neighbours between these leaves",
  defect: "compare this leaf with one where the VLAN works",
};

const isTunnelEffect = ({ rule, advice }: SettingFinding): boolean =>
  rule === "vlan-path" && advice?.includes(tunnelAdvice) === true;

function mayBeBridged(reach: SegmentReach): boolean {
  if (reach.kind === "missing") return reach.repair.length > 0;
  return reach.kind === "reached" || (reach.kind === "unknown" && reach.described === undefined);
}

export function tunnelFindings(index: FabricIndex, { switches }: ReportSources): readonly SettingFinding[] {
  if (switches === undefined) return [];
  const { evident, of } = switches.tunnels;
  const felt = checkFabric(index)
    .filter(isTunnelEffect)
    .flatMap(({ subjects }) => {
      const at = subjects.findIndex((name) => index.segment(name) !== undefined);
      return subjects.slice(0, at).flatMap((leaf) => of(leaf, subjects[at] ?? ""));
    });
  // Trunks may join two islands on purpose.
  const unbridged = evident.filter(
    ({ isMistake, segment, leaf, model }) =>
      isMistake || model === undefined || !mayBeBridged(segmentReach(index, segment, leaf, model)),
  );
  const faults = new Map([...felt, ...unbridged].map((fault) => [`${fault.leaf} ${fault.message}`, fault]));
  return [...faults.values()].map((tunnel): SettingFinding => {
    const { kind, device, leaf, segment, message, places, commands, isMistake } = tunnel;
    return {
      ...warning,
      rule: "vxlan",
      certainty: isMistake ? "yes" : "unknown",
      subjects: [device, segment],
      message,
      evidence: isMistake ? [] : ["the VLAN may be meant to be separate there"],
      advice: advices[kind],
      places,
      cause: `${device} ${kind === "defect" ? message.replaceAll(/\d/g, "") : kind}`,
      explains: (finding) =>
        isTunnelEffect(finding) && finding.subjects.includes(leaf) && finding.subjects.includes(segment),
      typed: { device, lines: commands },
      tunnel,
    };
  });
}
