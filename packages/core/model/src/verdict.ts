import type { FailoverStatus } from "./records/host-failure.ts";
import type { ClusterVerdict, StatusVerdict } from "./records/verdict.ts";

export const goodVerdict = (summary: string): StatusVerdict => ({ state: "good", summary });
export const badVerdict = (summary: string): StatusVerdict => ({ state: "bad", summary });
export const offVerdict = (summary: string): StatusVerdict => ({ state: "bad", summary, isOff: true });
export const notChecked = (summary: string): StatusVerdict => ({ state: "not-checked", summary });

export const verdictLabels: Readonly<Record<StatusVerdict["state"], string>> = {
  good: "OK",
  bad: "Warning",
  "not-checked": "Not checked",
};

/** The state that people see: a warning never looks green. */
export const shownState = ({ state, warning }: StatusVerdict): StatusVerdict["state"] =>
  warning === undefined ? state : "bad";

export function verdictLabel(verdict: StatusVerdict): string {
  if (verdict.isOff === true) return verdict.state === "not-checked" ? "Not run" : "Off";
  return verdict.isCritical === true ? "Critical" : verdictLabels[shownState(verdict)];
}

export function verdictSummary({ state, summary, warning }: StatusVerdict): string {
  if (warning === undefined) return summary;
  return state === "good" ? warning : `${summary}; ${warning}`;
}

export const needsAttention = ({ state, isOff }: StatusVerdict): boolean => state === "bad" && isOff !== true;

export const verdictSubjects: Readonly<Record<ClusterVerdict["subject"], string>> = {
  "failover-capacity": "Failover capacity",
  "failover-protection": "Failover protection",
  network: "Network",
  updates: "Host updates",
};

export const failoverVerdicts = ({ verdict, reserve }: FailoverStatus): readonly ClusterVerdict[] => [
  ...(verdict === undefined ? [] : [{ subject: "failover-protection", ...verdict } as const]),
  ...(reserve === undefined ? [] : [{ subject: "failover-capacity", ...reserve.verdict } as const]),
];
