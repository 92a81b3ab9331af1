import type { StateFile } from "./state/state-file.ts";
import type { LabPlan } from "./topology/lab-plan.ts";

export type LabContext = {
  readonly plan: LabPlan;
  readonly state: StateFile;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal | undefined;
};
