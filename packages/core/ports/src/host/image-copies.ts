/**
 * Copies images of stopped VMs on their host. A copy continues without the controller, and ends when the host restarts.
 * Until it is ended, no VM can open the old image, nor the new one once that is complete.
 */
import type { Known } from "@trunkline/migration";
import type { DiskMovePlan, MoveId } from "@trunkline/model";
import type { DiskImageRef } from "../disk-jobs.ts";

export interface ImageCopies {
  /** Returns the size of the data that a conversion writes. Unknown if the host cannot make the copy. Changes nothing. */
  measureImageCopy(source: ImageCopySource, signal: AbortSignal): Promise<Known<number>>;
  /**
   * Returns before the copy is complete. The new image must exist, and be empty if it is a file.
   * @throws host.failed if a copy with this ID was started or ended before; host.unreachable.
   */
  startImageCopy(order: ImageCopyOrder, signal: AbortSignal): Promise<void>;
  imageCopy(id: MoveId, signal: AbortSignal): Promise<Known<ImageCopyState>>;
  /** Resolves when both images are unlocked. The new image stays. @throws host.failed, host.unreachable. */
  endImageCopy(id: MoveId, signal: AbortSignal): Promise<void>;
}

type OfflineCopy = NonNullable<DiskMovePlan["offline"]>;

export interface ImageCopySource extends OfflineCopy {
  readonly from: DiskImageRef;
}

export interface ImageCopyOrder extends ImageCopySource {
  readonly id: MoveId;
  readonly to: DiskImageRef;
  /** Counts only the data, not the empty parts. */
  readonly rateBps?: number | undefined;
}

export type ImageCopyState =
  | { readonly kind: "running"; readonly ratio: number }
  /** The new image is on its storage, and has all data of the old one. */
  | { readonly kind: "ready" }
  /** No copy holds the locks, so the new image may be outdated. `error` is absent if the copy did not fail. */
  | { readonly kind: "none"; readonly error?: string | undefined };
