import { Button, SearchInput } from "@patternfly/react-core";
import { useSearchParams } from "react-router";
import { failoverVerdicts } from "@trunkline/model";
import type {
  FailoverAutomation,
  FailoverReserve,
  FailoverStatus,
  HostName,
  HostObservation,
  HostProtection,
} from "@trunkline/model";
import { ha } from "../../cluster/features.ts";
import { LevelLink } from "../../cluster/level.tsx";
import { SettingForm } from "../../cluster/setting-form.tsx";
import { settingsOf, useSettings } from "../../cluster/use-setting.ts";
import { Columns, Stack } from "../../controls/columns.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { StateLabel } from "../../controls/state-label.tsx";
import { VerdictList, verdictStatuses } from "../../controls/verdict.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { useTyped } from "../../data/use-typed.ts";
import { limits } from "../../limits.ts";
import { sentence, errorText } from "../../show/error-text.ts";
import { gibibytes, plural } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import { FailoverPanel } from "../overview/failover-panel.tsx";
import { HostPlan } from "./host-plan.tsx";
import { ProofPanel } from "./proof-panel.tsx";
import { outcomeOf } from "./protection.ts";
import { usePlans, useRefreshedPlans } from "./use-plans.ts";
import type { KnownPlan } from "./use-plans.ts";
import "./high-availability.css";

export function Page() {
  const hosts = useAnswer("hosts.list", {});
  const status = useAnswer("failover.status", {});
  return (
    <>
      <ScreenHead title="Failover" beside="restart of VMs after a host failure">
        <LevelLink feature={ha} />
      </ScreenHead>
      <AnswerView answer={hosts} name="hosts">
        {({ items }) =>
          items.length > 0 && items.every(({ manager }) => manager !== undefined) ? (
            <StateView
              kind="empty"
              title="No libvirt hosts"
              what="Proxmox VE and vSphere restart the VMs of their own hosts."
            />
          ) : items.length === 0 ? (
            <StateView
              kind="empty"
              title="No hosts"
              what="Failover restarts the VMs of a failed host on other hosts. Add the first host:"
              command="trunkline host add qemu+ssh://root@HOST/system"
            />
          ) : (
            <AnswerView answer={status} name="failover status">
              {(now) => (
                <Stack>
                  <FailoverPanel />
                  <Summary status={now} />
                  <Plans
                    hosts={items.filter(({ manager }) => manager === undefined)}
                    automation={now.automation}
                    protection={now.protection ?? []}
                  />
                </Stack>
              )}
            </AnswerView>
          )
        }
      </AnswerView>
    </>
  );
}

interface PlansProps {
  readonly hosts: readonly HostObservation[];
  readonly automation: FailoverAutomation;
  readonly protection: readonly HostProtection[];
}

function Plans({ hosts, automation, protection }: PlansProps) {
  const address = useAddress();
  const find = useTyped(address, "find");
  const isLarge = hosts.length > limits.plannedHosts;
  const step = isLarge ? limits.plansPerRequest : limits.plannedHosts;
  const count = Number(address.get("hosts") ?? step);
  const sorted = hosts.toSorted((one, other) => (isLarge ? byAssigned(one, other) : 0) || byName(one, other));
  const matching = sorted.filter(({ name }) => name.toLowerCase().includes(find.text.trim().toLowerCase()));
  const shown = matching.slice(0, count);
  const plans = usePlans(shown.map(({ name }) => name));
  const chosen = sorted.find(({ name }) => name === address.get("host")) ?? shown[0];
  const left = matching.length - shown.length;
  return (
    <Columns>
      <Stack>
        <Panel
          title="If a host fails"
          beside={isLarge ? "those with the most VM memory first" : "select a host for its restart plan"}
        >
          {isLarge && (
            <SearchInput
              aria-label="Find host"
              placeholder="Find host"
              value={find.text}
              onChange={(_event, value) => find.type(value)}
              onClear={() => find.type("")}
            />
          )}
          <HostTable {...{ shown, plans, automation }} chosen={chosen?.name} />
          {left > 0 && (
            <Button variant="link" size="sm" onClick={() => address.set({ hosts: String(count + step) })}>
              Check {Math.min(left, step)} more of {plural(left, "host")}
            </Button>
          )}
        </Panel>
        {chosen !== undefined && <HostPlan key={chosen.name} host={chosen.name} automation={automation} />}
        <ProofPanel
          automation={automation}
          protection={protection.filter(({ host }) => shown.some(({ name }) => name === host))}
        />
      </Stack>
      <RestartSettings />
    </Columns>
  );
}

const byName = (one: HostObservation, other: HostObservation): number => (one.name < other.name ? -1 : 1);

const assignedMiB = ({ figures }: HostObservation): number => figures?.memoryAssignedMiB ?? 0;
const byAssigned = (one: HostObservation, other: HostObservation): number => assignedMiB(other) - assignedMiB(one);

interface HostTableProps {
  readonly shown: readonly HostObservation[];
  readonly plans: ReadonlyMap<HostName, KnownPlan>;
  readonly automation: FailoverAutomation;
  readonly chosen: HostName | undefined;
}

function HostTable({ shown, plans, automation, chosen }: HostTableProps) {
  const [search] = useSearchParams();
  const addressOf = (host: string): string => {
    const address = new URLSearchParams(search);
    address.set("host", host);
    return `/high-availability?${address.toString()}`;
  };
  const rows = shown.map(({ name }) => {
    const { data, error = null } = plans.get(name) ?? {};
    return {
      name,
      error,
      verdict: data?.verdict,
      outcome: data === undefined ? undefined : outcomeOf(data, automation),
    };
  });
  const figure = (value: number | undefined): string => (value === undefined ? "" : String(value));
  return (
    <DataTable
      caption="Host failures"
      rows={rows}
      keyOf={({ name }) => name}
      pageOf={({ name }) => addressOf(name)}
      columns={[
        {
          title: "Host",
          cell: ({ name }) => (
            <span aria-current={name === chosen} className="tl-chosen">
              <ScreenLink to={addressOf(name)}>{name}</ScreenLink>
            </span>
          ),
        },
        {
          title: "Result",
          cell: ({ verdict, outcome, error }) => {
            // After a failed refresh, the earlier plan may be outdated.
            if (verdict !== undefined && error === null) {
              const status = (outcome?.lost ?? 0) > 0 ? "danger" : verdictStatuses[verdict.state];
              return <StateLabel status={status}>{sentence(verdict.summary)}</StateLabel>;
            }
            return error === null ? (
              <span className="tl-subtle">Checking …</span>
            ) : (
              <StateLabel status="unknown" title={errorText(error)}>
                Not checked
              </StateLabel>
            );
          },
        },
        { title: "Restart", isNumber: true, cell: ({ outcome }) => figure(outcome?.restarting) },
        { title: "Manual start", isNumber: true, cell: ({ outcome }) => figure(outcome?.held) },
        { title: "No host", isNumber: true, cell: ({ outcome }) => figure(outcome?.lost) },
      ]}
    />
  );
}

function Summary({ status }: { readonly status: FailoverStatus }) {
  const verdicts = failoverVerdicts(status);
  useRefreshedPlans(verdicts.map(({ summary }) => summary).join());
  return (
    <Panel title="Summary" beside={status.reserve && spareText(status.reserve)}>
      <VerdictList verdicts={verdicts} />
    </Panel>
  );
}

const spareText = ({ spareMiB }: FailoverReserve): string =>
  `${gibibytes(Math.abs(spareMiB))} ${spareMiB < 0 ? "missing" : "free"} after the worst failure`;

function RestartSettings() {
  const settings = useSettings();
  return (
    <Panel title="Settings">
      <AnswerView answer={settings} name="settings">
        {({ items }) => (
          <SettingForm
            settings={[...items.filter(({ path }) => path === "power.failoverHosts"), ...settingsOf(items, ha)]}
          />
        )}
      </AnswerView>
    </Panel>
  );
}
