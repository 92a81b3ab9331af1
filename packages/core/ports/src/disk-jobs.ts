import type { NetworkBacking, PowerState, VmId } from "@trunkline/model";

export interface DiskJobs {
  /**
   * Starts to copy a disk of a running VM, and returns before the copy is complete. The new image must exist, be empty
   * and have the size of the disk.
   */
  startDiskCopy(order: DiskCopyOrder, signal: AbortSignal): Promise<void>;
  /** Returns undefined if the host has no such VM, or the VM no such disk. */
  diskPlaces(vm: VmId, target: string, signal: AbortSignal): Promise<DiskPlaces | undefined>;
  limitDiskCopy(vm: VmId, target: string, rateBps: number, signal: AbortSignal): Promise<void>;
  /** Ends the copy. The VM keeps its image. The new image stays on the host. Does nothing if there is no copy. */
  cancelDiskCopy(vm: VmId, target: string, signal: AbortSignal): Promise<void>;
  /** Makes the guest and the stored definition use the new image. Fails if the copy is not ready. */
  switchDisk(vm: VmId, target: string, signal: AbortSignal): Promise<void>;
  /**
   * Makes the stored definition use the image that the guest writes to. `switchDisk` does this too, but libvirt can die
   * in between. Fails if the VM is off.
   */
  storeLiveDisk(vm: VmId, target: string, signal: AbortSignal): Promise<void>;
  /**
   * Makes the stored definition of a stopped VM name the new image. The disk keeps its encryption. Fails if the VM
   * runs, or if its disk is no longer the old image.
   */
  storeCopiedDisk(change: StoredDiskChange, signal: AbortSignal): Promise<void>;
  /**
   * Asks QEMU itself whether a disk of the running VM uses this image. If libvirt dies during `switchDisk`, it may
   * afterwards report the old image although QEMU has switched (seen with libvirt 9.0).
   */
  usesImage?(vm: VmId, path: string, signal: AbortSignal): Promise<boolean>;
  /** Like `storeCopiedDisk`, for a VM that already uses the new image without libvirt's knowledge. */
  storeUsedImage?(change: StoredDiskChange, signal: AbortSignal): Promise<void>;
  /**
   * Saves the memory of such a VM, and starts it from there with the new image. A paused guest stays paused. If the call
   * breaks off after the save, the VM's next start completes it.
   */
  reopenDisk?(change: StoredDiskChange, signal: AbortSignal): Promise<void>;
  /** Flushes of the guest since its start. Undefined: the host does not count them at the moment. */
  diskFlushes?(vm: VmId, target: string, signal: AbortSignal): Promise<DiskFlushes | undefined>;
  /** Pauses the guest. `Hypervisor.resume` continues it. */
  suspend(vm: VmId, signal: AbortSignal): Promise<void>;
}

export interface DiskFlushes {
  readonly count: number;
  readonly totalMs: number;
}

export interface DiskImageRef {
  readonly kind: "file" | "block" | "network";
  /** For the kind `network`: `rbd:POOL/IMAGE`. */
  readonly path: string;
  readonly format: string;
  /** Only for the kind `network`. */
  readonly ceph?: NetworkBacking | undefined;
}

export interface DiskCopyOrder {
  readonly vm: VmId;
  readonly target: string;
  readonly to: DiskImageRef;
  readonly capacityBytes: number;
  readonly rateBps?: number;
  /** During the copy, a write of the guest completes only after both images have it. */
  readonly synchronousWrites?: boolean;
}

export interface StoredDiskChange extends Pick<DiskCopyOrder, "vm" | "target" | "to" | "capacityBytes"> {
  readonly fromPath: string;
}

export interface DiskPlaces {
  readonly power: PowerState;
  /** Image that the guest writes to. Undefined while the VM is off. */
  readonly live: DiskImageRef | undefined;
  /** Image that the next start uses. Undefined without a stored definition. */
  readonly stored: DiskImageRef | undefined;
  readonly copy?: DiskCopyProgress;
  /** Part of the file or device that contains the image in use, or the stored one if the VM is off. Absent: all of it. */
  readonly slice?: { readonly offsetBytes: number; readonly bytes: number };
  /** libvirt still lists a copy that has ended, and does not know how it ended. */
  readonly hasStaleCopy?: true;
}

export interface DiskCopyProgress {
  readonly to: DiskImageRef;
  readonly copiedBytes: number;
  readonly totalBytes: number;
  /** The new image has all data, so `switchDisk` can succeed. */
  readonly isReady: boolean;
}
