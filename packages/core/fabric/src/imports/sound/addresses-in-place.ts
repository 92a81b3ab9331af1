/**
 * Ensures that addresses are in a subnet of their segment. A missing subnet is added if an interface address shows it.
 * Other addresses without a matching subnet are removed with a note. Gateways keep only unique members and valid
 * settings. Their mistakes stay for the findings: a virtual address outside the subnets, or one address on two members.
 */
import { parseAddress } from "../../address/ip.ts";
import type { Device, Endpoint, Fabric, Gateway, GatewayMember } from "../../fabric.ts";
import { bareAddress, isInSubnet, isSameAddress, networkOf } from "../addresses.ts";
import type { NoteList } from "../import-result.ts";
import { withUnread } from "./unread.ts";

/** See document/check/gateways.ts for the sources. */
const groups: Readonly<Partial<Record<Gateway["kind"], { readonly min: number; readonly max: number }>>> = {
  hsrp: { min: 0, max: 4095 },
  vrrp: { min: 1, max: 255 },
  glbp: { min: 0, max: 1023 },
  mlag: { min: 0, max: 4095 },
};
const priorityMax = 255;
const timeMaxMs = 3_600_000;

export function withAddressesInPlace(fabric: Fabric, notes: NoteList): Fabric {
  const subnets = new Map<string, string[]>(fabric.segments.map(({ name, subnets: own }) => [name, [...own]] as const));
  const devices = fabric.devices.map((device) => placed(device));
  const byName = new Map(devices.map((device) => [device.name, device] as const));
  const belongs = (address: string, segment: string): boolean => {
    const own = subnets.get(segment) ?? [];
    const isLinkLocal = address.toLowerCase().startsWith("fe80:");
    return (
      parseAddress(bareAddress(address)) !== undefined &&
      (own.length === 0 || isLinkLocal || own.some((subnet) => isInSubnet(address, subnet)))
    );
  };
  const gateways = fabric.gateways.flatMap((gateway) => gatewayInPlace(gateway) ?? []);
  const names = new Set(gateways.map(({ name }) => name));
  return {
    ...fabric,
    segments: fabric.segments.map((segment) => ({ ...segment, subnets: (subnets.get(segment.name) ?? []).toSorted() })),
    devices,
    gateways,
    endpoints: fabric.endpoints.map((endpoint) => endpointInPlace(endpoint)),
  };

  function placed(device: Device): Device {
    const interfaces = device.interfaces?.filter(({ segment, address }) => {
      const own = subnets.get(segment) ?? [];
      const network = networkOf(address);
      if (network === undefined) {
        notes.add(device.name, `has ${address} in ${segment}, which is not an address with a prefix length; left out`);
        return false;
      }
      if (own.length === 0 || own.some((subnet) => isInSubnet(address, subnet))) return true;
      const vrf = fabric.segments.find(({ name }) => name === segment)?.vrf;
      const rival = fabric.segments.find(
        (other) =>
          other.vrf === vrf &&
          (subnets.get(other.name) ?? []).some((subnet) => isInSubnet(address, subnet) || isInSubnet(subnet, network)),
      );
      if (rival === undefined) own.push(network);
      else notes.add(device.name, `has ${address} in ${segment}, but the subnet belongs to ${rival.name}; left out`);
      return rival === undefined;
    });
    if (interfaces === undefined || interfaces.length === device.interfaces?.length) return device;
    const { interfaces: all = [], ...rest } = device;
    const missing = all.filter((one) => !interfaces.includes(one)).map(({ address }) => address);
    return withUnread(interfaces.length === 0 ? rest : { ...rest, interfaces }, device.kind === "host" ? [] : missing);
  }

  function gatewayInPlace(gateway: Gateway): Gateway | undefined {
    const { name, kind } = gateway;
    if (parseAddress(bareAddress(gateway.address)) === undefined) {
      notes.add(`gateway ${name}`, `has ${gateway.address}, which is not an address; left out`);
      return undefined;
    }
    const members = membersInPlace(gateway);
    if (members.length === 0) {
      notes.add(`gateway ${name}`, "has no known member; left out");
      return undefined;
    }
    const { group, helloMs, holdMs, intendedActive, ...rest } = gateway;
    const bounds = groups[kind];
    const isGroup = group !== undefined && bounds !== undefined && group >= bounds.min && group <= bounds.max;
    const isTime = (ms: number | undefined): ms is number =>
      ms !== undefined && Number.isInteger(ms) && ms <= timeMaxMs;
    return {
      ...rest,
      members,
      ...(isGroup ? { group } : {}),
      ...(isTime(helloMs) ? { helloMs } : {}),
      ...(isTime(holdMs) ? { holdMs } : {}),
      ...(members.some(({ device }) => device === intendedActive) && intendedActive !== undefined
        ? { intendedActive }
        : {}),
    };
  }

  function membersInPlace({ name, segment, kind, members }: Gateway): readonly GatewayMember[] {
    const known = new Map<string, GatewayMember>();
    for (const member of members) {
      if (known.has(member.device) || (kind === "static" && known.size > 0)) {
        notes.add(
          `gateway ${name}`,
          `has ${member.device} ${known.has(member.device) ? "twice" : "besides its only router"}; left out`,
        );
        continue;
      }
      const { address, priority, ...rest } = member;
      const own = ((address === undefined ? undefined : byName.get(member.device))?.interfaces ?? []).filter(
        (one) => one.segment === segment,
      );
      const isOwn = own.length === 0 || own.some((one) => address !== undefined && isSameAddress(one.address, address));
      const isFit = address !== undefined && isOwn && belongs(address, segment);
      if (address !== undefined && !isFit)
        notes.add(
          `gateway ${name}`,
          `has ${member.device} with ${address}, which is not its address in ${segment}; left out`,
        );
      const isPriority =
        priority !== undefined && Number.isInteger(priority) && priority >= 0 && priority <= priorityMax;
      known.set(member.device, { ...rest, ...(isFit ? { address } : {}), ...(isPriority ? { priority } : {}) });
    }
    return [...known.values()];
  }

  function endpointInPlace(endpoint: Endpoint): Endpoint {
    return {
      ...endpoint,
      nics: endpoint.nics.map((nic) => {
        const { gateway, ...rest } = nic;
        const addresses = nic.addresses.filter((address) => {
          const isFit = belongs(address, nic.segment);
          if (!isFit)
            notes.add(`endpoint ${endpoint.name}`, `has ${address}, which is in no subnet of ${nic.segment}; left out`);
          return isFit;
        });
        return { ...rest, addresses, ...(gateway !== undefined && names.has(gateway) ? { gateway } : {}) };
      }),
    };
  }
}
