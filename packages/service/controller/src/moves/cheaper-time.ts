import type { CheaperTime, VmObservation } from "@trunkline/model";
import type { LoadHistory } from "@trunkline/ports";
import { quietTimeOf } from "@trunkline/scheduler";
import type { JudgedMove } from "./judged-move.ts";

/** Waiting is worth mentioning if it saves this share of the duration, and this time. */
const minSavedShare = 0.3;
const minSavedMs = 5_000;

/** Assumes that the guest writes memory in proportion to its CPU use. undefined: no time is notably better than now. */
export async function cheaperTimeOf(
  loads: Pick<LoadHistory, "of">,
  { id, cpuUsedRatio }: Pick<VmObservation, "id" | "cpuUsedRatio">,
  { predicted, predictWith }: Pick<JudgedMove, "predicted" | "predictWith">,
  nowMs: number,
): Promise<CheaperTime | undefined> {
  if (predictWith === undefined || cpuUsedRatio === null) return undefined;
  if (predicted.converges && predicted.totalMs < minSavedMs) return undefined;
  const [day, week] = await Promise.all([loads.of({ vm: id }, "day", nowMs), loads.of({ vm: id }, "week", nowMs)]);
  const quiet = quietTimeOf({ day, week }, nowMs);
  if (quiet === undefined || quiet.cpuRatio >= cpuUsedRatio) return undefined;
  const { converges, totalMs, downtimeMs } = predictWith(quiet.cpuRatio / cpuUsedRatio);
  const isShorter = predicted.totalMs - totalMs >= Math.max(minSavedMs, minSavedShare * predicted.totalMs);
  return converges && (isShorter || !predicted.converges) ? { at: quiet.at, totalMs, downtimeMs } : undefined;
}
