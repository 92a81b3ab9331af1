import type { DiskMovePhase } from "@trunkline/migration";
import type { Status } from "../controls/state-label.tsx";

export const diskPhaseTexts: Readonly<Record<DiskMovePhase, string>> = {
  queued: "Queued",
  preparing: "Preparing",
  copying: "Copying",
  switching: "Switching over",
  proving: "Verifying",
  cleaning: "Cleaning up",
  unsettled: "Recovering",
  completed: "Completed",
  failed: "Failed",
  cancelled: "Cancelled",
  refused: "Refused",
};

export const diskPhaseStatuses: Partial<Readonly<Record<DiskMovePhase, Status>>> = {
  unsettled: "warning",
  completed: "success",
  failed: "danger",
  cancelled: "warning",
  refused: "danger",
};
