import { needsAttention, verdictLabel, verdictSubjects } from "@trunkline/model";
import type { ClusterVerdict, StatusVerdict } from "@trunkline/model";
import { sentence } from "../show/error-text.ts";
import { ScreenLink } from "./screen-link.tsx";
import { StateLabel } from "./state-label.tsx";
import type { Status } from "./state-label.tsx";
import "./verdict.css";

export const verdictStatuses: Readonly<Record<StatusVerdict["state"], Status>> = {
  good: "success",
  bad: "warning",
  "not-checked": "unknown",
};

export interface VerdictTextProps {
  readonly subject?: ClusterVerdict["subject"];
  readonly verdict: StatusVerdict;
}

export function VerdictText({ subject, verdict }: VerdictTextProps) {
  const { state, summary, isOff } = verdict;
  const status = subject === "network" && state === "bad" ? "danger" : verdictStatuses[state];
  return (
    <span className="tl-verdict" data-subject={subject}>
      <StateLabel status={isOff === true ? undefined : status}>{verdictLabel(verdict)}</StateLabel>{" "}
      <span>{sentence(summary)}</span>
    </span>
  );
}

const pages: Readonly<Record<ClusterVerdict["subject"], string>> = {
  "failover-capacity": "/high-availability",
  "failover-protection": "/high-availability",
  network: "/fabric",
  updates: "/updates",
};

export interface VerdictListProps {
  readonly verdicts: readonly ClusterVerdict[];
  /** Each subject links to its page, and only a problem shows its reason. */
  readonly hasLinks?: boolean;
}

export function VerdictList({ verdicts, hasLinks = false }: VerdictListProps) {
  return (
    <dl className="tl-verdicts">
      {verdicts.map(({ subject, ...verdict }) => (
        <div key={subject}>
          <dt>
            {hasLinks ? (
              <ScreenLink to={pages[subject]}>{verdictSubjects[subject]}</ScreenLink>
            ) : (
              verdictSubjects[subject]
            )}
          </dt>
          <dd title={hasLinks ? verdict.summary : undefined} data-brief={hasLinks && !needsAttention(verdict)}>
            <VerdictText subject={subject} verdict={verdict} />
          </dd>
        </div>
      ))}
    </dl>
  );
}
