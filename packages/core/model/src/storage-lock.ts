/**
 * Whether the storage prevents two copies of a VM from writing to the same disk. Tested with two hosts, QEMU 7.2 and
 * libvirt 9.0: QEMU locks image files, also on NFS, but neither block devices nor iSCSI or RBD disks.
 */
import type { VmDisk } from "./records/vm-details.ts";

export interface StorageLock {
  /** `not-needed`: the disk is read-only, so it needs no lock. `unknown`: it depends on the storage behind the disk. */
  readonly lock: "qemu" | "none" | "unknown" | "not-needed";
  readonly why: string;
}

export function storageLockOf({ backing, isReadOnly }: Pick<VmDisk, "backing" | "isReadOnly">): StorageLock {
  if (backing.kind === "empty" || isReadOnly)
    return { lock: "not-needed", why: "the disk is read-only, so it needs no lock" };
  switch (backing.kind) {
    case "file":
      return { lock: "qemu", why: "QEMU locks the file, unless the file system is mounted without locking" };
    case "block":
      return {
        lock: "none",
        why: "block devices are not locked, unless libvirt uses a lock manager with a shared folder",
      };
    case "volume":
      return {
        lock: "unknown",
        why: `the lock depends on the storage pool ${backing.pool}: files are locked, block devices are not`,
      };
    case "network":
      if (backing.protocol === "rbd")
        return { lock: "none", why: "Ceph's exclusive-lock passes between writers, so it does not stop a second one" };
      return backing.protocol === "iscsi"
        ? { lock: "none", why: "iSCSI disks that QEMU opens itself are not locked" }
        : { lock: "unknown", why: `it is unknown whether ${backing.protocol} locks the disk` };
  }
}

/**
 * Errors of QEMU about image locks (block/file-posix.c: raw_check_lock_bytes, raw_apply_lock_bytes), and of libvirt's
 * virtlockd and sanlock drivers (src/locking).
 */
const lockMessages = [
  /Failed to get (?:shared )?"[^"]+" lock/,
  /Failed to lock byte \d+/,
  /Lockspace resource .* is locked/,
  /Failed to acquire lock/,
];

/** True if another host still has a disk open. The same start may succeed later. */
export const isStorageLocked = (message: string): boolean => lockMessages.some((pattern) => pattern.test(message));
