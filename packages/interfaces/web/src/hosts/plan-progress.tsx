import "./plan-progress.css";
import type { PlanProgress as Progress } from "@trunkline/model";
import { duration, percent, plural } from "../show/units.ts";

export interface PlanProgressProps {
  readonly name: string;
  readonly progress: Progress;
}

export function PlanProgress({ name, progress: { moved, all, ratio, remainingMs } }: PlanProgressProps) {
  return (
    <div className="tl-progress">
      <progress aria-label={name} max={1} value={ratio} />
      <span className="tl-number">{percent(ratio)}</span>
      <span>
        {moved} of {plural(all, "VM")} migrated,{" "}
        {remainingMs === null ? "calculating the remaining time" : `about ${duration(rounded(remainingMs))} left`}
      </span>
    </div>
  );
}

/** Whole seconds, because the estimate is not more precise. */
const rounded = (ms: number): number => Math.max(1_000, Math.round(ms / 1_000) * 1_000);
