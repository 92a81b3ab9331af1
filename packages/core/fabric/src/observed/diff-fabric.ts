/**
 * Compares a fabric document with observations. Reports only contradictions: a missing observation proves nothing, and
 * unknown fields of the document cannot be contradicted. `mergeFabrics` with `fabricOf` fills in unknown fields.
 */
import type { Fabric } from "../fabric.ts";
import { sortedBy } from "../imports/import-result.ts";
import { endpointDifferences } from "./diff-endpoints.ts";
import { gatewayDifferences } from "./diff-gateways.ts";
import { linkDifferences } from "./diff-links.ts";
import { differenceKinds } from "./difference.ts";
import type { Difference } from "./difference.ts";
import { latestBy, lookupOf, endText } from "./lookup.ts";
import type { Lookup } from "./lookup.ts";
import type { Observation, PortSeen } from "./observation.ts";
import { passing, rangeText } from "../fix/vlan-sets.ts";
import { pvidOf } from "../ports.ts";
import type { PortVlans } from "../ports.ts";
import { vlansText } from "../fix/vlan-text.ts";

/**
 * @returns Differences in the order of `differenceKinds`, then by subject, independent of the order of the
 * observations.
 */
export function diffFabric(fabric: Fabric, observations: readonly Observation[]): readonly Difference[] {
  const lookup = lookupOf(fabric);
  const differences = [
    ...undocumentedDevices(lookup, observations),
    ...portDifferences(lookup, ofKind(observations, "port")),
    ...linkDifferences(lookup, ofKind(observations, "neighbor"), ofKind(observations, "vtp-domain")),
    ...gatewayDifferences(lookup, ofKind(observations, "gateway-hello")),
    ...endpointDifferences(
      lookup,
      [...ofKind(observations, "mac-entry"), ...ofKind(observations, "announcement")],
      ofKind(observations, "mapping"),
    ),
  ];
  const rank = ({ kind }: Difference): string => String(differenceKinds.indexOf(kind)).padStart(2, "0");
  const sorted = sortedBy(differences, (one) => [rank(one), ...one.subjects, one.message].join("\u0000"));
  // Two neighbours of one device can report the same difference.
  return sorted.filter((one, index) => one.message !== sorted[index - 1]?.message);
}

function undocumentedDevices(lookup: Lookup, observations: readonly Observation[]): readonly Difference[] {
  const undocumented = observations.filter(({ where }) => lookup.index.device(where.device) === undefined);
  return latestBy(undocumented, ({ where }) => where.device).map(({ where: { device }, atMs }) => ({
    kind: "undocumented-device",
    subjects: [device],
    message: `${device} was found in the network, but the document does not have it.`,
    observed: device,
    certainty: "yes",
    seenAtMs: atMs,
  }));
}

export function ofKind<K extends Observation["kind"]>(
  observations: readonly Observation[],
  kind: K,
): readonly Extract<Observation, { readonly kind: K }>[] {
  return observations.filter((one): one is Extract<Observation, { readonly kind: K }> => one.kind === kind);
}

function portDifferences(lookup: Lookup, ports: readonly PortSeen[]): readonly Difference[] {
  return latestBy(ports, ({ where }) => endText(where)).flatMap((port) => {
    const device = lookup.index.device(port.where.device);
    if (device === undefined) return [];
    const known = lookup.index.port(port.where);
    // Ports of VMs on a host are temporary and not documented.
    if (known === undefined) return device.kind === "host" ? [] : [undocumented(port)];
    return [...vlanDifference(port, known.vlans), ...mtuDifference(port, known.mtu)];
  });
}

function undocumented(port: PortSeen): Difference {
  const name = endText(port.where);
  return {
    kind: "undocumented-port",
    subjects: [name],
    message: `${name} exists, but the document does not have it.`,
    observed: port.vlans === undefined ? "a port" : vlansText(port.vlans),
    certainty: "yes",
    seenAtMs: port.atMs,
  };
}

function vlanDifference(port: PortSeen, document: PortVlans): readonly Difference[] {
  const { vlans } = port;
  if (vlans === undefined || vlans.kind === "unknown" || document.kind === "unknown") return [];
  const parts = [...listParts(document, vlans), ...untaggedPart(document, vlans)];
  if (parts.length === 0) return [];
  const name = endText(port.where);
  return [
    {
      kind: "port-vlans",
      subjects: [name],
      message: `${name} ${parts.join("; it ")}.`,
      document: vlansText(document),
      observed: vlansText(vlans),
      certainty: "yes",
      seenAtMs: port.atMs,
    },
  ];
}

function listParts(document: PortVlans, observed: PortVlans): readonly string[] {
  const [meant, real] = [passing(document), passing(observed)];
  if (meant === "all")
    return real === "all" ? [] : [`carries only ${plural(real)}, but the document has all VLANs there`];
  if (real === "all") return [`carries all VLANs, but the document has only ${plural(meant)}`];
  const missing = meant.filter((vlan) => !real.includes(vlan));
  const extra = real.filter((vlan) => !meant.includes(vlan));
  return [
    ...(missing.length === 0 ? [] : [`does not carry ${plural(missing)}, but the document has it there`]),
    ...(extra.length === 0 ? [] : [`carries ${plural(extra)}, but the document does not have it there`]),
  ];
}

function untaggedPart(document: PortVlans, observed: PortVlans): readonly string[] {
  const [meant, real] = [pvidOf(document), pvidOf(observed)];
  if (meant === real) return [];
  return [`assigns untagged frames to ${vlanText(real)}, but the document has ${vlanText(meant)}`];
}

const vlanText = (vlan: number | undefined): string => (vlan === undefined ? "no VLAN" : `VLAN ${vlan}`);

function plural(vlans: readonly number[]): string {
  return vlans.length === 0 ? "no VLAN" : `VLAN${vlans.length === 1 ? "" : "s"} ${rangeText(vlans)}`;
}

function mtuDifference(port: PortSeen, document: number | undefined): readonly Difference[] {
  if (port.mtu === undefined || document === undefined || port.mtu === document) return [];
  const name = endText(port.where);
  return [
    {
      kind: "mtu",
      subjects: [name],
      message: `${name} has an MTU of ${port.mtu} bytes, but the document says ${document}.`,
      document: String(document),
      observed: String(port.mtu),
      certainty: "yes",
      seenAtMs: port.atMs,
    },
  ];
}
