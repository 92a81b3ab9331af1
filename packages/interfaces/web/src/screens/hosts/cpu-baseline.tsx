import { commandLine } from "@trunkline/model";
import type { CpuBaseline, ProcessorGroup, TiedVm } from "@trunkline/model";
import { Brief } from "../../controls/brief.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { OnRequest } from "../../controls/on-request.tsx";
import { Panel } from "../../controls/panel.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

interface BaselineProps {
  /** Empty: all hosts. */
  readonly hosts: readonly string[];
}

export function CommonCpu({ hosts }: BaselineProps) {
  return (
    <Panel title="Common CPU model">
      <OnRequest field="baseline" button="Compare processors">
        {() => <Baseline hosts={hosts} />}
      </OnRequest>
    </Panel>
  );
}

function Baseline({ hosts }: BaselineProps) {
  const query = hosts.length === 0 ? {} : { hosts: hosts.join() };
  const answer = useAnswer("compatibility.baseline", { query }, { everyMs: limits.previewRefreshMs });
  return (
    <>
      <AnswerView answer={answer} name="processors">
        {resultOf}
      </AnswerView>
      <CodeLine text={commandLine`trunkline host baseline ${hosts}`} />
    </>
  );
}

const resultOf = ({ groups, common, whyNone, tiedVms, unchecked }: CpuBaseline) => (
  <>
    <p>
      {common === undefined ? `No common model: ${whyNone ?? ""}.` : `These hosts share the model ${common.model}.`}
    </p>
    {common !== undefined && <CodeLine text={common.xml} label="Copy XML" />}
    <DataTable caption="Processors" columns={groupColumns} rows={groups} keyOf={({ hosts }) => hosts.join()} />
    {tiedVms.length > 0 && (
      <DataTable caption="Tied VMs" columns={vmColumns} rows={tiedVms} keyOf={({ host, name }) => `${host} ${name}`} />
    )}
    {unchecked.map(({ name, why }) => (
      <Brief key={name} short={`${name} was not checked`}>
        {why}
      </Brief>
    ))}
    {tiedVms.length + unchecked.length === 0 && <p>No running VM is tied to a host by its CPU.</p>}
  </>
);

const groupColumns: readonly Column<ProcessorGroup>[] = [
  { title: "Processor", cell: ({ processor }) => processor },
  { title: "Hosts", cell: ({ hosts }) => hosts.join(", ") },
  {
    title: "Not shared",
    cell: ({ extraFeatures: names }) =>
      names.length === 0 ? "None" : <Brief short={plural(names.length, "feature")}>{names.join(", ")}</Brief>,
  },
];

const vmColumns: readonly Column<TiedVm>[] = [
  { title: "VM", cell: ({ name }) => name },
  { title: "Host", cell: ({ host }) => host },
  { title: "CPU", cell: ({ cpu }) => cpu },
  { title: "Cannot migrate to", cell: ({ excluded, why }) => <Brief short={excluded.join(", ")}>{why}</Brief> },
  {
    title: "Fix for its next start",
    cell: ({ command }) => (command === undefined ? "None" : <CodeLine text={command} />),
  },
];
