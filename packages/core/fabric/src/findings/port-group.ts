/**
 * Rule port-group: the network name of a NIC must exist on both hosts, lead into the NIC's segment and have the same
 * policy. Hosts without a list of networks are skipped.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { networkVlan } from "../fabric.ts";
import type { NamedNetwork } from "../fabric.ts";
import { exitPasses, nicExits } from "../layer-two/nic-exits.ts";
import type { Finding } from "./finding.ts";
import type { JudgedMove, MoveSituation } from "./situation.ts";
import { listText } from "../words.ts";
import { ordered } from "./ordered.ts";

export function portGroupState(index: FabricIndex): readonly Finding[] {
  return ordered(index).clusters.flatMap(({ name: cluster, hosts }) => {
    const lists = hosts.toSorted().flatMap((host) => {
      const networks = index.device(host)?.networks;
      return networks === undefined ? [] : [{ host, networks }];
    });
    const labels = new Set(lists.flatMap(({ networks }) => networks.map(({ name }) => name)));
    return [...labels].toSorted().flatMap((label) => labelFindings(index, cluster, label, lists));
  });
}

const isTag = (vlan: number): boolean => vlan !== networkVlan.untagged && vlan !== networkVlan.all;

function vlanText(vlan: number | undefined): string {
  if (vlan === networkVlan.untagged) return "untagged";
  return vlan === networkVlan.all ? "a trunk of all VLANs" : `VLAN ${vlan ?? "unknown"}`;
}

function passesEverywhere(index: FabricIndex, host: string, network: string, vlan: number): boolean {
  const exits = nicExits(index, host, { network }, vlan)?.exits ?? [];
  return exits.length > 0 && exits.every((exit) => exitPasses(index, exit, vlan) === "yes");
}

type HostNetworks = { readonly host: string; readonly networks: readonly NamedNetwork[] };

function labelFindings(
  index: FabricIndex,
  cluster: string,
  label: string,
  lists: readonly HostNetworks[],
): readonly Finding[] {
  const having = lists.flatMap(({ host, networks }) => {
    const network = networks.find(({ name }) => name === label);
    return network === undefined ? [] : [{ host, network }];
  });
  const [first] = having;
  if (first === undefined) return [];
  const lacking = lists.map(({ host }) => host).filter((host) => having.every((other) => other.host !== host));
  const differing = having.filter(({ host, network }) => !isSameVlan(index, first.host, first.network, host, network));
  const [other] = differing;
  const findings: Finding[] = [];
  if (
    other !== undefined &&
    !isRoutedByDesign(
      index,
      label,
      having.map(({ host }) => host),
    )
  )
    findings.push({
      rule: "port-group",
      severity: "warn",
      certainty: "yes",
      subjects: [label, first.host, ...differing.map(({ host }) => host)],
      message: `port group "${label}" is ${vlanText(first.network.vlan)} on ${first.host} but ${vlanText(other.network.vlan)} on ${listText(differing.map(({ host }) => host))} in the same cluster`,
      evidence: having.map(({ host, network }) => `${host}: ${vlanText(network.vlan)}`),
      advice: "use the same VLAN for this port group on all hosts of the cluster",
    });
  if (lacking.length > 0)
    findings.push({
      rule: "port-group",
      severity: "warn",
      certainty: "yes",
      subjects: [label, ...lacking],
      message: `port group "${label}" is missing on ${listText(lacking)}, but ${first.host} in the same cluster ${cluster} has it`,
      evidence: [`${first.host} has it as ${vlanText(first.network.vlan)}`],
      advice: `create it on ${listText(lacking)}`,
    });
  return findings;
}

/** Adapters of hosts never migrate, so each rack may have its own routed VLAN and subnet for them. */
function isRoutedByDesign(index: FabricIndex, label: string, hosts: readonly string[]): boolean {
  return hosts.every((host) => {
    const adapter = index.device(host)?.interfaces?.find(({ network }) => network === label);
    const hasVms = index.endpointsAt(host).some(({ nics }) => nics.some(({ network }) => network === label));
    if (adapter === undefined || hasVms || index.gatewaysIn(adapter.segment).length === 0) return false;
    return index.segmentsOfAddress(adapter.address.split("/")[0] ?? "").some(({ name }) => name === adapter.segment);
  });
}

/** Compares the VLANs of two hosts. A segment may have different VLAN numbers in different sites. */
function isSameVlan(
  index: FabricIndex,
  leftHost: string,
  left: NamedNetwork,
  rightHost: string,
  right: NamedNetwork,
): boolean {
  const segments = new Set(index.segmentsOfVlan(left.vlan, leftHost).map(({ name }) => name));
  const others = index.segmentsOfVlan(right.vlan, rightHost);
  if (segments.size === 0 || others.length === 0) return left.vlan === right.vlan;
  return others.some(({ name }) => segments.has(name));
}

export function portGroupMoves(index: FabricIndex, { moves }: MoveSituation): readonly Finding[] {
  return moves.flatMap((move) => {
    const labels = new Map(
      move.endpoint.nics.flatMap(({ network, segment }) =>
        network === undefined ? [] : [[network, segment] as const],
      ),
    );
    return [...labels].flatMap(([label, segment]) => nicFindings(index, move, label, segment));
  });
}

function nicFindings(index: FabricIndex, move: JudgedMove, label: string, segment: string): readonly Finding[] {
  const { source, target } = move;
  const networks = index.device(target)?.networks;
  if (networks === undefined) return [];
  const targetNetwork = networks.find(({ name }) => name === label);
  const sourceNetwork = index.device(source)?.networks?.find(({ name }) => name === label);
  const base = { rule: "port-group", subjects: [label, target, move.endpoint.name] } as const;
  if (targetNetwork === undefined)
    return [
      {
        ...base,
        severity: "block",
        certainty: "yes",
        message: `${target} has no port group "${label}", which ${move.endpoint.name} uses`,
        evidence: [`networks of ${target}: ${listText(networks.map(({ name }) => name)) || "none"}`],
        advice: `create port group "${label}" on ${target} with VLAN ${index.vlanOf(segment, target) ?? "of its segment"}`,
      },
    ];
  const wanted = index.vlanOf(segment, target);
  // The segment of untagged frames depends on the switch port, which vlan-path judges.
  const isSimilar = !isTag(targetNetwork.vlan) && (sourceNetwork ?? targetNetwork).vlan === targetNetwork.vlan;
  const isOpen =
    targetNetwork.vlan === networkVlan.untagged &&
    wanted !== undefined &&
    passesEverywhere(index, target, label, wanted);
  if (wanted !== undefined && targetNetwork.vlan !== wanted && !isSimilar && !isOpen)
    return [
      {
        ...base,
        severity: "block",
        certainty: "yes",
        message: `port group "${label}" is ${vlanText(sourceNetwork?.vlan ?? index.vlanOf(segment, source))} on ${source} but ${vlanText(targetNetwork.vlan)} on ${target}`,
        evidence: [`${segment} is VLAN ${wanted} on ${target}`],
        advice: `set port group "${label}" on ${target} to ${vlanText(sourceNetwork === undefined || isTag(sourceNetwork.vlan) ? wanted : sourceNetwork.vlan)}`,
      },
    ];
  if (sourceNetwork === undefined) return [];
  const keys = [
    ...new Set([...Object.keys(sourceNetwork.policy ?? {}), ...Object.keys(targetNetwork.policy ?? {})]),
  ].sort();
  const differing = keys.filter((key) => sourceNetwork.policy?.[key] !== targetNetwork.policy?.[key]);
  if (differing.length === 0) return [];
  const policyText = (network: NamedNetwork, key: string): string => network.policy?.[key] ?? "not set";
  return [
    {
      ...base,
      severity: "warn",
      certainty: "yes",
      message: `port group "${label}" differs in ${listText(differing.map((key) => `${key} (${policyText(sourceNetwork, key)} on ${source}, ${policyText(targetNetwork, key)} on ${target})`))}`,
      evidence: differing.map(
        (key) => `${key}: ${source} ${policyText(sourceNetwork, key)}, ${target} ${policyText(targetNetwork, key)}`,
      ),
      advice: "use the same settings on both hosts",
    },
  ];
}
