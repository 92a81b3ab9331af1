/**
 * Compares LLDP and CDP neighbours, and the settings that they report for their ports, with the links of the document.
 *
 * An unknown name can be another name of a documented device. A contradiction is therefore certain only if the document
 * has both the device and the port. Reported VLAN names prove membership, but missing names prove nothing. CDP reports
 * only the native VLAN.
 */
import { linkId } from "../migration-path.ts";
import { carries, pvidOf } from "../ports.ts";
import type { FabricEnd } from "../ports.ts";
import { rangeText } from "../fix/vlan-sets.ts";
import type { Difference } from "./difference.ts";
import { endText, latestBy } from "./lookup.ts";
import type { Lookup } from "./lookup.ts";
import { deviceNamed, portNamed } from "../names.ts";
import type { NeighborSeen, VtpDomainSeen } from "./observation.ts";
import { vlansText } from "../fix/vlan-text.ts";

interface Identified {
  readonly neighbor: NeighborSeen;
  readonly device: string | undefined;
  readonly port: string | undefined;
}

/** Header, check sequence and two VLAN tags around a packet (IEEE 802.3-2018, 3.2.7; 802.1Q for tags). */
const frameOverheadBytes = 18 + 2 * 4;

export function linkDifferences(
  lookup: Lookup,
  neighbors: readonly NeighborSeen[],
  domains: readonly VtpDomainSeen[],
): readonly Difference[] {
  const latest = latestBy(neighbors, ({ where, protocol, names, ports }) =>
    [endText(where), protocol, names[0] ?? "", ports[0] ?? ""].join("\u0000"),
  );
  const identified = latest.map((neighbor) => identify(lookup, neighbor));
  const spots = Map.groupBy(identified, ({ neighbor }) => endText(neighbor.where));
  return [
    ...[...spots.values()].flatMap((group) => cableDifferences(lookup, group)),
    ...identified.flatMap((one) => farPortDifferences(lookup, one)),
    ...vtpDifferences(lookup, identified, domains),
  ];
}

function identify(lookup: Lookup, neighbor: NeighborSeen): Identified {
  const device = deviceNamed(
    lookup.index.fabric.devices.map(({ name }) => name),
    neighbor.names,
  );
  const ports = device === undefined ? [] : (lookup.index.device(device)?.ports ?? []);
  return {
    neighbor,
    device,
    port: portNamed(
      ports.map(({ name }) => name),
      neighbor.ports,
    ),
  };
}

/**
 * If the documented neighbour is among the neighbours at a port, the others are further away behind a device that
 * floods LLDP or CDP.
 */
function cableDifferences(lookup: Lookup, group: readonly Identified[]): readonly Difference[] {
  const [last] = group.toSorted(
    (left, right) => right.neighbor.atMs - left.neighbor.atMs || compare(seenText(left), seenText(right)),
  );
  if (last === undefined) return [];
  const { where, atMs } = last.neighbor;
  const near = endText(where);
  if (lookup.index.device(where.device) === undefined) return [];
  const links = lookup.linksAt(where);
  const observed = seenText(last);
  if (links.length === 0)
    return [
      {
        kind: "undocumented-link",
        subjects: [near, observed],
        message: `${near} is connected to ${observed}, but the document has no link there.`,
        observed,
        certainty: "yes",
        seenAtMs: atMs,
      },
    ];
  if (group.some((one) => links.some(({ far }) => far.device === one.device && far.port === one.port))) return [];
  const document = links
    .map(({ far }) => endText(far))
    .toSorted()
    .join(", ");
  const isCertain = last.device !== undefined && last.port !== undefined;
  const uncertainty = isCertain ? "" : ` ${uncertaintyText(last)}`;
  return [
    {
      kind: "link",
      subjects: [near, ...links.map(({ id }) => id).toSorted()],
      message: `${near} is connected to ${observed}, but the document says ${document}.${uncertainty}`,
      document,
      observed,
      certainty: isCertain ? "yes" : "unknown",
      seenAtMs: atMs,
    },
  ];
}

function uncertaintyText({ neighbor, device }: Identified): string {
  if (device === undefined)
    return `The document has no device ${neighbor.names[0] ?? neighbor.mac ?? "of that name"}, or has it under another name.`;
  return `The document has no port ${neighbor.ports[0] ?? "of that name"} of ${device}, or has it or its group under another name.`;
}

function seenText({ neighbor, device, port }: Identified): string {
  const name = device ?? neighbor.names[0] ?? neighbor.mac ?? "an unnamed device";
  return `${name}/${port ?? neighbor.ports[0] ?? "an unnamed port"}`;
}

function farPortDifferences(lookup: Lookup, { neighbor, device, port }: Identified): readonly Difference[] {
  if (device === undefined || port === undefined) return [];
  const far: FabricEnd = { device, port };
  const known = lookup.index.port(far);
  if (known === undefined) return [];
  const name = endText(far);
  const base = { subjects: [name, endText(neighbor.where)], certainty: "yes" as const, seenAtMs: neighbor.atMs };
  const differences: Difference[] = [];
  const protocol = neighbor.protocol.toUpperCase();
  const { vlans } = known;
  const untagged = pvidOf(vlans);
  // VLAN 0 means that the port has no untagged VLAN or does not report it.
  if (
    neighbor.untaggedVlan !== undefined &&
    neighbor.untaggedVlan !== 0 &&
    vlans.kind !== "unknown" &&
    untagged !== neighbor.untaggedVlan
  )
    differences.push({
      ...base,
      kind: "native-vlan",
      message: `${name} reports by ${protocol} that its untagged VLAN is ${neighbor.untaggedVlan}, but the document has ${untagged === undefined ? "none" : `VLAN ${untagged}`}.`,
      document: vlansText(vlans),
      observed: String(neighbor.untaggedVlan),
    });
  const undocumentedVlans = neighbor.vlanNames.map(({ vlan }) => vlan).filter((vlan) => carries(vlans, vlan) === "no");
  if (undocumentedVlans.length > 0)
    differences.push({
      ...base,
      kind: "vlan-membership",
      message: `${name} reports by ${protocol} that it carries VLAN ${rangeText(undocumentedVlans)}, but the document does not have it there.`,
      document: vlansText(vlans),
      observed: rangeText(neighbor.vlanNames.map(({ vlan }) => vlan)),
    });
  return [...differences, ...mtuDifferences(neighbor, name, known.mtu, base)];
}

/** CDP reports the MTU. LLDP reports the frame size, but some senders use the MTU and others include all headers. */
function mtuDifferences(
  neighbor: NeighborSeen,
  name: string,
  document: number | undefined,
  base: Pick<Difference, "subjects" | "certainty" | "seenAtMs">,
): readonly Difference[] {
  if (document === undefined) return [];
  if (neighbor.mtu !== undefined && neighbor.mtu !== document) {
    const message = `${name} reports an MTU of ${neighbor.mtu} bytes by CDP, but the document says ${document}.`;
    return [{ ...base, kind: "mtu", message, document: String(document), observed: String(neighbor.mtu) }];
  }
  const frame = neighbor.maxFrameBytes;
  if (frame === undefined || frame === 0) return [];
  const observed = `frames of ${frame} bytes`;
  if (frame < document) {
    const message = `${name} reports by LLDP that its frames have at most ${frame} bytes, too few for the MTU of ${document} in the document.`;
    return [{ ...base, kind: "mtu", message, document: String(document), observed }];
  }
  if (frame <= document + frameOverheadBytes) return [];
  const message = `${name} reports by LLDP that its frames have up to ${frame} bytes, more than the MTU of ${document} in the document needs; the port may accept larger packets.`;
  return [{ ...base, certainty: "unknown", kind: "mtu", message, document: String(document), observed }];
}

/** Switches in different VTP domains do not negotiate trunks or exchange VLANs. */
function vtpDifferences(
  lookup: Lookup,
  identified: readonly Identified[],
  domains: readonly VtpDomainSeen[],
): readonly Difference[] {
  const vtpDomains = [
    ...identified.flatMap(({ neighbor, device }) =>
      device === undefined || neighbor.vtpDomain === undefined
        ? []
        : [{ device, domain: neighbor.vtpDomain, atMs: neighbor.atMs }],
    ),
    ...domains.flatMap(({ where, domain, atMs }) => {
      const [link, ...others] = lookup.linksAt(where);
      return link === undefined || others.length > 0 ? [] : [{ device: link.far.device, domain, atMs }];
    }),
  ];
  const byDevice = new Map(latestBy(vtpDomains, ({ device }) => device).map((one) => [one.device, one] as const));
  return lookup.index.fabric.links.flatMap((link) => {
    const [a, b] = [byDevice.get(link.a.device), byDevice.get(link.b.device)];
    if (a === undefined || b === undefined || a.domain === b.domain) return [];
    const [first, second] = a.device < b.device ? [a, b] : [b, a];
    return [
      {
        kind: "vtp-domain" as const,
        subjects: [linkId(link)],
        message: `${first.device} is in VTP domain ${quoted(first.domain)} and ${second.device} in ${quoted(second.domain)}: a trunk between them is not negotiated.`,
        observed: `${quoted(first.domain)}, ${quoted(second.domain)}`,
        certainty: "yes" as const,
        seenAtMs: Math.max(a.atMs, b.atMs),
      },
    ];
  });
}

const quoted = (text: string): string => JSON.stringify(text);
const compare = (left: string, right: string): number => (left < right ? -1 : left > right ? 1 : 0);
