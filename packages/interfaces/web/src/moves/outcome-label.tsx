import type { MovePhase, MoveState } from "@trunkline/migration";
import type { MoveReport } from "@trunkline/model";
import { StateLabel } from "../controls/state-label.tsx";
import type { Status } from "../controls/state-label.tsx";

interface OutcomeProps {
  readonly state: MoveState;
  readonly report: Pick<MoveReport, "reached"> | null;
}

export const phaseTexts: Readonly<Record<MovePhase, string>> = {
  queued: "Queued",
  preparing: "Preparing",
  copying: "Copying",
  switching: "Switching over",
  "post-copy": "Post-copy",
  announcing: "Verifying",
  reconciling: "Recovering",
  completed: "Completed",
  failed: "Failed",
  cancelled: "Cancelled",
  refused: "Refused",
};

const statuses: Partial<Readonly<Record<MovePhase, Status>>> = {
  reconciling: "warning",
  completed: "success",
  failed: "danger",
  cancelled: "warning",
  refused: "danger",
};

export function OutcomeLabel({ state: { phase }, report }: OutcomeProps) {
  if (report?.reached === null)
    return (
      <span>
        <StateLabel status="info">{phaseTexts[phase]}</StateLabel>{" "}
        <span className="tl-subtle">reachability unknown</span>
      </span>
    );
  if (report?.reached === false) return <StateLabel status="danger">Completed, VM unreachable</StateLabel>;
  return <StateLabel status={statuses[phase] ?? "info"}>{phaseTexts[phase]}</StateLabel>;
}
