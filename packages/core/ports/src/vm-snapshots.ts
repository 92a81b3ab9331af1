import type { VmCheckpoint, VmId, VmSnapshot } from "@trunkline/model";

/** Snapshots and checkpoints of a VM. libvirt keeps their descriptions, and the disks their data. */
export interface VmSnapshots {
  /** Returns snapshots with parents before children. */
  snapshots(vm: VmId, signal: AbortSignal): Promise<readonly ReadSnapshot[]>;
  /**
   * Removes the descriptions of these snapshots, but no data. Changes nothing and fails if the VM has snapshots that
   * are not listed.
   */
  forgetSnapshots(vm: VmId, names: readonly string[], signal: AbortSignal): Promise<void>;
  /** Adds the description of a snapshot. Its parent must exist. Without `passwords`, the VM's current ones are used. */
  restoreSnapshot(vm: VmId, snapshot: ReadSnapshot, signal: AbortSignal): Promise<void>;

  /** Returns checkpoints with parents before children. */
  checkpoints(vm: VmId, signal: AbortSignal): Promise<readonly VmCheckpoint[]>;
  /**
   * Adds a checkpoint that `checkpoints` returned on another host. Fails if a disk of the running VM has no bitmap of
   * the changes since the checkpoint.
   */
  restoreCheckpoint(vm: VmId, checkpoint: VmCheckpoint, signal: AbortSignal): Promise<void>;
}

export interface ReadSnapshot extends VmSnapshot {
  /** The passwords that are masked in `xml`, in their order. Must not be stored. */
  readonly passwords?: readonly string[];
}
