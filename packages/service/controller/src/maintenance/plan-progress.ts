/** Progress of several migrations, weighted by the memory of their VMs. Pure. */
import type { Batch, Evacuation, MoveId, PlanProgress, Snapshot, VmId } from "@trunkline/model";
import type { TransferProgress } from "@trunkline/ports";

const limits = {
  /** Time and progress after which the remaining time is estimated. Earlier estimates would be too inaccurate. */
  estimateAfterMs: 5_000,
  estimateAfterRatio: 0.05,
} as const;

export interface PlannedVm {
  readonly vm: VmId;
  readonly state: "moved" | "over" | "open";
  readonly move: MoveId | null;
}

export const vmsOfEvacuation = ({ vms }: Evacuation): readonly PlannedVm[] =>
  vms.flatMap(({ vm, state, move }) =>
    state === "stays" ? [] : [{ vm, move, state: state === "moved" ? "moved" : state === "stuck" ? "over" : "open" }],
  );

export const vmsOfBatch = ({ steps }: Batch): readonly PlannedVm[] =>
  steps.map(({ vm, state, move }) => ({
    vm,
    move,
    state: state === "moved" ? "moved" : state === "waiting" || state === "moving" ? "open" : "over",
  }));

export interface ProgressInput {
  readonly vms: readonly PlannedVm[];
  readonly snapshot: Pick<Snapshot, "vms">;
  readonly progressOf: (move: MoveId) => TransferProgress | null;
  readonly elapsedMs: number;
}

export function planProgress({ vms, snapshot, progressOf, elapsedMs }: ProgressInput): PlanProgress {
  const memory = new Map(snapshot.vms.map(({ id, memoryInUseMiB, memoryMiB }) => [id, memoryInUseMiB ?? memoryMiB]));
  const weightOf = ({ vm }: PlannedVm): number => Math.max(1, memory.get(vm) ?? 1);
  const all = vms.reduce((sum, one) => sum + weightOf(one), 0);
  const done = vms.reduce((sum, one) => {
    const progress = one.state !== "open" || one.move === null ? null : progressOf(one.move);
    return sum + weightOf(one) * (one.state === "open" ? copied(progress) : 1);
  }, 0);
  // A VM that moves through an intermediate host has two entries.
  const left = new Set(vms.flatMap(({ vm, state }) => (state === "moved" ? [] : [vm])));
  const count = new Set(vms.map(({ vm }) => vm)).size;
  const ratio = all === 0 ? 0 : done / all;
  const isKnown = elapsedMs >= limits.estimateAfterMs && ratio >= limits.estimateAfterRatio;
  return {
    moved: count - left.size,
    all: count,
    ratio,
    remainingMs: isKnown ? Math.round((elapsedMs * (1 - ratio)) / ratio) : null,
  };
}

/** Uses the sent data, because the remaining data increases again after each copy round. */
function copied(progress: TransferProgress | null): number {
  if (progress === null) return 0;
  const { memoryTotalBytes, memorySentBytes, disks = { totalBytes: 0, remainingBytes: 0 } } = progress;
  const total = memoryTotalBytes + disks.totalBytes;
  const sent = Math.min(memoryTotalBytes, memorySentBytes) + disks.totalBytes - disks.remainingBytes;
  return total === 0 ? 0 : sent / total;
}
