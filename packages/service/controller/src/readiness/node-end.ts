/**
 * Finds where a Proxmox node sends and receives the test frames of a network, also if no guest there uses it yet. Pure.
 *
 * The devices are those of `tap_plug` in PVE/Network.pm of pve-common, and of Zones/VlanPlugin.pm of pve-network:
 *
 *   VLAN-aware bridge       guest ─ vmbr0 ─ bond0
 *   other bridge, tag 10    guest ─ vmbr0v10 ─ bond0.10      the first guest creates both
 *   firewall                guest ─ fwbr100i0 ─ fwln100i0 ─ fwpr100p0 ─ one of the bridges above
 *   VNet of a VLAN zone     guest ─ vnet ─ vmbr0.10 ─ vmbr0, or guest ─ vnet ─ ln_vnet ─ pr_vnet ─ vmbr0v10
 */
import { networkNamed, tagSent } from "@trunkline/fabric";
import { known } from "@trunkline/migration";
import type { HostBridge, Known, NodeNetwork } from "@trunkline/migration";
import type { ManagedHost } from "@trunkline/model";
import type { HostLink } from "@trunkline/ports";
import { bridgesOf } from "../network/host-bridges.ts";
import { networkEnd, untested } from "./network-end.ts";
import type { NetworkEnd, TestOutcome } from "./network-end.ts";

/** The bridge that has the uplinks. */
interface Exit {
  readonly bridge: string;
  readonly tag: number | undefined;
}

const guestDevice = /^(?:(?:tap|veth|fwbr|fwln)\d+[io]|fwpr\d+p)\d+$/;
const isInward = ({ name }: HostLink): boolean => guestDevice.test(name) || name.startsWith("pr_");

const missing = (message: string): TestOutcome => ({ state: "missing", message });

export function nodeEnd(
  { name, tag }: Pick<NodeNetwork, "name" | "tag">,
  host: ManagedHost,
  links: Known<readonly HostLink[]>,
): NetworkEnd | TestOutcome {
  const listed = networkNamed(host, name);
  if (!links.known) return untested(links.why);
  if (listed?.kind === "vnet" && listed.unknown !== undefined) return untested(listed.unknown);
  const exit = exitOf({ bridge: name, tag }, host.name, links.value);
  if ("state" in exit) return exit;
  const outward = known(links.value.filter((link) => !isInward(link)));
  const { bridges, unread } = bridgesOf(host.name, known([]), outward, []);
  const vlans = exit.tag === undefined ? [] : [exit.tag];
  return networkEnd(
    { nic: { kind: "bridge", mac: "", bridge: exit.bridge, vlans, isTrunk: false }, users: [], on: (_, read) => read },
    host.name,
    {
      bridges: vlans.length === 0 ? bridges : bridges.map(withAllTags),
      unread,
      networks: known([]),
      devices: known([]),
      links: outward,
    },
  );
}

/** A bridge without VLAN filtering gets a VLAN device for each tag, so its uplinks carry them all. */
const withAllTags = (bridge: HostBridge): HostBridge =>
  bridge.defaultVlan === undefined
    ? {
        ...bridge,
        defaultVlan: 0,
        uplinks: bridge.uplinks?.map((one) => ({ ...one, vlans: { kind: "trunk", trunks: "all" }, subinterfaces: [] })),
      }
    : bridge;

/** @param passed the bridges that lead to this one. */
function exitOf(
  { bridge, tag }: Exit,
  host: string,
  links: readonly HostLink[],
  passed: readonly string[] = [],
): Exit | TestOutcome {
  const linkOf = (name: string | undefined): HostLink | undefined => links.find((link) => link.name === name);
  const onward = (next: Exit): Exit | TestOutcome => exitOf(next, host, links, [...passed, bridge]);
  const link = linkOf(bridge);
  if (link === undefined) return missing(`${host} has no ${bridge}`);
  if (link.kind !== "bridge" || passed.includes(bridge))
    return untested(`${bridge} on ${host} is no plain Linux bridge`);
  if (!link.isUp) return missing(`${bridge} on ${host} is down, or none of its ports has a link`);
  const ports = links.filter((port) => port.master === bridge && !isInward(port));
  if (tag !== undefined && ports.some(({ kind, name }) => kind === "vlan" || name.startsWith("ln_")))
    return untested(`the NIC has a VLAN of its own inside the VLAN of ${bridge}`);
  if (tag !== undefined && !link.isVlanAware) {
    const own = `${bridge}v${tag}`;
    if (links.some(({ name, master }) => master === own && guestDevice.test(name)))
      return onward({ bridge: own, tag: undefined });
    const taken = ports.map(({ name }) => linkOf(`${name}.${tag}`)).find((one) => (one?.master ?? own) !== own);
    return taken === undefined
      ? { bridge, tag }
      : missing(`${taken.name} on ${host} is a port of ${taken.master}, so Proxmox VE cannot add it to ${own}`);
  }
  const inner = ports.find((port) => port.name === `ln_${bridge}` || linkOf(port.lower)?.kind === "bridge");
  if (inner === undefined) return { bridge, tag };
  if (ports.length > 1) return untested(`${bridge} on ${host} leads to another bridge, and has further uplinks`);
  if (!inner.isUp) return missing(`${inner.name} on ${host} is down`);
  const lower = linkOf(inner.lower);
  if (inner.vlan === undefined || lower === undefined) {
    const next = linkOf(`pr_${bridge}`)?.master;
    return next === undefined
      ? untested(`${inner.name} on ${host} leads to no Linux bridge`)
      : onward({ bridge: next, tag: undefined });
  }
  if (inner.hasServiceTags === true) return untested(`${inner.name} uses service tags`);
  const { portVlans } = lower;
  if (portVlans === undefined) return untested(`${inner.name} on ${host} is built on a bridge that is not VLAN-aware`);
  return portVlans.kind !== "unknown" && tagSent(portVlans, inner.vlan) !== inner.vlan
    ? missing(`${lower.name} on ${host} does not pass VLAN ${inner.vlan} to ${inner.name}`)
    : onward({ bridge: lower.name, tag: inner.vlan });
}
