import type { FabricPort } from "@trunkline/fabric";
import type { InventoryHost, Version, VmNic, PowerMethod, PowerDuty } from "@trunkline/model";

export interface SimulatedPowerControl {
  readonly method: PowerMethod;
  readonly can: readonly PowerDuty[];
}

export interface SimulatedUpdates {
  /** Number of packages with an update. Default: none. */
  readonly packages?: number;
  readonly installMs?: number;
  /** Default: the updates contain a kernel. */
  readonly needsReboot?: false;
  readonly qemu?: Version;
}

export interface LeaseSpec {
  readonly hasWatchdog?: false;
  readonly isUsed?: false;
  /** The watchdog needs two timeouts for a reset, and has this identity. */
  readonly slowWatchdog?: "iTCO_wdt" | "wdat_wdt";
  /** The host reports a working watchdog and a used lease anyway, to test invariants. */
  readonly lies?: true;
}

export interface HostSpec {
  readonly name: string;
  /** Default: `qemu+sim://NAME/system`. */
  readonly uri?: string;
  readonly aliases?: readonly string[];
  readonly memoryMiB: number;
  readonly cpuThreads: number;
  readonly ownCpuRatio?: number;
  /** Default: `br0` with one uplink port `up0` for all VLANs. */
  readonly bridges?: readonly BridgeSpec[];
  readonly names?: InventoryHost["names"];
  readonly migration?: InventoryHost["migration"];
  /** IPv4 addresses that the inventory does not name, each in a /24 network on the only card. Default: unreadable. */
  readonly addresses?: readonly string[];
  /** Storage pools that the host can open. Default: `san`. */
  readonly pools?: readonly string[];
  /** Pools on the host's own disk. Other hosts may have other files with the same paths. */
  readonly localPools?: readonly string[];
  /** Ceph cluster in which the host has the RBD pool `ceph`. Default: none. */
  readonly cephCluster?: string;
  readonly libvirtVersion?: Version;
  readonly hypervisorVersion?: Version;
  readonly machines?: readonly string[];
  /** CPU models of the emulator. Default: all. */
  readonly cpuModels?: readonly string[];
  readonly moveBudget?: InventoryHost["moveBudget"];
  /** Power controls of the host, in order of preference. Default: none. */
  readonly power?: readonly SimulatedPowerControl[];
  readonly lease?: LeaseSpec;
  /** Time from power-on until libvirt answers. Default: 90 s. */
  readonly bootMs?: number;
  readonly updates?: SimulatedUpdates;
  readonly processes?: readonly string[];
  /** TCP ports to which another machine is connected, besides that of ssh. */
  readonly usedPorts?: readonly number[];
  readonly hidesProcesses?: boolean;
  /** The host runs the guard of the switch-over. Default: no. */
  readonly hasPython?: boolean;
  readonly lacksRelay?: boolean;
  readonly hasNoShell?: boolean;
  /** The host cannot take part in the test of networks, as without tcpdump. */
  readonly hasNoCapture?: boolean;
  readonly isUnlisted?: boolean;
}

export interface BridgeSpec {
  readonly name: string;
  readonly mtu?: number;
  readonly uplinks: readonly FabricPort[];
}

export interface VmSpec {
  readonly name: string;
  readonly host: string;
  readonly memoryMiB: number;
  /** Memory that the guest uses, which the first round sends. Default: all. */
  readonly memoryInUseMiB?: number;
  /** Factor by which zstd shrinks this memory. Default: 2.5. Only hosts with libvirt 9.4 or later compress. */
  readonly compressionRatio?: number;
  /** Memory that the guest writes repeatedly, and how fast. */
  readonly workingSetMiB?: number;
  readonly dirtyRateBps?: number;
  /** Time in which QEMU gets its memory before the guest runs, and in which it frees the memory. Default: none. */
  readonly startMs?: number;
  readonly exitMs?: number;
  readonly vcpus?: number;
  readonly cpuDemand?: number;
  readonly trafficBps?: number;
  /** Further traffic with other VMs by their names, at the same rate in both directions. Only one VM of a pair lists it. */
  readonly peersBps?: Readonly<Record<string, number>>;
  readonly nics?: readonly Pick<VmNic, "vlans" | "bridge">[];
  readonly persistent?: boolean;
  readonly pool?: string;
  /** Default: one disk `vda`. */
  readonly disks?: readonly DiskSpec[];
  /** Hosts with a file of another VM at the path of this VM's disk, which is in a local pool. */
  readonly strangersOn?: readonly string[];
  readonly oldDefinitionsOn?: readonly string[];
  readonly cpuModel?: string;
  /** Numbers of snapshots and checkpoints. Default: none. */
  readonly snapshots?: number;
  readonly checkpoints?: number;
  readonly hostDevices?: readonly string[];
  /** Pool with the VM's UEFI variables and TPM state, which live migrations do not move. Default: it has neither. */
  readonly statePool?: string;
  readonly manager?: string;
  readonly isStopped?: boolean;
  readonly service?: { readonly address: string; readonly echoPort: number };
}

export interface DiskSpec {
  readonly target: string;
  /** Default: the VM's pool. In the pool `ceph`, the disk is a raw RBD image. */
  readonly pool?: string;
  /** The RBD disk names no monitor. Required if the hosts belong to different Ceph clusters. */
  readonly lacksMonitor?: boolean;
  /** Default: qcow2. */
  readonly format?: string;
  readonly capacityMiB?: number;
  readonly heldMiB?: number;
  readonly isShareable?: boolean;
  /** The guest writes as fast as a copy of the disk proceeds. */
  readonly isBusy?: boolean;
  /** Name of a read-only backing image in the same pool. Several VMs can have the same one. */
  readonly base?: string;
  /** Another VM whose first disk this is. */
  readonly sharedWith?: string;
}

export const bytesOf = (mib: number): number => mib * 1024 * 1024;
