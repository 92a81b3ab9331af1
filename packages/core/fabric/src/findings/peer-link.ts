/**
 * Rule peer-link: the link between the switches of an MLAG pair is down, lacks a VLAN of the pair's link groups or
 * gateways, or has a smaller MTU.
 *
 * Frames cross the peer link after a link group has lost a member, and on the way to devices that are
 * attached to only one switch. If the peer link lacks a VLAN, NX-OS suspends the VLAN on all vPC ports. Rule vlan-path
 * reports the endpoints that this cuts off.
 */
import type { FabricIndex } from "../fabric-index.ts";
import type { Link } from "../fabric.ts";
import { rangeText } from "../fix/vlan-sets.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import type { Bridge, BundleView } from "../layer-two/bridges.ts";
import { membersPassage, peerLinkGaps } from "../layer-two/bundle-passage.ts";
import { memberDevices, segmentMembers } from "../layer-two/members.ts";
import { changeFor } from "../layer-two/segment-reach.ts";
import type { Gap } from "../layer-two/segment-reach.ts";
import { domainOfSegment } from "../layer-two/vlan-domain.ts";
import { linkId } from "../migration-path.ts";
import { endName } from "../ports.ts";
import { listText } from "../words.ts";
import type { Finding } from "./finding.ts";
import { endsOf, ordered } from "./ordered.ts";
import { gapSubject, reachBetween } from "./gaps.ts";
import { vlanPathState } from "./vlan-path.ts";

export function peerLinkState(index: FabricIndex): readonly Finding[] {
  return bridgeTable(index)
    .bridges.filter(({ devices }) => devices.length > 1)
    .flatMap((bridge) => {
      // A routed link is no peer link: with EVPN multihoming, frames reach the other switch through a tunnel.
      const links = ordered(index).links.filter((link) =>
        [link.a, link.b].every((end) => bridge.devices.includes(end.device) && index.port(end)?.isRouted !== true),
      );
      const groups = bridgeTable(index)
        .bundlesOf(bridge)
        .filter(({ nearDevices }) => nearDevices.length > 1);
      if (links.length === 0) return [];
      const isDown = bridge.devices.every((device) => bridgeTable(index).peerLinksOf(device).length === 0);
      if (isDown) return groups.length === 0 ? [] : [downFinding(index, bridge, links)];
      return [...vlanFindings(index, bridge, links, groups), ...mtuFindings(index, links, groups)];
    });
}

const isVpc = (index: FabricIndex, { devices }: Bridge): boolean =>
  devices.every((device) => index.device(device)?.platform === "nx-os");

const vlansSpelledOut = 4;

/** True if both switches are routers of one gateway that sends hellos in the segment. */
const exchangesHellos = (index: FabricIndex, { devices }: Bridge, segment: string): boolean =>
  index
    .gatewaysIn(segment)
    .filter(({ kind }) => kind === "hsrp" || kind === "vrrp" || kind === "glbp")
    .some(({ members }) => devices.every((name) => members.some(({ device }) => device === name)));

/** True if rule vlan-path reports the gaps. */
const cutsEndpointsOff = (index: FabricIndex, segment: string, gaps: readonly Gap[]): boolean =>
  vlanPathState(index, new Set([segment])).some(
    ({ certainty, subjects }) => certainty === "yes" && gaps.some((gap) => subjects.includes(gapSubject(gap))),
  );

const linkNames = (links: readonly Link[]): string => listText(links.map(linkId));

function downFinding(index: FabricIndex, bridge: Bridge, links: readonly Link[]): Finding {
  const effect = isVpc(index, bridge)
    ? "the secondary switch suspends its vPC ports, and devices connected only to it are cut off"
    : "endpoints connected to only one of the switches do not reach those on the other";
  return {
    rule: "peer-link",
    severity: "warn",
    certainty: "yes",
    subjects: [...links.map(linkId), ...bridge.devices],
    message: `the peer link ${linkNames(links)} of ${listText(bridge.devices)} is down: ${effect}`,
    evidence: [`no link between ${listText(bridge.devices)} is up`],
    advice: `check the cables and ports of ${linkNames(links)}`,
  };
}

function vlanFindings(
  index: FabricIndex,
  bridge: Bridge,
  links: readonly Link[],
  groups: readonly BundleView[],
): readonly Finding[] {
  const missing = ordered(index).segments.flatMap(({ name }) => {
    const domain = domainOfSegment(index, name);
    const gaps = peerLinkGaps(index, domain, bridge);
    if (gaps.length === 0 || (isVpc(index, bridge) && cutsEndpointsOff(index, name, gaps))) return [];
    const isCarried = groups.some((view) => {
      const passage = membersPassage(index, domain, view);
      return passage !== undefined && passage.gaps.length === 0 && passage.unread.length === 0;
    });
    return isCarried || exchangesHellos(index, bridge, name) ? [{ domain, gaps }] : [];
  });
  const gaps = missing.flatMap((each) => each.gaps);
  if (gaps.length === 0) return [];
  const isAssumed = gaps.some((gap) => gap.kind !== "device" && index.port(gap.port)?.knowledge === "assumed");
  const vlans = [...new Set(gaps.map(({ vlan }) => vlan))].toSorted((a, b) => a - b);
  const unpaired = isVpc(index, bridge)
    ? []
    : [...new Set(missing.flatMap(({ domain }) => unpairedDevices(index, domain.name, bridge)))].toSorted();
  const effect = isVpc(index, bridge)
    ? "NX-OS suspends it on all vPC ports"
    : unpaired.length === 0
      ? "endpoints lose it when a port of their link group fails"
      : `${listText(unpaired)} ${unpaired.length === 1 ? "is" : "are"} connected to only one of the two switches, and frames that arrive at the other switch are lost`;
  return [
    {
      rule: "peer-link",
      severity: unpaired.length > 0 && !isAssumed ? "block" : "warn",
      certainty: isAssumed ? "unknown" : "yes",
      subjects: [...new Set(gaps.map(gapSubject)), ...missing.map(({ domain }) => domain.name)],
      message: `${vlans.length === 1 ? "VLAN" : "VLANs"} ${vlans.length > vlansSpelledOut ? rangeText(vlans) : vlans.join(", ")} missing on the peer link ${linkNames(links)} of ${listText(bridge.devices)}: ${vlans.length === 1 ? effect : effect.replace(/ it /, " them ")}`,
      evidence: groups.map(({ bundle }) => `link group of the switch pair: ${bundle.links.join(", ")}`),
      fix: missing.flatMap(({ domain, gaps: own }) => own.map((gap: Gap) => changeFor(index, domain, gap))),
    },
  ];
}

/**
 * Finds devices with endpoints that are attached to only one switch of the pair and cannot be reached through the other
 * switch.
 */
function unpairedDevices(index: FabricIndex, segment: string, { devices }: Bridge): readonly string[] {
  const switchesOf = (device: string): number =>
    new Set(index.linksOf(device).flatMap(({ far }) => (devices.includes(far.device) ? [far.device] : []))).size;
  const members = [...memberDevices(index, segment)].filter((device) => !devices.includes(device)).toSorted();
  // One device attached to both switches is enough for the test.
  const sender = members.find((device) => switchesOf(device) > 1) ?? members.find((device) => switchesOf(device) === 0);
  if (sender === undefined) return [];
  return [...segmentMembers(index, segment).endpoints.keys()].filter(
    (device) => switchesOf(device) === 1 && reachBetween(index, segment, sender, device).kind === "missing",
  );
}

function mtuFindings(index: FabricIndex, links: readonly Link[], groups: readonly BundleView[]): readonly Finding[] {
  const needed = Math.max(
    0,
    ...groups.flatMap(({ members }) => members.flatMap(({ nearPort }) => nearPort?.mtu ?? [])),
  );
  const narrow = links.flatMap(endsOf).flatMap((end) => {
    const mtu = index.port(end)?.mtu;
    return mtu === undefined || mtu >= needed ? [] : [{ end, mtu }];
  });
  if (narrow.length === 0) return [];
  return [
    {
      rule: "peer-link",
      severity: "warn",
      certainty: "yes",
      subjects: narrow.map(({ end }) => endName(end)),
      message: `the peer link accepts packets up to ${Math.min(...narrow.map(({ mtu }) => mtu))} bytes at ${listText(narrow.map(({ end }) => endName(end)))}, but the link groups of the switch pair accept up to ${needed}: larger packets over the peer link are lost`,
      evidence: groups.map(({ bundle }) => `link group of the switch pair: ${bundle.links.join(", ")}`),
      fix: narrow.map(({ end, mtu }) => ({ kind: "set-mtu", port: end, mtu: needed, before: mtu })),
    },
  ];
}
