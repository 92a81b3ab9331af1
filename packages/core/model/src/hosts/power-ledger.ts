import type { EnergyFigures } from "../records/standby.ts";

/** Demand over several weeks, in steps of equal length; null: not measured. */
export interface StoredHistory {
  readonly stepMs: number;
  /** Counted since 1970. */
  readonly firstStep: number;
  readonly values: readonly (number | null)[];
}

export interface PowerLedger {
  readonly demand: StoredHistory;
  readonly energy: EnergyFigures;
}
