import { parseInterfaceAddress } from "../address/ip.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Gateway, Nic } from "../fabric.ts";
import { virtualMac } from "./virtual-mac.ts";

/**
 * Returns the gateway that the NIC names, or the only gateway of its segment. Otherwise returns the only gateway of
 * each address family that the NIC uses. A NIC without known addresses may use both families.
 */
export function gatewaysOfNic(
  index: FabricIndex,
  nic: Pick<Nic, "segment" | "gateway" | "addresses">,
): readonly Gateway[] {
  if (nic.gateway !== undefined) {
    const named = index.gateway(nic.gateway);
    return named === undefined ? [] : [named];
  }
  const all = index.gatewaysIn(nic.segment);
  if (all.length < 2) return all;
  const used = new Set(nic.addresses.flatMap((address) => familyOf(address) ?? []));
  return ([4, 6] as const).flatMap((family) => {
    const ofFamily = all.filter(({ address }) => familyOf(address) === family);
    return ofFamily.length === 1 && (used.size === 0 || used.has(family)) ? ofFamily : [];
  });
}

const familyOf = (address: string): 4 | 6 | undefined => parseInterfaceAddress(address)?.version;

const kindNames: Readonly<Record<Gateway["kind"], string>> = {
  hsrp: "HSRP active",
  vrrp: "VRRP active",
  glbp: "GLBP forwarder",
  anycast: "anycast gateway",
  mlag: "gateway",
  central: "central gateway",
  proxy: "gateway",
  static: "gateway",
};

export const gatewayText = (gateway: Gateway | undefined, device: string): string =>
  gateway === undefined ? device : `${kindNames[gateway.kind]} ${device}`;

export function groupText({ kind, group, name }: Gateway): string {
  const isProtocol = kind === "hsrp" || kind === "vrrp" || kind === "glbp";
  return isProtocol && group !== undefined ? `${kind.toUpperCase()} group ${group}` : name;
}

export const macText = (gateway: Gateway): string => virtualMac(gateway) ?? `the virtual MAC of ${gateway.name}`;

export const siteText = (index: FabricIndex, device: string): string => {
  const site = index.siteOf(device);
  return site === undefined ? device : `${device} in ${site}`;
};
