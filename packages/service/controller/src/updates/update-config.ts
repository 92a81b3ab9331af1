import type { UpdateSettings } from "@trunkline/scheduler";

export interface UpdateConfig extends UpdateSettings {
  readonly automation: "manual" | "automatic";
  /** When hosts may leave service. Empty means always. */
  readonly hours: readonly string[];
  readonly timeZone: string;
  readonly beforeHost: readonly string[];
  readonly afterHost: readonly string[];
}
