import { bridgeOfNic, endsAtHost, known, networkOfNic, nicUplinks, unknown, withVlans } from "@trunkline/migration";
import type { HostBridge, HostNetworking, Known, NicUplink } from "@trunkline/migration";
import type { HostName, VmNic } from "@trunkline/model";
import type { HostLink } from "@trunkline/ports";
import type { NetworkingReading } from "../../network/host-bridges.ts";

/** One VLAN of a NIC on one uplink of its bridge. */
export interface UplinkVlan extends NicUplink {
  /** The VLAN inside the bridge. Absent if the bridge does not assign the NIC to a VLAN. */
  readonly vlan?: number;
}

export interface UplinkPlace {
  readonly name: string;
  readonly uplinks: readonly UplinkVlan[];
  /** Set if the VLANs of the uplinks could not be read. `uplinks` then assumes that they carry all VLANs with tags. */
  readonly whyUnread?: string;
  /** True if the host can send packets in the VM's network through the bridge's own device. */
  readonly hasDevice: boolean;
  readonly hasTable: boolean;
}

export interface TriedNic {
  readonly nic: VmNic;
  readonly here: UplinkPlace | undefined;
  readonly there: UplinkPlace;
}

/** @returns undefined if the network ends at the host or the bridge is missing. Other checks report missing bridges. */
export function placeOf(nic: VmNic, host: HostName, networking: NetworkingReading): Known<UplinkPlace> | undefined {
  const network = networkOfNic(nic, networking);
  if (endsAtHost(nic, networking) === true || network?.forward === "hostdev") return undefined;
  if (nic.kind === "direct") return devicePlace(network?.devices?.[0] ?? nic.device, networking);
  if (nic.kind !== "bridge" && nic.kind !== "network") return undefined;
  const bridge = bridgeOfNic(nic, networking);
  if (bridge === undefined) return undefined;
  const read = nicUplinks(nic, networking);
  const found = read?.known === false ? nicUplinks(nic, { ...networking, bridges: [withAllVlans(bridge)] }) : read;
  if (found?.known !== true) return unknown(`the uplink of ${bridge.name} on ${host} is unknown`);
  const isLinux = bridge.make === "linux";
  return known({
    name: bridge.name,
    uplinks: found.value.flatMap(({ vlan, uplinks }) => uplinks.map((uplink) => ({ ...uplink, vlan }))),
    whyUnread: read?.known === false ? read.why : undefined,
    hasDevice: isLinux && found.value.every(({ vlan }) => vlan === undefined),
    hasTable: isLinux,
  });
}

/** Returns the uplinks through which the bridge forwards the NIC's frames in both directions. */
export const forwardingUplinks = ({ uplinks }: UplinkPlace): readonly UplinkVlan[] =>
  uplinks.filter(({ sends, accepts }) => sends !== undefined && accepts.length > 0);

/** True if the NIC's VM runs and its link is up. */
export const isConnected = ({ port, isLinkDown }: VmNic): boolean => port !== undefined && isLinkDown !== true;

/** A NIC at its bridge or device on one host. */
export interface NicEnd {
  readonly host: HostName;
  readonly nic: VmNic;
  readonly networking: NetworkingReading;
  readonly place: UplinkPlace;
}

/** @returns undefined if the NIC's network ends at the host, or if the host's list of devices lacks the bridge. */
export function endOf(nic: VmNic, host: HostName, networking: HostNetworking | NetworkingReading): NicEnd | undefined {
  if (!("links" in networking)) return undefined;
  const place = placeOf(nic, host, networking);
  if (place?.known !== true || linkOf(networking, place.value.name) === undefined) return undefined;
  return { host, nic, networking, place: place.value };
}

export const linkOf = ({ links }: Pick<NetworkingReading, "links">, name: string | undefined): HostLink | undefined =>
  links.known ? links.value.find((link) => link.name === name) : undefined;

/** True if the NIC's port lets frames with this tag of the guest into the bridge. */
export const admitsTag = ({ nic, place }: NicEnd, tag: number): boolean =>
  place.uplinks.some(({ vlan }) => vlan === undefined || (nic.isTrunk && vlan === tag));

/** Returns the working uplinks that forward the frames which the guest sends with this tag (0: none). */
export function uplinksFor(end: NicEnd, tag: number): readonly UplinkVlan[] {
  return forwardingUplinks(tag === 0 ? end.place : taggedPlace(end, tag)).filter(({ port }) => {
    const link = linkOf(end.networking, port);
    return link?.isUp !== false && link?.isBlocked !== true;
  });
}

function taggedPlace({ host, nic, networking, place }: NicEnd, tag: number): UplinkPlace {
  const tagged = placeOf(withVlans(nic, [tag]), host, networking);
  const ports = bridgeOfNic(nic, networking)?.uplinks;
  const uplinks = (tagged?.known === true ? tagged.value.uplinks : []).map((uplink) => {
    if (uplink.vlan !== undefined) return uplink;
    // A bridge without VLAN filtering passes the tag on, unless a VLAN device takes these frames first.
    const isTaken = ports?.find(({ name }) => name === uplink.port)?.subinterfaces?.includes(tag) === true;
    return { ...uplink, sends: tag, accepts: isTaken ? [] : [tag] };
  });
  return { ...place, uplinks };
}

export const portsOf = (uplinks: readonly UplinkVlan[]): readonly string[] => [
  ...new Set(uplinks.map(({ port }) => port)),
];

export const activeCablesOf = ({ cables }: UplinkVlan): readonly string[] =>
  cables.filter(({ isUp, isStandby }) => isUp && !isStandby).map(({ name }) => name);

const withAllVlans = (bridge: HostBridge): HostBridge => ({
  ...bridge,
  uplinks: bridge.uplinks?.map((uplink) =>
    (uplink.vlans?.kind ?? "unknown") === "unknown" ? { ...uplink, vlans: { kind: "trunk", trunks: "all" } } : uplink,
  ),
});

function devicePlace(name: string | undefined, { devices }: NetworkingReading): Known<UplinkPlace> | undefined {
  const device = devices.known ? devices.value.find((candidate) => candidate.name === name) : undefined;
  if (device === undefined) return undefined;
  const uplink = { port: device.name, cables: [], sends: 0, accepts: [0], outerVlan: device.vlan };
  // A host cannot communicate with its own macvtap devices, so it cannot send ARP probes.
  return known({ name: device.name, uplinks: [uplink], hasDevice: false, hasTable: false });
}
