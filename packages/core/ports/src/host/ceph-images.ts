/**
 * RBD images and pools, as one host reaches them with the monitors, user and secret of a disk. The key stays on the host.
 * Every call has its own time limit, because Ceph's clients wait for minutes. All methods except `openCephImage` need
 * Ceph's tools on the host.
 */
import type { Known } from "@trunkline/migration";
import type { NetworkBacking } from "@trunkline/model";

export interface CephImages {
  /** Opens the image with QEMU's own client, read-only and without its lock. */
  openCephImage(image: NetworkBacking, signal: AbortSignal): Promise<Known<CephAccess>>;
  /** @returns null if the cluster has no such image. */
  identifyCephImage(image: NetworkBacking, signal: AbortSignal): Promise<Known<CephImageIdentity | null>>;
  cephImageUse(image: NetworkBacking, signal: AbortSignal): Promise<Known<CephImageUse>>;
  /** Returns all pools of the cluster by their names. */
  cephPoolSpaces(cluster: NetworkBacking, signal: AbortSignal): Promise<Known<ReadonlyMap<string, CephPoolSpace>>>;
  /** @param pool has the name of a Ceph pool instead of an image. */
  cephImageNames(pool: NetworkBacking, signal: AbortSignal): Promise<Known<readonly string[]>>;
  /** Creates a thin image. @throws host.failed if Ceph refuses, for example because the image exists; host.unreachable. */
  createCephImage(image: NetworkBacking, capacityBytes: number, signal: AbortSignal): Promise<void>;
  /** @throws host.failed if Ceph refuses, as it does for an image that is open or has snapshots; host.unreachable. */
  removeCephImage(image: NetworkBacking, signal: AbortSignal): Promise<void>;
}

export type CephAccess =
  | { readonly kind: "opens"; readonly capacityBytes?: number | undefined }
  | { readonly kind: "refused" | "silent"; readonly why: string };

export interface CephImageIdentity {
  readonly fsid: string;
  readonly imageId: string;
  /** Ceph updates this time at most once a minute. Absent: not reported. */
  readonly modifiedAt?: string | undefined;
}

export interface CephImageUse {
  readonly snapshots: readonly string[];
  /** Addresses of the clients that have the image open for writing. */
  readonly watchers: readonly string[];
  /** A client that no longer has the image open still has its lock, as after the failure of its host. */
  readonly hasStaleLock: boolean;
}

export interface CephPoolSpace {
  readonly fsid: string;
  /** Both figures count data once, not each replica. */
  readonly usedBytes: number;
  /** Limited by the quota of the pool. */
  readonly freeBytes: number;
}
