import type { AlarmObject, ClusterProblem } from "@trunkline/model";
import { Button } from "@patternfly/react-core";
import { useState } from "react";
import type { ReactNode } from "react";
import { useNavigate } from "react-router";
import { ActButton } from "../controls/act-button.tsx";
import { BriefText } from "../controls/brief.tsx";
import { ScreenLink } from "../controls/screen-link.tsx";
import { StateLabel } from "../controls/state-label.tsx";
import { limits } from "../limits.ts";
import { useAct } from "../data/use-act.ts";
import { refusalNotice, useNotices } from "../notices/notices.tsx";
import { Age } from "../show/age.tsx";
import { sentence } from "../show/error-text.ts";
import { commandsIn } from "../show/fix-command.ts";
import { CodeLine } from "../controls/code-line.tsx";
import { Panel } from "../controls/panel.tsx";
import { useAlarmsOf } from "./active-alarms.tsx";
import "./alarm-list.css";

const severities = {
  critical: { status: "danger", text: "Critical" },
  warning: { status: "warning", text: "Warning" },
  info: { status: "info", text: "Note" },
} as const;

/** A longer reason or command is folded, so that one alarm does not push the others off the screen. */
const openChars = 240;

/** Returns the alarms to list, and a button that shows the others. */
export function useFirstAlarms<Item>(all: readonly Item[]): readonly [shown: readonly Item[], more: ReactNode] {
  const [most, setMost] = useState<number>(limits.alarmsShown);
  const more = all.length > most && (
    <Button variant="link" isInline onClick={() => setMost(Infinity)}>
      Show all {all.length}
    </Button>
  );
  return [all.slice(0, most), more];
}

export function ObjectAlarms({ of }: { readonly of: AlarmObject }) {
  const [items, more] = useFirstAlarms(useAlarmsOf(of));
  if (items.length === 0) return null;
  const about = typeof of === "string" ? of : of.name;
  const history = `/events?${new URLSearchParams({ about, find: "alarm" }).toString()}`;
  return (
    <div className="tl-object-alarms">
      <Panel title="Alarms" beside={<ScreenLink to={history}>Alarm history</ScreenLink>}>
        <ul className="tl-troubles">
          {items.map((alarm) => (
            <ProblemItem key={alarm.id} problem={alarm} />
          ))}
        </ul>
        {more}
      </Panel>
    </div>
  );
}

/** @param title replaces the link to the problem's page, which then follows as its action. */
export function ProblemItem({ problem, title }: { readonly problem: ClusterProblem; readonly title?: ReactNode }) {
  const { severity, why, since, hasFix, action } = problem;
  return (
    <li data-severity={severity}>
      <StateLabel status={severities[severity].status}>{severities[severity].text}</StateLabel>
      {title ?? <ScreenLink to={action.page}>{sentence(problem.title)}</ScreenLink>}
      <span className="tl-subtle">
        {hasFix === true ? (
          "Trunkline can fix this."
        ) : why.length > openChars ? (
          <BriefText text={why} />
        ) : (
          sentence(why)
        )}
        {since !== null && (
          <>
            {" "}
            (<Age at={since} />)
          </>
        )}
      </span>
      {action.fix !== undefined && <Fix text={action.fix} />}
      <span className="tl-troubles__actions">
        {hasFix === true ? (
          <FixButton problem={problem} />
        ) : (
          title !== undefined && <ScreenLink to={action.page}>{action.label}</ScreenLink>
        )}
        {problem.isAlarm && <Acknowledgement alarm={problem} />}
      </span>
    </li>
  );
}

function Fix({ text }: { readonly text: string }) {
  const commands = commandsIn(text);
  if (commands.length === 0)
    return (
      <span>
        <strong>Fix:</strong> {text}
      </span>
    );
  return commands.map(({ where, command }) => (
    <div key={`${where} ${command}`}>
      <strong>{`Fix ${where}`.trim()}:</strong>
      <CodeLine text={command} label="Copy the fix" isOpen={command.length <= openChars} />
    </div>
  ));
}

function FixButton({ problem: { title, action } }: { readonly problem: ClusterProblem }) {
  const navigate = useNavigate();
  return (
    <Button size="sm" variant="secondary" aria-label={`Fix: ${title}`} onClick={() => void navigate(action.page)}>
      {action.label}
    </Button>
  );
}

function Acknowledgement({ alarm: { id, title, acknowledged } }: { readonly alarm: ClusterProblem }) {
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
