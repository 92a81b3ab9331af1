/**
 * Observations of the network, each with time and place. Databases, captures and discovery daemons provide them. This
 * folder compares them with a fabric or creates a fabric from them.
 *
 * A missing observation proves nothing.
 */
import type { DeviceKind } from "../fabric.ts";
import type { FabricEnd, PortVlans } from "../ports.ts";

interface Seen {
  /** Milliseconds since 1970, UTC. */
  readonly atMs: number;
}

/** Port at which the observation was made. Without a port, the observation applies to the whole device. */
export interface Spot {
  readonly device: string;
  readonly port?: string;
}

export type Observation =
  | PortSeen
  | NeighborSeen
  | GatewayHello
  | AnnouncementSeen
  | MappingSeen
  | MacEntrySeen
  | VtpDomainSeen;

export interface PortSeen extends Seen {
  readonly kind: "port";
  readonly where: FabricEnd;
  readonly vlans?: PortVlans;
  readonly mtu?: number;
  readonly deviceKind?: DeviceKind;
  readonly bridge?: string;
  readonly ovsdb?: string;
}

export interface NeighborSeen extends Seen {
  readonly kind: "neighbor";
  readonly where: FabricEnd;
  readonly protocol: "lldp" | "cdp";
  /** Names of the neighbour, the preferred name first. A chassis ID that is a MAC address is in `mac`. */
  readonly names: readonly string[];
  /** Names of the neighbour's port: the interface name first, then descriptions. */
  readonly ports: readonly string[];
  readonly mac?: string;
  readonly addresses: readonly string[];
  readonly roles: readonly ("bridge" | "router" | "station")[];
  readonly untaggedVlan?: number;
  /** VLANs of the neighbour's port. The list can be incomplete because senders need not report all VLANs. */
  readonly vlanNames: readonly { readonly vlan: number; readonly name: string }[];
  readonly mtu?: number;
  /** Frame size with header and check sequence, as defined by IEEE 802.3. */
  readonly maxFrameBytes?: number;
  readonly vtpDomain?: string;
}

export interface GatewayHello extends Seen {
  readonly kind: "gateway-hello";
  readonly where: Spot;
  readonly protocol: "hsrp" | "vrrp" | "glbp";
  readonly group: number;
  /** Only the active router sends VRRP advertisements. "resigned": the router gives up the active role. */
  readonly state: "active" | "standby" | "other" | "resigned";
  readonly priority: number;
  readonly addresses: readonly string[];
  readonly source: string;
  /** Source MAC of the frame. The active router can use the virtual MAC. */
  readonly sourceMac?: string;
  readonly virtualMac?: string;
  readonly vlan?: number;
  readonly helloMs: number;
  readonly holdMs: number;
}

export interface AnnouncementSeen extends Seen {
  readonly kind: "announcement";
  readonly where: Spot;
  readonly form: "reverse-arp" | "gratuitous-arp" | "neighbour-advertisement";
  readonly mac: string;
  readonly address?: string;
  readonly vlan?: number;
}

export interface MappingSeen extends Seen {
  readonly kind: "mapping";
  readonly where: Spot;
  readonly message: "map-register" | "map-notify";
  readonly prefix: string;
  /** Addresses of the tunnel routers that serve the prefix. Empty if the mapping was withdrawn. */
  readonly locators: readonly string[];
}

export interface MacEntrySeen extends Seen {
  readonly kind: "mac-entry";
  readonly where: FabricEnd;
  readonly mac: string;
  /** VLAN number, or 0 for an entry without a VLAN. */
  readonly vlan: number;
}

export interface VtpDomainSeen extends Seen {
  readonly kind: "vtp-domain";
  readonly where: FabricEnd;
  readonly domain: string;
}
