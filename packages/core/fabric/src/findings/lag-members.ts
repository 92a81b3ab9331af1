/**
 * Rule lag-members: ports of a link group have different settings. A hash selects the member for each connection, so
 * some connections work and others fail, and a ping proves nothing. The setting of most members counts as intended. Of
 * two members, the one with more VLANs counts.
 */
import { append } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import type { Port } from "../fabric.ts";
import type { ConfigChange } from "../config-change.ts";
import { rangeText } from "../fix/vlan-sets.ts";
import { nativeText } from "../fix/vlan-text.ts";
import { endName, isSamePortVlans } from "../ports.ts";
import type { PortVlans } from "../ports.ts";
import { listText } from "../words.ts";
import type { Finding } from "./finding.ts";
import { ordered } from "./ordered.ts";

interface Member extends Port {
  readonly device: string;
  /** `device/port`. */
  readonly text: string;
  /** Device or MLAG domain at the other end of the cable. */
  readonly neighbour: string | undefined;
}

export function lagMembersState(index: FabricIndex): readonly Finding[] {
  return groupsOf(index).flatMap((members) => {
    const lag = members[0]?.lag ?? "";
    const split = neighbourFinding(lag, members);
    return split.length > 0 ? split : [...vlanFinding(lag, members), ...mtuFinding(lag, members)];
  });
}

/** A group spans both switches of an MLAG domain. Each end of their peer link is a group of its own. */
function groupsOf(index: FabricIndex): readonly (readonly Member[])[] {
  const domainOf = (device: string): string => index.device(device)?.mlag ?? device;
  const groups = new Map<string, Member[]>();
  for (const { name: device, ports } of ordered(index).devices) {
    const neighbours = new Map(index.linksOf(device).map(({ near, far }) => [near.port, domainOf(far.device)]));
    const peerLags = new Set(
      ports.filter(({ name }) => neighbours.get(name) === domainOf(device)).map(({ lag }) => lag),
    );
    for (const port of ports.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      if (port.lag === undefined || port.isEnabled === false) continue;
      const owner = peerLags.has(port.lag) ? device : domainOf(device);
      const text = endName({ device, port: port.name });
      append(groups, `${owner}\u0000${port.lag}`, { ...port, device, text, neighbour: neighbours.get(port.name) });
    }
  }
  return [...groups.values()].filter((members) => members.length > 1);
}

function neighbourFinding(lag: string, members: readonly Member[]): readonly Finding[] {
  const cabled = members.filter(({ neighbour }) => neighbour !== undefined);
  const neighbours = [...new Set(cabled.flatMap(({ neighbour }) => neighbour ?? []))];
  if (neighbours.length < 2) return [];
  return [
    {
      ...baseOf(lag, cabled),
      message: `${namesOf(cabled)} of ${lag} lead to different devices, ${listText(neighbours)}: a link group works only with one device or one MLAG pair`,
      evidence: cabled.map(({ text, neighbour }) => `${text}: ${neighbour}`),
      advice:
        "correct the cable or the group of the port; if the neighbours are an MLAG pair, give them the same mlag value",
    },
  ];
}

function vlanFinding(lag: string, members: readonly Member[]): readonly Finding[] {
  const read = members.filter(({ vlans }) => vlans.kind !== "unknown");
  const [first] = read;
  if (first === undefined || read.every(({ vlans }) => isSamePortVlans(vlans, first.vlans))) return [];
  const votes = (port: Port): number => read.filter(({ vlans }) => isSamePortVlans(vlans, port.vlans)).length;
  const [meant = first] = read.toSorted((a, b) => votes(b) - votes(a) || widthOf(b.vlans) - widthOf(a.vlans));
  const others = read.filter(({ vlans }) => !isSamePortVlans(vlans, meant.vlans));
  const changes = others.map((port) => changesTo(port.device, port, meant.vlans));
  const isFixed = changes.every((each) => each.length > 0);
  return [
    {
      ...baseOf(lag, [...others, meant]),
      message: `${namesOf(others)} of ${lag} ${others.length === 1 ? "carries" : "carry"} other VLANs than ${meant.text}: connections that the hash assigns to ${others.length === 1 ? "this port" : "these ports"} fail`,
      evidence: [meant, ...others].map(({ text, vlans }) => `${text}: ${vlansText(vlans)}`),
      ...(isFixed
        ? { fix: changes.flat() }
        : {
            advice: `configure all ports of ${lag} on ${listText([...new Set(members.map(({ device }) => device))])} the same`,
          }),
    },
  ];
}

function mtuFinding(lag: string, members: readonly Member[]): readonly Finding[] {
  const sizes = members.flatMap(({ mtu }) => mtu ?? []);
  const most = Math.max(...sizes);
  const meant = members.find(({ mtu }) => mtu === most);
  const others = members.filter(({ mtu }) => mtu !== undefined && mtu < most);
  if (meant === undefined || others.length === 0) return [];
  return [
    {
      ...baseOf(lag, [...others, meant]),
      message: `${namesOf(others)} of ${lag} ${others.length === 1 ? "accepts" : "accept"} packets up to ${Math.min(...sizes)} bytes, ${meant.text} up to ${most}: larger packets that the hash assigns to ${others.length === 1 ? "this port" : "these ports"} are lost`,
      evidence: [meant, ...others].map(({ text, mtu }) => `${text}: MTU ${mtu ?? "unknown"}`),
      fix: others.map(({ device, name, mtu }) => ({
        kind: "set-mtu",
        port: { device, port: name },
        mtu: most,
        ...(mtu !== undefined && { before: mtu }),
      })),
    },
  ];
}

const baseOf = (lag: string, members: readonly Member[]) =>
  ({
    rule: "lag-members",
    severity: "warn",
    certainty: members.some(({ knowledge }) => knowledge === "assumed") ? "unknown" : "yes",
    subjects: [...members.map(({ text }) => text), lag],
  }) as const;

const namesOf = (members: readonly Member[]): string => listText(members.map(({ text }) => text));

/** Returns the changes that add the missing VLANs. Empty if other settings would have to change too. */
function changesTo(device: string, { name, vlans }: Port, meant: PortVlans): readonly ConfigChange[] {
  if (
    vlans.kind !== "trunk" ||
    meant.kind !== "trunk" ||
    vlans.native !== meant.native ||
    vlans.isNativeTagged !== meant.isNativeTagged
  )
    return [];
  if (vlans.trunks === "all" || meant.trunks === "all") return [];
  const own = new Set(vlans.trunks);
  const missing = meant.trunks.filter((vlan) => !own.has(vlan));
  if (own.size + missing.length > new Set(meant.trunks).size) return [];
  return missing.map((vlan) => ({ kind: "allow-vlan", port: { device, port: name }, vlan, before: vlans }));
}

const widthOf = (vlans: PortVlans): number =>
  vlans.kind === "trunk" ? (vlans.trunks === "all" ? Infinity : vlans.trunks.length) : 1;

function vlansText(vlans: PortVlans): string {
  if (vlans.kind === "access") return `access VLAN ${vlans.tag}`;
  if (vlans.kind === "unknown") return `unknown: ${vlans.why}`;
  return `${vlans.trunks === "all" ? "all VLANs" : `VLANs ${rangeText(vlans.trunks)}`}${nativeText(vlans)}`;
}
