/**
 * Rule duplicate: an address is used twice, or a link joins two segments with the same VLAN number. IP addresses are
 * compared within a VRF, MAC addresses within a segment.
 */
import { remembered } from "@trunkline/model";
import { parseInterfaceAddress, prefixKey, prefixOf } from "../address/ip.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { virtualMac } from "../gateway/virtual-mac.ts";
import { sharedTunnelAddresses } from "../layer-two/overlay.ts";
import { segmentTopology } from "../layer-two/segment-topology.ts";
import { endName } from "../ports.ts";
import { listText } from "../words.ts";
import type { Finding } from "./finding.ts";
import { ordered } from "./ordered.ts";
import { areJoined } from "../layer-two/segment-parts.ts";

export function duplicates(index: FabricIndex): readonly Finding[] {
  return [
    ...addresses(index),
    ...memberAddresses(index),
    ...adapterAddresses(index),
    ...tunnelAddresses(index),
    ...macs(index),
    ...numbers(index),
  ];
}

type Users = ReadonlyMap<string, { readonly text: string; readonly users: Set<string> }>;

const gatewayPrefix = "gateway ";

function note(table: Map<string, { text: string; users: Set<string> }>, key: string, text: string, user: string): void {
  remembered(table, key, () => ({ text, users: new Set() })).users.add(user);
}

function duplicateFindings(table: Users, what: string, advice: string): readonly Finding[] {
  return [...table.values()]
    // Gateways may share an address intentionally, for example one gateway per site.
    .filter(({ users }) => users.size > 1 && [...users].some((user) => !user.startsWith(gatewayPrefix)))
    .map(({ text, users }): Finding => {
      const names = [...users].sort();
      return {
        rule: "duplicate",
        severity: "block",
        certainty: "yes",
        subjects: [text, ...names],
        message: `${what} ${text} is used by ${listText(names)}`,
        evidence: names.map((name) => `${name}: ${text}`),
        advice,
      };
    });
}

function addresses(index: FabricIndex): readonly Finding[] {
  const table = new Map<string, { text: string; users: Set<string> }>();
  const noteAddress = (segment: string, text: string, user: string): void => {
    const address = parseInterfaceAddress(text);
    if (address === undefined) return;
    const vrf = index.segment(segment)?.vrf ?? "";
    // Link-local addresses are unique only on their link (RFC 4291, 2.5.6).
    const scope = text.toLowerCase().startsWith("fe80:") ? `link ${segment}` : `vrf ${vrf}`;
    note(
      table,
      `${scope} ${prefixKey(prefixOf(address, address.version === 4 ? 32 : 128))}`,
      text.split("/")[0] ?? text,
      user,
    );
  };
  for (const { name, nics } of ordered(index).endpoints)
    for (const nic of nics) for (const address of nic.addresses) noteAddress(nic.segment, address, name);
  for (const { name, segment, address } of ordered(index).gateways)
    noteAddress(segment, address, `${gatewayPrefix}${name}`);
  return duplicateFindings(table, "IP address", "give one of them another address");
}

/**
 * Finds duplicate addresses of gateway members. Members of an anycast gateway may share their address. Members that
 * send hellos need their own.
 */
function memberAddresses(index: FabricIndex): readonly Finding[] {
  const table = new Map<string, { text: string; users: Set<string> }>();
  for (const { segment, kind, members } of ordered(index).gateways)
    if (kind !== "anycast" && kind !== "proxy")
      for (const { device, address } of members)
        if (address !== undefined) note(table, `${segment} ${address}`, address, device);
  return duplicateFindings(table, "IP address", "give one of the routers another address");
}

/** Clusters may reuse the addresses of their hosts in VLANs that are not connected. */
function adapterAddresses(index: FabricIndex): readonly Finding[] {
  const { devices, clusters, endpoints, gateways } = ordered(index);
  const ofDevices = devices.flatMap(({ name, kind, interfaces = [], migration }) =>
    [...interfaces, ...(migration === undefined ? [] : [migration])].map(({ segment, address }) => ({
      name,
      device: name,
      segment,
      address: address.split("/")[0] ?? "",
      isAdapter: kind === "host",
    })),
  );
  const users = Map.groupBy(ofDevices, ({ address }) => address);
  for (const { name, device, nics } of endpoints)
    for (const { segment, addresses: own } of nics)
      for (const address of own)
        users.get(address.split("/")[0] ?? "")?.push({ name, device, segment, address, isAdapter: false });
  for (const { name, segment, address, members } of gateways)
    for (const { device } of members)
      users.get(address)?.push({ name: `${gatewayPrefix}${name}`, device, segment, address, isAdapter: false });
  const table = new Map<string, { text: string; users: Set<string> }>();
  for (const { name: host, segment, address } of ofDevices.filter(({ isAdapter }) => isAdapter)) {
    // Hosts that route may share the address of their gateway.
    if (index.gatewaysIn(segment).some(({ members }) => members.some(({ device }) => device === host))) continue;
    const meets = (device: string): boolean =>
      device === host ||
      clusters.some(({ hosts }) => hosts.includes(host) && hosts.includes(device)) ||
      areJoined(index, segment, host, device);
    for (const other of users.get(address) ?? [])
      if (other.name !== host && other.segment === segment && meets(other.device))
        for (const name of [host, other.name]) note(table, `${segment} ${address}`, address, name);
  }
  return duplicateFindings(table, "IP address", "give one of them another address");
}

function tunnelAddresses(index: FabricIndex): readonly Finding[] {
  const table = new Map(
    sharedTunnelAddresses(index).map(({ address, devices }, at) => [
      `${at}`,
      { text: address, users: new Set(devices) },
    ]),
  );
  return duplicateFindings(table, "tunnel address", "give each leaf its own address; only a pair may share one");
}

function macs(index: FabricIndex): readonly Finding[] {
  const table = new Map<string, { text: string; users: Set<string> }>();
  for (const { name, nics } of ordered(index).endpoints)
    for (const { segment, mac } of nics)
      if (mac !== undefined) note(table, `${segment} ${mac.toLowerCase()}`, mac.toLowerCase(), name);
  for (const gateway of ordered(index).gateways) {
    const mac = virtualMac(gateway)?.toLowerCase();
    if (mac !== undefined) note(table, `${gateway.segment} ${mac}`, mac, `${gatewayPrefix}${gateway.name}`);
  }
  return duplicateFindings(table, "MAC address", "give one of the NICs another MAC address");
}

function numbers(index: FabricIndex): readonly Finding[] {
  const found = new Map<string, Finding>();
  for (const { name } of ordered(index).segments)
    for (const { link, cause, here, there, isBlocked } of segmentTopology(index, name).joins) {
      if (cause !== "number-reused" || isBlocked) continue;
      const sides = [
        { ...here, segment: name },
        { ...there, segment: there.segment ?? `another VLAN ${there.vlan}` },
      ].toSorted((left, right) => (endName(left.end) < endName(right.end) ? -1 : 1));
      // Both segments report the same connection, so the key removes the duplicate.
      const key = [link, ...sides.map(({ segment }) => segment)].join("\u0000");
      const meanings = sides.map(({ segment, end }) => `${segment} in ${index.siteOf(end.device) ?? end.device}`);
      found.set(key, {
        rule: "duplicate",
        severity: "block",
        certainty: "yes",
        subjects: [link, ...sides.map(({ segment }) => segment)],
        message: `VLAN ${here.vlan} is ${meanings.join(" and ")}, and ${link} joins these segments into one broadcast domain`,
        evidence: [`${sides.map(({ end }) => endName(end)).join(" and ")} carry VLAN ${here.vlan}`],
        advice: "remove the VLAN from this link, or give one of the segments another number",
      });
    }
  return [...found.values()];
}
