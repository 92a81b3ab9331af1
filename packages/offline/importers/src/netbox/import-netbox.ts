/**
 * Imports objects exported from NetBox's REST API (netboxlabs.com/docs, REST API and data model):
 * dcim/{devices,interfaces,cables,front-ports,rear-ports},
 * ipam/{vlans,vlan-groups,prefixes,ip-addresses,fhrp-groups,fhrp-group-assignments},
 * virtualization/{clusters,virtual-machines,interfaces}, circuits/circuit-terminations and vpn/l2vpn-terminations. Only
 * devices and interfaces are required. NetBox documents the intended state, so ports have the knowledge "config".
 */
import {
  emptyFabric,
  importError,
  isInSubnet,
  networkOf,
  noteList,
  sanitizeFabric,
  sortedFabric,
  withUnread,
} from "@trunkline/fabric";
import type { ImportResult, Link } from "@trunkline/fabric";
import { append } from "@trunkline/model";
import { at, maybeNumber, sourceOf, textOf } from "../source.ts";
import { cablingOf } from "./netbox-cables.ts";
import { deviceTable } from "./netbox-devices.ts";
import type { DeviceTable, NetboxInterface, RoutedLinks } from "./netbox-devices.ts";
import { choiceOf, nameOf, netboxExport } from "./netbox-export.ts";
import type { NetboxExport } from "./netbox-export.ts";
import { gatewaysOf } from "./netbox-gateways.ts";
import { withL2vpns } from "./netbox-l2vpns.ts";
import { clustersOf, endpointsOf } from "./netbox-machines.ts";
import { vlanTable } from "./netbox-segments.ts";
import type { NetboxVlan, VlanTable } from "./netbox-segments.ts";
import { stackGateways, withBackplanes } from "./netbox-stacks.ts";

const optional: readonly (readonly [string, string])[] = [
  ["dcim/cables", "no links are known"],
  ["ipam/vlans", "segments are derived from interfaces, without their sites"],
  ["ipam/prefixes", "segments have no subnets"],
  ["ipam/ip-addresses", "addresses of interfaces and VMs are unknown"],
];

/**
 * @param data parsed JSON by API path.
 * @throws fabric.import with the path of an invalid value.
 */
export function importNetbox(data: unknown): ImportResult {
  const notes = noteList();
  const netbox = netboxExport(sourceOf(data), notes);
  for (const path of ["dcim/devices", "dcim/interfaces"])
    if (!netbox.has(path))
      throw importError(
        path,
        "is missing",
        "Save the API responses under their paths; trunkline help fabric-import lists them.",
      );
  for (const [path, consequence] of optional)
    if (!netbox.has(path)) notes.add(path, `is missing in the export: ${consequence}`);
  const addresses = addressTable(netbox);
  const vlans = vlanTable(netbox, notes);
  const devices = deviceTable(netbox, vlans, addresses, notes);
  const { links, unknown } = cablingOf(netbox, devices, notes);
  const routed = routedLinksOf(links, devices, vlans);
  const { gateways, leftOut } = gatewaysOf(netbox, devices, vlans, addresses, notes);
  const described = devices
    .devices(routed, unknown)
    .map((device) => withUnread(device, leftOut.get(device.name) ?? []));
  const tunnelled = withL2vpns(described, netbox, devices, vlans, notes);
  const cabled = withBackplanes(tunnelled, links, devices.chassisOf, notes);
  const endpoints = endpointsOf(netbox, devices, vlans, addresses, notes);
  const segments = vlans.segments();
  const sites = new Set([...devices.sites, ...segments.flatMap((segment) => segment.sites ?? [])]);
  const fabric = {
    ...emptyFabric,
    sites: [...sites].map((name) => ({ name })),
    segments,
    ...cabled,
    gateways: [...gateways, ...stackGateways(described, gateways, segments, devices.chassisOf)],
    endpoints,
    clusters: clustersOf(netbox, devices),
  };
  return { fabric: sortedFabric(sanitizeFabric(fabric, notes)), notes: notes.sorted() };
}

function addressTable(netbox: NetboxExport): ReadonlyMap<string, readonly string[]> {
  const table = new Map<string, string[]>();
  for (const address of netbox.list("ipam/ip-addresses")) {
    const type = choiceOf(at(address, "assigned_object_type"));
    const id = maybeNumber(at(address, "assigned_object_id"));
    if (type === undefined || id === undefined) continue;
    append(table, `${type}:${id}`, textOf(at(address, "address")));
  }
  return table;
}

/**
 * Assigns VLANs to routed interfaces without a matching prefix. NetBox has no VLAN for a link between two routers: if
 * both ends have an address in the same subnet, the link becomes a separate segment. A router behind a switch port is
 * in the port's untagged VLAN.
 */
function routedLinksOf(links: readonly Link[], devices: DeviceTable, vlans: VlanTable): RoutedLinks {
  const found = new Map<number, NetboxVlan>();
  for (const { a, b } of links) {
    const [near, far] = [devices.interfacesAt(a), devices.interfacesAt(b)];
    for (const one of near.filter(isOpen))
      for (const other of far.filter(isOpen)) {
        const subnet = sharedSubnet(one, other);
        if (subnet === undefined || found.has(one.id) || found.has(other.id)) continue;
        const vrf = nameOf(at(one.source, "vrf")) ?? nameOf(at(other.source, "vrf"));
        const vlan = vlans.ofRoutedLink([a.device, b.device].toSorted().join("-"), subnet, vrf);
        if (vlan === undefined) continue;
        found.set(one.id, vlan);
        found.set(other.id, vlan);
      }
    for (const [[own], [other]] of [
      [near, far],
      [far, near],
    ] as const) {
      const isSwitched = other !== undefined && choiceOf(at(other.source, "mode")) !== undefined;
      const untagged = isSwitched ? vlans.of(at(other.source, "untagged_vlan")) : undefined;
      if (own !== undefined && isOpen(own) && !found.has(own.id) && untagged !== undefined) found.set(own.id, untagged);
    }
  }
  return found;
}

const isOpen = ({ vlan, addresses, source }: NetboxInterface): boolean =>
  vlan === undefined && addresses.length > 0 && choiceOf(at(source, "mode")) === undefined;

function sharedSubnet(one: NetboxInterface, other: NetboxInterface): string | undefined {
  const subnets = one.addresses.flatMap((address) => networkOf(address) ?? []);
  return subnets.find((subnet) => other.addresses.some((address) => isInSubnet(address, subnet)));
}
