import { Button, FormSelect, FormSelectOption, SearchInput, Alert } from "@patternfly/react-core";
import type { VmSortKey } from "@trunkline/api";
import { hostName, isInStandby } from "@trunkline/model";
import type { PowerState, HostObservation, VmEntry, VmPowerAction } from "@trunkline/model";
import { useRef, useState } from "react";
import { Link, useSearchParams } from "react-router";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAddress } from "../../data/use-address.ts";
import { allPages } from "../../data/all-pages.ts";
import { useService } from "../../data/service.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { useTyped } from "../../data/use-typed.ts";
import { Age } from "../../show/age.tsx";
import { bulkActionTexts } from "../../show/bulk-action-text.ts";
import { powerTexts } from "../../show/power-text.ts";
import { plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { RowMenu } from "../../table/row-menu.tsx";
import { GroupProgress } from "../../tasks/group-progress.tsx";
import { useRowLimit } from "../../table/use-row-limit.ts";
import { MoveButton } from "../../vms/move-button.tsx";
import { PowerDialog } from "../../vms/power-dialog.tsx";
import { powerActions } from "../../vms/power-texts.ts";
import { RuleButton } from "../../vms/rule-button.tsx";
import { selectVms, useSelectedVms } from "../../vms/selection.ts";
import type { SelectedVms } from "../../vms/selection.ts";
import { usePower } from "../../vms/use-power.ts";
import { VmTable } from "../../vms/vm-table.tsx";
import { ColumnsButton, useColumns } from "./columns-choice.tsx";
import { HostFilter } from "./host-filter.tsx";
import { SelectionBar } from "./selection-bar.tsx";
import type { VmFilters } from "./selection-bar.tsx";
import "../../vms/vms.css";

const powers: readonly PowerState[] = ["running", "paused", "shutoff", "crashed", "other"];
const sorts: readonly VmSortKey[] = ["name", "host", "power", "memoryMiB", "cpuUsedRatio", "runningSince"];

const dayS = 86_400;
const uptimes = {
  hour: { label: "Up to 1 hour", maxUptimeS: 3_600 },
  day: { label: "Up to 1 day", maxUptimeS: dayS },
  month: { label: "More than 30 days", minUptimeS: 30 * dayS },
  year: { label: "More than 1 year", minUptimeS: 365 * dayS },
} as const;

const isUptime = (text: string): text is keyof typeof uptimes => Object.hasOwn(uptimes, text);

export function Page() {
  const address = useAddress();
  const selected = useSelectedVms();
  const columns = useColumns();
  const typed = useTyped(address, "name");
  const text = typed.text.trim();
  const host = address.get("host") ?? "";
  const power = powers.find((each) => each === address.get("power"));
  const uptime = address.get("uptime") ?? "";
  const sort = sorts.find((each) => each === address.get("sort")) ?? "name";
  const isDescending = address.get("order") === "descending";
  // Slow refresh, because this page uses only names and connection states, whose changes are reported by events.
  const hosts = useAnswer("hosts.list", {}, { everyMs: limits.slowRefreshMs });
  const { label: _, ...uptimeFilter } = isUptime(uptime) ? uptimes[uptime] : { label: "" };
  const filters: VmFilters = {
    power,
    text: text === "" ? undefined : text,
    host: host === "" ? undefined : hostName(host),
    ...uptimeFilter,
  };
  const cursor = typed.isSettled ? address.get("cursor") : undefined;
  const order = isDescending ? "descending" : "ascending";
  const query = { ...filters, migrating: "once", sort, order, cursor, limit: limits.vmsPerPage } as const;
  const vms = useAnswer("vms.list", { query });
  const { call } = useService();
  const filterBar = useRef<HTMLElement>(null);
  const rowLimit = useRowLimit(query, vms, filterBar);
  const isFiltered = text !== "" || host !== "" || power !== undefined || isUptime(uptime);
  const clear = (): void => {
    typed.type("");
    address.set({ name: "", host: "", power: "", uptime: "" });
  };
  return (
    <>
      <ScreenHead
        title="Virtual machines"
        beside={
          vms.data !== undefined && (
            <>
              {plural(vms.data.total, "VM")}, updated <Age at={vms.data.snapshot.takenAt} />
            </>
          )
        }
      >
        <RuleButton vms={selected} />
        {hosts.data?.items.some(({ manager }) => manager === undefined) !== false && <PowerMenu vms={selected} />}
        <MoveButton vms={selected} />
      </ScreenHead>
      <GroupProgress />
      <search className="tl-filters" ref={filterBar}>
        <SearchInput
          aria-label="Filter by name, IP address, MAC address or UUID"
          placeholder="Name, IP, MAC"
          value={typed.text}
          onChange={(_event, value) => typed.type(value)}
          onClear={() => typed.type("")}
        />
        <HostFilter hosts={hosts.data?.items} />
        <FormSelect aria-label="State" value={power ?? ""} onChange={(_event, value) => address.set({ power: value })}>
          <FormSelectOption value="" label="All states" />
          {powers.map((each) => (
            <FormSelectOption key={each} value={each} label={powerTexts[each]} />
          ))}
        </FormSelect>
        <FormSelect aria-label="Uptime" value={uptime} onChange={(_event, value) => address.set({ uptime: value })}>
          <FormSelectOption value="" label="Any uptime" />
          {Object.entries(uptimes).map(([id, { label }]) => (
            <FormSelectOption key={id} value={id} label={label} />
          ))}
        </FormSelect>
        <ColumnsButton {...columns} />
      </search>
      <SilentHosts hosts={hosts.data?.items ?? []} />
      <AnswerView answer={vms} name="VMs">
        {({ items, nextCursor, total }) => (
          <>
            <SelectionBar {...{ selected, filters, isFiltered, total }} />
            {items.length > 0 ? (
              <>
                <VmTable
                  vms={items}
                  exportAs="vms"
                  allRows={async () =>
                    await allPages(async (page) => await call("vms.list", { query: { ...query, ...page } }))
                  }
                  rowLimit={rowLimit}
                  columns={columns.columns}
                  selection={{
                    chosen: new Set(selected.keys()),
                    change: (chosen) => selectVms(withNames(chosen, selected, items)),
                  }}
                  sorting={{
                    by: sort,
                    isDescending,
                    change: (by, down) => address.set({ sort: by, order: down ? "descending" : "ascending" }),
                  }}
                />
                <Pages nextCursor={nextCursor} count={items.length} total={total} />
              </>
            ) : isFiltered ? (
              <StateView kind="no-results" title="No results" what="No VM matches the filters.">
                <Button variant="link" onClick={clear}>
                  Clear filters
                </Button>
              </StateView>
            ) : (
              <StateView
                kind="empty"
                title="No VMs"
                what="Create VMs with virsh or virt-manager. They show up here automatically."
                command="trunkline vm list"
              />
            )}
          </>
        )}
      </AnswerView>
    </>
  );
}

function withNames(chosen: ReadonlySet<string>, selected: SelectedVms, items: readonly VmEntry[]): SelectedVms {
  const shown = new Map(items.map((vm) => [String(vm.id), vm]));
  return new Map(
    [...chosen].flatMap((id) => {
      const vm = selected.get(id) ?? shown.get(id);
      return vm === undefined ? [] : [[id, vm]];
    }),
  );
}

function PowerMenu({ vms }: { readonly vms: SelectedVms }) {
  const power = usePower();
  const [action, ask] = useState<VmPowerAction>();
  if (vms.size === 0) return null;
  return (
    <>
      <RowMenu
        name="the selected VMs"
        label="Power"
        actions={() =>
          powerActions.map((each) => ({
            label: bulkActionTexts[each].title,
            act: () => ask(each),
            needs: "operator" as const,
          }))
        }
      />
      {action !== undefined && <PowerDialog action={action} vms={vms} power={power} close={() => ask(undefined)} />}
    </>
  );
}

interface PagesProps {
  readonly nextCursor: string | null;
  readonly count: number;
  readonly total: number;
}

function Pages({ nextCursor, count, total }: PagesProps) {
  const [search] = useSearchParams();
  const cursor = search.get("cursor");
  // The number belongs to the cursor, which every change of a filter removes.
  const page = cursor === null ? 1 : Math.max(1, Number(search.get("page") ?? 1) || 1);
  if (nextCursor === null && cursor === null) return null;
  const to = (next: string | null): string => {
    const address = new URLSearchParams(search);
    address.delete("cursor");
    address.delete("page");
    if (next !== null) {
      address.set("cursor", next);
      address.set("page", String(page + 1));
    }
    return `?${address.toString()}`;
  };
  const first = (page - 1) * limits.vmsPerPage + 1;
  const number = (value: number): string => value.toLocaleString("en-GB");
  return (
    <nav className="tl-pages" aria-label="Pages">
      <span>
        {number(first)}–{number(first + count - 1)} of {number(total)}
      </span>
      {cursor !== null && <Link to={to(null)}>First page</Link>}
      {nextCursor !== null && <Link to={to(nextCursor)}>Next page</Link>}
    </nav>
  );
}

function SilentHosts({ hosts }: { readonly hosts: readonly HostObservation[] }) {
  const silent = hosts
    .filter((host) => host.reach.kind === "unreachable" && !isInStandby(host))
    .map(({ name }) => name);
  if (silent.length === 0) return null;
  return (
    <Alert
      component="p"
      isInline
      variant="warning"
      data-state="degraded"
      title={`${silent.length} of ${plural(hosts.length, "host")} unreachable: ${silent.join(", ")}`}
    >
      Their VMs are shown with the last known data.
    </Alert>
  );
}
