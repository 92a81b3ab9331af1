/**
 * Rule trunk-symmetry: the ends of a link carry different VLANs, or assign untagged frames to different VLANs. Trunks
 * without a VLAN list and ports with unknown VLANs are skipped. VLANs are compared by segment, because a segment may
 * have different numbers in different sites.
 */
import { append } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import type { Link } from "../fabric.ts";
import type { ConfigChange } from "../config-change.ts";
import { describeChange } from "../fix/describe.ts";
import { rangeText } from "../fix/vlan-sets.ts";
import { lagMembers } from "../layer-two/bridges.ts";
import { takesAnyNative } from "../layer-two/host-networks.ts";
import { memberDevices } from "../layer-two/members.ts";
import { partOf } from "../layer-two/segment-parts.ts";
import { limits } from "../limits.ts";
import { linkId } from "../migration-path.ts";
import { carries, endName, pvidOf, untaggedVlan } from "../ports.ts";
import type { FabricEnd, PortVlans } from "../ports.ts";
import { listText } from "../words.ts";
import type { Finding } from "./finding.ts";
import { ordered } from "./ordered.ts";

export function trunkSymmetry(index: FabricIndex): readonly Finding[] {
  return [...listFindings(index), ...untaggedFaults(index)];
}

export function untaggedFaults(index: FabricIndex): readonly Finding[] {
  return ordered(index).links.flatMap((link) => [...nativeFinding(index, link), ...tagFinding(index, link)]);
}

interface Side {
  readonly end: FabricEnd;
  readonly vlans: PortVlans;
  readonly isAssumed: boolean;
  readonly isObserved: boolean;
}

function sidesOf(index: FabricIndex, link: Link): readonly [Side, Side] | undefined {
  if (link.isUp === false) return undefined;
  const [a, b] = [link.a, link.b]
    .toSorted((left, right) => (endName(left) < endName(right) ? -1 : 1))
    .map((end): Side | undefined => {
      const port = index.port(end);
      if (port === undefined || port.isEnabled === false || port.vlans.kind === "unknown") return undefined;
      return {
        end,
        vlans: port.vlans,
        isAssumed: port.knowledge === "assumed",
        isObserved: port.knowledge === "observed",
      };
    });
  return a === undefined || b === undefined ? undefined : [a, b];
}

function listFindings(index: FabricIndex): readonly Finding[] {
  const groups = new Map<string, Difference[]>();
  for (const link of ordered(index).links) {
    const difference = differenceOf(index, link);
    if (difference === undefined) continue;
    const missing = [difference.onlyA, difference.onlyB].map((some) => some.map(({ vlan }) => vlan).join());
    const devices = [difference.a.end.device, difference.b.end.device];
    const group = lagMembers(index, linkId(link))[0] ?? linkId(link);
    append(groups, [group, ...devices, ...missing].join("\n"), difference);
  }
  return [...groups.values()].flatMap((differences) => listFinding(index, differences));
}

interface Difference {
  readonly link: Link;
  readonly a: Side;
  readonly b: Side;
  readonly onlyA: readonly Meant[];
  readonly onlyB: readonly Meant[];
}

function differenceOf(index: FabricIndex, link: Link): Difference | undefined {
  const [a, b] = sidesOf(index, link) ?? [];
  if (a?.vlans.kind !== "trunk" || b?.vlans.kind !== "trunk") return undefined;
  if (a.vlans.trunks === "all" || b.vlans.trunks === "all") return undefined;
  const [onlyA, onlyB] = [missingOn(index, a, b), missingOn(index, b, a)];
  return onlyA.length + onlyB.length === 0 ? undefined : { link, a, b, onlyA, onlyB };
}

function listFinding(index: FabricIndex, differences: readonly Difference[]): readonly Finding[] {
  const [first] = differences;
  if (first === undefined) return [];
  const [sidesA, sidesB] = [differences.map(({ a }) => a), differences.map(({ b }) => b)];
  const parts = [
    ...(first.onlyA.length > 0 ? [onlyText(first.onlyA, sidesA)] : []),
    ...(first.onlyB.length > 0 ? [onlyText(first.onlyB, sidesB)] : []),
  ];
  const fix = differences.flatMap(({ a, b, onlyA, onlyB }) => [
    ...repairs(index, onlyA, b),
    ...repairs(index, onlyB, a),
  ]);
  const isNeeded = fix.length > 0;
  const sides = differences.flatMap(({ a, b }) => [a, b]);
  return [
    {
      rule: "trunk-symmetry",
      severity: isNeeded ? "warn" : "info",
      certainty: sides.some(({ isAssumed }) => isAssumed) ? "unknown" : "yes",
      subjects: [...sides.map(({ end }) => endName(end)), ...differences.map(({ link }) => linkId(link))],
      message: parts.join(", "),
      evidence: [
        ...sides.flatMap(({ end, isAssumed }) =>
          isAssumed ? [`the VLANs of ${endName(end)} are assumed, not read`] : [],
        ),
        ...fix.map((change) => `needed by members on both sides: ${describeChange(change)}`),
      ],
      ...(isNeeded
        ? { fix }
        : { advice: "no described member needs these VLANs on this link: check which end is configured correctly" }),
    },
  ];
}

/** Adds VLAN names if the switches report them, because nobody has described these VLANs. */
function onlyText(missing: readonly Meant[], sides: readonly Side[]): string {
  const isObserved = sides.every((side) => side.isObserved);
  const names = missing.flatMap(({ vlan, segment }) =>
    !isObserved || segment === undefined || segment === `vlan-${vlan}` ? [] : [`${vlan} ${segment}`],
  );
  const named =
    names.length === 0
      ? ""
      : ` (${names.slice(0, limits.namesInMessage).join(", ")}${names.length > limits.namesInMessage ? ", …" : ""})`;
  return `${missing.length === 1 ? "VLAN" : "VLANs"} ${rangeText(missing.map(({ vlan }) => vlan))}${named} only on ${listText(sides.map(({ end }) => endName(end)))}`;
}

interface Meant {
  readonly vlan: number;
  readonly segment?: string;
  readonly farVlan: number | undefined;
}

function missingOn(index: FabricIndex, side: Side, other: Side): readonly Meant[] {
  if (side.vlans.kind !== "trunk" || side.vlans.trunks === "all" || other.vlans.kind !== "trunk") return [];
  const carried = new Set([
    ...(other.vlans.trunks === "all" ? [] : other.vlans.trunks),
    ...(other.vlans.native === undefined ? [] : [other.vlans.native]),
  ]);
  return [...new Set(side.vlans.trunks)].flatMap((vlan): readonly Meant[] => {
    if (untaggedVlan(side.vlans) === vlan) return [];
    const segment = index.segmentsOfVlan(vlan, side.end.device)[0]?.name;
    const farVlan = segment === undefined ? vlan : index.vlanOf(segment, other.end.device);
    // A segment that does not exist in the other site is not missing there.
    if (farVlan === undefined || carried.has(farVlan)) return [];
    return [{ vlan, farVlan, segment }];
  });
}

function repairs(index: FabricIndex, missing: readonly Meant[], lacking: Side): readonly ConfigChange[] {
  // A router needs a VLAN on one of its ports, not on all.
  if (index.port(lacking.end)?.isRouted === true) return [];
  return missing.flatMap(({ segment, farVlan }): readonly ConfigChange[] => {
    if (segment === undefined || farVlan === undefined || !hasMembersBehind(index, segment, lacking.end)) return [];
    return [{ kind: "allow-vlan", port: lacking.end, vlan: farVlan, before: lacking.vlans }];
  });
}

function hasMembersBehind(index: FabricIndex, segment: string, end: FabricEnd): boolean {
  const far = index.linksOf(end.device).find(({ near }) => near.port === end.port)?.far;
  if (far === undefined) return false;
  const members = [...memberDevices(index, segment)];
  const isThere = (device: string): boolean => {
    const part = partOf(index, segment, device);
    return members.some(
      (member) => member === device || (part !== undefined && partOf(index, segment, member) === part),
    );
  };
  return isThere(end.device) && isThere(far.device);
}

function tagFinding(index: FabricIndex, link: Link): readonly Finding[] {
  const sides = sidesOf(index, link);
  if (sides === undefined) return [];
  return [sides, sides.toReversed()].flatMap(([bare, tagging]): readonly Finding[] => {
    if (bare === undefined || tagging?.vlans.kind !== "trunk" || tagging.vlans.trunks === "all") return [];
    const vlan = untaggedVlan(bare.vlans);
    // A VLAN that is native with its tag accepts untagged frames, and a Linux bridge accepts the tag of its PVID.
    if (pvidOf(tagging.vlans) === vlan && index.device(bare.end.device)?.platform === "linux-bridge") return [];
    if (vlan === undefined || untaggedVlan(tagging.vlans) !== undefined || carries(tagging.vlans, vlan) !== "yes")
      return [];
    return [
      {
        rule: "trunk-symmetry",
        severity: "warn",
        certainty: bare.isAssumed || tagging.isAssumed ? "unknown" : "yes",
        subjects: [endName(bare.end), endName(tagging.end), linkId(link)],
        message: `VLAN ${vlan} is untagged on ${endName(bare.end)} but tagged on ${endName(tagging.end)}: its frames are lost`,
        evidence: [`${endName(bare.end)}: untagged ${vlan}`, `${endName(tagging.end)}: no untagged VLAN`],
        advice: "use a tag at both ends, or at neither",
      },
    ];
  });
}

function nativeFinding(index: FabricIndex, link: Link): readonly Finding[] {
  const [a, b] = sidesOf(index, link) ?? [];
  if (a === undefined || b === undefined) return [];
  const [left, right] = [untaggedVlan(a.vlans), untaggedVlan(b.vlans)];
  if (left === undefined || right === undefined || meansTheSame(index, a, left, b, right)) return [];
  // The VLAN of a routed port is internal, and stands only for its subnet.
  if ([a, b].every(({ end, vlans }) => index.port(end)?.isRouted === true && vlans.kind === "access"))
    return subnetFinding(index, link, [a, b]);
  // Every Linux bridge has VLAN 1 as its default PVID, which stands for the native VLAN of the switch port.
  const isDefault = ({ end, vlans }: Side): boolean =>
    untaggedVlan(vlans) === 1 && takesAnyNative(index, { near: end, nearPort: index.port(end) });
  if (isDefault(a) || isDefault(b)) return [];
  return [
    {
      rule: "trunk-symmetry",
      severity: "warn",
      certainty: a.isAssumed || b.isAssumed ? "unknown" : "yes",
      subjects: [endName(a.end), endName(b.end), linkId(link)],
      message: `the native VLAN is ${left} on ${endName(a.end)} but ${right} on ${endName(b.end)}: untagged frames change from one VLAN to the other`,
      evidence: [`${endName(a.end)}: ${a.vlans.kind}`, `${endName(b.end)}: ${b.vlans.kind}`],
      advice: "use the same native VLAN at both ends",
    },
  ];
}

function subnetFinding(index: FabricIndex, link: Link, sides: readonly Side[]): readonly Finding[] {
  const texts = sides.flatMap(({ end, vlans }) => {
    const subnet = index.segmentsOfVlan(untaggedVlan(vlans) ?? 0, end.device)[0]?.subnets[0];
    return subnet === undefined ? [] : [`${endName(end)} is in ${subnet}`];
  });
  if (texts.length < 2) return [];
  return [
    {
      rule: "addressing",
      severity: "warn",
      certainty: sides.some(({ isAssumed }) => isAssumed) ? "unknown" : "yes",
      subjects: [...sides.map(({ end }) => endName(end)), linkId(link)],
      message: `the ends of a routed link are in different subnets: ${texts.join(", but ")}`,
      evidence: [
        `the link is known from ${link.source === "description" ? "port descriptions" : (link.source ?? "the fabric document")}`,
      ],
      advice: "correct one of the addresses, or the record of the cable",
    },
  ];
}

function meansTheSame(index: FabricIndex, a: Side, left: number, b: Side, right: number): boolean {
  const segments = new Set(index.segmentsOfVlan(left, a.end.device).map(({ name }) => name));
  const others = index.segmentsOfVlan(right, b.end.device);
  if (segments.size === 0 || others.length === 0) return left === right;
  return others.some(({ name }) => segments.has(name));
}
