import { Button } from "@patternfly/react-core";
import { useNavigate } from "react-router";
import type { Alarm, HostObservation } from "@trunkline/model";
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
  if (vm !== undefined) return `/vms/${vm}`;
  if (host !== undefined)
    return `/hosts/${encodeURIComponent(host)}${kind === "evacuation-stuck" ? "/maintenance" : ""}`;
  return kind === "rule-broken" ? "/rules" : "/fabric";
};

export function ProblemsPanel({ hosts }: { readonly hosts: readonly HostObservation[] }) {
  const alarms = useAnswer("alarms.list", {}, { everyMs: limits.slowRefreshMs });
  const up = hosts.filter(({ reach, manager }) => reach.kind === "up" && manager?.silentSince === undefined).length;
  return (
    <Panel title="Needs attention" beside={`${up} of ${plural(hosts.length, "host")} connected`}>
      <AnswerView answer={alarms} name="alarms">
        {({ items }) =>
          items.length === 0 ? (
            <StateView
              kind="all-good"
              title="No problems"
              what="All hosts are connected. No alarms for VMs, rules or the network."
            />
          ) : (
            <ul className="tl-troubles">
              {items.map((alarm) => (
                <li key={alarm.id} data-severity={alarm.severity}>
                  <StateLabel status={severities[alarm.severity].status}>{severities[alarm.severity].text}</StateLabel>
                  <ScreenLink to={pageOf(alarm)}>{sentence(alarm.title)}</ScreenLink>
                  <span className="tl-subtle">
                    {alarm.hasFix === true ? "Trunkline can fix this." : alarm.why}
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
