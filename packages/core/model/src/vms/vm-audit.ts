/** The result of comparing what runs with what should run. */
import type { LastSeenVm } from "../hosts/host-failure.ts";
import type { HostName, VmId } from "../ids.ts";

export interface VmAudit {
  readonly doubled: readonly DoubledVm[];
  readonly mayBeDoubled: readonly MaybeDoubledVm[];
  readonly sharedDisks: readonly SharedDisk[];
  readonly down: readonly DownVm[];
  /** Names of running VMs whose disks could not be compared, because they have not been read. */
  readonly unread: readonly string[];
  /** VMs that have crashed before, or whose stale copy Trunkline has ended. */
  readonly damaged: readonly LastSeenVm[];
}

/** One UUID with a QEMU process on several hosts, outside a migration. */
export interface DoubledVm {
  readonly vm: VmId;
  readonly name: string;
  readonly hosts: readonly HostName[];
  /** The hosts whose copy is paused. */
  readonly pausedOn: readonly HostName[];
  /** The host on which the VM was observed first. Absent: unknown. */
  readonly firstHost?: HostName | undefined;
}

/** A VM that has appeared on a host while the host on which it ran does not answer, and is not proven to be off. */
export interface MaybeDoubledVm {
  readonly vm: VmId;
  readonly name: string;
  readonly host: HostName;
  readonly silentHost: HostName;
}

/** A disk that several VMs write to, although it is not shareable for all of them. */
export interface SharedDisk {
  readonly image: string;
  readonly writers: readonly DiskWriter[];
  /** False if the hosts could not prove that the names lead to one disk, nor that they lead to different disks. */
  readonly isProven: boolean;
}

export interface DiskWriter {
  readonly vm: VmId;
  readonly name: string;
  readonly host: HostName;
}

/** A VM that has stopped unexpectedly. */
export interface DownVm {
  readonly vm: VmId;
  readonly name: string;
  readonly host: HostName;
  /**
   * `silent`: its host does not answer. `migration`: only the paused copy of a broken migration is left. `lost-definition`:
   * the VM was off, and its host no longer has it. The others are the causes of `VmStop`.
   */
  readonly cause: "silent" | "crash" | "host" | "unknown" | "migration" | "lost-definition";
  readonly since: string | null;
  /** A second copy of the VM is paused on this host. Absent: there is none. */
  readonly pausedOn?: HostName | undefined;
  /** The host no longer has a definition of the VM. */
  readonly isMissing: boolean;
  /** Number of crashes within an hour. */
  readonly crashes: number;
}

export const noFindings: VmAudit = {
  doubled: [],
  mayBeDoubled: [],
  sharedDisks: [],
  down: [],
  unread: [],
  damaged: [],
};
