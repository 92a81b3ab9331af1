/** Lets the user choose the columns of the VM list. The browser keeps the choice. */
import { Checkbox } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import type { VmEntry } from "@trunkline/model";
import type { Column } from "../../table/data-table.tsx";
import { vmColumns } from "../../vms/vm-table.tsx";

type ColumnId = keyof typeof vmColumns;

const ids = Object.keys(vmColumns) as readonly ColumnId[];
const usual: ReadonlySet<string> = new Set<ColumnId>([
  "name",
  "power",
  "host",
  "addresses",
  "uptime",
  "cpu",
  "memory",
  "memoryUsed",
  "networkIn",
  "networkOut",
]);
const storageKey = "trunkline-vm-columns";

function stored(): ReadonlySet<string> {
  const text = localStorage.getItem(storageKey);
  return text === null ? usual : new Set(text.split(" "));
}

export interface ColumnsChoice {
  readonly columns: readonly Column<VmEntry>[];
  readonly chosen: ReadonlySet<string>;
  readonly toggle: (id: string) => void;
}

export function useColumns(): ColumnsChoice {
  const [chosen, setChosen] = useState(stored);
  const columns = useMemo(
    () => ids.filter((id) => id === "name" || chosen.has(id)).map((id): Column<VmEntry> => vmColumns[id]),
    [chosen],
  );
  const toggle = (id: string): void => {
    const next = new Set(chosen);
    if (!next.delete(id)) next.add(id);
    localStorage.setItem(storageKey, [...next].join(" "));
    setChosen(next);
  };
  return { columns, chosen, toggle };
}

export function ColumnsButton({ chosen, toggle }: ColumnsChoice) {
  return (
    <details
      className="tl-columns-choice"
      onKeyDown={({ key, currentTarget }) => {
        if (key === "Escape") currentTarget.open = false;
      }}
      onBlur={({ currentTarget, relatedTarget }) => {
        if (relatedTarget !== null && !currentTarget.contains(relatedTarget)) currentTarget.open = false;
      }}
    >
      <summary className="pf-v6-c-button pf-m-secondary">Columns</summary>
      <div role="group" aria-label="Columns">
        {ids
          .filter((id) => id !== "name")
          .map((id) => (
            <Checkbox
              key={id}
              id={`column-${id}`}
              label={vmColumns[id].title}
              isChecked={chosen.has(id)}
              onChange={() => toggle(id)}
            />
          ))}
      </div>
    </details>
  );
}
