/**
 * Converts NetBox's devices and interfaces. Patch panels and management interfaces are omitted. NetBox has an 802.1Q
 * mode only for switch ports. A routed port carries the VLANs of its addresses untagged, and those of its subinterfaces
 * tagged. Other ports without a mode have unknown VLANs.
 */
import { isVlan } from "@trunkline/fabric";
import type {
  Device,
  DeviceInterface,
  DeviceKind,
  FabricEnd,
  NoteList,
  Platform,
  Port,
  PortVlans,
} from "@trunkline/fabric";
import { at, isAbsent, itemsOf, maybeFlag, maybeNumber, maybeText, numberOf, textOf } from "../source.ts";
import type { Source } from "../source.ts";
import { byId, choiceOf, idOf, macOf, nameOf } from "./netbox-export.ts";
import type { NetboxExport } from "./netbox-export.ts";
import type { NetboxVlan, VlanTable } from "./netbox-segments.ts";

export type RoutedLinks = ReadonlyMap<number, NetboxVlan>;

export interface DeviceTable {
  readonly devices: (routed: RoutedLinks, cables: ReadonlySet<number>) => readonly Device[];
  readonly sites: readonly string[];
  readonly nameOf: (id: number) => string | undefined;
  /** Returns undefined for interfaces of devices that were not imported. */
  readonly interfaceAt: (id: number) => NetboxInterface | undefined;
  /** Routed interfaces of a port: the port or its link group first, then subinterfaces. Empty for hosts. */
  readonly interfacesAt: (port: FabricEnd) => readonly NetboxInterface[];
  readonly chassisOf: (device: string) => string | undefined;
  readonly hostsOf: (cluster: number) => readonly string[];
}

export interface NetboxInterface {
  readonly id: number;
  readonly source: Source;
  readonly device: string;
  readonly name: string;
  readonly isPort: boolean;
  readonly rateBps: number | undefined;
  readonly addresses: readonly string[];
  readonly vlan: NetboxVlan | undefined;
}

const virtualTypes: ReadonlySet<string> = new Set(["virtual", "bridge", "lag"]);
const absentStates: ReadonlySet<string> = new Set(["planned", "inventory"]);

const roles: readonly { readonly pattern: RegExp; readonly kind: DeviceKind }[] = [
  { pattern: /fire-?wall|\bfw\b/, kind: "firewall" },
  { pattern: /load-?balancer|\blb\b|\badc\b/, kind: "load-balancer" },
  { pattern: /switch|leaf|spine|\btor\b|aggregation|distribution|access|\bcore\b/, kind: "switch" },
  { pattern: /router|\bedge\b|\bgateway\b/, kind: "router" },
  { pattern: /server|host|hypervisor|compute|\bnode\b/, kind: "host" },
];

const platforms: readonly { readonly pattern: RegExp; readonly platform: Platform }[] = [
  { pattern: /\beos\b/, platform: "eos" },
  { pattern: /nx-?os/, platform: "nx-os" },
  { pattern: /\bios(?:-xe)?\b/, platform: "ios" },
  { pattern: /junos/, platform: "junos" },
  { pattern: /open-?v-?switch|\bovs\b/, platform: "open-vswitch" },
];

export function deviceTable(
  netbox: NetboxExport,
  vlans: VlanTable,
  addresses: ReadonlyMap<string, readonly string[]>,
  notes: NoteList,
): DeviceTable {
  const interfaces = netbox.list("dcim/interfaces");
  const interfacesById = byId(interfaces);
  const byDevice = Map.groupBy(interfaces, (port) => idOf(at(port, "device")));
  const all = netbox.list("dcim/devices").filter((device) => byDevice.has(numberOf(at(device, "id"))));
  const isLeftOut = (device: Source): boolean => absentStates.has(choiceOf(at(device, "status")) ?? "");
  const present = all.filter((device) => !isLeftOut(device));
  for (const device of all.filter(isLeftOut))
    notes.add(device.path, `has the status ${choiceOf(at(device, "status")) ?? ""}; left out`);
  const withMachines = new Set(
    netbox.list("virtualization/virtual-machines").flatMap((vm) => idOf(at(vm, "device")) ?? []),
  );
  const names = uniqueNames(present);
  const kinds = new Map(present.map((device) => [numberOf(at(device, "id")), kindOf(device)] as const));
  const chassis = chassisNames(present, names);
  const missingAddresses = [
    ...(netbox.isComplete("ipam/ip-addresses") ? [] : ["addresses that are missing in the export"]),
    ...(netbox.isComplete("ipam/fhrp-groups") ? [] : ["gateways that are missing in the export"]),
  ];
  const read = new Map<number, NetboxInterface>();
  for (const device of present)
    for (const port of byDevice.get(numberOf(at(device, "id"))) ?? []) {
      const name = names.get(numberOf(at(device, "id"))) ?? "";
      read.set(numberOf(at(port, "id")), readInterface(port, device, name));
    }
  const children = Map.groupBy(
    [...read.values()].filter(({ source }) => virtualTypes.has(choiceOf(at(source, "type")) ?? "")),
    ({ source, device, name }) => idOf(at(source, "parent")) ?? `${device}\u0000${name.replace(/\.\d+$/, "")}`,
  );
  const byEnd = new Map([...read.values()].map((port) => [`${port.device}\u0000${port.name}`, port] as const));
  const sites = [...new Set(present.flatMap((device) => nameOf(at(device, "site")) ?? []))];
  return {
    devices: (routed, cables) => present.map((device) => deviceOf(device, routed, cables)),
    interfacesAt: ({ device, port }) => {
      const found = byEnd.get(`${device}\u0000${port}`);
      return found === undefined ? [] : routedAt(found);
    },
    chassisOf: (device) => chassis.get(device),
    sites,
    nameOf: (id) => names.get(id),
    interfaceAt: (id) => read.get(id),
    hostsOf: (cluster) =>
      present
        .filter((device) => idOf(at(device, "cluster")) === cluster)
        .flatMap((device) => names.get(numberOf(at(device, "id"))) ?? []),
  };

  function deviceOf(device: Source, routed: RoutedLinks, cables: ReadonlySet<number>): Device {
    const id = numberOf(at(device, "id"));
    const own = (byDevice.get(id) ?? []).flatMap((port) => read.get(numberOf(at(port, "id"))) ?? []);
    const name = names.get(id) ?? "";
    const kind = kinds.get(id) ?? "switch";
    const site = nameOf(at(device, "site"));
    const platform = platformOf(device);
    const mlag = chassis.get(name);
    const interfaces = own.flatMap((port) => interfacesOf(port, routed));
    const unread = kind === "host" ? [] : [...missingAddresses, ...own.flatMap((port) => unplacedOf(port, routed))];
    return {
      name,
      kind,
      site,
      ports: [
        ...own.filter(({ isPort }) => isPort).map((port) => portOf(port, kind, routed, cables)),
        ...(kind === "host" ? [] : own.filter(isTunnel).map(({ name: tunnel }) => ({ name: tunnel, ...tunnelEnd }))),
      ],
      mlag,
      ...(interfaces.length === 0 ? {} : { interfaces }),
      ...(unread.length === 0 ? {} : { unread: unread.join(", ") }),
      platform,
    };
  }

  /** A device that runs VMs or belongs to a cluster is a host, regardless of its role. */
  function kindOf(device: Source): DeviceKind {
    const id = numberOf(at(device, "id"));
    if (idOf(at(device, "cluster")) !== undefined || withMachines.has(id)) return "host";
    const role = isAbsent(at(device, "role")) ? at(device, "device_role") : at(device, "role");
    const words = `${maybeText(at(role, "slug")) ?? ""} ${nameOf(role) ?? ""}`.toLowerCase();
    const known = roles.find(({ pattern }) => pattern.test(words));
    if (known === undefined) {
      const what = words.trim() === "" ? "no role" : `a role that does not identify its kind (${words.trim()})`;
      notes.add(device.path, `${names.get(id) ?? ""} has ${what}; imported as a switch`);
    }
    return known?.kind ?? "switch";
  }

  function portOf(
    { id, source: port, name }: NetboxInterface,
    kind: DeviceKind,
    routed: RoutedLinks,
    cables: ReadonlySet<number>,
  ): Port {
    const group = groupOf(port);
    const mtu = maybeNumber(at(port, "mtu")) ?? (group === undefined ? undefined : maybeNumber(at(group, "mtu")));
    const isEnabled = maybeFlag(at(port, "enabled"));
    const switched = choiceOf(at(port, "mode")) === undefined && group !== undefined ? group : port;
    const routedVlans =
      choiceOf(at(switched, "mode")) === undefined && kind !== "host" ? routedBy(id, routed) : undefined;
    return {
      name,
      vlans: routedVlans ?? vlansOf(switched),
      mtu,
      ...(isEnabled === false ? { isEnabled: false } : {}),
      ...(group === undefined ? {} : { lag: textOf(at(group, "name")) }),
      ...(routedVlans === undefined ? {} : { isRouted: true, knowledge: "assumed" }),
      ...(cables.has(id) ? { hasUnknownCable: true } : {}),
    };
  }

  /** @returns undefined if the VLAN of the port or a subinterface is unknown. */
  function routedBy(id: number, routed: RoutedLinks): PortVlans | undefined {
    const port = read.get(id);
    const [own, ...subinterfaces] = port === undefined ? [] : routedAt(port);
    const native = own === undefined ? undefined : vlanAt(own, routed)?.vlan;
    const tagged = subinterfaces.map((one) => vlanAt(one, routed)?.vlan ?? unitOf(one.name));
    if (tagged.includes(undefined)) return undefined;
    const trunks = [...new Set(tagged.flatMap((vlan) => vlan ?? []))].toSorted((a, b) => a - b);
    if (trunks.length > 0) return { kind: "trunk", trunks, native };
    return native === undefined ? undefined : { kind: "access", tag: native };
  }

  function routedAt(port: NetboxInterface): readonly NetboxInterface[] {
    const group = idOf(at(port.source, "lag"));
    const carrier = (group === undefined ? undefined : read.get(group)) ?? port;
    return [
      carrier,
      ...(children.get(carrier.id) ?? []),
      ...(children.get(`${carrier.device}\u0000${carrier.name}`) ?? []),
    ].filter((one, index) => index === 0 || one !== carrier);
  }

  function groupOf(port: Source): Source | undefined {
    const reference = at(port, "lag");
    const id = idOf(reference);
    if (id === undefined) return undefined;
    const group = interfacesById.get(id);
    if (group === undefined)
      notes.add(reference.path, "is a link aggregation group that is missing in dcim/interfaces");
    return group;
  }

  function vlansOf(port: Source): PortVlans {
    const mode = choiceOf(at(port, "mode"));
    const policy = nameOf(at(port, "vlan_translation_policy"));
    const native = vlans.of(at(port, "untagged_vlan"))?.vlan;
    if (policy !== undefined) return unknown(port, `uses VLAN translation policy ${policy}, which is not imported`);
    if (mode === undefined) return { kind: "unknown", why: "it has no 802.1Q mode in NetBox" };
    if (mode === "access")
      return native === undefined ? unknown(port, "an access port without a VLAN") : { kind: "access", tag: native };
    const tail = native === undefined ? {} : { native };
    if (mode === "tagged-all") return { kind: "trunk", trunks: "all", ...tail };
    if (mode !== "tagged") return unknown(port, `unknown 802.1Q mode ${mode}`);
    const trunks = itemsOf(at(port, "tagged_vlans")).flatMap((vlan) => vlans.of(vlan)?.vlan ?? []);
    return { kind: "trunk", trunks: [...new Set(trunks)].toSorted((a, b) => a - b), ...tail };
  }

  function unknown(port: Source, why: string): PortVlans {
    notes.add(port.path, why);
    return { kind: "unknown", why };
  }

  function interfacesOf(port: NetboxInterface, routed: RoutedLinks): readonly DeviceInterface[] {
    const segment = vlanAt(port, routed)?.segment;
    if (segment === undefined || isManagement(port.source)) return [];
    const mac = macOf(port.source);
    return port.addresses.map((address) => ({ segment, address, mac }));
  }

  function unplacedOf(port: NetboxInterface, routed: RoutedLinks): readonly string[] {
    const isLoopback = /^lo(?:opback)?[\d.]*$/i.test(port.name);
    if (port.addresses.length === 0 || vlanAt(port, routed) !== undefined || isManagement(port.source) || isLoopback)
      return [];
    notes.add(port.source.path, `has ${port.addresses.join(", ")}, but NetBox has no VLAN for it; left out`);
    return [`${port.name} with ${port.addresses.join(", ")}`];
  }

  function readInterface(port: Source, device: Source, name: string): NetboxInterface {
    const id = numberOf(at(port, "id"));
    const own = addresses.get(`dcim.interface:${id}`) ?? [];
    return {
      id,
      source: port,
      device: name,
      name: textOf(at(port, "name")),
      isPort: isPort(port),
      rateBps: rateOf(port),
      addresses: own,
      vlan: vlanOfInterface(port, own, nameOf(at(device, "site"))),
    };
  }

  /**
   * Finds the VLAN by untagged VLAN, interface name (Vlan10, irb.10), prefix of the first address, or unit (eth0.10).
   */
  function vlanOfInterface(port: Source, own: readonly string[], site: string | undefined): NetboxVlan | undefined {
    const untagged = vlans.of(at(port, "untagged_vlan"));
    if (untagged !== undefined) return untagged;
    const name = textOf(at(port, "name"));
    const number = /^(?:vlan|vl|irb|bvi)[-. ]?(\d{1,4})$/i.exec(name)?.[1];
    const named = number === undefined ? undefined : vlans.numbered(Number(number), site);
    if (named !== undefined) return named;
    const [address] = own;
    const placed = address === undefined ? undefined : vlans.holding(address);
    if (placed !== undefined) return placed;
    const unit = virtualTypes.has(choiceOf(at(port, "type")) ?? "") ? unitOf(name) : undefined;
    return unit === undefined ? undefined : vlans.numbered(unit, site);
  }
}

const vlanAt = (port: NetboxInterface, routed: RoutedLinks): NetboxVlan | undefined => port.vlan ?? routed.get(port.id);

/** By convention the unit of a subinterface is its VLAN number: `Gi0/0/0.10`. */
function unitOf(name: string): number | undefined {
  const unit = Number(/\.(\d{1,4})$/.exec(name)?.[1]);
  return isVlan(unit) ? unit : undefined;
}

function chassisNames(devices: readonly Source[], names: ReadonlyMap<number, string>): ReadonlyMap<string, string> {
  const labels = new Map<number, string>();
  const members = new Map<string, string>();
  for (const device of devices) {
    const chassis = at(device, "virtual_chassis");
    const id = idOf(chassis);
    if (id === undefined) continue;
    const name = nameOf(chassis) ?? `chassis-${id}`;
    const isTaken = [...labels].some(([other, label]) => other !== id && label === name);
    if (!labels.has(id)) labels.set(id, isTaken ? `${name}-${id}` : name);
    members.set(names.get(numberOf(at(device, "id"))) ?? "", labels.get(id) ?? name);
  }
  return members;
}

/** Recognises tunnels by name, because NetBox has no other data for most of them. */
const isTunnel = ({ source, name }: NetboxInterface): boolean =>
  choiceOf(at(source, "type")) === "virtual" && /^(?:tu|gre|gr-|ipsec|ipip|vti|st\d|wg|vpn|ppp|l2tp)/i.test(name);

/**
 * Port settings of a tunnel. Its remote end is unknown: packets may be routed through the tunnel, but it carries no
 * VLAN.
 */
const tunnelEnd = { vlans: { kind: "trunk", trunks: [] }, isRouted: true, hasUnknownCable: true } as const;

function isManagement(port: Source): boolean {
  return maybeFlag(at(port, "mgmt_only")) === true;
}

function isPort(port: Source): boolean {
  return !isManagement(port) && !virtualTypes.has(choiceOf(at(port, "type")) ?? "");
}

/** Gives each device a unique name. NetBox names are optional and unique only within a site and tenant. */
function uniqueNames(devices: readonly Source[]): ReadonlyMap<number, string> {
  const given = devices.map((device) => maybeText(at(device, "name")) ?? `device-${numberOf(at(device, "id"))}`);
  const names = new Map<number, string>();
  const taken = new Set<string>();
  const counts = new Map<string, number>();
  for (const name of given) counts.set(name, (counts.get(name) ?? 0) + 1);
  for (const [index, device] of devices.entries()) {
    const name = given[index] ?? "";
    const id = numberOf(at(device, "id"));
    const isUnique = counts.get(name) === 1;
    const wanted = isUnique ? name : `${name}@${nameOf(at(device, "site")) ?? id}`;
    const unique = taken.has(wanted) ? `${wanted}-${id}` : wanted;
    taken.add(unique);
    names.set(id, unique);
  }
  return names;
}

function platformOf(device: Source): Platform | undefined {
  const platform = at(device, "platform");
  const words = `${maybeText(at(platform, "slug")) ?? ""} ${(nameOf(platform) ?? "").toLowerCase()}`;
  return platforms.find(({ pattern }) => pattern.test(words))?.platform;
}

/** Uses `speed` (kbit/s), otherwise the interface type such as `10gbase-x-sfpp` or `1000base-t`. */
function rateOf(port: Source): number | undefined {
  const speedKbps = maybeNumber(at(port, "speed"));
  if (speedKbps !== undefined) return speedKbps * 1000;
  const { amount, giga } =
    /^(?<amount>\d+(?:\.\d+)?)(?<giga>g?)base/.exec(choiceOf(at(port, "type")) ?? "")?.groups ?? {};
  return amount === undefined ? undefined : Number(amount) * (giga === "g" ? 1_000_000_000 : 1_000_000);
}
