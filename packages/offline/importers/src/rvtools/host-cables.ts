/**
 * Finds the switch port of each uplink, because RVTools does not export neighbours. The evidence is, best first: CDP,
 * LLDP or a list of cables; a description that names host and uplink; a MAC table; a description that names the host.
 * Pure.
 */
import { carries, endName, macText } from "@trunkline/fabric";
import type { FabricEnd, LinkSource, Port, PortHint } from "@trunkline/fabric";
import { append } from "@trunkline/model";
import { HostIndex } from "../match-hosts.ts";
import type { Notes } from "../notes.ts";
import { uplinksOf } from "./host-network.ts";
import type { HostNetwork, Uplink } from "./host-network.ts";

export interface HostCable {
  readonly uplink: Uplink;
  readonly far: FabricEnd;
  readonly farPort: Port;
  readonly source: LinkSource;
  /** The evidence names the host, and the uplink was chosen by its VLANs. */
  readonly isAssumed: boolean;
}

/** A switch port without a link, with what its switch knows about the other end. */
export interface OpenPort {
  readonly hint: PortHint;
  readonly port: Port;
}

interface Evidence {
  readonly network: HostNetwork;
  readonly source: LinkSource;
  readonly uplink?: string | undefined;
}

/** @param isTaken by a link of the document. */
export function hostCables(
  networks: readonly HostNetwork[],
  ports: readonly OpenPort[],
  isTaken: (network: HostNetwork, uplink: string) => boolean,
  notes: Notes,
): ReadonlyMap<HostNetwork, readonly HostCable[]> {
  const [byNeighbour, byDescription, byMacs] = [neighbours(networks), descriptions(networks), macTables(networks)];
  const claims = ports.flatMap((open) => {
    // A neighbour that is not a host proves the description wrong.
    const all =
      open.hint.neighbour === undefined ? [byDescription(open.hint), byMacs(open.hint)] : [byNeighbour(open.hint)];
    const [described, learned] = all;
    const isContradicted = learned !== undefined && learned.network !== described?.network;
    if (isContradicted && described !== undefined)
      notes.addOf(
        "wrong descriptions",
        `the description of ${endName(open.hint)} names ${described.network.host.name}, but the port has learned the addresses of ${learned.network.host.name}`,
      );
    const evidence = isContradicted || described?.uplink === undefined ? (learned ?? described) : described;
    return evidence === undefined ? [] : [{ ...evidence, open }];
  });
  const rank = ({ uplink, source }: Evidence): number =>
    (uplink === undefined ? sources.length : 0) + sources.indexOf(source);
  const cables = new Map<HostNetwork, HostCable[]>();
  for (const { network, source, uplink: name, open } of claims.toSorted((one, other) => rank(one) - rank(other))) {
    const own = cables.get(network) ?? [];
    const isFree = (uplink: string): boolean =>
      !isTaken(network, uplink) && own.every((one) => one.uplink.name !== uplink);
    // Without vNIC, the evidence also supplies the uplink.
    const uplinks =
      network.uplinks.length > 0
        ? network.uplinks
        : [{ name: name ?? `uplink${own.length + 1}`, switch: "", role: "" }];
    const free = uplinks.filter((uplink) => isFree(uplink.name));
    const uplink = name === undefined ? likelyUplink(network, free, open.port) : free.find((one) => one.name === name);
    const far = { device: open.hint.device, port: open.hint.port };
    if (uplink !== undefined) {
      append(cables, network, { uplink, far, farPort: open.port, source, isAssumed: name === undefined });
      continue;
    }
    const why =
      name === undefined
        ? "it is unclear to which uplink"
        : isFree(name)
          ? `${name} belongs to no virtual switch`
          : `${name} has another cable`;
    notes.addOf("ports without a link", `${endName(far)} gets no link: it leads to ${network.host.name}, but ${why}`);
  }
  return cables;
}

const sources: readonly LinkSource[] = ["csv", "cdp", "lldp", "description", "mac-table"];

type Finder = (hint: PortHint) => Evidence | undefined;

/** With LLDP, ESXi sends the MAC address of the uplink as its port. */
function neighbours(networks: readonly HostNetwork[]): Finder {
  const hosts = new HostIndex(networks.map((network) => ({ name: network.host.name, network })));
  const byMac = new Map(
    networks.flatMap((network) =>
      network.uplinks.flatMap(({ mac, name }) =>
        mac === undefined ? [] : [[mac, { network, uplink: name }] as const],
      ),
    ),
  );
  return ({ neighbour }) => {
    if (neighbour === undefined) return undefined;
    const { device, port = "", source } = neighbour;
    const exact = byMac.get(macText(port) ?? macText(device) ?? "");
    if (exact !== undefined) return { ...exact, source };
    const network = hosts.only(device)?.network;
    return network && { network, source, uplink: uplinkIn(port) };
  };
}

/** Compares words, so that `to_ESX-01:vmnic2` names `esx-01.example.org`, and `esx-011` does not. */
function descriptions(networks: readonly HostNetwork[]): Finder {
  const names = networks.flatMap((network) => {
    const { name } = network.host;
    const forms = /^[\d.]+$/.test(name) ? [name] : [name, name.replace(/\..*/, "")];
    return [...new Set(forms)].map((form) => ({ words: wordsIn(form), network }));
  });
  const byWords = Map.groupBy(names, ({ words }) => words.join(" "));
  const longest = names.reduce((most, { words }) => Math.max(most, words.length), 0);
  const hostIn = (text: string): HostNetwork | undefined => {
    const words = wordsIn(text);
    if (words.some((word) => managementPort.test(word))) return undefined;
    const found = new Set<HostNetwork>();
    for (const start of words.keys()) {
      const lengths = Array.from({ length: Math.min(longest, words.length - start) }, (_, at) => at + 1).toReversed();
      const hosts = lengths.map((length) => byWords.get(words.slice(start, start + length).join(" ")));
      for (const { network } of hosts.find((some) => some !== undefined) ?? []) found.add(network);
    }
    return found.size === 1 ? [...found][0] : undefined;
  };
  return ({ description = "", lagDescription = "" }) => {
    const network = hostIn(description) ?? hostIn(lagDescription);
    return network && { network, source: "description", uplink: uplinkIn(description) };
  };
}

const wordsIn = (text: string): readonly string[] => text.toLowerCase().match(/[\p{L}\d]+/gu) ?? [];

/** Ports of management controllers are often described with the name of their server. */
const managementPort = /^(?:ilo|ilom|idrac|drac|ipmi|bmc|cimc|imm|irmc|xcc|oob)\d?$/;

function uplinkIn(text: string): string | undefined {
  const [name, other] = [...text.matchAll(/vmnic[\s_-]?(\d+)/gi)].map(([, number]) => `vmnic${Number(number)}`);
  return other === undefined ? name : undefined;
}

/**
 * A port leads to a host if most of its addresses are those of the host or its VMs, and none is that of another host.
 * VMs may have moved between the two exports, so some of their addresses may be elsewhere.
 */
function macTables(networks: readonly HostNetwork[]): Finder {
  const owners = new Map<string | undefined, { network: HostNetwork; isOfHost: boolean; uplink?: string }>();
  for (const network of networks) {
    for (const { row } of network.vms.flatMap(({ adapters }) => adapters))
      owners.set(macText(row?.text("mac") ?? ""), { network, isOfHost: false });
    for (const { mac, name } of network.uplinks) owners.set(mac, { network, isOfHost: true, uplink: name });
    // vmk0 has the address of an uplink, but may send through any other.
    for (const row of network.kernelAdapters) owners.set(macText(row.text("mac")), { network, isOfHost: true });
  }
  return ({ macs = [] }) => {
    const known = macs.flatMap((mac) => owners.get(mac) ?? []);
    const [network, own] =
      [...Map.groupBy(known, (one) => one.network)].find(([, some]) => 2 * some.length > macs.length) ?? [];
    if (network === undefined || known.some((one) => one.isOfHost && one.network !== network)) return undefined;
    const [uplink, other] = own?.flatMap((one) => one.uplink ?? []) ?? [];
    return { network, source: "mac-table", uplink: other === undefined ? uplink : undefined };
  };
}

/** The uplink of which the port carries the most VLANs, unless uplinks of several virtual switches fit equally well. */
function likelyUplink(network: HostNetwork, free: readonly Uplink[], { vlans }: Port): Uplink | undefined {
  const scores = new Map<Uplink, number>();
  for (const group of network.portGroups)
    if (/^[1-9]\d*$/.test(group.vlan) && carries(vlans, Number(group.vlan)) === "yes")
      for (const uplink of uplinksOf(group, network.uplinks).active) scores.set(uplink, (scores.get(uplink) ?? 0) + 1);
  const up = free.filter(({ speedBps }) => speedBps !== 0);
  const best = Math.max(...up.map((uplink) => scores.get(uplink) ?? 0));
  const fitting = up.filter((uplink) => (scores.get(uplink) ?? 0) === best);
  // A port that allows all VLANs fits every virtual switch, and one that allows none of them fits no switch.
  const isDistinctive = best > 0 && !(vlans.kind === "trunk" && vlans.trunks === "all");
  return new Set((isDistinctive ? fitting : network.uplinks).map((uplink) => uplink.switch)).size > 1
    ? undefined
    : fitting[0];
}
