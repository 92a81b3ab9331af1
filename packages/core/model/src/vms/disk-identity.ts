/**
 * Identifies disk images across hosts. Equal paths prove nothing: two hosts use the same image only if these
 * observations match.
 */
import type { HostName } from "../ids.ts";

export interface ImageObservation {
  /** Boot ID of the kernel that reported it. Device numbers and inodes are comparable within one kernel. */
  readonly bootId?: string | undefined;
  readonly place: ImagePlace;
}

export type ImagePlace =
  | {
      readonly kind: "file";
      readonly device: string;
      readonly inode: string;
      readonly bytes: number;
      /** Time of the last write, in seconds since 1970. Absent in records of earlier releases. */
      readonly modifiedS?: number;
      readonly mount?: ImageMount;
    }
  | { readonly kind: "device"; readonly number: string; readonly ids?: DeviceIds }
  /**
   * An image that QEMU opens over the network. Images with different IDs differ. `server` is set if equal IDs prove the
   * same image only on the same server.
   */
  | {
      readonly kind: "network";
      readonly id: string;
      readonly server?: string;
      readonly modifiedAt?: string | undefined;
    }
  | { readonly kind: "absent"; readonly by: string }
  /** The host did not answer, or its user lacks the permission. */
  | { readonly kind: "unseen"; readonly why: string };

export interface ImageMount {
  readonly type: string;
  /** Only for shared file systems: server and exported folder, with an address that is valid on every host. */
  readonly share?: string;
  /** Mount source as this host names it: a device, a tag, or server and folder. */
  readonly source?: string;
}

export interface DeviceIds {
  /** UUID of the logical volume or partition; empty for a whole disk. */
  readonly part: string;
  /** World wide names of the physical disks below the device. */
  readonly disks: readonly string[];
}

/**
 * Proof that a path is the same folder on several hosts: the other hosts found a file that the first host wrote. Some
 * shared file systems can be identified only in this way.
 */
export interface FolderProof {
  readonly folder: string;
  /** The host that wrote the file, then the hosts that found it. */
  readonly hosts: readonly [FolderOnHost, ...FolderOnHost[]];
  readonly provenAt: string;
  /** All hosts reported the same inode for the file, so inodes identify files in this folder. */
  readonly hasEqualInodes: boolean;
}

export interface FolderOnHost {
  readonly host: HostName;
  /** The host's own name for the folder. Absent: that of the proof. */
  readonly folder?: string | undefined;
  readonly observation: ImageObservation;
}
