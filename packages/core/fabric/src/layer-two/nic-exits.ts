/**
 * Calculates through which ports of a host the frames of one NIC leave, with which tag, and whether the switch port at
 * the other end keeps them in the NIC's VLAN. Both directions must work. A tag of 0 means an untagged frame.
 */
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import { networkVlan } from "../fabric.ts";
import type { Device, Nic, ObservedBridge, Port } from "../fabric.ts";
import { carries, pvidOf, tagsAccepted, tagSent } from "../ports.ts";
import { bridgeTable } from "./bridges.ts";
import { assignedUplinks, isLinkUsable } from "./host-networks.ts";
import type { Uplink } from "./host-networks.ts";
import { acceptedAt } from "./passage.ts";

export interface NicPlace extends Pick<Nic, "network" | "attachment"> {
  /** A tag that the guest sets itself. A bridge without VLAN filtering passes it on. */
  readonly guestTag?: number;
}

export interface NicExit extends Uplink {
  readonly link: LinkView | undefined;
  /** The NIC's VLAN in the port's own list. Undefined if the port's list does not decide the tag. */
  readonly ownVlan: number | undefined;
  /** Undefined: the host drops the NIC's frames. */
  readonly sends: number | undefined;
  readonly accepts: readonly number[];
}

export interface NicExits {
  /** Name of the NIC's bridge or network. Undefined if the description does not assign ports to it. */
  readonly network: string | undefined;
  /** True for a Linux bridge, which floods to all its ports: one working port or bond is enough. */
  readonly isFlooding: boolean;
  /** The uplinks that are not down. If no active one is left, the standby uplinks count as active. */
  readonly exits: readonly NicExit[];
  readonly down: readonly Port[];
}

/**
 * @param vlan the number of the NIC's segment at the host. Undefined if it is not known.
 * @returns undefined if the host forwards frames itself, or if its reading does not contain the NIC's bridge.
 */
export function nicExits(
  index: FabricIndex,
  host: string,
  place: NicPlace,
  vlan: number | undefined,
): NicExits | undefined {
  const device = index.device(host);
  if (device?.kind !== "host" || device.vtep !== undefined) return undefined;
  if (bridgeTable(index).bridgeOf(host)?.isForwarding === true) return undefined;
  const nic = afterArrival(device, place);
  const bridge = bridgeFor(device, nic);
  if (bridge === undefined && nic.attachment !== undefined && device.bridges !== undefined) return undefined;
  const network = bridge ?? networkFor(device, nic, vlan);
  const assigned = network === undefined ? undefined : assignedUplinks(device, network);
  const links = new Map(index.linksOf(host).map((view) => [view.near.port, view]));
  const inner =
    bridge === undefined ? vlan : nic.attachment === undefined ? vlan : (nic.attachment.vlan ?? bridge.defaultVlan);
  const isUnassigned = ({ name, bridge: own, vlans }: Port): boolean =>
    links.has(name) &&
    (network?.bridge === undefined || own === undefined) &&
    (network?.vlan === networkVlan.untagged || (vlan !== undefined && carries(vlans, vlan) !== "no"));
  const uplinks = (assigned ?? device.ports.filter(isUnassigned).map((port) => ({ port, isStandby: false }))).toSorted(
    (left, right) => (left.port.name < right.port.name ? -1 : 1),
  );
  const isUp = ({ port }: Uplink): boolean => {
    const link = links.get(port.name);
    return port.isEnabled !== false && (link === undefined || isLinkUsable(link));
  };
  const hasActive = uplinks.some((uplink) => isUp(uplink) && !uplink.isStandby);
  return {
    network: assigned === undefined ? undefined : network?.name,
    isFlooding: bridge !== undefined,
    exits: uplinks.filter(isUp).map(({ port, isStandby }) => ({
      port,
      isStandby: isStandby && hasActive,
      link: links.get(port.name),
      ...(nic.guestTag !== undefined && network?.vlan === networkVlan.untagged
        ? tagsAt(port, { ...network, vlan: networkVlan.all }, nic.guestTag)
        : tagsAt(port, network, nic.guestTag ?? inner)),
    })),
    down: uplinks.filter((uplink) => !isUp(uplink)).map(({ port }) => port),
  };
}

function afterArrival({ bridges = [] }: Device, nic: NicPlace): NicPlace {
  const own = nic.network ?? nic.attachment?.bridge;
  for (const { name, arrivals } of bridges) {
    const found = arrivals?.find(({ network, tag }) => network === own && tag === nic.attachment?.vlan);
    if (found !== undefined) return { guestTag: nic.guestTag, attachment: { bridge: name, vlan: found.vlan } };
  }
  return nic;
}

/** libvirt looks a network up again on each host, where it may lead to another bridge. */
function bridgeFor({ bridges = [] }: Device, { network, attachment }: NicPlace): ObservedBridge | undefined {
  const labelled = network === undefined ? undefined : bridges.find(({ labels }) => labels?.includes(network) === true);
  return labelled ?? bridges.find(({ name }) => name === attachment?.bridge);
}

function networkFor({ networks = [] }: Device, nic: NicPlace, vlan: number | undefined): ObservedBridge | undefined {
  if (nic.network !== undefined) return networks.find(({ name }) => name === nic.network);
  const [only, ...others] = networks.filter((network) => network.vlan === vlan);
  return others.length === 0 ? only : undefined;
}

function tagsAt(
  { vlans, bridge, subinterfaces = [] }: Port,
  network: ObservedBridge | undefined,
  inner: number | undefined,
): Pick<NicExit, "ownVlan" | "sends" | "accepts"> {
  if (network?.vlan === networkVlan.untagged) return { ownVlan: undefined, sends: 0, accepts: [0] };
  const ownVlan = network === undefined || network.vlan === networkVlan.all ? inner : network.vlan;
  if (ownVlan === networkVlan.untagged) return { ownVlan: undefined, sends: 0, accepts: [0] };
  if (ownVlan === undefined) return { ownVlan, sends: undefined, accepts: [] };
  const isSubinterface = subinterfaces.includes(ownVlan) && (bridge === undefined || network?.bridge !== bridge);
  if (isSubinterface) return { ownVlan: undefined, sends: ownVlan, accepts: [ownVlan] };
  const accepts = tagsAccepted(vlans, ownVlan).filter((tag) => !subinterfaces.includes(tag));
  return { ownVlan, sends: tagSent(vlans, ownVlan), accepts };
}

/** Returns the switch port at the other end of the uplink, unless its VLANs are unknown. */
export function switchPortOf({ link }: NicExit): Port | undefined {
  return link?.farPort?.vlans.kind === "unknown" ? undefined : link?.farPort;
}

export const isOwnEndUnread = ({ ownVlan, port }: NicExit): boolean =>
  ownVlan !== undefined && port.vlans.kind === "unknown";

/** A gap at one end is enough. Assumed VLANs, such as the last reading of a silent device, keep a gap but prove no passage. */
export function exitPasses(index: FabricIndex, exit: NicExit, vlan: number): "yes" | "no" | "unknown" {
  const { port, link, sends, accepts } = exit;
  const far = switchPortOf(exit);
  if (isOwnEndUnread(exit)) return far !== undefined && carries(far.vlans, vlan) === "no" ? "no" : "unknown";
  if (sends === undefined || accepts.length === 0) return "no";
  if (far === undefined || link === undefined) return "unknown";
  const isSent = acceptedAt(index, link.far.device, far, vlan).includes(sends);
  if (!isSent || !accepts.some((tag) => tag === tagSent(far.vlans, vlan))) return "no";
  return far.knowledge === "assumed" || (exit.ownVlan !== undefined && port.knowledge === "assumed")
    ? "unknown"
    : "yes";
}

/**
 * Returns the VLAN that the NIC is in on the switches: the tag of its frames, or the native VLAN of the switch port if
 * they have none. If neither is known, the NIC's own tag counts.
 */
export function vlanOnSwitches(index: FabricIndex, host: string, nic: NicPlace): number | undefined {
  const exits = nicExits(index, host, nic, undefined)?.exits.filter(({ isStandby }) => !isStandby) ?? [];
  const found = exits.flatMap((exit) => {
    const far = switchPortOf(exit);
    return (exit.sends === 0 ? far && pvidOf(far.vlans) : exit.sends) ?? [];
  });
  const own = nic.attachment?.vlan;
  return own !== undefined && found.includes(own) ? own : (found[0] ?? own);
}
