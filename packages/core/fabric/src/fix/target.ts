import type { ConfigChange } from "../config-change.ts";
import type { Device, Fabric, Gateway, Port, Segment } from "../fabric.ts";
import { virtualMac } from "../gateway/virtual-mac.ts";
import type { FabricEnd } from "../ports.ts";

export type Dialect = (fabric: Fabric, change: ConfigChange) => readonly string[];

export const deviceOf = (fabric: Fabric, name: string): Device | undefined =>
  fabric.devices.find((device) => device.name === name);

export const portOf = (fabric: Fabric, end: FabricEnd): Port | undefined =>
  deviceOf(fabric, end.device)?.ports.find((port) => port.name === end.port);

/**
 * Returns the interface that has the VLAN settings: the port's link group, or the port itself. Groups of only one switch
 * of an MLAG pair have the device name as prefix, which the device itself does not use.
 */
export function vlanPortOf(fabric: Fabric, end: FabricEnd): string {
  const { lag: group, lagInterface } = portOf(fabric, end) ?? {};
  if (lagInterface !== undefined) return lagInterface;
  const prefix = `${end.device}:`;
  if (group === undefined) return end.port;
  return group.startsWith(prefix) ? group.slice(prefix.length) : group;
}

export interface GatewayAddress {
  readonly gateway: Gateway;
  readonly segment: string;
  readonly vlan: number;
  readonly address: string;
  /** Prefix length of the subnet that contains the address, or the full address length if there is none. */
  readonly prefixLength: number;
  readonly isIpv6: boolean;
  readonly mac?: string;
  readonly ownAddress?: string;
}

export function gatewayAddressOf(
  fabric: Fabric,
  deviceName: string,
  gatewayName: string,
  address: string,
): GatewayAddress | undefined {
  const gateway = fabric.gateways.find((candidate) => candidate.name === gatewayName);
  const segment = fabric.segments.find((candidate) => candidate.name === gateway?.segment);
  if (gateway === undefined || segment === undefined) return undefined;
  const device = deviceOf(fabric, deviceName);
  const isIpv6 = address.includes(":");
  const subnet = segment.subnets.find((candidate) => candidate.includes(":") === isIpv6);
  const length = Number(subnet?.split("/")[1] ?? (isIpv6 ? 128 : 32));
  const own =
    device?.interfaces?.find((candidate) => candidate.segment === segment.name)?.address ??
    withLength(gateway.members.find((member) => member.device === deviceName)?.address, length);
  const mac = virtualMac(gateway)?.toLowerCase();
  return {
    gateway,
    segment: segment.name,
    vlan: segmentVlan(segment, device?.site),
    address,
    prefixLength: length,
    isIpv6,
    mac,
    ownAddress: own,
  };
}

const withLength = (address: string | undefined, length: number): string | undefined =>
  address === undefined ? undefined : `${address}/${length}`;

const segmentVlan = (segment: Segment, site: string | undefined): number =>
  (site === undefined ? undefined : segment.vlanBySite?.[site]) ?? segment.vlan;

/** HSRP version 1 supports groups up to 255 (RFC 2281, 5.1). */
export function isHsrpVersion2(gateway: Gateway): boolean {
  return gateway.mac?.toLowerCase().startsWith("00:00:0c:9f:f") === true || (gateway.group ?? 0) > 255;
}
