import type { TrunklineError, UpdatePhase, UpdateRun, UpdatedHost } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import type { Status } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { Age } from "../../show/age.tsx";
import { sentence } from "../../show/error-text.ts";
import { useNow } from "../../show/now.ts";
import { duration, percent, plural, unknown } from "../../show/units.ts";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { Packages } from "./packages.tsx";
import "../../hosts/plan-progress.css";
import { isRunUnderWay, runNoteOf, runProgressOf, updatePhaseTexts, isRunOpen } from "@trunkline/model";

const runTexts: Readonly<Record<UpdateRun["state"], readonly [Status, string]>> = {
  running: ["info", "Running"],
  paused: ["warning", "Paused"],
  stopped: ["danger", "Stopped"],
  completed: ["success", "Completed"],
};

function statusOf(run: UpdateRun): readonly [Status, string] {
  const { state, stoppedBy, hosts } = run;
  if (state === "running" && stoppedBy !== null) return ["warning", "Stopping"];
  if (state === "running" && !isRunUnderWay(run)) return ["unknown", "Waiting"];
  const isCancelled = state === "stopped" && stoppedBy !== null && hosts.every(({ phase }) => phase !== "failed");
  return isCancelled ? ["warning", "Stopped"] : runTexts[state];
}

export function RunPanel({ run }: { readonly run: UpdateRun }) {
  const { state, why, requestedBy, requestedAt, hosts, leftOut = [] } = run;
  const [status, text] = statusOf(run);
  const note = why ?? runNoteOf(run);
  const done = hosts.filter(({ phase }) => phase === "done").length;
  const ratio = runProgressOf(run) ?? 0;
  return (
    <Panel
      title={isRunOpen(run) ? "Current update" : "Last update"}
      beside={
        <>
          <StateLabel status={status}>{text}</StateLabel> Started by {requestedBy} <Age at={requestedAt} />
        </>
      }
    >
      {isRunOpen(run) && (
        <div className="tl-progress">
          <progress aria-label="Host updates" max={1} value={ratio} />
          <span className="tl-number">{percent(ratio)}</span>
          <span role="status">
            {done} of {plural(hosts.length, "host")} done
          </span>
        </div>
      )}
      {note !== null && <p className="tl-updates__note">{sentence(note)}</p>}
      {state !== "completed" && <Actions run={run} />}
      <DataTable caption="Updated hosts" rows={hosts} keyOf={({ host }) => host} columns={columns} />
      {leftOut.map((one) => (
        <p key={one.host} className="tl-updates__note">
          Left out: {one.why}
        </p>
      ))}
      <CodeLine text="trunkline host update show" />
    </Panel>
  );
}

function Actions({ run }: { readonly run: UpdateRun }) {
  const { id, state, stoppedBy } = run;
  const [proceed, stop] = [useAct("updates.continue"), useAct("updates.stop")];
  const notify = useNotices();
  const input = { params: { id } };
  const onError = (error: TrunklineError): void => notify(refusalNotice("Could not change the update", error));
  return (
    <div className="tl-updates__actions">
      {state !== "running" && (
        <ActButton needs="operator" isPending={proceed.isPending} onAct={() => proceed.mutate(input, { onError })}>
          Continue
        </ActButton>
      )}
      {isRunOpen(run) && (
        <ActButton
          needs="operator"
          variant="secondary"
          isPending={stop.isPending}
          why={stoppedBy === null ? undefined : "The update ends after the current host"}
          onAct={() => stop.mutate(input, { onError })}
        >
          Stop
        </ActButton>
      )}
    </div>
  );
}

const phaseStatuses: Partial<Readonly<Record<UpdatePhase, Status>>> = { done: "success", failed: "danger" };

function Phase({ of: { host, phase } }: { readonly of: UpdatedHost }) {
  const status = phase === "waiting" ? undefined : (phaseStatuses[phase] ?? "info");
  const label = <StateLabel status={status}>{updatePhaseTexts[phase]}</StateLabel>;
  const hasMigrations = phase === "emptying" || phase === "returning";
  return hasMigrations ? <ScreenLink to={`/hosts/${encodeURIComponent(host)}/maintenance`}>{label}</ScreenLink> : label;
}

function Took({ of: { phase, since, tookMs } }: { readonly of: UpdatedHost }) {
  const now = useNow();
  if (phase === "waiting") return unknown;
  const currentMs = phase === "done" || phase === "failed" ? 0 : Math.max(0, now - Date.parse(since));
  const totalMs = Object.values({ ...tookMs, waiting: 0 }).reduce((sum, ms) => sum + ms, currentMs);
  return duration(Math.round(totalMs / 1_000) * 1_000);
}

const columns: readonly Column<UpdatedHost>[] = [
  { title: "Host", cell: ({ host }) => <ScreenLink to={`/hosts/${encodeURIComponent(host)}`}>{host}</ScreenLink> },
  { title: "State", cell: (host) => <Phase of={host} /> },
  {
    title: "Updates",
    cell: ({ packages, removes, before }) =>
      before === null && removes === undefined ? unknown : <Packages updates={packages} removes={removes} />,
  },
  {
    title: "QEMU",
    cell: ({ before, after }) =>
      before === null ? unknown : [...new Set([before.qemu, after?.qemu ?? before.qemu])].join(" → "),
  },
  {
    title: "Reboot",
    isNumber: true,
    cell: ({ tookMs, orders, after }) =>
      orders.length > 0 ? duration(tookMs.rebooting) : after === null ? unknown : "None",
  },
  { title: "Duration", isNumber: true, cell: (host) => <Took of={host} /> },
  {
    title: "Details",
    cell: ({ why, remarks = [], logFile }) =>
      [
        ...(why === null ? [] : [why]),
        ...remarks,
        ...(logFile === undefined ? [] : [`Log on the host: ${logFile}`]),
      ].map((text) => <div key={text}>{sentence(text)}</div>),
  },
];
