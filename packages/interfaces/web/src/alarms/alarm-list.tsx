import type { Alarm, AlarmObject, Incident, TrunklineError } from "@trunkline/model";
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
} as const;

/** A longer reason or command is folded, so that one alarm does not push the others off the screen. */
const openChars = 240;

const pageOf = ({ id, kind, move, vm, host }: Alarm): readonly [address: string, subject: string] => {
  if (kind === "move-failed" && move !== undefined) return [`/moves/${move}`, "migration"];
  if (kind === "update-paused" || kind === "update-failed") return ["/updates", "updates"];
  if (kind === "failover-reserve" || kind === "failover-unprotected") return ["/high-availability", "failover"];
  if (kind === "network-missing") return ["/fabric", "network checks"];
  if (kind === "storage-filling") return ["/storage", "storage"];
  if (kind === "notification-failed") return ["/settings?show=alarms", "receivers"];
  if (vm !== undefined) return [`/vms/${vm}`, "VM"];
  if (host !== undefined)
    return [`/hosts/${encodeURIComponent(host)}${kind === "evacuation-stuck" ? "/maintenance" : ""}`, host];
  if (id.startsWith("name-unmatched:setting failover.")) return ["/high-availability", "failover"];
  if (id.startsWith("name-unmatched:pool ")) return ["/cluster", "resource pools"];
  return kind === "rule-broken" || id.startsWith("name-unmatched:rule ")
    ? ["/rules", "rules"]
    : ["/fabric", "network checks"];
};

/** Returns the alarms to list, and a button that shows the others. */
export function useFirstAlarms<Item>(all: readonly Item[]): readonly [shown: readonly Item[], more: ReactNode] {
  const [most, setMost] = useState<number>(limits.alarmsShown);
  const more = all.length > most && (
    <Button variant="link" isInline onClick={() => setMost(Infinity)}>
      Show all {all.length} alarms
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
            <AlarmItem key={alarm.id} alarm={alarm} />
          ))}
        </ul>
        {more}
      </Panel>
    </div>
  );
}

/** @param title replaces the link to the alarm's page, which then follows as its action. */
export function AlarmItem({ alarm, title }: { readonly alarm: Incident; readonly title?: ReactNode }) {
  const [address, subject] = pageOf(alarm);
  const [why = "", ...fix] = alarm.why.split(". Fix: ");
  return (
    <li data-severity={alarm.severity}>
      <StateLabel status={severities[alarm.severity].status}>{severities[alarm.severity].text}</StateLabel>
      {title ?? <ScreenLink to={address}>{sentence(alarm.title)}</ScreenLink>}
      <span className="tl-subtle">
        {alarm.hasFix === true ? (
          "Trunkline can fix this."
        ) : why.length > openChars ? (
          <BriefText text={why} />
        ) : (
          sentence(why)
        )}
        {alarm.since !== null && (
          <>
            {" "}
            (<Age at={alarm.since} />)
          </>
        )}
      </span>
      {fix.length > 0 && <Fix text={fix.join(". Fix: ")} />}
      <span className="tl-troubles__actions">
        {alarm.hasFix === true ? (
          <FixButton alarm={alarm} />
        ) : (
          title !== undefined && <ScreenLink to={address}>Show {subject}</ScreenLink>
        )}
        <Acknowledgement alarm={alarm} />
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

function Acknowledgement({ alarm }: { readonly alarm: Incident }) {
  const { title, acknowledged, parts = [alarm] } = alarm;
  const acknowledge = useAct("alarms.acknowledge");
  const notify = useNotices();
  if (acknowledged !== undefined) {
    const { by, comment } = acknowledged;
    return <span className="tl-subtle">{`Acknowledged by ${by}${comment === "" ? "" : `: ${comment}`}`}</span>;
  }
  const act = async (): Promise<void> => {
    const onError = (error: TrunklineError): void => notify(refusalNotice(`Could not acknowledge “${title}”`, error));
    for (const { id } of parts.filter((part) => part.acknowledged === undefined))
      await acknowledge.mutateAsync({ body: { id } }).catch(onError);
  };
  return (
    <ActButton needs="operator" variant="link" isPending={acknowledge.isPending} onAct={() => void act()}>
      Acknowledge
    </ActButton>
  );
}
