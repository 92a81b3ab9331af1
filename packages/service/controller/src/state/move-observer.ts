import type { MovePhase, MoveState } from "@trunkline/migration";
import type { TransferProgress } from "@trunkline/ports";
import type { DiskCopy, DiskLeftover } from "@trunkline/model";

export interface LeftFile extends Omit<DiskLeftover, "image" | "leftAt"> {
  /** State of the file before the copy, used to detect later changes. Default: its current state. */
  readonly asCopied?: DiskCopy["sourceFile"];
}

export interface MoveObserver {
  phase(phase: MovePhase, state: MoveState): void;
  progress(progress: TransferProgress): void;
  remark(text: string): void;
  readonly queuesAdded?: (ports: readonly string[]) => void;
  readonly fileLeft?: (file: LeftFile) => Promise<void>;
  /** Deletes the leftover with this ID, if nothing needs it. Rejects otherwise. */
  readonly replaceLeftover?: (id: string, signal: AbortSignal) => Promise<void>;
}
