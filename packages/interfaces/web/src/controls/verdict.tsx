import { needsAttention, shownState, verdictLabel, verdictSubjects, verdictSummary } from "@trunkline/model";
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
  const { isOff, isCritical } = verdict;
  const status = isCritical === true ? "danger" : verdictStatuses[shownState(verdict)];
  return (
    <span className="tl-verdict" data-subject={subject}>
      <StateLabel status={isOff === true ? undefined : status}>{verdictLabel(verdict)}</StateLabel>{" "}
      <span>{sentence(verdictSummary(verdict))}</span>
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
  /** Each subject links to its page, and shows only a reason that the list of problems lacks. */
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
          <dd
            title={hasLinks ? verdictSummary(verdict) : undefined}
            data-brief={hasLinks && (verdict.isListed === true || !needsAttention(verdict))}
          >
            <VerdictText subject={subject} verdict={verdict} />
          </dd>
        </div>
      ))}
    </dl>
  );
}
