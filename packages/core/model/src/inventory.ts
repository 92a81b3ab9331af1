/**
 * What the operator declares: hosts, switches, links and probes. Data that hypervisors or switches report does not
 * belong here.
 */
import type { HostName } from "./ids.ts";
import type { PowerAccess } from "./hosts/power.ts";
import type { StreamSecurity } from "./records/move.ts";
import type { InventoryLink, PortRef } from "./records/network.ts";
import type { HostNames } from "./records/renames.ts";

export interface Inventory {
  readonly hosts: readonly InventoryHost[];
  readonly switches: readonly InventorySwitch[];
  readonly links: readonly InventoryLink[];
  readonly probes: readonly ProbePoint[];
  readonly services: readonly VmService[];
  /**
   * Other systems, such as OpenNebula, whose VMs Trunkline also restarts, balances and moves to save power. Absent:
   * none.
   */
  readonly manageVmsOf?: readonly string[];
  /** Switches and border routers of an EVPN fabric that were not added with an SSH login. */
  readonly evpn?: readonly EvpnAccess[];
  /** File of the fabric document: sites, gateways, capacities, and other facts that no switch reports. */
  readonly fabric?: string;
}

export interface InventoryHost {
  readonly name: HostName;
  /** Address of libvirt for the controller: `qemu+unix|tcp|tls|ssh://`. */
  readonly uri: string;
  /** Address of libvirt for other hosts. Only peer-to-peer moves need it. */
  readonly peerUri?: string;
  /** Memory for all VMs together. Default: the memory that libvirt reports. */
  readonly memoryMiB?: number;
  /** Processor threads for all VMs together. If set, other load on the host is ignored. */
  readonly cpuThreads?: number;
  /** Speed of a core relative to the other hosts. Absent: 1. */
  readonly cpuSpeed?: number;
  /** Fault domain: hosts with the same rack, power feed or room. Rules can separate VMs by domain. */
  readonly domain?: string;
  /** Networks and folders that have other names here than on the other hosts. */
  readonly names?: HostNames;
  readonly migration?: MigrationEndpoint;
  readonly virtualSwitch?: SwitchAccess;
  /**
   * Command prefix that runs a command on the host, such as `[ssh, root@h1]`. Without it, checks that run on the host
   * return "unknown".
   */
  readonly shell?: readonly string[];
  /** Maximum number of parallel moves. Default: the setting `migration.concurrent`. */
  readonly moveBudget?: { readonly in?: number; readonly out?: number };
  /** Power controls, in order of preference. Without any, the host is never switched off. */
  readonly power?: readonly PowerAccess[];
  /**
   * The administrator declares that no other machine depends on the host. Trunkline then does not check this before
   * it turns the host off.
   */
  readonly serves?: "nothing";
  /** Package manager for host updates. Default: that of the distribution. `none`: the host is never updated. */
  readonly software?: PackageManager | "none" | UpdateCommand;
}

/** A command that updates a host without a package manager, such as `[bootc, upgrade]`. */
export interface UpdateCommand {
  readonly run: readonly string[];
}

export const packageManagers = ["apt", "dnf", "zypper", "apk"] as const;
export type PackageManager = (typeof packageManagers)[number];

export interface MigrationInterface {
  readonly address: string;
  readonly vlan?: number;
  readonly port?: string;
  readonly rateBps?: number;
}

export interface MigrationEndpoint extends Omit<MigrationInterface, "address"> {
  /** Default: the address in the best network that both hosts of a move share. */
  readonly address?: string;
  /**
   * Interfaces in other migration networks. A migration considers those that reach its target, and uses the one that
   * carries the fewest migrations.
   */
  readonly also?: readonly MigrationInterface[];
  /** While moves leave the host, uplinks of known capacity send migration traffic after all other traffic. */
  readonly queue?: boolean;
  /** Whether VMs may come or leave by post-copy, which loses the VM if either host fails. Default: `asked`. */
  readonly postCopy?: PostCopyPolicy;
  /** These two replace the settings of the cluster for migrations from and to this host. */
  readonly connections?: number;
  readonly maxDowntimeMs?: number;
  /** The least encryption of migrations to and from the host. Default: that of the cluster. */
  readonly tls?: StreamSecurity;
  /** The name in the host's certificate, if it is neither the address nor the host's name in the inventory. */
  readonly certificateName?: string;
}

/**
 * `asked`: only on request. `allowed`: also automatically, if the copy would not end otherwise. The stricter of both
 * hosts applies.
 */
export type PostCopyPolicy = "never" | "asked" | "allowed";

export interface SwitchAccess {
  readonly bridge: string;
  /** OVSDB address of Open vSwitch: `unix:PATH`, `tcp:HOST:PORT`. */
  readonly ovsdb: string;
  /** Control socket of ovs-vswitchd, `unix:PATH`. Only this socket shows the MAC table. */
  readonly control?: string;
  /** OpenFlow address of the bridge: `unix:PATH` of its management socket, or `tcp:HOST:PORT`. */
  readonly openflow?: string;
}

export interface InventorySwitch extends SwitchAccess {
  readonly name: string;
}

/** Login to a switch of an EVPN fabric. Trunkline reads its tables, and makes a leaf resolve the address of a VM. */
export interface EvpnAccess {
  readonly name: string;
  readonly shell: readonly string[];
  /** The command line's syntax. Default: a shell with FRR. */
  readonly platform?: "eos" | "nx-os" | "junos";
  /** Folder of the sockets of FRR's daemons, if it is not the default. */
  readonly vtySocket?: string;
}

export interface ProbePoint {
  readonly name: string;
  readonly shell: readonly string[];
  readonly attachedTo?: PortRef;
  readonly vlan?: number;
}

export interface VmService {
  readonly vm: string;
  readonly address: string;
  readonly echoPort: number;
  readonly statusPort?: number;
}

export const noHosts: Inventory = { hosts: [], switches: [], links: [], probes: [], services: [] };
