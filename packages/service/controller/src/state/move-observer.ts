import type { MovePhase, MoveState } from "@trunkline/migration";
import type { TransferProgress } from "@trunkline/ports";
import type { DiskLeftover } from "@trunkline/model";

export type LeftFile = Omit<DiskLeftover, "image" | "leftAt">;

export interface MoveObserver {
  phase(phase: MovePhase, state: MoveState): void;
  progress(progress: TransferProgress): void;
  remark(text: string): void;
  readonly queuesAdded?: (ports: readonly string[]) => void;
  readonly fileLeft?: (file: LeftFile) => Promise<void>;
}
