import type { MoveReport, TargetChoice } from "./records/move-report.ts";
import type { MoveRequest } from "./records/move.ts";

/**
 * Reduces a finished migration to its summary. The result, the warnings, the verification and all figures stay,
 * because alarms and predictions read them.
 */
export function withoutDetails(
  request: MoveRequest,
  report: MoveReport,
): { readonly request: MoveRequest; readonly report: MoveReport } {
  const { measured, network, checks } = report;
  return {
    request: { ...request, ...shortChoice(request.choice) },
    report: {
      ...report,
      ...shortChoice(report.choice),
      checks: checks.filter(({ severity }) => severity !== "pass"),
      measured: measured && { ...measured, curve: undefined },
      network: network && {
        ...network,
        flows: [],
        loads: network.loads?.map((load) => ({ ...load, points: undefined })),
      },
      isSummary: true,
    },
  };
}

const shortChoice = (choice: TargetChoice | undefined): { readonly choice?: TargetChoice } =>
  choice === undefined ? {} : { choice: { why: choice.why, others: [] } };
