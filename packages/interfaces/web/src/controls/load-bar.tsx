import { percent } from "../show/units.ts";
import "./load-bar.css";

export interface LoadBarProps {
  readonly name: string;
  /** Utilization from 0 to 1. null: unknown. */
  readonly ratio: number | null;
}

export function LoadBar({ name, ratio }: LoadBarProps) {
  const label = percent(ratio);
  return (
    <span className="tl-load" data-band={ratio === null ? "unknown" : bandOf(ratio)}>
      <span
        role="meter"
        aria-label={name}
        aria-valuemin={0}
        aria-valuemax={100}
        aria-valuenow={Math.round(Math.min(1, ratio ?? 0) * 100)}
        aria-valuetext={ratio === null ? "unknown" : label}
        className="tl-load__track"
      >
        <span style={{ inlineSize: `${Math.min(1, ratio ?? 0) * 100}%` }} />
      </span>
      <span className="tl-number" title={ratio === null ? "No data yet" : undefined}>
        {label}
      </span>
    </span>
  );
}

/** Green up to the load at which somebody should act. */
export const bandOf = (ratio: number): string => (ratio < 0.75 ? "low" : ratio < 0.9 ? "high" : "full");
