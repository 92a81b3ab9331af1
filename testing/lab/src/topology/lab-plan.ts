/**
 * The plan of a lab as data. compile.ts creates it, and the rest of the package builds, shows or removes it. The plan
 * does not change at runtime, so it does not contain the current host of migrated VMs.
 */
import type { HostSpec, LinkSpec } from "./schema.ts";

export type NodePlan = {
  readonly name: string;
  readonly kind: "host" | "switch" | "router" | "san" | "client" | "bmc";
  readonly site?: string;
  readonly namespace: string;
  readonly folder: string;
};

export type SegmentPlan = {
  readonly name: string;
  readonly vlanId: number;
  readonly subnet: string;
  /** With an IPv6 subnet, all machines of the segment have both addresses (ipv6.ts). */
  readonly subnet6?: string;
};

export type PortPlan =
  | { readonly kind: "trunk"; readonly name: string; readonly vlanIds: readonly number[] }
  | { readonly kind: "access"; readonly name: string; readonly vlanId: number }
  /** The node's own interface in a VLAN: a host's address, or the SVI of a layer-3 switch. */
  | {
      readonly kind: "internal";
      readonly name: string;
      readonly vlanId: number;
      readonly address: string;
      readonly address6?: string;
    }
  | {
      readonly kind: "tunnel";
      readonly name: string;
      readonly vlanIds: readonly number[];
      readonly vni: number;
      readonly localAddress: string;
      readonly remoteAddress: string;
    };

export type BridgePlan = {
  readonly node: NodePlan;
  readonly ports: readonly PortPlan[];
  /** Bridges below tunnels. The userspace datapath also switches the tunnels' outer packets. */
  readonly underlays: readonly UnderlayPlan[];
  readonly database: string;
  readonly databaseSocket: string;
  readonly controlSocket: string;
};

export type LinuxBridgePlan = {
  readonly node: NodePlan;
  readonly name: string;
  readonly segment: SegmentPlan;
  readonly ports: readonly string[];
  readonly address?: string;
  readonly overlay?: { readonly device: string; readonly vni: number };
};

export type SpeakerPlan = {
  readonly node: NodePlan;
  readonly folder: string;
  readonly as: number;
  readonly loopback: string;
  readonly routerMac: string;
  readonly neighbours: readonly { readonly address: string; readonly as: number }[];
  /** Announced prefixes in addition to the loopback address. */
  readonly prefixes: readonly string[];
  readonly prefixes6: readonly string[];
};

export type LispPlan = {
  readonly node: NodePlan;
  readonly locator: string;
} & (
  | { readonly role: "map-server" }
  | {
      readonly role: "tunnel-router";
      readonly mapServer: string;
      /** Segments with host routes by LISP. `gateway` is set if this device is the segment's gateway. */
      readonly segments: readonly {
        readonly segment: SegmentPlan;
        readonly gateway?: { readonly device: string; readonly address: string };
      }[];
    }
);

export type Distribution = "rhel" | "ubuntu";

/** An operating system for one node: a root folder with its own users, settings and software (world/system.ts). */
export type SystemPlan = {
  readonly node: NodePlan;
  readonly release?: string;
  readonly upgrade?: string;
  readonly like?: Distribution;
  /** Servers accept SSH logins. Clients have keys for all servers. */
  readonly ssh: "server" | "client" | "none";
};

export type UnderlayPlan = {
  readonly bridge: string;
  readonly device: string;
  readonly address: string;
  readonly mtu: number;
};

export type CableEnd = {
  readonly node: NodePlan;
  readonly port: string;
  /** Name of the veth end: the port, or the underlay device of a tunnel. */
  readonly device: string;
  readonly address: string | undefined;
  readonly address6?: string;
  readonly vlans:
    | { readonly kind: "trunk"; readonly vlanIds: readonly number[] }
    | { readonly kind: "access"; readonly vlanId: number }
    | undefined;
};

export type CablePlan = {
  readonly a: CableEnd;
  readonly b: CableEnd;
  readonly kind: "wire" | "peer-link" | "dci";
  readonly mtu?: number;
  readonly filters?: FilterPlan;
  readonly capacityBps?: number;
  /** Delay per direction. Frames are delayed between the two devices at end `a`. */
  readonly latency?: { readonly ms: number; readonly devices: readonly [string, string] };
  readonly moveBudget: LinkSpec["moveBudget"];
};

export type FilterKind = "hello" | "virtualMac" | "gatewayArp";

/** Frames that a link drops in both directions. Without `gateways`, the filter applies to all gateways. */
export type FilterPlan = { readonly drops: readonly FilterKind[]; readonly gateways?: readonly string[] };

export type HostPlan = {
  readonly node: NodePlan;
  /** Open vSwitch bridge. Undefined for hosts with Linux bridges. */
  readonly bridge: BridgePlan | undefined;
  /** The host's own operating system. Undefined for hosts that use the machine's system with a few private folders. */
  readonly system?: SystemPlan;
  readonly uuid: string;
  readonly memoryMiB: number;
  readonly cpuThreads: number | undefined;
  readonly managementAddress: string;
  readonly migrationAddress: string;
  readonly migrationPort: string;
  readonly libvirtSocket: string;
  readonly moveBudget: HostSpec["moveBudget"];
  readonly controller?: NodePlan;
};

export type SanTargetPlan = {
  readonly id: number;
  readonly iqn: string;
  readonly file: string;
  readonly sizeBytes: number;
};

export type SanPlan = {
  readonly node: NodePlan;
  readonly address: string;
  readonly targets: readonly SanTargetPlan[];
  readonly attachedTo: Attachment;
};

export type Attachment = { readonly device: string; readonly port: string };

export type ClientPlan = {
  readonly node: NodePlan;
  readonly address: string;
  readonly address6?: string;
  readonly segment: SegmentPlan;
  readonly gateway?: NicGatewayPlan;
  readonly attachedTo: Attachment;
  readonly system?: SystemPlan;
};

export type NicGatewayPlan = { readonly name: string; readonly address: string; readonly address6?: string };

export type VmPlan = {
  readonly name: string;
  readonly uuid: string;
  readonly host: string;
  readonly memoryMiB: number;
  readonly vcpus: number;
  readonly segment: SegmentPlan;
  /** An IPv6 address if the VM has only IPv6. `address6` is then undefined. */
  readonly address: string;
  readonly prefixedAddress: string;
  readonly address6?: string;
  readonly gateway?: NicGatewayPlan;
  readonly mac: string;
  /**
   * "local" is a file on the VM's host (world/local-disks.ts), "shared" a file in the shared folder
   * (guest/stored-guests.ts).
   */
  readonly disk: "san" | "local" | "shared";
  readonly diskMiB: number;
  readonly target: SanTargetPlan | undefined;
  readonly autostart: boolean;
  /** The VM runs a guest agent and boots again after a reset. */
  readonly agent: boolean;
  /** The guest runs a shell for each connection to its TCP port 7001. */
  readonly shell?: boolean;
  readonly definition: string;
  readonly console: string;
  readonly patrol: { readonly bufferMiB: number; readonly rateMiBps: number };
  readonly recordsPerSecond: number;
};

export type RouterPlan = {
  readonly node: NodePlan;
  readonly interfaces: readonly InterfacePlan[];
  readonly routes: readonly RoutePlan[];
};

export type InterfacePlan = {
  readonly segment: SegmentPlan;
  readonly device: string;
  readonly address: string;
  readonly prefixedAddress: string;
  readonly prefixedAddress6?: string;
};

export type RoutePlan = { readonly prefix: string; readonly via: string; readonly metric?: number };

export type GatewayPlan = {
  readonly name: string;
  readonly segment: SegmentPlan;
  readonly address: string;
  readonly address6?: string;
  readonly intendedActive?: string;
  readonly members: readonly GatewayMemberPlan[];
} & (
  | { readonly kind: "vrrp"; readonly group: number; readonly mac: string; readonly helloMs: number }
  | {
      readonly kind: "hsrp";
      readonly version: 1 | 2;
      readonly group: number;
      readonly mac: string;
      readonly helloMs: number;
      readonly holdMs: number;
      readonly password?: string;
      readonly authentication: "text" | "md5";
    }
  | {
      readonly kind: "glbp";
      readonly group: number;
      readonly helloMs: number;
      readonly holdMs: number;
      readonly balancing: "round-robin" | "host-dependent" | "weighted";
      readonly forwarderDelayMs: number;
      readonly redirectMs: number;
      readonly timeoutMs: number;
    }
  | { readonly kind: "mlag"; readonly mac: string }
  | { readonly kind: "anycast"; readonly mac: string }
  | { readonly kind: "static" }
);

export type GatewayMemberPlan = {
  readonly node: NodePlan;
  readonly device: string;
  readonly address: string;
  readonly prefixedAddress: string;
  /** The interface with the gateway's address and virtual MAC, above `device`. */
  readonly virtualDevice: string;
  readonly priority: number;
  readonly preempts: boolean;
  /** Only for GLBP. */
  readonly weight: number;
};

/** Routers with a host route for each VM of the segment, and their next hop by site. */
export type HostRoutePlan = {
  readonly segment: SegmentPlan;
  readonly mode: "prefix" | "route-injection" | "vmto" | "lisp-across";
  readonly ingress: readonly { readonly site: string; readonly metric?: number }[];
  readonly routers: readonly { readonly node: NodePlan; readonly viaBySite: Readonly<Record<string, string>> }[];
};

export type LabPlan = {
  readonly lab: string;
  readonly topology: string;
  readonly folder: string;
  readonly sites: readonly string[];
  readonly segments: readonly SegmentPlan[];
  readonly nodes: readonly NodePlan[];
  readonly mlagDomains: Readonly<Record<string, string>>;
  readonly bridges: readonly BridgePlan[];
  readonly linuxBridges: readonly LinuxBridgePlan[];
  readonly cables: readonly CablePlan[];
  readonly speakers: readonly SpeakerPlan[];
  readonly lisp: readonly LispPlan[];
  readonly hosts: readonly HostPlan[];
  readonly san: SanPlan | undefined;
  readonly clients: readonly ClientPlan[];
  readonly routers: readonly RouterPlan[];
  readonly gateways: readonly GatewayPlan[];
  readonly hostRoutes: readonly HostRoutePlan[];
  readonly vms: readonly VmPlan[];
  readonly migrationVlanId: number;
};
