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
  /** VMs and containers, without templates. */
  readonly vms: readonly ManagedVm[];
  readonly rules: readonly ManagedRule[];
  /** Running migrations, whoever started them. */
  readonly migrations: readonly ManagedMigration[];
  /** Migrations that have ended, as far as the manager still lists them. */
  readonly endedMigrations?: readonly Omit<ManagedMigration, "source">[];
  readonly peers: readonly ManagerAddress[];
  /** Parts that could not be read or are not understood. */
  readonly remarks: readonly ManagerRemark[];
}

export interface ManagedHost {
  readonly name: HostName;
  /** The IP address of a Proxmox node in its cluster. */
  readonly address?: string;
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
  readonly processor?: ManagedProcessor;
  /** The storages that the login may see. */
  readonly storages?: readonly ManagedStorage[];
}

export interface ManagedProcessor {
  readonly vendor?: string;
  readonly model: string;
  /** As in /proc/cpuinfo. */
  readonly flags: readonly string[];
}

export interface ManagedStorage {
  readonly name: string;
  readonly isShared: boolean;
  readonly isAvailable: boolean;
  readonly freeBytes?: number;
}

export interface ManagedHostNetwork {
  /** Why the lists do not describe the host's network. */
  readonly unknown?: string;
  /** The request for the network failed. */
  readonly isUnread?: true;
  /** The host has changes that were not applied. `included`: the lists show them. `excluded`: the lists are older. */
  readonly pendingChanges?: "included" | "excluded";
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
  /** Source of the VLANs on Proxmox VE. `earlier`: an earlier reading, which keeps a gap but proves no passage. */
  readonly basis?: "kernel" | "file" | "earlier";
  /** The card or bond has its own `bridge-vids`, which replace those of its bridge. */
  readonly hasOwnVlans?: true;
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
  readonly health?: UplinkHealth;
}

/** Results of the health check of a distributed switch, which sends test frames between the uplinks of a host. */
export interface UplinkHealth {
  readonly trunked: readonly number[];
  readonly untrunked: readonly number[];
  /** VLANs that lose frames of the distributed switch's MTU. */
  readonly smallMtu: readonly number[];
  readonly hasTeamingMismatch: boolean;
}

export interface ManagedNeighbour {
  readonly protocol: "cdp" | "lldp";
  /** Names of the switch and of its port, the preferred name first. */
  readonly names: readonly string[];
  readonly ports: readonly string[];
  readonly nativeVlan?: number;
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
  /** The VLANs of a distributed port group that passes tags to the guest. */
  readonly trunks?: readonly number[];
  readonly usesIpHash?: boolean;
  readonly notifiesSwitches?: boolean;
  readonly isBlocked?: true;
  /** The host's address on a bridge without uplinks, with its prefix length. */
  readonly address?: string;
  /** Set for a Linux bridge that is not VLAN-aware: the devices of the host that a NIC with the same tag cuts off. */
  readonly traditional?: { readonly hostDevices: readonly { readonly name: string; readonly vlan: number }[] };
  /** Why frames may be lost although the settings allow them. Gaps in the settings still count. */
  readonly doubt?: string;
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
  /** The power is unknown now, and the VM ran when it was last known. Its alarms therefore stay. */
  readonly wasRunning?: true;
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
  readonly haState?: string;
  /** A container cannot migrate live, so Trunkline only checks its network. */
  readonly isContainer?: true;
  /** The option `cpu` of Proxmox VE. Absent: unknown, or the processor is emulated. */
  readonly cpu?: { readonly model: string; readonly hasAddedFlags: boolean };
  /** Absent: unknown, or left to the manager. */
  readonly disks?: readonly ManagedDisk[];
  readonly hasSnapshots?: true;
  /** Targets of the VM's replication jobs. `isCurrent`: the job is enabled, and its last run has succeeded. */
  readonly replicas?: readonly { readonly host: HostName; readonly isCurrent: boolean }[];
}

export interface ManagedDisk {
  /** Such as `scsi0`. */
  readonly name: string;
  readonly storage: string;
  /** Size in the guest. */
  readonly bytes?: number;
  /** False: replication jobs leave the disk out. */
  readonly isReplicable: boolean;
  readonly isLinkedClone: boolean;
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
  /** Why the NIC may have other settings than its network. */
  readonly doubt?: string;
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
  /** Set if `hosts` has only the preferred nodes of an HA rule: all its nodes, and whether it forbids the others. */
  readonly preference?: {
    readonly nodes: readonly { readonly node: HostName; readonly priority: number }[];
    readonly isStrict: boolean;
  };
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
