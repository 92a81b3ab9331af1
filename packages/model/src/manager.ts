/**
 * A manager is another system that owns hosts and VMs: Proxmox VE or VMware vCenter. These types describe how to reach
 * one, and what it reports about one cluster. A value that the manager does not report is absent or null, never zero.
 */
import type { HostName, VmId } from "./ids.ts";
import type { RuleLevel } from "./records/rule.ts";
import type { PowerState } from "./records/vm.ts";
import type { PlaceRuleKind } from "./rule-kind.ts";

export type ManagerProduct = "proxmox" | "vsphere";

export const managerProductNames: Readonly<Record<ManagerProduct, string>> = {
  proxmox: "Proxmox VE",
  vsphere: "vSphere",
};

export interface ManagerAddress {
  /** Scheme, host and port, such as `https://pve1:8006`. */
  readonly url: string;
  /** SHA-256 of the pinned certificate. Absent: a known authority must have signed the certificate. */
  readonly fingerprint?: string;
}

/** Everything that a connection needs, except the secret. */
export interface ManagerAccess extends ManagerAddress {
  readonly product: ManagerProduct;
  /** Required if a vCenter has several clusters. */
  readonly cluster?: string;
  /** Other nodes of the cluster, from `ManagerReading.peers`. They are asked if `url` does not answer. */
  readonly peers?: readonly ManagerAddress[];
}

export type ManagerLogin =
  /** An API token of Proxmox VE: `USER@REALM!NAME=SECRET`. */
  | { readonly kind: "token"; readonly token: string }
  | { readonly kind: "password"; readonly user: string; readonly password: string };

/** What a server reveals without a login. */
export interface ManagerIdentity {
  readonly product: ManagerProduct;
  readonly url: string;
  readonly fingerprint: string;
  /** A known authority has signed the certificate for this address, so nobody has to confirm the fingerprint. */
  readonly isSigned: boolean;
}

/** The result of a login that may read everything. */
export interface ManagerRights {
  readonly version: string;
  readonly cluster: string;
  /** Why Trunkline cannot migrate with this login, and how to change that. Absent: it can. */
  readonly cannotMigrate?: ManagerRemark;
}

export interface ManagerRemark {
  readonly message: string;
  readonly fix?: string;
}

export interface ManagerReading {
  readonly product: ManagerProduct;
  readonly version: string;
  readonly cluster: string;
  readonly readAt: string;
  /** False: the node that answered is cut off from the majority. All hosts are then `silent`. */
  readonly hasQuorum: boolean;
  /** DRS or `ha-auto-rebalance` moves VMs by itself. */
  readonly isBalancing: boolean;
  readonly hosts: readonly ManagedHost[];
  /** Without templates and containers. */
  readonly vms: readonly ManagedVm[];
  readonly rules: readonly ManagedRule[];
  /** Running migrations, whoever started them. */
  readonly migrations: readonly ManagedMigration[];
  readonly peers: readonly ManagerAddress[];
  /** Parts that could not be read or are not understood. */
  readonly remarks: readonly ManagerRemark[];
}

export interface ManagedHost {
  readonly name: HostName;
  /**
   * Why the manager has no current data of the host. Its values and its VMs are then the last known ones. This never
   * proves that the host is off. Absent: the host answers.
   */
  readonly silent?: string;
  /** Time of the last reading in which the host answered. null: never. */
  readonly observedAt: string | null;
  readonly isInMaintenance: boolean;
  readonly cpuThreads: number | null;
  readonly cpuUsedRatio: number | null;
  readonly memoryMiB: number | null;
  readonly memoryUsedMiB: number | null;
  /** Configured memory of running containers, which cannot migrate live. */
  readonly containerMemoryMiB: number;
  readonly network: ManagedHostNetwork;
}

export interface ManagedHostNetwork {
  /** Why the lists may differ from the host's real network, such as changes that were not applied. */
  readonly unknown?: string;
  readonly uplinks: readonly ManagedUplink[];
  readonly networks: readonly ManagedNetwork[];
  /** The interface for migrations. `network` is a name in `networks`. Absent: unknown. */
  readonly migration?: { readonly address: string; readonly network?: string; readonly vlan?: number };
}

/** A network card that belongs to a virtual switch or has VLAN devices. */
export interface ManagedUplink {
  readonly name: string;
  readonly switch?: string;
  /** The card's bond or link aggregation group. */
  readonly bond?: string;
  /** Tagged VLANs that the host lets through the card. Absent: unknown. */
  readonly trunks?: readonly number[] | "all";
  /** The VLAN of the virtual switch that leaves the card without a tag. */
  readonly native?: number;
  /** VLANs whose frames go to a VLAN device on the card, and not to `switch`. */
  readonly subinterfaces?: readonly number[];
  readonly mac?: string;
  readonly mtu?: number;
  readonly speedBps?: number;
  readonly isUp?: boolean;
  readonly neighbour?: ManagedNeighbour;
  /** VLANs in which the card has received frames. A VLAN that is missing here proves nothing. */
  readonly heardVlans?: readonly number[];
}

export interface ManagedNeighbour {
  readonly protocol: "cdp" | "lldp";
  /** Names of the switch and of its port, the preferred name first. */
  readonly names: readonly string[];
  readonly ports: readonly string[];
}

/** Something that a NIC can connect to: a port group of vSphere, or a bridge or VNet of Proxmox VE. */
export interface ManagedNetwork {
  readonly name: string;
  readonly kind: "port-group" | "distributed-port-group" | "linux-bridge" | "open-vswitch" | "vnet";
  readonly switch: string;
  /** The tag of all frames. 0: none. 4095: the NIC or the guest chooses the tag. */
  readonly vlan: number;
  /** The VLAN of NICs without a tag. 0: their frames leave without a tag. Absent: the bridge drops them. */
  readonly defaultVlan?: number;
  /** Names of uplinks. If both lists are empty, frames stay on the host. */
  readonly active: readonly string[];
  readonly standby: readonly string[];
  readonly mtu?: number;
  /** Why the path of the frames is unknown, such as an NSX segment. `vlan` and the uplinks then mean nothing. */
  readonly unknown?: string;
}

export interface ManagedVm {
  readonly id: VmId;
  /** The manager's own ID, such as `100` or `vm-12`. The methods of `Manager` take it. */
  readonly key: string;
  /** Unique in the reading: VMs with the same name have their key appended. */
  readonly name: string;
  readonly host: HostName;
  /** `other`: unknown. */
  readonly power: PowerState;
  readonly vcpus: number;
  readonly memoryMiB: number;
  readonly cpuUsedRatio: number | null;
  readonly memoryInUseMiB: number | null;
  readonly nics: readonly ManagedNic[];
  /** Why `nics` may be incomplete or old. */
  readonly nicsUnknown?: string;
  /** The lock of Proxmox VE, such as `migrate` or `backup`. */
  readonly lock?: string;
  /** Proxmox's HA manager carries out the VM's migrations. They have no rate limit and cannot be cancelled. */
  readonly isHaManaged: boolean;
}

export interface ManagedNic {
  /** Such as `net0` or `Network adapter 1`. */
  readonly name: string;
  readonly mac?: string;
  /** A name in `ManagedHostNetwork.networks`. Empty: unknown. */
  readonly network: string;
  /** The NIC's own VLAN. */
  readonly tag?: number;
  /** VLANs that the guest may tag itself. */
  readonly trunks?: readonly number[];
  readonly isConnected: boolean;
  readonly addresses: readonly string[];
  /** Why the path of the frames is unknown, such as a card that is passed through. */
  readonly unknown?: string;
}

export interface ManagedRule {
  readonly name: string;
  readonly kind: PlaceRuleKind;
  readonly level: RuleLevel;
  readonly vms: readonly VmId[];
  readonly hosts: readonly HostName[];
  readonly isEnabled: boolean;
}

export interface ManagedMigration {
  readonly task: string;
  readonly vm: VmId;
  readonly source: HostName;
  /** Absent: the manager does not name it. */
  readonly target?: HostName;
  readonly user?: string;
}

/** Where a VM is now. `unknown` never means `absent`. */
export type VmPlace =
  | { readonly kind: "present"; readonly host: HostName; readonly power: PowerState; readonly lock?: string }
  | { readonly kind: "absent" }
  | { readonly kind: "unknown"; readonly why: string };
