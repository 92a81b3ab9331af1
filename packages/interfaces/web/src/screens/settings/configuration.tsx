/** All fields of the configuration with their names in the file. The labelled forms of the page change some of them. */
import type { AnswerOf } from "@trunkline/api";
import { CodeLine } from "../../controls/code-line.tsx";
import { Panel } from "../../controls/panel.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { curlOf } from "../../show/curl.ts";
import { unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

type Setting = AnswerOf<"service.configuration">["items"][number];

export function Configuration() {
  const address = useAddress();
  const isOpen = address.get("advanced") !== undefined;
  return (
    <Panel title="Advanced" beside="all fields of the configuration file" isWide>
      <details
        className="tl-advanced"
        open={isOpen}
        onToggle={({ currentTarget }) => {
          if (currentTarget.open !== isOpen)
            address.set({ show: "advanced", advanced: currentTarget.open ? "yes" : undefined });
        }}
      >
        <summary>Show the configuration</summary>
        {isOpen && <Fields />}
      </details>
    </Panel>
  );
}

function Fields() {
  const configuration = useAnswer("service.configuration", {}, { everyMs: limits.slowRefreshMs });
  return (
    <>
      <AnswerView answer={configuration} name="configuration">
        {({ items }) => (
          <DataTable
            caption="Configuration"
            columns={columns}
            rows={items.toSorted((one, other) => Number(isSame(one)) - Number(isSame(other)))}
            keyOf={({ path }) => path}
          />
        )}
      </AnswerView>
      <CodeLine text="trunkline serve --config trunkline.yaml" curl={curlOf("service.configuration", {})} />
    </>
  );
}

const isSame = ({ value, usual }: Setting): boolean =>
  value === null || JSON.stringify(value) === JSON.stringify(usual);

const textOf = (value: Setting["value"]): string => {
  if (value === null) return unknown;
  return typeof value === "object" ? value.join(", ") || "none" : String(value);
};

const columns: readonly Column<Setting>[] = [
  { title: "Field", cell: ({ path }) => <code>{path}</code> },
  {
    title: "Value",
    cell: (setting) => (isSame(setting) ? textOf(setting.value) : <strong>{textOf(setting.value)}</strong>),
  },
  { title: "Default", cell: ({ usual }) => textOf(usual) },
  { title: "Description", cell: ({ meaning }) => meaning.replaceAll("`", "") },
];
