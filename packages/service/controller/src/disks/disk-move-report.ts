import { countText } from "@trunkline/model";
import type {
  CheckResult,
  DiskMoveMeasured,
  DiskMoveReport,
  DiskMoveRequest,
  DiskMoveStep,
  MoveFailure,
} from "@trunkline/model";
import { isDiskMoveOver } from "@trunkline/migration";
import type { DiskMoveState } from "@trunkline/migration";
import type { JudgedDiskMove } from "./disk-move-judge.ts";

export interface DiskMoveReportInput {
  readonly request: DiskMoveRequest;
  readonly state: DiskMoveState;
  /** Absent after a restart of the controller. */
  readonly judged?: Pick<JudgedDiskMove, "checks" | "predicted" | "room" | "links"> | undefined;
  readonly steps: readonly DiskMoveStep[];
  readonly pauseMs?: number | undefined;
  readonly fullSpeedMs?: number | undefined;
  readonly evidence?: readonly CheckResult[];
}

export function diskMoveReport(input: DiskMoveReportInput): DiskMoveReport {
  const { request, state, judged, evidence = [] } = input;
  const { id, vmName, host, disk, plan } = request;
  return {
    moveId: id,
    vm: vmName,
    host,
    disk,
    from: plan.from,
    to: plan.to,
    uses: usedPath(request, state),
    checks: judged?.checks ?? [],
    predicted: judged?.predicted ?? null,
    room: judged?.room ?? null,
    links: judged?.links ?? [],
    measured: measuredOf(input),
    evidence,
    failure: "failure" in state ? state.failure : null,
    outcome: outcomeOf(state),
  };
}

const outcomeOf = ({ phase }: DiskMoveState): DiskMoveReport["outcome"] =>
  phase === "completed" || phase === "cancelled" || phase === "refused" ? phase : "failed";

function usedPath({ plan: { from, to } }: DiskMoveRequest, state: DiskMoveState): string | null {
  if (state.phase === "completed") return to.path;
  if (state.phase === "cancelled" || state.phase === "refused") return from.path;
  if (state.phase !== "failed" || state.uses === "unknown") return null;
  return state.uses === "new" ? to.path : from.path;
}

/** Uses the times of the journal, because another process may have begun the disk move. */
function measuredOf({ state, steps, pauseMs, fullSpeedMs }: DiskMoveReportInput): DiskMoveMeasured | null {
  const timeOf = (phase: string): number | undefined => {
    const step = steps.find((one) => one.phase === phase);
    return step && Date.parse(step.at);
  };
  const [begunMs, copyMs, switchMs, endMs] = ["preparing", "copying", "switching", state.phase].map(timeOf);
  if (!isDiskMoveOver(state) || begunMs === undefined || endMs === undefined) return null;
  const isCopied = copyMs !== undefined && switchMs !== undefined;
  return { moveMs: endMs - begunMs, copyMs: isCopied ? switchMs - copyMs : undefined, fullSpeedMs, pauseMs };
}

export function refusalOf(checks: readonly CheckResult[]): MoveFailure {
  const blocks = checks.filter(({ severity }) => severity === "block");
  const message = `${countText(blocks.length, "check blocks", "checks block")} the disk move: ${blocks.map(({ rule }) => rule).join(", ")}`;
  return { code: "move.refused", message };
}
