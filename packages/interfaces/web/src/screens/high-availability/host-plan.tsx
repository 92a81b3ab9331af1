import { commandLine } from "@trunkline/model";
import type { FailoverAutomation, FailoverPlan, HostName, PlannedRestart } from "@trunkline/model";
import { CodeLine } from "../../controls/code-line.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { gibibytes, plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import { protectionOf } from "./protection.ts";

interface HostPlanProps {
  readonly host: HostName;
  readonly automation: FailoverAutomation;
}

/** Where and in which order the VMs of a host would restart, and which VMs would stay off. */
export function HostPlan({ host, automation }: HostPlanProps) {
  const plan = useAnswer("failover.show", { params: { name: host } }, { everyMs: limits.planRefreshMs });
  return (
    <Panel
      title={`If ${host} fails`}
      beside={plan.data && plural(plan.data.restarts.length + plan.data.lost.length, "VM")}
    >
      <AnswerView answer={plan} name="restart plan">
        {({ restarts, lost, confirmation, verdict }) => (
          <>
            {restarts.length + lost.length === 0 &&
              (verdict?.state === "good" ? (
                <StateView kind="all-good" title={`No running VMs on ${host}`} what="Nothing would have to restart." />
              ) : (
                <StateView
                  kind="not-checked"
                  title={`The VMs of ${host} are unknown`}
                  what="The host is unreachable."
                />
              ))}
            {restarts.length > 0 && automation !== "off" && typeof confirmation === "string" && (
              <p className="tl-confirmation">
                You may have to confirm that {host} is off: {confirmation}.
              </p>
            )}
            {lost.length > 0 && (
              <DataTable
                caption="VMs that no other host can start"
                rows={lost}
                keyOf={({ vm }) => vm}
                columns={[
                  { title: "No host for", cell: ({ vm, name }) => <ScreenLink to={`/vms/${vm}`}>{name}</ScreenLink> },
                  { title: "Memory", isNumber: true, cell: ({ memoryMiB }) => gibibytes(memoryMiB) },
                  { title: "Reason", cell: ({ why }) => why },
                ]}
              />
            )}
            {restarts.length > 0 && <Restarts {...{ restarts, confirmation, automation }} />}
          </>
        )}
      </AnswerView>
      <CodeLine text={commandLine`trunkline failover explain ${host}`} />
    </Panel>
  );
}

function Restarts({ restarts, ...conditions }: Pick<FailoverPlan, "restarts"> & Conditions) {
  const rows = restarts.map((restart, at) => ({ ...restart, order: at + 1 }));
  return (
    <DataTable
      caption="Restart order"
      rows={rows}
      keyOf={({ vm }) => vm}
      columns={[
        { title: "Order", isNumber: true, cell: ({ order }) => order },
        { title: "VM", cell: ({ vm, name }) => <ScreenLink to={`/vms/${vm}`}>{name}</ScreenLink> },
        { title: "Memory", isNumber: true, cell: ({ memoryMiB }) => gibibytes(memoryMiB) },
        { title: "New host", cell: ({ target, held }) => (typeof held === "string" ? "–" : target) },
        { title: "Protection", cell: (restart) => <ProtectionCell restart={restart} {...conditions} /> },
      ]}
    />
  );
}

interface Conditions extends Pick<FailoverPlan, "confirmation"> {
  readonly automation: FailoverAutomation;
}

function ProtectionCell({ restart, confirmation, automation }: Conditions & { readonly restart: PlannedRestart }) {
  const { startsAfter = [], isMonitored, held, warnings } = restart;
  const { status, text, why } = protectionOf(restart, { confirmation }, automation);
  // The last warning repeats why the VM is held.
  const notes = typeof held === "string" ? warnings.slice(0, -1) : warnings;
  return (
    <>
      <StateLabel status={status}>{text}</StateLabel>
      {why !== undefined && <div className="tl-subtle">{why}</div>}
      {startsAfter.length > 0 && <div className="tl-subtle">Starts after {startsAfter.join(", ")}</div>}
      {isMonitored === true && <div className="tl-subtle">Reset when its guest hangs</div>}
      {notes.length > 0 && (
        <details className="tl-subtle">
          <summary>{plural(notes.length, "note")}</summary>
          <ul>
            {notes.map((note) => (
              <li key={note}>{note}</li>
            ))}
          </ul>
        </details>
      )}
    </>
  );
}
