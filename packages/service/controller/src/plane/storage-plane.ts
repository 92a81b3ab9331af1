import type {
  DiskUseList,
  HostName,
  LeftoverStatus,
  StoragePlan,
  StoragePool,
  StoragePoolList,
  VmId,
} from "@trunkline/model";

export type StorageSpec =
  | { readonly kind: "balance" }
  | { readonly kind: "drain"; readonly host: HostName; readonly pool: string };

export interface StoppedByDisk {
  readonly vm: VmId;
  readonly vmName: string;
  readonly host: HostName;
  readonly target: string;
  /** `silent` and `locked`: the VM is not paused, but its guest cannot write to the disk. */
  readonly reason: "no-space" | "failed" | "silent" | "locked";
  /** Only for the reason `silent`: the folder, device, pool or target that does not answer. */
  readonly storage?: string;
}

export interface StoragePlane {
  /** The fullest pool is the first. @param isFresh reads all hosts, instead of using their last readings. */
  pools(signal: AbortSignal, isFresh?: boolean): Promise<StoragePoolList>;
  disks(signal: AbortSignal, isFresh?: boolean): Promise<DiskUseList>;
  leftovers(signal: AbortSignal): Promise<readonly LeftoverStatus[]>;
  /** Deletes the file. @throws leftover.unknown, leftover.needed, host.unreachable, host.failed, store.failed. */
  removeLeftover(id: string, actor: string, signal: AbortSignal): Promise<void>;
  /** Plans disk moves. Changes nothing. @throws host.unknown, storage.unknown. */
  plan(spec: StorageSpec, signal: AbortSignal): Promise<StoragePlan>;
  carryOut(spec: StorageSpec, actor: string, signal: AbortSignal): Promise<StoragePlan>;
  observed(): { readonly pools: readonly StoragePool[]; readonly stopped: readonly StoppedByDisk[] };
}
