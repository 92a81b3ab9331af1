import type {
  DiskMoveOptions,
  DiskMovePrediction,
  DiskMovePreview,
  MoveId,
  MoveOrigin,
  WaitReason,
} from "@trunkline/model";
import type { DiskCopyProgress, JournalDiskMove, MovePage } from "@trunkline/ports";

export interface DiskMoveQueueStatus {
  readonly waitsFor: readonly WaitReason[];
  readonly maxRateBps: number | null;
  readonly progress: DiskCopyProgress | null;
  readonly predicted: DiskMovePrediction | null;
}

export interface DiskMoveSpec extends DiskMoveOptions {
  /** Name or UUID. */
  readonly vm: string;
  readonly disk: string;
  readonly to: string;
  /** ID of the task that requests the disk move. */
  readonly parent?: string;
  /** Default: `operator`. */
  readonly origin?: MoveOrigin;
}

export interface DiskMoveView extends JournalDiskMove, DiskMoveQueueStatus {}

export interface DiskMovePlane {
  /**
   * Queues a disk move and returns immediately.
   * @throws vm.unknown, vm.ambiguous, vm.busy, vm.not-running, disk.unknown, disk.no-place, host.unreachable,
   * host.failed, store.failed.
   */
  request(spec: DiskMoveSpec, actor: string, signal: AbortSignal): Promise<DiskMoveView>;
  preview(spec: DiskMoveSpec, signal: AbortSignal): Promise<DiskMovePreview>;
  /** @throws move.unknown, move.too-late. */
  cancel(id: MoveId, actor: string): Promise<DiskMoveView>;
  /** @throws move.unknown, move.not-waiting. */
  setPriority(id: MoveId, priority: number, actor: string): Promise<DiskMoveView>;
  /** Maximum rate in bits per second. @throws move.unknown, move.too-late, host.unreachable, host.failed. */
  limitRate(id: MoveId, maxRateBps: number, actor: string): Promise<DiskMoveView>;
  find(id: MoveId): Promise<DiskMoveView>;
  page(page: MovePage): Promise<readonly DiskMoveView[]>;
}
