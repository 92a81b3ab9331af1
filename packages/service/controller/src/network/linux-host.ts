/**
 * Converts the network devices of a Linux host into a device of the fabric. Its ports are the cards, because links end
 * there, and each bridge becomes a network with its own uplinks. Bridges on tunnels or on stacked tags are left out:
 * their frames cannot be followed. Pure.
 */
import { carries, networkVlan, pvidOf } from "@trunkline/fabric";
import type { Device, ObservedBridge, Port, PortVlans } from "@trunkline/fabric";
import { defined } from "@trunkline/model";
import type { VirtualNetwork } from "@trunkline/model";
import { uplinksAmong } from "@trunkline/ports";
import type { HostLink } from "@trunkline/ports";
import { isBond, isCard, subinterfacesOf } from "../discovery/link-stack.ts";

export interface LinuxHost {
  readonly links: readonly HostLink[];
  readonly networks: readonly VirtualNetwork[];
}

/** @param linkEnds names of the host's ports at which known links end. They may name a bond instead of its members. */
export function withLinuxHost(device: Device, host: LinuxHost, linkEnds: ReadonlySet<string>): Device {
  const stack = { ...host, linkEnds };
  const bridges = host.links.filter(({ kind }) => kind === "bridge").flatMap((bridge) => bridgeOf(bridge, stack) ?? []);
  const described = new Map(device.ports.map((port) => [port.name, port]));
  const ports = host.links
    .filter((link) => isTrunk(link, stack))
    .flatMap((trunk) => portsOf(trunk, stack))
    .map((port) => ({ ...described.get(port.name), ...port }));
  if (ports.length === 0) return device;
  const names = new Set(ports.map(({ name }) => name));
  const others = device.ports.filter(({ name }) => !names.has(name));
  return { ...device, platform: "linux-bridge", ports: [...ports, ...others], bridges };
}

interface Stack extends LinuxHost {
  readonly linkEnds: ReadonlySet<string>;
}

const named = (name: string | undefined, { links }: Stack): HostLink | undefined =>
  links.find((link) => link.name === name);

const below = ({ name }: HostLink, { links }: Stack): readonly HostLink[] =>
  links.filter(({ master }) => master === name);

const isCable = (link: HostLink): boolean => isCard(link) || isBond(link);

/** True for a card or bond that is the uplink of a Linux bridge or has VLAN devices. */
function isTrunk(link: HostLink, stack: Stack): boolean {
  if (!isCable(link)) return false;
  const master = named(link.master, stack);
  if (master === undefined) return subinterfacesOf(link, stack.links).length > 0;
  return master.kind === "bridge" && uplinksAmong(below(master, stack)).includes(link);
}

const cardsOf = (trunk: HostLink, stack: Stack): readonly HostLink[] =>
  isBond(trunk) && !stack.linkEnds.has(trunk.name) ? below(trunk, stack) : [trunk];

function portsOf(trunk: HostLink, stack: Stack): readonly Port[] {
  const bridge = named(trunk.master, stack);
  const subinterfaces = subinterfacesOf(trunk, stack.links);
  const vlans = vlansOf(trunk, subinterfaces);
  const own = bridge?.portVlans === undefined ? [] : [pvidOf(bridge.portVlans) ?? []].flat();
  const used = [...subinterfaces, ...own, ...(bridge === undefined ? [] : subinterfacesOf(bridge, stack.links))];
  return cardsOf(trunk, stack).map((card): Port =>
    defined({
      name: card.name,
      vlans,
      knowledge: "observed" as const,
      mtu: card.mtu,
      isEnabled: card.isUp && trunk.isUp ? undefined : false,
      lag: card === trunk ? undefined : trunk.name,
      bridge: bridge?.name,
      subinterfaces: subinterfaces.length === 0 ? undefined : subinterfaces,
      vlansInUse: [...new Set(used)].filter((vlan) => carries(vlans, vlan) !== "no" && vlan !== pvidOf(vlans)),
    }),
  );
}

/** A bridge without VLAN filtering passes every tag. */
function vlansOf({ master, portVlans }: HostLink, subinterfaces: readonly number[]): PortVlans {
  if (master === undefined) return { kind: "trunk", trunks: subinterfaces.toSorted((left, right) => left - right) };
  if (portVlans === undefined) return { kind: "trunk", trunks: "all" };
  if (portVlans.kind !== "trunk" || portVlans.trunks === "all") return portVlans;
  const trunks = [...new Set([...portVlans.trunks, ...subinterfaces])].toSorted((left, right) => left - right);
  return { ...portVlans, trunks };
}

function bridgeOf(bridge: HostLink, stack: Stack): ObservedBridge | undefined {
  const { name, isVlanAware, defaultVlan } = bridge;
  const ports = uplinksAmong(below(bridge, stack));
  const [first] = ports;
  // A bridge without an uplink keeps its frames on the host, so it is no part of the fabric.
  if (first === undefined || bridge.hasServiceTags === true) return undefined;
  const labels = stack.networks.flatMap((network) => (network.bridge === name ? [network.name] : []));
  const base = { name, ...(labels.length > 0 && { labels }) };
  if (ports.every(isCable)) {
    const vlan = isVlanAware ? networkVlan.all : networkVlan.untagged;
    return { ...base, vlan, bridge: name, uplinks: uplinksOf(ports, stack), ...defined({ defaultVlan }) };
  }
  const { vlan } = first;
  const lower = named(first.lower, stack);
  if (ports.length > 1 || isVlanAware || first.hasServiceTags === true || vlan === undefined || lower === undefined)
    return undefined;
  const onTrunks = (trunks: readonly HostLink[]): ObservedBridge => ({
    ...base,
    vlan,
    uplinks: uplinksOf(first.isUp || trunks.every(({ isUp }) => !isUp) ? trunks : [], stack),
  });
  if (isCable(lower)) return onTrunks([lower]);
  const trunks = lower.kind === "bridge" ? uplinksAmong(below(lower, stack)) : [];
  if (trunks.length === 0 || !trunks.every(isCable)) return undefined;
  // A VLAN device on a VLAN-aware bridge receives frames only if the bridge's own device is in the VLAN.
  const isMember = lower.portVlans === undefined || carries(lower.portVlans, vlan) !== "no";
  return { ...onTrunks(isMember ? trunks : []), bridge: lower.name };
}

function uplinksOf(trunks: readonly HostLink[], stack: Stack): NonNullable<ObservedBridge["uplinks"]> {
  const cards = trunks.flatMap((trunk) => cardsOf(trunk, stack));
  const namesOf = (isStandby: boolean): readonly string[] =>
    cards.filter((card) => (card.isStandby === true) === isStandby).map(({ name }) => name);
  return { active: namesOf(false), standby: namesOf(true) };
}
