/** Failed hosts, and the restart of their VMs. An operator may have to confirm that a host is off. */
import "./failover-panel.css";
import type { FailoverPlan, FailurePhase, HostFailure, HostName, RestartPhase, VmRestart } from "@trunkline/model";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import type { Status } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { Age } from "../../show/age.tsx";
import { failureTexts, restartTexts } from "../../show/failover-text.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { ActButton } from "../../controls/act-button.tsx";

const statusOfVm: Readonly<Record<RestartPhase, Status>> = {
  lost: "warning",
  starting: "info",
  running: "success",
  held: "danger",
  "given-up": "danger",
};

const restartColumns: readonly Column<VmRestart>[] = [
  { title: "VM", cell: ({ vm, name }) => <ScreenLink to={`/vms/${vm}`}>{name}</ScreenLink> },
  { title: "State", cell: ({ phase }) => <StateLabel status={statusOfVm[phase]}>{restartTexts[phase]}</StateLabel> },
  { title: "Failed host", cell: ({ from }) => from },
  { title: "New host", cell: ({ target }) => target ?? "–" },
  { title: "Reason", cell: ({ why }) => why ?? "" },
  {
    title: "Actions",
    cell: (restart) => restart.phase !== "running" && restart.phase !== "starting" && <Actions restart={restart} />,
  },
];

function Actions({ restart: { vm, name, from, why } }: { readonly restart: VmRestart }) {
  const retry = useAct("failover.retry");
  const cancel = useAct("failover.cancel");
  const notify = useNotices();
  return (
    <>
      <ActButton
        needs="operator"
        variant="link"
        isPending={retry.isPending}
        onAct={() =>
          retry.mutate(
            { body: { vms: [vm] } },
            { onError: (error) => notify(refusalNotice(`Could not retry the restart of ${name}`, error)) },
          )
        }
      >
        Retry
      </ActButton>
      {why?.includes("--accept-outdated") === true && (
        <ConfirmButton
          label="Start anyway"
          question={`Start ${name} with data that may be outdated?`}
          what={`The VM loses a newer disk image, UEFI variables or TPM state that only ${from} knows.`}
          needs="operator"
          act={async () => await retry.mutateAsync({ body: { vms: [vm], acceptOutdated: true } })}
        />
      )}
      <ConfirmButton
        label="Leave off"
        question={`Leave ${name} off?`}
        what={`The VM will not be started on another host or when ${from} returns, except by autostart.`}
        needs="operator"
        act={async () => await cancel.mutateAsync({ params: { vm } })}
      />
    </>
  );
}

export function FailoverPanel() {
  const status = useAnswer("failover.status", {}, { everyMs: limits.measuredRefreshMs });
  const { data, error } = status;
  const isQuiet = data === undefined || data.hosts.length + data.vms.length === 0;
  // If the status cannot be read, hosts may have failed. So the panel shows the error.
  if (isQuiet && error === null) return null;
  return (
    <Panel title="Failover" beside={data !== undefined && `mode: ${data.automation}`}>
      <AnswerView answer={status} name="failover status">
        {({ hosts, vms }) => (
          <>
            <ul className="tl-failures">
              {hosts.map((failure) => (
                <Failure key={failure.host} failure={failure} />
              ))}
            </ul>
            {vms.length > 0 && (
              <DataTable
                caption="VMs of failed hosts"
                columns={restartColumns}
                rows={vms}
                keyOf={({ vm }) => vm}
                pageOf={({ vm }) => `/vms/${vm}`}
              />
            )}
          </>
        )}
      </AnswerView>
    </Panel>
  );
}

const statusOfHost: Readonly<Record<FailurePhase, Status>> = {
  silent: "warning",
  suspect: "warning",
  fencing: "warning",
  fenced: "info",
  emptied: "info",
  returning: "info",
  unproven: "danger",
};

function Failure({ failure: { host, phase, silentSince, why, proof, isAlive } }: { readonly failure: HostFailure }) {
  return (
    <li>
      {isAlive === true && phase === "unproven" ? (
        <StateLabel status="warning">Still running</StateLabel>
      ) : (
        <StateLabel status={statusOfHost[phase]}>{failureTexts[phase]}</StateLabel>
      )}
      <ScreenLink to={`/hosts/${encodeURIComponent(host)}`}>{host}</ScreenLink>
      <span className="tl-subtle">
        last contact <Age at={silentSince} />
        {why !== null && `: ${why}`}
      </span>
      {proof === null && phase !== "returning" && isAlive !== true && <ConfirmOff host={host} />}
    </li>
  );
}

function ConfirmOff({ host }: { readonly host: HostName }) {
  const confirm = useAct("failover.confirm-off");
  return (
    <ConfirmButton
      label="Confirm power-off"
      question={`Is ${host} powered off, and will it stay off?`}
      what={<WhatStarts host={host} />}
      needs="operator"
      act={async () => await confirm.mutateAsync({ params: { name: host }, body: {} })}
    />
  );
}

function WhatStarts({ host }: { readonly host: HostName }) {
  const plan = useAnswer("failover.show", { params: { name: host } });
  return (
    <>
      <p>If the host is still running, its VMs will run twice and damage their disks.</p>
      <AnswerView answer={plan} name="restart plan">
        {({ restarts, lost }) => <Plan restarts={restarts} lost={lost} />}
      </AnswerView>
    </>
  );
}

function Plan({ restarts, lost }: Pick<FailoverPlan, "restarts" | "lost">) {
  if (restarts.length + lost.length === 0) return <p>No known VMs on this host.</p>;
  return (
    <ul className="tl-failures__plan">
      {restarts.map(({ vm, name, target }) => (
        <li key={vm}>
          {name} will start on {target}
        </li>
      ))}
      {lost.map(({ vm, name, why }) => (
        <li key={vm}>
          {name} will not start: {why}
        </li>
      ))}
    </ul>
  );
}
