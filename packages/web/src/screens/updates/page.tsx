import { useState } from "react";
import type { UpdatePhase, UpdateRun, UpdatedHost } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import type { Status } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { Age } from "../../show/age.tsx";
import { duration, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { StartDialog } from "./start-dialog.tsx";

export function Page() {
  const runs = useAnswer("updates.list", { query: { limit: 1 } });
  const [isStarting, setStarting] = useState(false);
  const newest = runs.data?.items[0];
  const isOpen = newest?.state === "running" || newest?.state === "paused";
  return (
    <>
      <ScreenHead title="Host updates">
        <ActButton
          needs="operator"
          why={isOpen ? "An update is in progress" : undefined}
          onAct={() => setStarting(true)}
        >
          Update hosts
        </ActButton>
      </ScreenHead>
      <AnswerView answer={runs} name="host updates">
        {({ items: [run] }) =>
          run === undefined ? (
            <StateView
              kind="empty"
              title="No host updates"
              what="Hosts are emptied, updated and rebooted one after the other, and get their VMs back. To see what would be updated:"
              command="trunkline host update run --dry-run"
            />
          ) : (
            <Run run={run} />
          )
        }
      </AnswerView>
      {isStarting && <StartDialog close={() => setStarting(false)} />}
    </>
  );
}

const runTexts: Readonly<Record<UpdateRun["state"], readonly [Status, string]>> = {
  running: ["info", "Running"],
  paused: ["warning", "Paused"],
  stopped: ["danger", "Stopped"],
  completed: ["success", "Completed"],
};

function Run({ run }: { readonly run: UpdateRun }) {
  const { id, state, why, requestedBy, requestedAt, stoppedBy, hosts } = run;
  const [proceed, stop] = [useAct("updates.continue"), useAct("updates.stop")];
  const notify = useNotices();
  const [status, text] = runTexts[state];
  const input = { params: { id } };
  const onError = (error: Parameters<typeof refusalNotice>[1]): void =>
    notify(refusalNotice("Could not change the update", error));
  return (
    <>
      <p>
        <StateLabel status={status}>{text}</StateLabel> Started by {requestedBy} <Age at={requestedAt} />
        {why !== null && <>. {why}</>}
      </p>
      {(state === "paused" || state === "stopped") && (
        <ActButton needs="operator" isPending={proceed.isPending} onAct={() => proceed.mutate(input, { onError })}>
          Continue
        </ActButton>
      )}{" "}
      {(state === "running" || state === "paused") && (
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
      <DataTable caption="Updated hosts" rows={hosts} keyOf={({ host }) => host} columns={columns} />
      <CodeLine text="trunkline host update show" />
    </>
  );
}

const phaseTexts: Readonly<Record<UpdatePhase, string>> = {
  waiting: "Waiting",
  preparing: "Checking for updates",
  emptying: "Migrating VMs",
  installing: "Installing updates",
  rebooting: "Rebooting",
  checking: "Checking the host",
  returning: "Returning VMs",
  done: "Done",
  failed: "Failed",
};

const phaseStatuses: Partial<Readonly<Record<UpdatePhase, Status>>> = { done: "success", failed: "danger" };

const columns: readonly Column<UpdatedHost>[] = [
  {
    title: "Host",
    cell: ({ host }) => <ScreenLink to={`/hosts/${encodeURIComponent(host)}`}>{host}</ScreenLink>,
  },
  {
    title: "State",
    cell: ({ phase }) => <StateLabel status={phaseStatuses[phase] ?? "info"}>{phaseTexts[phase]}</StateLabel>,
  },
  {
    title: "Updates",
    isNumber: true,
    cell: ({ packages, removes, before }) => (before === null && removes === undefined ? unknown : packages.length),
  },
  { title: "QEMU", cell: ({ before, after }) => (after ?? before)?.qemu ?? unknown },
  {
    title: "Reboot",
    isNumber: true,
    cell: ({ tookMs, orders, after }) =>
      orders.length > 0 ? duration(tookMs.rebooting) : after === null ? unknown : "None",
  },
  {
    title: "Remark",
    cell: ({ why, remarks = [], logFile }) =>
      [
        ...(why === null ? [] : [why]),
        ...remarks,
        ...(logFile === undefined ? [] : [`Log on the host: ${logFile}`]),
      ].join(". "),
  },
];
