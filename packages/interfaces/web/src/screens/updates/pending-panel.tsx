import { useEffect, useEffectEvent, useRef } from "react";
import type { CheckedHostUpdates, HostName, PendingUpdates } from "@trunkline/model";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { VerdictText, verdictStatuses } from "../../controls/verdict.tsx";
import { limits } from "../../limits.ts";
import { useMay } from "../../session/session.ts";
import { Age } from "../../show/age.tsx";
import { sentence } from "../../show/error-text.ts";
import { plural, unknown } from "../../show/units.ts";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { Packages } from "./packages.tsx";
import { useChecks } from "./use-checks.ts";

export interface PendingPanelProps {
  readonly pending: PendingUpdates;
  /** An update run uses the package managers, so no check starts by itself. */
  readonly isUpdating: boolean;
}

export function PendingPanel({ pending: { hosts, verdict }, isUpdating }: PendingPanelProps) {
  const { checking, check } = useChecks();
  const isAutomatic = useMay("operator") && !isUpdating && hosts.length <= limits.hostsCheckedForUpdates;
  const hasChecked = useRef(false);
  const checkUnknown = useEffectEvent(() =>
    check(hosts.flatMap(({ host, updates }) => (updates === null ? host : []))),
  );
  useEffect(() => {
    if (isAutomatic && !hasChecked.current) checkUnknown();
    hasChecked.current = isAutomatic;
  }, [isAutomatic]);
  return (
    <Panel
      title="Pending updates"
      beside={
        <ActButton
          needs="operator"
          variant="link"
          isDisabled={checking.size > 0}
          onAct={() => check(hosts.map(({ host }) => host))}
        >
          {checking.size > 0 ? `Checking ${plural(checking.size, "host")} …` : "Check now"}
        </ActButton>
      }
    >
      <p className="tl-updates__note">
        <VerdictText subject="updates" verdict={verdict} />
      </p>
      <DataTable caption="Pending updates" rows={hosts} keyOf={({ host }) => host} columns={columnsFor(checking)} />
      <CodeLine text="trunkline host update check" />
    </Panel>
  );
}

const stateTexts = { good: "Up to date", bad: "Update due", "not-checked": "Not checked" } as const;

const columnsFor = (checking: ReadonlySet<HostName>): readonly Column<CheckedHostUpdates>[] => [
  { title: "Host", cell: ({ host }) => <ScreenLink to={`/hosts/${encodeURIComponent(host)}`}>{host}</ScreenLink> },
  {
    title: "State",
    cell: ({ host, verdict: { state } }) =>
      checking.has(host) ? (
        <StateLabel status="info">Checking</StateLabel>
      ) : (
        <StateLabel status={verdictStatuses[state]}>{stateTexts[state]}</StateLabel>
      ),
  },
  { title: "Updates", cell: ({ updates }) => (updates === null ? unknown : <Packages {...updates} />) },
  { title: "Details", cell: (row) => detailsOf(row).map((text) => <div key={text}>{sentence(text)}</div>) },
  { title: "Checked", cell: ({ updates }) => (updates === null ? unknown : <Age at={updates.checkedAt} />) },
];

function detailsOf({ updates, verdict }: CheckedHostUpdates): readonly string[] {
  if (updates === null || verdict.state === "not-checked") return [verdict.summary];
  const { reboot, onOldQemu, keptBack = [], problems } = updates;
  return [
    ...reboot.map((reason) => `Reboot needed: ${reason}`),
    ...(onOldQemu.length === 0 ? [] : [`${plural(onOldQemu.length, "VM")} on an old QEMU`]),
    ...(keptBack.length === 0 ? [] : [`Kept back: ${keptBack.join(", ")}`]),
    ...problems,
  ];
}
