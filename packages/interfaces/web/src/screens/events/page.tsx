import "./events.css";
import { FormSelect, FormSelectOption, SearchInput, Switch } from "@patternfly/react-core";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useTyped } from "../../data/use-typed.ts";
import { useMay } from "../../session/session.ts";
import { AuditTable } from "./audit-table.tsx";
import { ExportButton } from "./export-button.tsx";
import { TaskTable } from "./task-table.tsx";
import { TimeFilter } from "./time-filter.tsx";

export function Page() {
  const address = useAddress();
  const mayAudit = useMay("admin");
  const isAudit = mayAudit && address.get("show") === "audit";
  return (
    <>
      <ScreenHead title={isAudit ? "Audit log" : "Tasks and events"}>
        {mayAudit && (
          <Switch
            label="Audit log"
            isChecked={isAudit}
            onChange={(_, isOn) => address.set({ show: isOn ? "audit" : "" })}
          />
        )}
        <ExportButton log={isAudit ? "audit" : "events"} />
      </ScreenHead>
      <search className="tl-filters tl-log-filters">
        <TextFilter name="find" label={isAudit ? "Search this page" : "Search"} />
        {!isAudit && <TaskFilters />}
        <TimeFilter />
      </search>
      {isAudit ? <AuditTable /> : <TaskTable />}
    </>
  );
}

function TaskFilters() {
  const address = useAddress();
  return (
    <>
      <FormSelect
        aria-label="Show"
        value={address.get("show") ?? ""}
        onChange={(_, value) => address.set({ show: value })}
      >
        <FormSelectOption value="" label="Tasks and events" />
        <FormSelectOption value="tasks" label="Tasks" />
        <FormSelectOption value="events" label="Events" />
        <FormSelectOption value="problems" label="Problems" />
      </FormSelect>
      <TextFilter name="about" label="Host or VM" />
      <TextFilter name="by" label="User" />
    </>
  );
}

function TextFilter({ name, label }: { readonly name: string; readonly label: string }) {
  const typed = useTyped(useAddress(), name);
  return (
    <SearchInput
      aria-label={label}
      placeholder={label}
      value={typed.text}
      onChange={(_, value) => typed.type(value)}
      onClear={() => typed.type("")}
    />
  );
}
