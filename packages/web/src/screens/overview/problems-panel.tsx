import { Button } from "@patternfly/react-core";
import { useNavigate } from "react-router";
import { isInStandby, listText, verdictSubjects } from "@trunkline/model";
import type { Alarm, ClusterVerdict, HostObservation } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { Age } from "../../show/age.tsx";
import { sentence } from "../../show/error-text.ts";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import "./problems-panel.css";

const severities = {
  critical: { status: "danger", text: "Critical" },
  warning: { status: "warning", text: "Warning" },
} as const;

const pageOf = ({ kind, move, vm, host }: Alarm): string => {
  if (kind === "move-failed" && move !== undefined) return `/moves/${move}`;
  if (kind === "update-paused" || kind === "update-failed") return "/updates";
  if (kind === "failover-reserve" || kind === "failover-unprotected") return "/high-availability";
  if (kind === "storage-filling") return "/storage";
  if (vm !== undefined) return `/vms/${vm}`;
  if (host !== undefined)
    return `/hosts/${encodeURIComponent(host)}${kind === "evacuation-stuck" ? "/maintenance" : ""}`;
  return kind === "rule-broken" ? "/rules" : "/fabric";
};

export function ProblemsPanel({ hosts }: { readonly hosts: readonly HostObservation[] }) {
  const alarms = useAnswer("alarms.list", {}, { everyMs: limits.slowRefreshMs });
  const up = hosts.filter(({ reach, manager }) => reach.kind === "up" && manager?.silentSince === undefined).length;
  const asleep = hosts.filter(isInStandby).length;
  return (
    <Panel
      title="Needs attention"
      beside={`${up} of ${plural(hosts.length, "host")} connected${asleep === 0 ? "" : `, ${asleep} in standby`}`}
    >
      <AnswerView answer={alarms} name="alarms">
        {({ items, verdicts = [] }) =>
          items.length === 0 ? (
            <NoAlarms verdicts={verdicts} />
          ) : (
            <ul className="tl-troubles">
              {items.map((alarm) => (
                <li key={alarm.id} data-severity={alarm.severity}>
                  <StateLabel status={severities[alarm.severity].status}>{severities[alarm.severity].text}</StateLabel>
                  <ScreenLink to={pageOf(alarm)}>{sentence(alarm.title)}</ScreenLink>
                  <span className="tl-subtle">
                    {alarm.hasFix === true ? "Trunkline can fix this." : sentence(alarm.why)}
                    {alarm.since !== null && (
                      <>
                        {" "}
                        (<Age at={alarm.since} />)
                      </>
                    )}
                  </span>
                  <span className="tl-troubles__actions">
                    {alarm.hasFix === true && <FixButton alarm={alarm} />}
                    <Acknowledgement alarm={alarm} />
                  </span>
                </li>
              ))}
            </ul>
          )
        }
      </AnswerView>
    </Panel>
  );
}

function NoAlarms({ verdicts }: { readonly verdicts: readonly ClusterVerdict[] }) {
  const open = verdicts.flatMap(({ subject, state }) =>
    state === "good" ? [] : verdictSubjects[subject].toLowerCase(),
  );
  return open.length === 0 ? (
    <StateView kind="all-good" title="No problems" what="There are no alarms, and all health checks passed." />
  ) : (
    <StateView kind="not-checked" title="No alarms" what={`See Health for ${listText(open)}.`} />
  );
}

function FixButton({ alarm: { id, title } }: { readonly alarm: Alarm }) {
  const navigate = useNavigate();
  const fix = id.slice(id.indexOf(":") + 1);
  return (
    <Button
      size="sm"
      variant="secondary"
      aria-label={`Fix: ${title}`}
      onClick={() => void navigate(`/fabric?${new URLSearchParams({ fix }).toString()}`)}
    >
      Fix …
    </Button>
  );
}

function Acknowledgement({ alarm: { id, title, acknowledged } }: { readonly alarm: Alarm }) {
  const acknowledge = useAct("alarms.acknowledge");
  const notify = useNotices();
  if (acknowledged !== undefined) {
    const { by, comment } = acknowledged;
    return <span className="tl-subtle">{`Acknowledged by ${by}${comment === "" ? "" : `: ${comment}`}`}</span>;
  }
  const act = (): void =>
    acknowledge.mutate(
      { body: { id } },
      { onError: (error) => notify(refusalNotice(`Could not acknowledge “${title}”`, error)) },
    );
  return (
    <ActButton needs="operator" variant="link" isPending={acknowledge.isPending} onAct={act}>
      Acknowledge
    </ActButton>
  );
}
