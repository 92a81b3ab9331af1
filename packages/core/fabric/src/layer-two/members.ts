/** Members of a segment by device. Access ports and observed addresses count even if the attached device is unknown. */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";

export interface SegmentMembers {
  readonly endpoints: ReadonlyMap<string, number>;
  /** Gateway members, routers, VXLAN tunnel endpoints and hosts with a migration interface in the segment. */
  readonly infrastructure: ReadonlySet<string>;
  readonly plugged: ReadonlySet<string>;
  /** Hosts of clusters with a VM in the segment: the VM may move to any of them. */
  readonly byPolicy: ReadonlySet<string>;
}

const tables = memoTable<ReadonlyMap<string, SegmentMembers>>("members of segments");

const nobody: SegmentMembers = {
  endpoints: new Map(),
  infrastructure: new Set(),
  plugged: new Set(),
  byPolicy: new Set(),
};

export function segmentMembers(index: FabricIndex, segment: string): SegmentMembers {
  return index.remember(tables, "", () => findMembers(index)).get(segment) ?? nobody;
}

export function memberDevices(index: FabricIndex, segment: string): ReadonlySet<string> {
  const { endpoints, infrastructure, plugged } = segmentMembers(index, segment);
  return new Set([...endpoints.keys(), ...infrastructure, ...plugged]);
}

const unnamed = memoTable<ReadonlySet<number>>("VLANs in use without a segment");

/**
 * VLANs that an access port or a host uses, such as those of management and storage, but that no segment describes.
 * No path is calculated for them, so every trunk may be on one.
 */
export function vlansWithoutSegment(index: FabricIndex): ReadonlySet<number> {
  return index.remember(unnamed, "", () => {
    const vlans = index.fabric.devices.flatMap(({ name, ports, networks = [] }) =>
      [
        ...ports.flatMap(({ vlans: own }) => (own.kind === "access" ? own.tag : [])),
        ...networks.map(({ vlan }) => vlan),
      ].filter((vlan) => index.segmentsOfVlan(vlan, name).length === 0),
    );
    return new Set(vlans);
  });
}

interface Collected {
  readonly endpoints: Map<string, number>;
  readonly infrastructure: Set<string>;
  readonly plugged: Set<string>;
  readonly byPolicy: Set<string>;
}

function findMembers(index: FabricIndex): ReadonlyMap<string, SegmentMembers> {
  const { fabric } = index;
  const table = new Map<string, Collected>(
    fabric.segments.map(({ name }) => [
      name,
      { endpoints: new Map(), infrastructure: new Set(), plugged: new Set(), byPolicy: new Set() },
    ]),
  );
  for (const { device, nics } of fabric.endpoints)
    for (const segment of new Set(nics.map((nic) => nic.segment))) {
      const endpoints = table.get(segment)?.endpoints;
      endpoints?.set(device, (endpoints.get(device) ?? 0) + 1);
    }
  for (const { segment, members } of fabric.gateways)
    for (const { device } of members) table.get(segment)?.infrastructure.add(device);
  for (const device of fabric.devices) {
    for (const { segment } of device.interfaces ?? []) table.get(segment)?.infrastructure.add(device.name);
    if (device.migration !== undefined) table.get(device.migration.segment)?.infrastructure.add(device.name);
    if (device.vtep !== undefined)
      for (const { name, vni } of fabric.segments)
        if (vni !== undefined) table.get(name)?.infrastructure.add(device.name);
    for (const { vlans } of device.ports)
      if (vlans.kind === "access")
        for (const { name } of index.segmentsOfVlan(vlans.tag, device.name)) table.get(name)?.plugged.add(device.name);
    // Addresses that a switch has learned over a link belong to members elsewhere.
    const linked = new Set(device.kind === "host" ? [] : index.linksOf(device.name).map(({ near }) => near.port));
    for (const { name: port, vlansInUse = [] } of device.ports)
      for (const vlan of linked.has(port) ? [] : vlansInUse)
        for (const { name } of index.segmentsOfVlan(vlan, device.name)) table.get(name)?.plugged.add(device.name);
  }
  for (const { hosts } of fabric.clusters) {
    const segments = new Set(
      hosts.flatMap((host) =>
        index.endpointsAt(host).flatMap(({ kind, nics }) => (kind === "vm" ? nics.map(({ segment }) => segment) : [])),
      ),
    );
    for (const segment of segments) for (const host of hosts) table.get(segment)?.byPolicy.add(host);
  }
  return table;
}
