/**
 * The fabric model: devices, links, VLANs, gateways and endpoints that decide how traffic flows. Fabric documents
 * (document/), imports (imports/) and the lab create it.
 *
 * Invariants, checked by document/:
 * - Names are unique within their kind, and every reference resolves.
 * - A VLAN number does not identify a segment: sites can use one number for different segments, and different numbers
 *   for one segment.
 * - A missing field means unknown, unless its comment names a default.
 *
 * Units: bits per second per direction, microseconds one way, MTU in bytes without the Ethernet header.
 */
import type { FoundGateway, LinkOrigin, MeasuredLoad, PeerIdentity, Rates } from "@trunkline/model";
import type { FabricEnd, PortVlans } from "./ports.ts";

export type Tri = "yes" | "no" | "unknown";

export interface Fabric {
  readonly sites: readonly Site[];
  readonly segments: readonly Segment[];
  readonly devices: readonly Device[];
  readonly links: readonly Link[];
  readonly gateways: readonly Gateway[];
  readonly hostRoutes: readonly HostRoutePolicy[];
  readonly services: readonly Service[];
  readonly endpoints: readonly Endpoint[];
  readonly flows: readonly Flow[];
  readonly clusters: readonly Cluster[];
  /** `withTraffic` turns the measurements into flows, gateways and links. Documents do not contain them. */
  readonly measured?: Measurements;
  /** Only in the live network. A document names all VMs as endpoints. */
  readonly reserved?: ReservedVlans;
}

/** The VLANs that VMs will need at their next start, which no running VM shows. */
export interface ReservedVlans {
  readonly vlans: readonly number[];
  /** Why a VM may need further VLANs. Absent: the list is complete. */
  readonly doubt?: string | undefined;
}

export interface Measurements {
  /** All running VMs. */
  readonly vms: readonly MeasuredVm[];
  readonly gateways: readonly FoundGateway[];
  readonly cards: readonly HostCard[];
  /** The lists of the fabric already contain the measurements. */
  readonly isMerged?: true;
}

export interface MeasuredVm {
  readonly name: string;
  readonly host: string;
  /** From the hypervisor's counters. null: unknown. */
  readonly rates: Rates | null;
  /** The NICs whose VLAN is known. */
  readonly nics?: readonly MeasuredNic[];
  /** Absent: the VM is not sampled. */
  readonly peers?: readonly MeasuredPeer[] | undefined;
}

export interface MeasuredNic extends Pick<Nic, "network" | "attachment"> {
  readonly mac: string;
  readonly vlan: number;
}

export interface MeasuredPeer extends PeerIdentity, Rates {
  readonly steady: Rates;
  /** The device at which the next hop is attached. Absent: unknown, or several. */
  readonly device?: string | undefined;
}

/** A connected network card of a host. */
export interface HostCard extends FabricEnd {
  readonly capacityBps?: number | undefined;
  readonly carriesVms: boolean;
  readonly carriesMigrations: boolean;
  readonly load?: MeasuredLoad | undefined;
}

export interface Site {
  readonly name: string;
  /** Only the settings name the site. They say nothing about its VLANs and latencies. */
  readonly isFromSettings?: true;
}

/** An intended broadcast domain. The ports that it reaches are computed from the VLANs of devices and links. */
export interface Segment {
  readonly name: string;
  readonly vlan: number;
  readonly vlanBySite?: Readonly<Record<string, number>>;
  /** Sites that have the segment. Default: all sites. Other sites can use the VLAN number for another segment. */
  readonly sites?: readonly string[];
  readonly vni?: number;
  readonly vrf?: string;
  readonly subnets: readonly string[];
  readonly mtu?: number;
}

/**
 * A device that forwards frames or packets. A host's virtual switch is a device with the name of the host. A layer-3
 * switch is a `switch` with interfaces: it bridges and routes.
 */
export type DeviceKind = "host" | "switch" | "router" | "firewall" | "load-balancer" | "external";

export interface Device {
  readonly name: string;
  readonly kind: DeviceKind;
  readonly site?: string;
  readonly ports: readonly Port[];
  /** VLANs defined on the device. Default: all. A trunk does not carry a VLAN that the device has not defined. */
  readonly vlans?: readonly number[];
  /** Devices with the same value form one MLAG domain (vPC, VSS, MC-LAG). */
  readonly mlag?: string;
  readonly spanningTree?: SpanningTree;
  /** Addresses of the device's SVIs and routed ports. Gateway members need no extra entry. */
  readonly interfaces?: readonly DeviceInterface[];
  readonly routes?: readonly Route[];
  /** Destinations whose packets the device drops: static routes to Null0, blackhole or discard. */
  readonly discards?: readonly DiscardRoute[];
  /** VXLAN tunnel endpoint. All VTEPs join the segments that have a VNI, over the routed underlay. */
  readonly vtep?: {
    readonly address: string;
    readonly irb?: "asymmetric" | "symmetric";
    /** VLANs that the endpoint maps to their VNI. Default: all. */
    readonly vlans?: readonly number[];
    /** VLANs that the endpoint exchanges only with the endpoints of the same island, as with other route targets. */
    readonly islands?: readonly { readonly name: string; readonly vlans: readonly number[] }[];
  };
  readonly migration?: { readonly segment: string; readonly address: string };
  readonly networks?: readonly NamedNetwork[];
  /** The Linux bridges that were read from a host. */
  readonly bridges?: readonly ObservedBridge[];
  /**
   * Whether the host sends a reverse-ARP frame for an arriving VM, so that switches learn its new port. Default "yes",
   * as QEMU does.
   */
  readonly announces?: Tri;
  readonly shaping?: readonly TrafficClass[];
  readonly platform?: Platform;
  /** Open vSwitch: connection string of the database, and the bridge of the ports. */
  readonly ovsdb?: string;
  readonly bridge?: string;
  /**
   * True if all ports, links, endpoints and addresses of the device are described. Only then does a missing entry prove
   * that a VLAN is not needed behind the device. Default false.
   */
  readonly isComplete?: boolean;
  /**
   * Addresses, gateways or routes of the device that could not be read, as text. If set, a missing route gives the
   * result "unknown".
   */
  readonly unread?: string;
}

/** Cumulus Linux has two command sets: "cumulus" is NCLU (`net add`), "nvue" is its successor (`nv set`). */
export type Platform =
  | "open-vswitch"
  | "linux-bridge"
  | "ios"
  | "nx-os"
  | "eos"
  | "junos"
  | "aos-cx"
  | "cumulus"
  | "nvue"
  | "proxmox"
  | "esxi";

/** Returns the platform of the device. A database address implies Open vSwitch. */
export function platformOf(device: Device | undefined): Platform | undefined {
  return device?.platform ?? (device?.ovsdb === undefined ? undefined : "open-vswitch");
}

export interface Port {
  readonly name: string;
  readonly vlans: PortVlans;
  readonly mtu?: number;
  readonly isEnabled?: boolean;
  /** The device reports that spanning tree blocks the port. Default: computed from the described spanning trees. */
  readonly isBlocked?: boolean;
  /** Ports of one device or MLAG domain with the same value form one link aggregation group. */
  readonly lag?: string;
  /** Name of the group's interface on the device, for commands. The switches of a pair may differ. Default: `lag`. */
  readonly lagInterface?: string;
  /** The host's bridge or virtual switch that has this port as an uplink. Default: any bridge of the host may use it. */
  readonly bridge?: string;
  /** The kind of `bridge` on a host of Proxmox VE or ESXi. Default: a VLAN-aware Linux bridge, or a standard switch. */
  readonly bridgeKind?: "open-vswitch" | "distributed" | "traditional";
  /** The port of a host of Proxmox VE has its own `bridge-vids`, which replace those of its bridge. */
  readonly hasOwnVlans?: true;
  /** VLANs whose tagged frames go to a VLAN device of the host, and never to the port's `bridge`. */
  readonly subinterfaces?: readonly number[];
  /** VLANs that are seen in use: the switch has learned addresses at the port, or the host itself is a member. */
  readonly vlansInUse?: readonly number[];
  /**
   * A routed port: frames end at it. It has the VLANs of its subinterfaces. An untagged VLAN only names the segment of
   * the link. Default false.
   */
  readonly isRouted?: boolean;
  /** A cable is plugged in, but its other end is not described. Missing devices may be behind it. */
  readonly hasUnknownCable?: true;
  readonly hints?: PortHints;
  /** Source of the port's VLANs. Default "config". */
  readonly knowledge?: "config" | "observed" | "assumed";
}

/** Evidence about the device at a port without a link, such as a host. */
export interface PortHints {
  readonly description?: string;
  readonly lagDescription?: string;
  /** A neighbour that is not described. */
  readonly neighbour?: { readonly device: string; readonly port?: string; readonly source: "cdp" | "lldp" | "csv" };
  /** Addresses that the port or its link group has learned, as `02:00:ca:fe:00:ff`. */
  readonly macs?: readonly string[];
}

export interface PortHint extends PortHints {
  readonly device: string;
  readonly port: string;
}

export interface SpanningTree {
  /** "rstp" has one tree for all VLANs, "rpvst" one per VLAN, "mst" one per instance. */
  readonly mode: "off" | "rstp" | "rpvst" | "mst";
  /** Bridge priority. Default 32768 (IEEE 802.1D-2004, 17.14). */
  readonly priority?: number;
  readonly priorityByVlan?: Readonly<Record<number, number>>;
  /** MST instances. VLANs without an instance belong to instance 0. */
  readonly instances?: readonly {
    readonly id: number;
    readonly vlans: readonly number[];
    readonly priority?: number;
  }[];
  /**
   * Bridge address, which breaks ties between equal priorities. If it is missing, the device name breaks them and the
   * result is uncertain.
   */
  readonly mac?: string;
  /**
   * Path costs have 16 bits ("short") or 32 bits ("long", IEEE 802.1D-2004). If it is missing, the default of the
   * platform applies, and paths that depend on the method are uncertain.
   */
  readonly costMethod?: "short" | "long";
}

export interface DeviceInterface {
  readonly segment: string;
  /** Address with prefix length: 10.1.10.2/24. */
  readonly address: string;
  readonly mac?: string;
  /** For an adapter of a host, such as a VMkernel adapter: its network on the host, and its MTU. */
  readonly network?: string;
  readonly mtu?: number;
}

export interface Route {
  readonly prefix: string;
  readonly via: string;
  readonly metric?: number;
}

export interface DiscardRoute {
  readonly prefix: string;
  /** VRF of the route. Default: the unnamed VRF. */
  readonly vrf?: string;
}

/** Values of `NamedNetwork.vlan` that are no VLAN. vSphere uses the same numbers. */
export const networkVlan = { untagged: 0, all: 4095 } as const;

export interface NamedNetwork {
  readonly name: string;
  /** The tag of the NIC's frames, or a value of `networkVlan`. */
  readonly vlan: number;
  readonly bridge?: string;
  /** Ports through which the network's NICs leave the host. Default: all ports of `bridge`, each of them active. */
  readonly uplinks?: { readonly active: readonly string[]; readonly standby?: readonly string[] };
  /** Other settings that must be equal on both hosts, such as promiscuous mode or a port-security profile. */
  readonly policy?: Readonly<Record<string, string>>;
}

/**
 * A Linux bridge as a network. `vlan` is that of the VLAN device below the bridge, "all" for a VLAN-aware bridge, and
 * otherwise "untagged". `bridge` is the bridge that has the cards as its ports, if one has.
 */
export interface ObservedBridge extends NamedNetwork {
  /** VLAN of NICs without a tag on a VLAN-aware bridge (`vlan_default_pvid`). 0: their frames leave without a tag. */
  readonly defaultVlan?: number;
  /** The libvirt networks that lead to the bridge. */
  readonly labels?: readonly string[];
  /** NICs of another host that are connected to this bridge when they arrive: their network and tag there, and their VLAN here. */
  readonly arrivals?: readonly { readonly network: string; readonly tag?: number; readonly vlan?: number }[];
}

export interface TrafficClass {
  readonly name: "migration" | "vm" | "storage" | "management";
  readonly reservationBps?: number;
  /** Weight for the remaining bandwidth. Default 1. */
  readonly shares?: number;
  readonly limitBps?: number;
}

export interface Link {
  readonly a: FabricEnd;
  readonly b: FabricEnd;
  readonly kind?: "wire" | "peer-link" | "dci";
  /** Capacity and latency from a to b. They apply to both directions if the `Back` field is missing. */
  readonly capacityBps?: number;
  readonly capacityBackBps?: number;
  readonly latencyUs?: number;
  readonly latencyBackUs?: number;
  readonly isUp?: boolean;
  readonly dci?: Interconnect;
  readonly filters?: LinkFilters;
  /** Limit for all migrations together, per direction. */
  readonly moveBudget?: { readonly moves?: number; readonly rateBps?: number };
  /** Source of the link. Default: the document. */
  readonly origin?: LinkOrigin;
  /** The evidence from which an import took the link. */
  readonly source?: LinkSource;
  /** "assumed": the evidence does not name both ends, so a port or device was inferred. */
  readonly knowledge?: "assumed";
  /** Load from the port counters. If it is missing, only described flows count as load. */
  readonly measured?: MeasuredLoad;
}

export type LinkSource = "cdp" | "lldp" | "csv" | "description" | "address" | "peer-link" | "mac-table" | "overlay";

export interface Interconnect {
  readonly technology: "dark-fibre" | "vpls" | "otv" | "vxlan" | "evpn";
  /** Bytes that the technology adds to each frame. Reduces the MTU of the underlying link. */
  readonly overheadBytes?: number;
  /** OTV does not flood frames to unknown addresses. A VM that moves without announcing itself is then unreachable. */
  readonly floodsUnknownUnicast?: Tri;
  readonly carriesBpdus?: Tri;
}

/** Frames that the link drops in both directions, if "yes". */
export interface LinkFilters {
  readonly hello?: Tri;
  readonly virtualMac?: Tri;
  /** Default "no". */
  readonly gatewayArp?: Tri;
  /** Gateways that the filters apply to. Default: all. */
  readonly gateways?: readonly string[];
}

export type GatewayKind =
  /** One active router per group of members that receive each other's hellos. */
  | "hsrp"
  | "vrrp"
  /** Several forwarders. A VM uses the forwarder whose virtual MAC is in its ARP cache. */
  | "glbp"
  /** Every member forwards. The first member on the path handles the packet. */
  | "anycast"
  /** Both members of an MLAG domain forward (vPC, VSS). */
  | "mlag"
  /** A fixed router, independent of the VM's location (centralised routing). */
  | "central"
  /** Like anycast, but each member also answers for the MAC addresses of the other members. */
  | "proxy"
  | "static";

export interface Gateway {
  readonly name: string;
  readonly segment: string;
  readonly kind: GatewayKind;
  readonly address: string;
  /** Virtual MAC. Default: derived from the protocol's group number. */
  readonly mac?: string;
  readonly group?: number;
  readonly helloMs?: number;
  readonly holdMs?: number;
  readonly members: readonly GatewayMember[];
  /** MLAG: a member also forwards frames to the physical MAC of its peer (vPC peer-gateway). Default "unknown". */
  readonly peerGateway?: Tri;
  /** Router that should be active. Only used for findings. */
  readonly intendedActive?: string;
  /** Found in sampled traffic. Its members are the devices at which the active routers are attached. */
  readonly isFound?: true;
}

export interface GatewayMember {
  readonly device: string;
  readonly address?: string;
  /** Priority in the election. Default 100 for HSRP and VRRP (RFC 2281, 5.1; RFC 9568, 5.2.4). */
  readonly priority?: number;
  /**
   * True if the member replaces an active router with a lower priority. Default: true for VRRP (RFC 9568, 6.1), false
   * for HSRP.
   */
  readonly preempts?: boolean;
  readonly weight?: number;
  readonly isUp?: boolean;
  /** The member is known to be active. Decides elections without preemption. */
  readonly isIncumbent?: boolean;
  /**
   * Whether the gateway address is configured on the member. An anycast leaf without the address bridges packets to the
   * next one. Default "yes".
   */
  readonly hasAddress?: Tri;
}

/** How other sites learn which site of a stretched segment has an address. */
export interface HostRoutePolicy {
  readonly segment: string;
  /**
   * "prefix": the sites in `ingress` advertise only the subnet. The other modes follow the VM: LISP with an extended
   * subnet or across subnets, injected host routes, or EVPN virtual-machine traffic optimisation.
   */
  readonly mode: "prefix" | "lisp-extended" | "lisp-across" | "route-injection" | "vmto";
  /** Sites that advertise the prefix, lowest metric first. */
  readonly ingress: readonly { readonly site: string; readonly metric?: number }[];
  /** Time between the VM's first frame at its new location and the update of the routes. */
  readonly convergeMs?: number;
}

export interface Service {
  readonly name: string;
  readonly kind: "firewall" | "load-balancer" | "nat";
  readonly device: string;
  readonly isStateful: Tri;
  /** Services of one cluster can replace each other if a flow names the cluster. */
  readonly cluster?: string;
  readonly syncsState?: Tri;
}

export interface Endpoint {
  readonly name: string;
  readonly kind: "vm" | "server" | "external";
  readonly device: string;
  readonly port?: string;
  readonly nics: readonly Nic[];
  readonly memoryMiB?: number;
  /** For a sampled VM: its steady routed traffic that no flow contains. */
  readonly toGateway?: Rates;
}

export interface Nic {
  readonly segment: string;
  readonly mac?: string;
  readonly addresses: readonly string[];
  /** Name of the NIC's network on the host. */
  readonly network?: string;
  /**
   * The NIC's bridge and its own VLAN there, as read from the hypervisor. An untagged link may lead this VLAN into a
   * segment with another number.
   */
  readonly attachment?: { readonly bridge: string; readonly vlan?: number };
  /** Name of the gateway that the NIC uses. Default: the segment's only gateway of each address family. */
  readonly gateway?: string;
  readonly forwarder?: string;
}

export interface Flow {
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly rateBps: number;
  readonly reverseRateBps?: number;
  /** A pinned flow is an existing session, which must keep its stateful services. Default "new". */
  readonly state?: "pinned" | "new";
  /** Services or service clusters that the flow passes, in order from `from` to `to`. */
  readonly via?: readonly string[];
  readonly trafficClass?: TrafficClass["name"];
  /** For a sampled flow. `steady` is its average without bursts, from the view of `from`. */
  readonly measured?: { readonly steady: Rates; readonly isRouted: boolean };
}

/** Hosts between which VMs move. All of them need the same VLANs. */
export interface Cluster {
  readonly name: string;
  readonly hosts: readonly string[];
}

export const emptyFabric: Fabric = {
  sites: [],
  segments: [],
  devices: [],
  links: [],
  gateways: [],
  hostRoutes: [],
  services: [],
  endpoints: [],
  flows: [],
  clusters: [],
};
