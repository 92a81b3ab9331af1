/**
 * Basic layer-2 model: devices with ports, their VLANs, and ends of links. Port modes follow IEEE 802.1Q and the names
 * in Open vSwitch (ovs-vswitchd.conf.db(5), Port table, `vlan_mode`).
 */
export type PortVlans =
  | { readonly kind: "access"; readonly tag: number }
  | {
      readonly kind: "trunk";
      readonly trunks: readonly number[] | "all";
      readonly native?: number;
      readonly isNativeTagged?: true;
      /**
       * VLANs of `trunks` that are sent without a tag although they are not the native VLAN. On a Linux bridge, "PVID"
       * and "Egress Untagged" are independent flags (bridge(8)).
       */
      readonly untagged?: readonly number[];
    }
  | { readonly kind: "unknown"; readonly why: string };

export interface FabricPort {
  readonly name: string;
  readonly vlans: PortVlans;
  readonly mtu?: number;
}

export interface FabricDevice {
  readonly name: string;
  readonly ports: readonly FabricPort[];
  readonly bridge?: string;
  readonly ovsdb?: string;
}

export interface FabricEnd {
  readonly device: string;
  readonly port: string;
}

export const endName = ({ device, port }: FabricEnd): string => `${device}/${port}`;

export type Carries = "yes" | "no" | "unknown";

export function carries(vlans: PortVlans, vlan: number): Carries {
  switch (vlans.kind) {
    case "access":
      return vlans.tag === vlan ? "yes" : "no";
    case "trunk":
      if (vlans.trunks === "all" || vlans.native === vlan) return "yes";
      return vlans.trunks.includes(vlan) ? "yes" : "no";
    case "unknown":
      return "unknown";
  }
}

/** VLAN of received untagged frames. Undefined if there is none or it is unknown. */
export function pvidOf(vlans: PortVlans): number | undefined {
  return vlans.kind === "access" ? vlans.tag : vlans.kind === "trunk" ? vlans.native : undefined;
}

export const untaggedVlan = (vlans: PortVlans): number | undefined =>
  vlans.kind === "trunk" && vlans.isNativeTagged === true ? undefined : pvidOf(vlans);

/** Converts the settings of a port of a Linux bridge: all its VLANs, those that it sends untagged, and its PVID. */
export function bridgePortVlans(
  members: readonly number[],
  sentUntagged: readonly number[],
  pvid: number | undefined,
): PortVlans {
  const isNativeUntagged = pvid !== undefined && sentUntagged.includes(pvid);
  const untagged = sentUntagged.filter((vlan) => vlan !== pvid);
  return {
    kind: "trunk",
    trunks: members.filter((vlan) => vlan !== pvid || !isNativeUntagged).toSorted((left, right) => left - right),
    ...(pvid !== undefined && { native: pvid }),
    ...(pvid !== undefined && !isNativeUntagged && { isNativeTagged: true }),
    ...(untagged.length > 0 && { untagged }),
  };
}

/** Returns the tag with which the port sends frames of the VLAN: 0 for none. Undefined if the port drops them. */
export function tagSent(vlans: PortVlans, vlan: number): number | undefined {
  if (carries(vlans, vlan) !== "yes") return undefined;
  return untaggedVlan(vlans) === vlan || (vlans.kind === "trunk" && vlans.untagged?.includes(vlan) === true) ? 0 : vlan;
}

/** Returns the tags of incoming frames that the port assigns to the VLAN: 0 for frames without a tag. */
export function tagsAccepted(vlans: PortVlans, vlan: number): readonly number[] {
  const tagged = vlans.kind === "trunk" && carries(vlans, vlan) === "yes" ? [vlan] : [];
  return pvidOf(vlans) === vlan ? [...tagged, 0] : tagged;
}

export function isSamePortVlans(left: PortVlans, right: PortVlans): boolean {
  return canonical(left) === canonical(right);
}

function canonical(vlans: PortVlans): string {
  switch (vlans.kind) {
    case "access":
      return `access ${vlans.tag}`;
    case "trunk": {
      const list = vlans.trunks === "all" ? "all" : [...new Set(vlans.trunks)].sort((a, b) => a - b).join(",");
      return `trunk ${list} native ${vlans.native ?? "none"} ${vlans.isNativeTagged === true} ${vlans.untagged?.join(",") ?? ""}`;
    }
    case "unknown":
      return "unknown";
  }
}
