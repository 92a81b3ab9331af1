/**
 * Rule fhrp-election: the active router of a gateway is not the intended one, not unique or not certain. Also reports a
 * switch of an MLAG pair that does not route frames sent to the MAC address of its peer.
 */
import type { FabricIndex } from "../../fabric-index.ts";
import type { Gateway } from "../../fabric.ts";
import { electGateway } from "../../gateway/election.ts";
import { frameReach } from "../../gateway/frame-reach.ts";
import { priorityOf } from "../../gateway/priority.ts";
import type { Finding } from "../finding.ts";
import { groupText } from "../../gateway/nic-gateway.ts";
import { bothText, listText } from "../../words.ts";
import { ordered } from "../ordered.ts";

export function fhrpElection(index: FabricIndex): readonly Finding[] {
  return ordered(index).gateways.flatMap((gateway) => [
    ...electionFindings(index, gateway),
    ...peerGatewayFinding(index, gateway),
  ]);
}

function electionFindings(index: FabricIndex, gateway: Gateway): readonly Finding[] {
  const components = electGateway(index, gateway)?.components ?? [];
  const [first, second] = components;
  if (first === undefined) return [];
  const actives = components.map(({ active }) => active);
  const uncertainties = components.flatMap(({ certainty, why, assumes }) => [
    ...(certainty === "yes" || why === undefined ? [] : [why]),
    ...(assumes === undefined ? [] : [assumes]),
  ]);
  const base = { rule: "fhrp-election", subjects: [gateway.name, ...actives] } as const;
  const certainty = uncertainties.length === 0 ? "yes" : "unknown";
  const evidence = [...components.map(({ active }) => priorityText(gateway, active)), ...uncertainties];
  const vlan = index.segment(gateway.segment)?.vlan;
  const findings: Finding[] = [];
  const { barriers } = frameReach(index, gateway, "hello");
  const group = `${groupText(gateway)} in VLAN ${vlan ?? gateway.segment}`;
  const open = components.find((component) => component.certainty !== "yes");
  if (second !== undefined && barriers.length === 0)
    findings.push({
      ...base,
      severity: "warn",
      certainty: open === undefined ? "yes" : "unknown",
      message:
        open === undefined
          ? `${listText(actives)} are ${bothText(actives.length)} active for ${groupText(gateway)}: hellos in VLAN ${vlan ?? gateway.segment} do not get from one to the other, and no described filter drops them`
          : `it is unknown whether ${listText(actives)} receive each other's hellos for ${group}: ${open.why ?? "a link is unknown"}`,
      evidence,
      advice:
        open === undefined
          ? "allow the VLAN on all links between them; if each site needs its own active router, filter the hellos"
          : "add the links between them and their settings",
    });
  const { intendedActive } = gateway;
  if (intendedActive !== undefined && !actives.includes(intendedActive))
    findings.push({
      ...base,
      severity: "info",
      certainty,
      message: `the active router for VLAN ${vlan ?? gateway.segment} is ${listText(actives.map((active) => priorityText(gateway, active)))}, but ${priorityText(gateway, intendedActive)} is intended`,
      evidence,
      advice: `give ${intendedActive} the highest priority and enable preemption`,
    });
  const sites = new Set(gateway.members.map(({ device }) => index.siteOf(device)));
  if (findings.length === 0 && uncertainties.length > 0 && sites.size > 1)
    findings.push({
      ...base,
      severity: "info",
      certainty: "unknown",
      message: `${first.active} is probably the active router of ${group}: ${uncertainties[0] ?? ""}`,
      evidence,
      advice: "add the active router to the fabric document (incumbent), or let Trunkline read it from the routers",
    });
  return findings;
}

function priorityText(gateway: Gateway, device: string): string {
  const member = gateway.members.find((candidate) => candidate.device === device);
  return member === undefined ? device : `${device} (priority ${priorityOf(gateway, member)})`;
}

function peerGatewayFinding(index: FabricIndex, gateway: Gateway): readonly Finding[] {
  if (gateway.kind !== "mlag" || gateway.peerGateway !== "no") return [];
  const members = gateway.members.map(({ device }) => device).toSorted();
  return [
    {
      rule: "fhrp-election",
      severity: "info",
      certainty: "yes",
      subjects: [gateway.name, ...members],
      message: `peer-gateway is off on ${listText(members)} in VLAN ${index.segment(gateway.segment)?.vlan ?? gateway.segment}: frames to the peer's own MAC address cross the peer link and are dropped if they have to leave through an MLAG port`,
      evidence: [`${gateway.name} in ${index.segment(gateway.segment)?.name ?? gateway.segment}`],
      advice:
        "enable peer-gateway: some storage systems and load balancers send replies to the MAC address of the router instead of the virtual one",
    },
  ];
}
