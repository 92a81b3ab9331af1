/** Predicts the move of a VM that is off. */
import type { DiskCopy, Prediction } from "@trunkline/model";
import { usualDiskBytesPerS } from "../disk-move/predict.ts";

const usual = {
  definitionMs: 1_000,
  /** Time to lock the old image, to open and flush the new one, and to notice each of these. */
  diskMs: 700,
} as const;

/** The measured speed of a copy that passes through Trunkline, one part of a file after the other. */
export interface PartTimes {
  readonly partBytes: number;
  /** Time to get one part with data from a host, or to send one. */
  readonly dataMs: number;
  /** Time to learn that a part is empty. */
  readonly emptyMs: number;
}

export interface StoppedRoute {
  /** The lowest of the rate limit and the capacities of the links. */
  readonly rateBps: number | undefined;
  /** Only if the disks pass through Trunkline. `why` names what prevents the direct way. */
  readonly detour?: PartTimes & { readonly why: string };
}

export function predictStoppedMove(disks: readonly DiskCopy[], route: StoppedRoute): Prediction {
  const bytes = disks.reduce((sum, { allocatedBytes }) => sum + allocatedBytes, 0);
  const copyMs = disks.reduce((sum, disk) => sum + usual.diskMs + copyMsOf(disk, route), 0);
  const moved = disks.length === 0 ? "its definition and small files" : "its definition, disks and small files";
  const way = route.detour === undefined ? "" : `. The disks pass through Trunkline, because ${route.detour.why}`;
  return {
    totalMs: usual.definitionMs + Math.round(copyMs),
    downtimeMs: 0,
    bytes,
    rounds: 0,
    converges: true,
    basis: `the VM is off, so only ${moved} move${way}`,
  };
}

function copyMsOf(disk: DiskCopy, { rateBps = Infinity, detour }: StoppedRoute): number {
  const { allocatedBytes, capacityBytes, format, sourceFile } = disk;
  const limitedMs = (8_000 * allocatedBytes) / rateBps;
  if (detour === undefined) return Math.max(limitedMs, (1_000 * allocatedBytes) / usualDiskBytesPerS);
  const fileBytes = sourceFile?.bytes ?? (format === "raw" ? capacityBytes : allocatedBytes);
  const dataParts = Math.ceil(allocatedBytes / detour.partBytes);
  const emptyParts = Math.max(0, Math.ceil(fileBytes / detour.partBytes) - dataParts);
  return Math.max(limitedMs, 2 * dataParts * detour.dataMs) + emptyParts * detour.emptyMs;
}
