import type { PowerTrust } from "./host-failure.ts";
import type { HostLease } from "./host-lease.ts";
import type { BatchId, HostName, VmId } from "../ids.ts";
import type { Evacuation } from "../records/evacuation.ts";
import type { HostFailure } from "../records/host-failure.ts";
import type { HostHold } from "../records/host.ts";
import type { AwayVm } from "../records/maintenance.ts";
import type { HostStandby } from "../records/standby.ts";
import type { HostNetwork } from "../records/host-profile.ts";
import type { VmStarter } from "../vms/vm-starter.ts";
import type { ControllerMark } from "./controller-mark.ts";

/** The stored state of a host. It is stored as JSON before any action. */
export interface HostRecord {
  readonly host: HostName;
  /** A host without holds accepts VMs. The first hold is shown as the reason. */
  readonly holds: readonly HostHold[];
  readonly evacuation?: Evacuation;
  readonly standby?: HostStandby;
  readonly failure?: HostFailure;
  readonly powerTrust?: PowerTrust;
  readonly lease?: HostLease;
  readonly networkLoss?: NetworkLoss;
  readonly away?: AwayVms;
  readonly boot?: HostBoot;
  readonly addresses?: HostAddresses;
  readonly witnesses?: HostWitnesses;
  readonly diskPauses?: HostDiskPauses;
  readonly starters?: HostVmStarters;
  readonly otherMark?: OtherMark;
}

/** The mark of the controller to which this one leaves the host. Is stored, because the host may fail. */
export interface OtherMark {
  readonly host: HostName;
  readonly mark: ControllerMark;
}

/** The last boot of a host that the controller has handled. */
export interface HostBoot {
  readonly host: HostName;
  /** The kernel's boot ID. Absent if the host has no shell. */
  readonly id?: string | undefined;
  /** A time at which the host ran in this boot. */
  readonly seenAt: string;
  /** When the controller noticed this boot. Absent: the host was added in this boot. */
  readonly bootedAt?: string;
  /** The host booted in maintenance, so its VMs with autostart start when the maintenance ends. */
  readonly isAutostartDue?: boolean;
}

/** The addresses at which other hosts ping this host, for a controller that starts while the host is silent. */
export interface HostAddresses {
  readonly host: HostName;
  readonly network: HostNetwork;
}

/** The pings that this host answered at its last test while it was healthy. Only their silence is evidence. */
export interface HostWitnesses {
  readonly host: HostName;
  readonly answered: readonly WitnessRoute[];
}

export interface WitnessRoute {
  readonly from: HostName;
  readonly address: string;
}

/** VMs on this host that a disk has paused, here or on a host from which they have migrated since. */
export interface HostDiskPauses {
  readonly host: HostName;
  readonly pauses: readonly DiskPause[];
}

export interface DiskPause {
  readonly vm: VmId;
  readonly vmName: string;
  readonly target: string;
  readonly reason: "no-space" | "failed";
}

/** What starts VMs at the boot of this host besides their autostart flag, as the host last reported. */
export interface HostVmStarters {
  readonly host: HostName;
  readonly found: readonly VmStarter[];
}

export interface NetworkLoss {
  readonly host: HostName;
  /** Bridges with VMs whose uplinks have no link. */
  readonly bridges: readonly string[];
  readonly since: string;
  /** null: at least one bridge has no link. */
  readonly worksSince: string | null;
}

/** VMs that left the host because of maintenance or a failover. */
export interface AwayVms {
  readonly host: HostName;
  /** End of the maintenance or the failure, ISO 8601. */
  readonly since: string;
  readonly vms: readonly AwayVm[];
  readonly batch?: BatchId;
  /** The task of the failover. Absent: the VMs left for maintenance. */
  readonly failover?: string;
}
