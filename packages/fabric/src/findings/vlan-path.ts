/**
 * Rule vlan-path: all members of a segment must reach each other, now and after a move. A missing connection blocks
 * only if a missing setting is proven on every path. Unknown or undescribed ports make the finding uncertain.
 */
import { grouped, remembered } from "@trunkline/model";
import { isRoutedAcross } from "../across-sites.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Nic } from "../fabric.ts";
import { isMemberUp } from "../gateway/election.ts";
import type { SegmentReach } from "../layer-two/segment-reach.ts";

import { brokenFlows } from "./broken-flows.ts";
import type { Finding } from "./finding.ts";
import { landingUplinks } from "./landing-uplinks.ts";
import { memberDevices, segmentMembers } from "./members.ts";
import { areJoined, gapSubject, gapsKey, gapsText, partOf, reachBetween, repairOfReach } from "./segment-parts.ts";
import type { JudgedMove, MoveSituation } from "./situation.ts";
import { peersInSegment } from "./situation.ts";
import { isCutOff, uplinkMove, uplinksOfNic, uplinkState } from "./vlan-uplinks.ts";
import { listText } from "./words.ts";
import { ordered } from "./ordered.ts";
import { routersIn } from "../path/routers.ts";
import { endName } from "../path/text.ts";

export function vlanPathState(index: FabricIndex): readonly Finding[] {
  return ordered(index).segments.flatMap(({ name }) => {
    const { findings, hosts } = uplinkState(index, name);
    const landing = landingUplinks(index, name);
    return [
      ...findings,
      ...cutOff(index, name, hosts),
      ...landing.findings,
      ...landingPlaces(index, name, landing.hosts),
    ];
  });
}

/** @param reported hosts whose own uplinks already explain the gap. */
function cutOff(index: FabricIndex, segment: string, reported: ReadonlySet<string>): readonly Finding[] {
  const { endpoints } = segmentMembers(index, segment);
  const main = mainDevice(index, segment);
  if (main === undefined) return [];
  const apart = [...endpoints.keys()].filter(
    (device) =>
      !reported.has(device) &&
      !areJoined(index, segment, device, main) &&
      !isRoutedAcross(index, segment, device, main),
  );
  return groupsOf(index, segment, apart, main).map(({ reach, devices }) => {
    const places = new Set(devices);
    const names = index.endpointsIn(segment).flatMap(({ name, device }) => (places.has(device) ? [name] : []));
    const affected = `${listText(names)} on ${listText(devices)} ${names.length === 1 ? "is" : "are"}`;
    return reachFinding(index, segment, reach, `${affected} cut off from ${main}`, "block", devices);
  });
}

/** Finds hosts of a cluster where a VM of the segment may start but would be cut off. */
function landingPlaces(index: FabricIndex, segment: string, reported: ReadonlySet<string>): readonly Finding[] {
  const { byPolicy, endpoints } = segmentMembers(index, segment);
  const main = mainDevice(index, segment);
  if (main === undefined) return [];
  const apart = [...byPolicy].filter(
    (host) =>
      !endpoints.has(host) &&
      !reported.has(host) &&
      !areJoined(index, segment, host, main) &&
      !isRoutedAcross(index, segment, host, main),
  );
  return groupsOf(index, segment, apart, main).map(({ reach, devices }) =>
    reachFinding(
      index,
      segment,
      reach,
      `cluster policy allows VMs of ${segment} on ${listText(devices)}, where they would be cut off from ${main}`,
      "warn",
      devices,
    ),
  );
}

/**
 * Returns a device in the main part of the segment: the largest part with a gateway, or with a router if no gateway is
 * described. A host attached to two parts reaches both and would hide the gap, so other devices take precedence.
 */
export function mainDevice(index: FabricIndex, segment: string): string | undefined {
  const { endpoints } = segmentMembers(index, segment);
  const weights = new Map<number, number>();
  const present = [...memberDevices(index, segment)].sort();
  for (const device of present) {
    const part = partOf(index, segment, device);
    if (part !== undefined) weights.set(part, (weights.get(part) ?? 0) + 1 + (endpoints.get(device) ?? 0));
  }
  const members = index.gatewaysIn(segment).flatMap((gateway) => gateway.members.filter(isMemberUp));
  const gateways = new Set(
    members.length > 0 ? members.map(({ device }) => device) : routersIn(index, segment).filter(isInside(index)),
  );
  const main = new Set([...gateways].map((device) => partOf(index, segment, device) ?? device));
  const rank = (device: string): readonly number[] => {
    const part = partOf(index, segment, device);
    return [
      main.has(part ?? device) ? 1 : 0,
      part === undefined ? 0 : (weights.get(part) ?? 0),
      gateways.has(device) ? 1 : 0,
      hangsOnOnePart(index, segment, device) ? 1 : 0,
    ];
  };
  const ranks = new Map(present.map((device) => [device, rank(device)]));
  return present.toSorted((left, right) => {
    const [one = [], other = []] = [ranks.get(left), ranks.get(right)];
    return one.map((value, at) => (other[at] ?? 0) - value).find((difference) => difference !== 0) ?? 0;
  })[0];
}

/** External devices are not gateways of hosts. */
const isInside =
  (index: FabricIndex) =>
  (device: string): boolean =>
    index.device(device)?.kind !== "external";

const hangsOnOnePart = (index: FabricIndex, segment: string, device: string): boolean =>
  new Set(index.linksOf(device).map(({ far }) => partOf(index, segment, far.device))).size <= 1;

interface Group {
  readonly reach: Exclude<SegmentReach, { readonly kind: "reached" }>;
  readonly devices: readonly string[];
}

function groupsOf(index: FabricIndex, segment: string, devices: readonly string[], main: string): readonly Group[] {
  const groups = new Map<string, { reach: Group["reach"]; devices: string[] }>();
  for (const device of devices.toSorted()) {
    const reach = reachBetween(index, segment, device, main);
    if (reach.kind === "reached") continue;
    // Devices whose cables are all unknown share one finding. An import can have thousands of them.
    const key =
      reach.kind !== "missing" && index.linksOf(device).length === 0 ? `no links ${reach.kind}` : reachKey(reach);
    remembered(groups, key, () => ({ reach, devices: [] })).devices.push(device);
  }
  return [...groups.values()];
}

function reachKey(reach: Group["reach"]): string {
  if (reach.kind === "missing") return `missing ${gapsKey(reach.gaps)}`;
  if (reach.kind === "unknown") return `unknown ${reach.unread.map(endName).sort().join(" ")}`;
  return reach.why;
}

function reachFinding(
  index: FabricIndex,
  segment: string,
  reach: Group["reach"],
  consequence: string,
  severity: "block" | "warn",
  devices: readonly string[],
): Finding {
  if (reach.kind === "missing")
    return {
      rule: "vlan-path",
      severity,
      certainty: "yes",
      subjects: [...new Set(reach.gaps.map(gapSubject)), segment, ...devices],
      message: `${gapsText(index, reach.gaps)}; ${consequence}`,
      evidence: [`the path with the fewest settings to fix: ${reach.path.join(" - ")}`, ...unreadTexts(reach.unread)],
      ...repairOfReach(reach),
    };
  if (reach.kind === "unknown") {
    const ports = listText(reach.unread.map(endName));
    const isCableUnknown = reach.unread.every((end) => index.port(end)?.hasUnknownCable === true);
    const uncertainty = isCableUnknown
      ? `it is unknown whether the devices connected to ${ports} carry ${segment}`
      : `it is unknown whether ${ports} carries ${segment}`;
    return {
      rule: "vlan-path",
      severity: "warn",
      certainty: "unknown",
      subjects: [...reach.unread.map(endName), segment, ...devices],
      message: `${uncertainty}; perhaps ${consequence}`,
      evidence: [reach.why],
      advice: isCableUnknown
        ? "add the devices connected to these ports to the fabric document"
        : "read the settings of these ports",
    };
  }
  return {
    rule: "vlan-path",
    severity: "warn",
    certainty: "unknown",
    subjects: [...devices, segment],
    message: `no described path carries ${segment}: perhaps ${consequence}`,
    evidence: [reach.why],
    advice: "add missing links to the fabric document, or connect the segment",
  };
}

const unreadTexts = (ends: readonly FabricEndLike[]): readonly string[] =>
  ends.map((end) => `the VLANs of ${endName(end)} are unknown`);
type FabricEndLike = Parameters<typeof endName>[0];

export function vlanPathMoves(index: FabricIndex, situation: MoveSituation): readonly Finding[] {
  return situation.moves.flatMap((move) => {
    const nics = [
      ...new Map(
        move.endpoint.nics.map((nic) => [[nic.segment, nic.network, nic.attachment?.bridge].join("\n"), nic]),
      ).values(),
    ];
    const found = nics.flatMap((nic) => nicFindings(index, situation, move, nic));
    // If the VM itself is cut off, findings about its flows would repeat this.
    if (found.length > 0) return [...new Map(found.map((finding) => [finding.message, finding])).values()];
    return brokenFlows(index, situation, move, "vlan-path", ({ kind }) => kind === "no-reach");
  });
}

function nicFindings(index: FabricIndex, situation: MoveSituation, move: JudgedMove, nic: Nic): readonly Finding[] {
  const { segment } = nic;
  const { name } = move.endpoint;
  if (index.vlanOf(segment, move.target) === undefined)
    return [
      {
        rule: "vlan-path",
        severity: "block",
        certainty: "yes",
        subjects: [move.target, segment, name],
        message: `${segment} does not exist in ${index.siteOf(move.target) ?? "the site"}, the site of ${move.target}: ${name} would have no network there`,
        evidence: [`${segment} is in ${index.segment(segment)?.sites?.join(", ") ?? "no site that is described"}`],
        advice: `extend ${segment} to that site, or choose a target in one of its sites`,
      },
    ];
  const atUplinks = uplinkMove(index, move, nic);
  const verdict = uplinksOfNic(index, nic, move.target, move.source);
  if (isCutOff(verdict) || verdict?.open.length === 0 || areJoined(index, segment, move.source, move.target))
    return atUplinks;
  // A VM that its own host cuts off today loses no peer.
  if (isCutOff(uplinksOfNic(index, nic, move.source))) return atUplinks;
  return [...atUplinks, ...lostPeers(index, situation, move, segment)];
}

const neighboursOf = (index: FabricIndex, device: string): readonly string[] =>
  index.linksOf(device).map(({ far }) => far.device);

const isAttached = (index: FabricIndex, segment: string, host: string): boolean =>
  neighboursOf(index, host).some((device) => areJoined(index, segment, host, device));

/** True if no link carries the segment to the source, the VM is its only known member there, and the target is attached. */
const leavesIsolation = (index: FabricIndex, segment: string, { source, target }: JudgedMove): boolean =>
  !isAttached(index, segment, source) &&
  isAttached(index, segment, target) &&
  segmentMembers(index, segment).endpoints.get(source) === 1;

function lostPeers(
  index: FabricIndex,
  situation: MoveSituation,
  move: JudgedMove,
  segment: string,
): readonly Finding[] {
  const { name } = move.endpoint;
  const known = peersInSegment(index, situation, move, segment);
  // A gateway at the target does not replace the rest of a split segment, whose VMs may be unknown partners.
  const main = known.length === 0 && index.gatewaysIn(segment).length > 0 ? mainDevice(index, segment) : undefined;
  // A host may have failed because its switch ports lost their VLANs. Its VMs then need the peers of these switches.
  const hasLostPorts = move.source === situation.policy.failedHost && !isAttached(index, segment, move.source);
  // The failed host may be the only known member, so it remains a peer unless the target is attached.
  const isReplaced = hasLostPorts && isAttached(index, segment, move.target);
  const origins = [...(isReplaced ? [] : [move.source]), ...(hasLostPorts ? neighboursOf(index, move.source) : [])];
  const needed = (main === undefined ? known : [main]).filter(
    (peer) =>
      origins.some((origin) => areJoined(index, segment, origin, peer)) &&
      !areJoined(index, segment, move.target, peer) &&
      !isRoutedAcross(index, segment, move.target, peer),
  );
  // Groups peers by broadcast domain. Frames do not pass through hosts, so hosts are in the same group only if they are
  // attached to the same devices.
  const byPart = grouped(needed, (peer) => {
    const neighbours = peer === move.source ? [peer] : neighboursOf(index, peer);
    return [partOf(index, segment, peer) ?? peer, ...new Set(neighbours.toSorted())].join("\u0000");
  });
  const groups = new Map<string, { reach: Group["reach"]; peers: string[] }>();
  for (const together of byPart.values()) {
    const reach = reachBetween(index, segment, move.target, together[0] ?? move.source);
    if (reach.kind === "reached") continue;
    remembered(groups, reachKey(reach), () => ({ reach, peers: [] })).peers.push(...together);
  }
  return [...groups.values()].map(({ reach, peers }) => {
    // Such a move restores the VM's network. It warns, because the source may have VMs that are not known here.
    const isRescue = peers.every((peer) => peer === move.source) && leavesIsolation(index, segment, move);
    const consequence = `${name} on ${move.target} would be cut off from ${listText(peers)}`;
    return reachFinding(index, segment, reach, consequence, isRescue ? "warn" : "block", [name, move.target]);
  });
}
