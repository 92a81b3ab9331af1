import { Alert } from "@patternfly/react-core";
import type { EvacuationPlan, HostName, PlannedMove } from "@trunkline/model";
import { BriefText } from "../../controls/brief.tsx";
import { CheckList } from "../../controls/check-list.tsx";
import { Stack } from "../../controls/columns.tsx";
import { Panel, Panels } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useActionPreview } from "../../data/use-preview.ts";
import { useMay } from "../../session/session.ts";
import { sentence } from "../../show/error-text.ts";
import { duration, plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { PlanNetwork } from "../../moves/plan-network.tsx";
import { PlanUnknowns } from "../../moves/plan-unknowns.tsx";
import { StayReason } from "./stay-reason.tsx";
import { StayingGuests } from "./staying-guests.tsx";
import { listText } from "@trunkline/model";

interface EvacuationPreviewProps {
  readonly host: HostName;
  /** Changes when VMs have returned to the host. An older plan would report that the host is empty. */
  readonly revision: string;
}

export function EvacuationPreview({ host, revision }: EvacuationPreviewProps) {
  const may = useMay("operator");
  const preview = useActionPreview(
    "maintenance.change",
    { params: { name: host }, body: { action: "preview", moveStopped: true } },
    { enabled: may, revision },
  );
  if (!may) {
    return (
      <StateView
        kind="forbidden"
        title="Requires the operator role"
        what="Operators can see the plan and enter maintenance mode."
      />
    );
  }
  return (
    <AnswerView answer={preview} name="evacuation plan">
      {(answer) => answer.action === "preview" && <EvacuationPlanView plan={answer.plan} />}
    </AnswerView>
  );
}

export function EvacuationPlanView({ plan }: { readonly plan: EvacuationPlan }) {
  const { waitsFor, waves } = plan;
  return (
    <Stack>
      {waitsFor !== undefined && waves.length > 0 && (
        <Alert component="p" isInline variant="warning" title={`No migration starts while ${waitsFor}`} />
      )}
      <CapacityWarning plan={plan} />
      <Plan plan={plan} />
    </Stack>
  );
}

function CapacityWarning({ plan }: { readonly plan: EvacuationPlan }) {
  const { host, hosts = [host], failoverCapacity: verdict } = plan;
  if (verdict === undefined || verdict.state === "good") return null;
  const isBad = verdict.state === "bad";
  const title = isBad ? "Too little memory for a failover" : "The memory for a failover was not checked";
  return (
    <Alert
      component="p"
      isInline
      variant={isBad ? "warning" : "info"}
      title={`${title} while ${listText(hosts)} ${hosts.length === 1 ? "is" : "are"} in maintenance`}
    >
      {sentence(verdict.summary)}.
    </Alert>
  );
}

function Plan({ plan }: { readonly plan: EvacuationPlan }) {
  const { blocked, waves, stays, predictedMs, network, links, facts, unknowns } = plan;
  const rows = waves.flatMap((moves, index) =>
    moves.map((move) => ({ ...move, source: move.source ?? plan.host, wave: index + 1 })),
  );
  if (rows.length === 0 && blocked.length === 0)
    return plan.managerStep === undefined ? (
      <StateView kind="all-good" title="No running VMs" what="Maintenance mode can begin immediately." />
    ) : (
      <StayingGuests stays={stays} managerStep={plan.managerStep} />
    );
  return (
    <Panels>
      {blocked.length > 0 && (
        <Panel title={`${plural(blocked.length, "VM")} cannot be migrated`} beside="resolve these first" isWide>
          {blocked.map(({ vm, name, why, options, candidates }) => (
            <section key={vm} aria-label={name}>
              <ScreenLink to={`/vms/${vm}`}>{name}</ScreenLink>: <StayReason why={why} options={options} />
              {candidates.length > 0 && (
                <details>
                  <summary>All checks</summary>
                  {candidates.map((candidate) => (
                    <CheckList key={candidate.host} title={candidate.host} checks={candidate.checks} />
                  ))}
                </details>
              )}
            </section>
          ))}
        </Panel>
      )}
      <Panel title={`${plural(rows.length, "VM")} will be migrated`} beside={`about ${duration(predictedMs)}`} isWide>
        <DataTable
          caption="Planned migrations"
          columns={plan.hosts === undefined ? columns.toSpliced(2, 1) : columns}
          rows={rows}
          keyOf={({ vm }) => vm}
        />
        {rows.length > 0 && (
          <p className="tl-subtle">The targets are chosen for the present load, and may still change.</p>
        )}
      </Panel>
      <PlanUnknowns unknowns={unknowns} />
      {rows.length > 0 && <PlanNetwork moves={rows} facts={facts} links={links} checks={network} />}
      <StayingGuests stays={stays} managerStep={plan.managerStep} />
    </Panels>
  );
}

const columns: readonly Column<PlannedMove & { readonly wave: number; readonly source: HostName }>[] = [
  { title: "Wave", isNumber: true, cell: ({ wave }) => wave },
  { title: "VM", cell: ({ vm, name }) => <ScreenLink to={`/vms/${vm}`}>{name}</ScreenLink> },
  { title: "Source", cell: ({ source }) => source },
  { title: "Target", cell: ({ target }) => target },
  { title: "Duration", isNumber: true, cell: ({ predicted }) => duration(predicted.totalMs) },
  { title: "Downtime", isNumber: true, cell: ({ predicted }) => duration(predicted.downtimeMs) },
  { title: "Reason", cell: ({ reason }) => <BriefText text={reason} /> },
];
