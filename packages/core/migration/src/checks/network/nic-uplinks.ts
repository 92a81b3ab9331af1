/** Calculates through which ports of a host, and with which tags, the frames of a NIC leave and arrive. */
import { tagsAccepted, tagSent } from "@trunkline/fabric";
import type { Nic } from "@trunkline/fabric";
import type { VmNic } from "@trunkline/model";
import { known, unknown } from "../known.ts";
import type { Known } from "../known.ts";
import { bridgeOfNic, currentVlans, vlansOn } from "./nic-facts.ts";
import type { HostBridge, HostCable, HostNetworking, HostUplink } from "./nic-facts.ts";

export interface NicUplinks {
  readonly bridge: string;
  /** The VLAN inside the bridge. Absent if the bridge does not assign the NIC to a VLAN. */
  readonly vlan?: number;
  readonly uplinks: readonly NicUplink[];
}

/** Tags are those at the bridge's port. 0 means a frame without a tag. */
export interface NicUplink {
  readonly port: string;
  readonly cables: readonly HostCable[];
  /** Undefined: the bridge drops the NIC's frames. */
  readonly sends: number | undefined;
  readonly accepts: readonly number[];
  /** The tag that the port adds below the bridge, because it is a VLAN device. */
  readonly outerVlan?: number;
}

/** @returns one entry for each VLAN of the NIC. Undefined if the host has no bridge for the NIC. */
export function nicUplinks(nic: VmNic, networking: HostNetworking): Known<readonly NicUplinks[]> | undefined {
  const bridge = bridgeOfNic(nic, networking);
  if (bridge === undefined) return undefined;
  const { name, uplinks } = bridge;
  if (uplinks === undefined) return unknown(`the uplinks of ${name} are unknown`);
  const vlans = vlansInside(nic, bridge, networking);
  const unread = uplinks.find((uplink) => (uplink.vlans?.kind ?? "unknown") === "unknown");
  if (vlans.length > 0 && unread !== undefined) return unknown(`the VLANs of ${unread.name} are unknown`);
  if (vlans.length === 0) return known([{ bridge: name, uplinks: uplinks.map((uplink) => uplinkFor(uplink)) }]);
  return known(vlans.map((vlan) => ({ bridge: name, vlan, uplinks: uplinks.map((one) => uplinkFor(one, vlan)) })));
}

/**
 * Returns the NIC's bridge on its current host, once for each of its VLANs. A NIC without tags may have got its VLAN
 * from a hook script, which the VM's definition does not show.
 */
export function attachmentsOf(
  nic: VmNic,
  networking: HostNetworking | undefined,
): readonly NonNullable<Nic["attachment"]>[] {
  const found = networking === undefined ? undefined : bridgeOfNic(nic, networking);
  const bridge = nic.bridge ?? found?.name;
  if (bridge === undefined) return [];
  const byHook = found === undefined ? undefined : vlanByHook(nic, found);
  const vlans = byHook === undefined ? (currentVlans(nic, networking) ?? []) : [byHook];
  return vlans.length === 0 ? [{ bridge }] : vlans.map((vlan) => ({ bridge, vlan }));
}

/** Returns the PVID of the NIC's port if it comes neither from the VM's definition nor from the bridge's default. */
export function vlanByHook({ vlans, port = "" }: VmNic, { nicVlans, defaultVlan }: HostBridge): number | undefined {
  return vlans.length > 0 || nicVlans?.[port] === defaultVlan ? undefined : nicVlans?.[port];
}

function vlansInside(nic: VmNic, { make, defaultVlan }: HostBridge, networking: HostNetworking): readonly number[] {
  if (make === "linux" && defaultVlan === undefined) return [];
  const tags = vlansOn(nic, networking);
  return tags.length > 0 || defaultVlan === undefined ? tags : [defaultVlan];
}

function uplinkFor(uplink: HostUplink, vlan?: number): NicUplink {
  const { name, vlans, subinterfaces = [], cables = [{ name, isUp: true, isStandby: false }] } = uplink;
  const base = { port: name, cables, ...(uplink.vlan !== undefined && { outerVlan: uplink.vlan }) };
  if (vlan === undefined || vlans === undefined) return { ...base, sends: 0, accepts: [0] };
  const accepts = tagsAccepted(vlans, vlan).filter((tag) => !subinterfaces.includes(tag));
  return { ...base, sends: tagSent(vlans, vlan), accepts };
}
