/** Reports the leaves whose control plane keeps a VLAN from crossing VXLAN. */
import { bareAddress, checkFabric, isTunnelGap, segmentReach, sharedTunnelAddresses } from "@trunkline/fabric";
import type { FabricIndex, SegmentReach } from "@trunkline/fabric";
import type { LeafFault, SwitchConfig } from "@trunkline/importers";
import { listText } from "@trunkline/model";
import type { ReportSources } from "../data/sources.ts";
import { linesOf, warning } from "./setting-finding.ts";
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

const isTunnelEffect = ({ gaps = [] }: SettingFinding): boolean => gaps.some(isTunnelGap);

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
  const ofLeaves = [...faults.values()].map((tunnel): SettingFinding => {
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
      cause: `${device} ${kind} ${tunnel.cause ?? ""}`,
      explains: (finding) =>
        isTunnelEffect(finding) && finding.subjects.includes(leaf) && finding.subjects.includes(segment),
      typed: { device, lines: commands },
      tunnel,
    };
  });
  return [...ofLeaves, ...copiedAddresses(index, switches.configs)];
}

/** Gives the duplicate address and the VLANs that it cuts one problem, with the lines of the configurations. */
function copiedAddresses(index: FabricIndex, configs: ReadonlyMap<string, SwitchConfig>): readonly SettingFinding[] {
  return sharedTunnelAddresses(index).map(({ address, devices }) => ({
    ...warning,
    rule: "vxlan",
    subjects: devices,
    message: `${listText(devices)} have the same tunnel address ${address}, but are not one pair: packets for one of them arrive at the other`,
    advice: "give each leaf its own address",
    places: devices.flatMap((device) => {
      const config = configs.get(device);
      const source = [...(config?.interfaces.values() ?? [])].find(({ addresses }) =>
        addresses.some((own) => bareAddress(own) === address),
      );
      return config === undefined ? [] : linesOf(config, (source ?? config.tunnel ?? config).line);
    }),
    explains: ({ rule, subjects, gaps = [] }) =>
      (rule === "duplicate" && subjects[0] === address) ||
      gaps.some((gap) => gap.kind === "device" && isTunnelGap(gap) && devices.includes(gap.device)),
  }));
}
