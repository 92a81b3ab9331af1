/** Follows the stacked network devices of a Linux host down to its cables. Pure. */
import { uplinksAmong } from "@trunkline/ports";
import type { HostLink } from "@trunkline/ports";

/** Maximum depth of stacked devices. The deepest usual stack is bridge, VLAN, bridge, VLAN, bond, card. */
const deepest = 8;

export const isBond = ({ kind }: HostLink): boolean => kind === "bond" || kind === "team";

/** Containers and labs have veth devices in place of cards. */
export const isCard = ({ kind }: HostLink): boolean => kind === undefined || kind === "veth";

/** Returns the cards below a device. Empty for a tunnel. */
export function cardsBelow(device: HostLink, links: readonly HostLink[], depth = 0): readonly HostLink[] {
  if (isCard(device)) return [device];
  if (depth > deepest) return [];
  const below =
    device.kind === "vlan"
      ? links.filter(({ name }) => name === device.lower)
      : links.filter(({ master }) => master === device.name);
  return (device.kind === "bridge" ? uplinksAmong(below) : below).flatMap((link) => cardsBelow(link, links, depth + 1));
}

/**
 * Returns the VLANs of the VLAN devices on a device. The kernel hands their frames to them before it asks the bridge
 * of which the device is a port (`__netif_receive_skb_core` in net/core/dev.c).
 */
export const subinterfacesOf = ({ name }: HostLink, links: readonly HostLink[]): readonly number[] =>
  links.flatMap(({ lower, vlan, hasServiceTags }) => (lower === name && hasServiceTags !== true ? (vlan ?? []) : []));

/** Finds the network cards below VLANs and bonds, because LLDP works per cable. */
export function cablesBelow(uplinks: readonly string[], links: readonly HostLink[]): readonly string[] {
  const cables = new Set<string>();
  const open = [...uplinks];
  const seen = new Set<string>();
  for (let name = open.pop(); name !== undefined; name = open.pop()) {
    if (seen.has(name)) continue;
    seen.add(name);
    const link = links.find((candidate) => candidate.name === name);
    const below = [
      ...(link?.lower === undefined || link.kind === "veth" ? [] : [link.lower]),
      ...(link?.kind === "bond" || link?.kind === "team"
        ? links.filter(({ master }) => master === name).map((member) => member.name)
        : []),
    ];
    if (below.length === 0) cables.add(name);
    open.push(...below);
  }
  return [...cables].sort();
}
