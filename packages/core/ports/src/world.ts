/** All ports of a controller. They can lead to libvirt, a lab or a simulator. */
import type { Fabric, Observation } from "@trunkline/fabric";
import type { PartTimes } from "@trunkline/migration";
import type { HostName, Inventory, InventoryHost, MoveId, Renames, VmDescription, VmId } from "@trunkline/model";
import type { Clock } from "./clock.ts";
import type { DeviceSetup } from "./device-setup.ts";
import type { DrillGuests } from "./drill-guests.ts";
import type { EvpnSwitch } from "./evpn-switch.ts";
import type { FrameHandover } from "./frame-handover.ts";
import type { HostSoftware } from "./host-software.ts";
import type { HostPorts } from "./host/host-ports.ts";
import type { Hypervisor, Transfer, TransferOptions } from "./hypervisor.ts";
import type { LocalMachine } from "./local-machine.ts";
import type { PhysicalSwitch } from "./physical-switch.ts";
import type { PowerControl } from "./power-control.ts";
import type { Probe } from "./probe.ts";
import type { Random } from "./random.ts";
import type { VantagePoint } from "./vantage-point.ts";
import type { VirtualSwitch } from "./virtual-switch.ts";
import type { ManagedView, Managers } from "./managed-cluster.ts";

/**
 * Ports on which queues for migration traffic were created, and the errors. Both lists are empty if the inventory does
 * not enable queues.
 */
export interface AddedQueues {
  readonly ports: readonly string[];
  readonly problems: readonly string[];
}

export interface HostIdentity {
  readonly hostname: string;
  /** Mainboards of one series can report the same UUID. */
  readonly hostUuid: string;
  /** Linux machine ID and boot ID. Undefined if no command can be run on the host. */
  readonly machineId?: string | undefined;
}

/** Identifies the network namespace of a machine or container. */
export interface MachineNetwork {
  /** Content of /proc/sys/kernel/random/boot_id. */
  readonly bootId: string;
  readonly namespace: string;
  /** MAC addresses of the machine. If one of them belongs to a VM, the controller runs in that VM. */
  readonly macs?: readonly string[];
  /** Mainboard UUID. In a VM, this is the VM's UUID in libvirt. Only root can read it. */
  readonly productUuid?: string;
}

export interface DefinitionMove {
  readonly id: VmId;
  readonly name: string;
  readonly renames?: Renames | undefined;
  /** Runs when the VM can no longer start on the source, before the target gets it. A rejection keeps the VM there. */
  readonly beforeCommit?: (() => Promise<void>) | undefined;
}

export interface RelayedImage {
  readonly path: string;
  readonly targetPath: string;
  /** Counts only the data, not the empty parts. */
  readonly rateBps?: number | undefined;
  /** Gets the completed share, from 0 to 1. */
  readonly onProgress: (ratio: number) => void;
}

export interface CopiedImage {
  /** @throws host.failed if the old image has changed since the copy began; host.unreachable. */
  requireUnchanged(signal: AbortSignal): Promise<void>;
}

export interface World extends HostPorts, ManagedView {
  /** Current inventory. `attach` and `detach` replace it with a new immutable value. */
  readonly inventory: Inventory;
  /** Hosts from the inventory file or lab, without those added by `attach`. */
  readonly declared: ReadonlySet<HostName>;
  readonly clock: Clock;
  readonly random: Random;
  /** Missing if no manager can be added. */
  readonly managers?: Managers | undefined;
  /** Missing if no login can be stored, as in a simulated cluster. */
  readonly setup?: DeviceSetup | undefined;
  /** Missing if no guest can run, as in a simulated cluster. */
  readonly drillGuests?: DrillGuests;
  readonly ownMachine?: MachineNetwork;
  readonly localMachine?: LocalMachine;
  /**
   * Connects to a host, so that a slow login does not count towards request timeouts. Missing if no connection is
   * needed. @throws host.unreachable.
   */
  reach?(host: HostName, signal: AbortSignal): Promise<void>;
  /** Reads the identity of a host, which need not be attached. @throws host.unreachable, host.failed. */
  identify(host: InventoryHost, signal: AbortSignal): Promise<HostIdentity>;
  /** Adds or replaces a host. Its connections stay open if only its power controls or migration settings change. */
  attach(host: InventoryHost): Promise<void>;
  detach(host: HostName): Promise<void>;
  /**
   * Does not connect to the host. The first request rejects with `host.unknown` for an unknown name, or with
   * `host.unreachable`.
   */
  hypervisor(host: HostName): Hypervisor;
  openTransfer(source: HostName, target: HostName, options: TransferOptions, signal: AbortSignal): Promise<Transfer>;
  /**
   * Moves the definition of a stopped VM to another host. Its disks are not moved.
   * @throws host.unreachable, host.failed.
   */
  moveDefinition(source: HostName, target: HostName, vm: DefinitionMove, signal: AbortSignal): Promise<void>;
  /**
   * Copies an image that no VM uses into an empty image of another host, through this process.
   * @throws host.unreachable; host.failed, also if the image has a backing image.
   */
  copyImage?(source: HostName, target: HostName, order: RelayedImage, signal: AbortSignal): Promise<CopiedImage>;
  /** Measures the speed of `copyImage` with a part of this image. @throws as `copyImage`. */
  timeImageCopy?(source: HostName, path: string, signal: AbortSignal): Promise<PartTimes>;
  /** Starts the guard of a transfer on trial. @returns why the host cannot run it. @throws host.unreachable. */
  guardLack?(source: HostName, vmName: string, signal: AbortSignal): Promise<string | undefined>;
  /** @returns the reason if the hosts cannot hand frames over. */
  openHandover(
    source: HostName,
    target: HostName,
    vm: VmDescription,
    move: MoveId,
    renames?: Renames,
  ): FrameHandover | string;
  /**
   * Removes the forwarding rules of a crashed controller. Never rejects, because an unreachable switch must not
   * prevent the recovery of a migration.
   */
  clearHandover(source: HostName, target: HostName, move: MoveId): Promise<void>;
  /**
   * Gives migration traffic a lower priority on the host's uplinks until the migration ends, if the inventory enables
   * this.
   */
  addQueues(source: HostName, move: MoveId, signal: AbortSignal): Promise<AddedQueues>;
  /**
   * Restores the uplinks when no other migration uses the queues. Also cleans up after a dead process. Never rejects.
   */
  removeQueues(source: HostName, move: MoveId): Promise<void>;
  virtualSwitches(): readonly VirtualSwitch[];
  physicalSwitches?(): readonly PhysicalSwitch[];
  evpnSwitches?(): readonly EvpnSwitch[];
  probes(): readonly Probe[];
  /**
   * Machines from which VMs can be monitored, with the machine that runs Trunkline first. Empty in a simulated cluster.
   */
  vantagePoints(): readonly VantagePoint[];
  software(host: HostName): HostSoftware;
  power(host: HostName): readonly PowerControl[];
  /**
   * Current fabric document. Undefined if there is none.
   * @throws fabric.missing, fabric.invalid if the document cannot be read.
   */
  fabricDocument(): Promise<Fabric | undefined>;
  /**
   * Captures the LLDP data of the switches connected to a host's ports, for at most `listenMs`.
   * @throws host.unreachable if a capture is not possible.
   */
  neighbours(
    host: HostName,
    ports: readonly string[],
    listenMs: number,
    signal: AbortSignal,
  ): Promise<readonly Observation[]>;
  close(): Promise<void>;
}
