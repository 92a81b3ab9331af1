import type { FailoverStatus } from "./records/host-failure.ts";
import type { ClusterVerdict, Verdict } from "./records/verdict.ts";

export const goodVerdict = (summary: string): Verdict => ({ state: "good", summary });
export const badVerdict = (summary: string): Verdict => ({ state: "bad", summary });
export const notChecked = (summary: string): Verdict => ({ state: "not-checked", summary });

export const verdictLabels: Readonly<Record<Verdict["state"], string>> = {
  good: "OK",
  bad: "Attention",
  "not-checked": "Not checked",
};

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
