/** Migrates several VMs. For a few, the hosts check the whole plan; for many, the plan is an estimate. */
import { Button, FormSelect, FormSelectOption } from "@patternfly/react-core";
import type { BatchPlan, BulkPlan, HostName, TrunklineError } from "@trunkline/model";
import { useMemo } from "react";
import type { ReactNode } from "react";
import { useNavigate } from "react-router";
import { commandLine, hostName } from "@trunkline/model";
import { BriefText } from "../../controls/brief.tsx";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Stack } from "../../controls/columns.tsx";
import { LoadBar } from "../../controls/load-bar.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { useAct } from "../../data/use-act.ts";
import { useSearch } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { usePreview } from "../../data/use-preview.ts";
import { limits } from "../../limits.ts";
import { PlanNetwork } from "../../moves/plan-network.tsx";
import { PlanUnknowns } from "../../moves/plan-unknowns.tsx";
import { useMay } from "../../session/session.ts";
import { curlOf } from "../../show/curl.ts";
import { duration, plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { idsOf, selectVms } from "../../vms/selection.ts";
import type { SelectedVms } from "../../vms/selection.ts";
import { SkippedVms } from "../../vms/skipped-vms.tsx";
import { useBulkPlan } from "../../vms/use-bulk-plan.ts";
import { AdvancedOptions } from "./advanced-options.tsx";
import { useClose } from "./use-close.ts";
import { commandOptions, optionsOf } from "./move-spec.ts";
import "./migrate.css";

interface ManyProps {
  readonly vms: SelectedVms;
}

export const MigrateMany = ({ vms }: ManyProps) =>
  vms.size > limits.checkedVms ? <Estimated vms={vms} /> : <Checked vms={vms} />;

function Checked({ vms }: ManyProps) {
  const [search] = useSearch();
  const target = search.get("target") ?? undefined;
  const to = target === undefined ? {} : { target: hostName(target) };
  const create = useAct("batches.create");
  const isFrozen = create.isPending || create.isSuccess;
  const moves = (ids: readonly string[]) => ids.map((vm) => ({ vm, ...to }));
  const options = optionsOf(search, vms.values());
  const plan = usePreview("batches.create", { moves: moves(idsOf(vms)), ...options }, { enabled: !isFrozen });
  const showMigrations = useShowMigrations();
  // VMs that can be migrated do not wait for blocked VMs.
  const left = new Set<string>([...(plan.data?.blocked ?? []), ...(plan.data?.stays ?? [])].map(({ vm }) => vm));
  const going = [...vms.values()].filter(({ id }) => !left.has(id));
  // The batch gets the targets that the page shows. The last step of a VM has its final one.
  const shown = new Map<string, HostName>(plan.data?.steps.map((step) => [step.vm, step.target]));
  const body = { moves: going.map(({ id }) => ({ vm: id, target: shown.get(id), ...to })), ...options };
  const names = going.map(({ name }) => name);
  return (
    <Form
      vms={vms}
      going={plan.data === undefined ? undefined : going.length}
      isFrozen={isFrozen}
      error={create.error}
      command={
        <CodeLine
          text={commandLine`trunkline migrate ${names} ${{ "--to": target }} ${commandOptions(options)}`}
          curl={curlOf("batches.create", { body })}
        />
      }
      begin={() => create.mutate({ body }, { onSuccess: showMigrations })}
    >
      <AnswerView answer={plan} name="plan">
        {({ steps, blocked, stays, network, links, facts, unknowns, predictedMs }) => (
          <>
            <Panel title="Plan" beside={`about ${duration(predictedMs)}`}>
              <DataTable
                caption="Planned migrations"
                columns={columns}
                rows={steps}
                keyOf={({ step }) => String(step)}
              />
            </Panel>
            {[...blocked, ...stays].length > 0 && (
              <Panel title="Not migrated">
                <ul>
                  {[...blocked, ...stays].map(({ vm, name, why }) => (
                    <li key={vm}>
                      <StateLabel status="warning">{name}</StateLabel> {why}
                    </li>
                  ))}
                </ul>
              </Panel>
            )}
            <PlanUnknowns unknowns={unknowns} />
            {steps.length > 0 && <PlanNetwork moves={steps} facts={facts} links={links} checks={network} />}
          </>
        )}
      </AnswerView>
    </Form>
  );
}

function Estimated({ vms }: ManyProps) {
  const [search] = useSearch();
  const target = search.get("target");
  const options = useMemo(() => bulkOptionsOf(search, vms), [search, vms]);
  const create = useAct("bulk.create");
  const isFrozen = create.isPending || create.isSuccess;
  const plan = useBulkPlan(vms, options, !isFrozen);
  const showMigrations = useShowMigrations();
  // Memoized, because the commands contain all VMs.
  const command = useMemo(() => {
    const names = [...vms.values()].map(({ name }) => name);
    const withNames = (some: readonly string[]): string =>
      commandLine`trunkline bulk run migrate ${{ "--to": options.target }} ${some} ${commandOptions(options)}`;
    const hidden = plural(names.length - limits.namesInCommand, "more VM");
    return {
      text: withNames(names),
      shown: `${withNames(names.slice(0, limits.namesInCommand))} … (${hidden})`,
      curl: curlOf("bulk.create", { body: { ...options, vms: [...idsOf(vms)] } }),
    };
  }, [vms, options]);
  return (
    <Form
      vms={vms}
      going={plan.data?.vms}
      isFrozen={isFrozen}
      error={create.error}
      command={<CodeLine {...command} />}
      begin={() => create.mutate({ body: { ...options, vms: [...idsOf(vms)] } }, { onSuccess: showMigrations })}
    >
      <AnswerView answer={plan} name="plan">
        {({ hosts, skipped, predictedMs }) => (
          <Panel title="Plan" beside={predictedMs === undefined ? "Estimate" : `about ${duration(predictedMs)}`}>
            <p className="tl-subtle">
              Each VM is checked right before it migrates
              {target === null && ", and then gets the best host"}. The load of the links is predicted for up to{" "}
              {limits.checkedVms} VMs.
            </p>
            <DataTable
              caption="Migrations by host"
              columns={hostColumns}
              rows={hosts.slice(0, limits.listedHosts)}
              keyOf={({ host }) => host}
            />
            {hosts.length > limits.listedHosts && (
              <p className="tl-subtle">And {plural(hosts.length - limits.listedHosts, "other host")}</p>
            )}
            <SkippedVms skipped={skipped} />
          </Panel>
        )}
      </AnswerView>
    </Form>
  );
}

function bulkOptionsOf(search: URLSearchParams, vms: SelectedVms) {
  const target = search.get("target");
  return {
    action: "migrate",
    ...optionsOf(search, vms.values()),
    ...(target === null ? {} : { target: hostName(target) }),
  } as const;
}

function useShowMigrations(): () => void {
  const navigate = useNavigate();
  return () => {
    selectVms(new Map());
    void navigate("/moves");
  };
}

interface FormProps extends ManyProps {
  /** Number of VMs that will migrate. undefined: not known yet. */
  readonly going: number | undefined;
  readonly isFrozen: boolean;
  readonly error: TrunklineError | null;
  readonly command: ReactNode;
  readonly begin: () => void;
  readonly children: ReactNode;
}

function Form({ vms, going = 0, isFrozen, error, command, begin, children }: FormProps) {
  const close = useClose();
  const isReady = useMay("operator") && going > 0;
  return (
    <>
      <ScreenHead title={`Migrate ${plural(vms.size, "VM")}`} />
      <div inert={isFrozen}>
        <Stack>
          <Target />
          {children}
          <AdvancedOptions />
        </Stack>
      </div>
      <ErrorAlert error={error} />
      <div className="tl-page-end">
        {command}
        <Button variant="link" onClick={close}>
          Cancel
        </Button>
        <Button isLoading={isFrozen} isAriaDisabled={!isReady || isFrozen} onClick={begin}>
          Migrate {going === 0 || going === vms.size ? "" : `${going} of `}
          {plural(vms.size, "VM")}
        </Button>
      </div>
    </>
  );
}

/** Without a chosen host, the service chooses one for each VM. */
function Target() {
  const [search, changeSearch] = useSearch();
  const hosts = useAnswer("hosts.list", {}, { everyMs: limits.slowRefreshMs }).data?.items ?? [];
  const choose = (target: string): void => changeSearch({ target });
  return (
    <label className="tl-migrate__target">
      Target
      <FormSelect aria-label="Target" value={search.get("target") ?? ""} onChange={(_, host) => choose(host)}>
        <FormSelectOption value="" label="Automatic (recommended)" />
        {hosts.map(({ name }) => (
          <FormSelectOption key={name} value={name} label={name} />
        ))}
      </FormSelect>
    </label>
  );
}

const columns: readonly Column<BatchPlan["steps"][number]>[] = [
  { title: "VM", cell: ({ name }) => name },
  { title: "Source", cell: ({ source }) => source },
  { title: "Target", cell: ({ target }) => target },
  { title: "Starts after", isNumber: true, cell: ({ startMs }) => duration(startMs) },
  { title: "Duration", isNumber: true, cell: ({ predicted }) => duration(predicted.totalMs) },
  { title: "Downtime", isNumber: true, cell: ({ predicted }) => duration(predicted.downtimeMs) },
  { title: "Reason", cell: ({ reason }) => <BriefText text={reason} /> },
];

const hostColumns: readonly Column<BulkPlan["hosts"][number]>[] = [
  { title: "Host", cell: ({ host }) => host },
  { title: "VMs leaving", isNumber: true, cell: ({ leaving }) => leaving },
  { title: "VMs arriving", isNumber: true, cell: ({ arriving }) => arriving },
  {
    title: "Memory assigned afterwards",
    cell: ({ host, memoryRatio }) => <LoadBar name={`Memory of ${host} afterwards`} ratio={memoryRatio} />,
  },
];
