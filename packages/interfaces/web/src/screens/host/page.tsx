import { Alert } from "@patternfly/react-core";
import type { ReactNode } from "react";
import { useNavigate, useParams } from "react-router";
import {
  hostName,
  isInStandby,
  managerProductNames,
  memoryAssignedRatio,
  memoryLeftMiB,
  memoryUsedRatio,
  versionText,
} from "@trunkline/model";
import type { HostObservation, HostSystem } from "@trunkline/model";
import { ObjectAlarms } from "../../alarms/alarm-list.tsx";
import { LoadCurves, spanOf } from "../../charts/load-curves.tsx";
import { ActButton } from "../../controls/act-button.tsx";
import { Facts } from "../../controls/facts.tsx";
import { HostState } from "../../controls/host-state.tsx";
import { Stack } from "../../controls/columns.tsx";
import { Panel, Panels } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { Age } from "../../show/age.tsx";
import { gibibytes, percent, plural, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { VmReturn } from "../../hosts/vm-return.tsx";
import { VmTable } from "../../vms/vm-table.tsx";
import { MoveList } from "../../moves/move-list.tsx";
import { CockpitLink } from "../../hosts/cockpit-link.tsx";
import { useNow } from "../../show/now.ts";
import { moment } from "../../show/time.ts";
import { uptimeText } from "../../vms/uptime-text.ts";
import { AddressDialog } from "./address-dialog.tsx";
import { Compatibility } from "./compatibility.tsx";
import { Network } from "./network.tsx";
import { PowerControls } from "./power-controls.tsx";
import { Storage } from "./storage.tsx";
import "./host.css";
import { powerTexts } from "../../show/power-text.ts";
import { OwnNames } from "./own-names.tsx";
import { CurrentTask } from "../../tasks/current-task.tsx";

const shownVms = 50;

export function Page() {
  const name = hostName(useParams()["name"] ?? "");
  const host = useAnswer("hosts.show", { params: { name } });
  const vms = useAnswer("vms.list", {
    query: { host: name, migrating: "once", limit: shownVms, sort: "cpuUsedRatio", order: "descending" },
  });
  const address = useAddress();
  const span = spanOf(address);
  const loads = useAnswer("hosts.loads", { params: { name }, query: { span } }, { everyMs: limits.chartRefreshMs });
  const maintenance = useAnswer("maintenance.show", { params: { name } });
  const navigate = useNavigate();
  const manager = host.data?.manager;
  const isOwn = host.data !== undefined && manager === undefined;
  const system = useAnswer("hosts.system", { params: { name } }, { everyMs: limits.slowRefreshMs, enabled: isOwn });
  const profile = useAnswer(
    "hosts.profile",
    { params: { name } },
    { everyMs: limits.planRefreshMs, enabled: isOwn },
  ).data;
  const proposed = address.get("address");
  return (
    <>
      <ScreenHead title={name} beside={host.data !== undefined && <HostState host={host.data} />}>
        {isOwn && <CockpitLink host={name} />}
        {manager === undefined && (
          <ScreenLink to={`/high-availability?host=${encodeURIComponent(name)}`}>Failover plan</ScreenLink>
        )}
        <ActButton
          needs="operator"
          variant="secondary"
          onAct={() => void navigate(`/hosts/${encodeURIComponent(name)}/maintenance`)}
        >
          {manager?.allows.length === 0 ? "Check evacuation" : "Maintenance mode"}
        </ActButton>
      </ScreenHead>
      {proposed !== undefined && (
        <AddressDialog host={name} proposed={proposed} close={() => address.set({ address: undefined })} />
      )}
      <CurrentTask task={host.data?.activity.task ?? null} />
      <ObjectAlarms of={name} />
      {maintenance.data !== undefined && <VmReturn status={maintenance.data} />}
      <AnswerView answer={host} name={`host ${name}`}>
        {(observed) => (
          <Stack>
            {address.get("added") !== undefined && (
              <Alert
                component="p"
                isInline
                variant="info"
                title={`${name} was added. This page shows what Trunkline found on it.`}
              >
                <ScreenLink to="/hosts?add=yes">Add another host</ScreenLink>, or go on with the{" "}
                <ScreenLink to="/">first steps</ScreenLink>.
              </Alert>
            )}
            <Panels>
              <Panel title="Capacity" beside={<Age at={observed.observedAt} />}>
                <Facts rows={capacityOf(observed)} />
              </Panel>
              <Panel title="Details">
                <Facts rows={factsOf(observed, system.data)} />
              </Panel>
              {isOwn && (
                <PowerControls
                  host={name}
                  found={profile?.power.known === true ? profile.power.value.address : undefined}
                />
              )}
            </Panels>
            <Panel
              title="VMs"
              beside={
                vms.data !== undefined && (
                  <ScreenLink to={`/vms?host=${encodeURIComponent(name)}`}>All {vms.data.total}</ScreenLink>
                )
              }
            >
              <AnswerView answer={vms} name="VMs">
                {({ items }) =>
                  items.length === 0 ? (
                    <StateView
                      kind={observed.activity.powerOff.isSafe ? "all-good" : "empty"}
                      title="No VMs"
                      what={observed.activity.powerOff.advice}
                    />
                  ) : (
                    <VmTable vms={items} />
                  )
                }
              </AnswerView>
            </Panel>
            {observed.containers !== undefined && (
              <Panel title="Containers">
                <Facts
                  rows={observed.containers.map(
                    (one) => [one.name, `${powerTexts[one.power]}, ${gibibytes(one.memoryMiB)}`] as const,
                  )}
                />
              </Panel>
            )}
            <LoadCurves loads={loads} span={span} network="VM network" />
            <Network host={name} profile={profile} />
            {isOwn && <Storage host={name} />}
            {isOwn && <OwnNames host={name} />}
            <Panel
              title="Migrations"
              beside={<ScreenLink to={`/events?about=${encodeURIComponent(name)}`}>Tasks and events</ScreenLink>}
            >
              <MoveList of={{ host: name }} />
            </Panel>
            <Compatibility host={name} />
          </Stack>
        )}
      </AnswerView>
    </>
  );
}

const partText = (ratio: number | null, allMiB: number | undefined): string =>
  ratio === null || allMiB === undefined
    ? unknown
    : `${gibibytes(ratio * allMiB)} of ${gibibytes(allMiB)} (${percent(ratio)})`;

function capacityOf(host: HostObservation): readonly (readonly [string, string])[] {
  const { figures } = host;
  return [
    [
      "CPU used",
      figures === null ? unknown : `${percent(figures.cpuUsedRatio)} of ${plural(figures.cpuThreads, "thread")}`,
    ],
    ["Memory used", partText(memoryUsedRatio(host), figures?.memoryMiB)],
    ["Memory assigned", partText(memoryAssignedRatio(host), figures?.memoryMiB)],
    ["Free for VMs", gibibytes(memoryLeftMiB(host))],
  ];
}

function factsOf(
  { uri, reach, figures, manager, standby }: HostObservation,
  system: HostSystem | undefined,
): readonly (readonly [string, ReactNode])[] {
  const problem =
    reach.kind === "unreachable" && !isInStandby({ reach, standby }) ? [["Unreachable", reach.why] as const] : [];
  if (manager !== undefined)
    return [...problem, ["Manager", `${manager.name} (${managerProductNames[manager.product]})`], ["Address", uri]];
  return [
    ...problem,
    ["URI", uri],
    ["Hostname", figures?.hostname ?? unknown],
    ["libvirt", figures === null ? unknown : versionText(figures.libvirtVersion)],
    ["QEMU", figures === null ? unknown : versionText(figures.hypervisorVersion)],
    ["CPU model", system?.cpuModel ?? unknown],
    ["Architecture", figures?.arch ?? unknown],
    ["Uptime", <Uptime key="uptime" since={system?.bootedAt ?? null} />],
  ];
}

function Uptime({ since }: { readonly since: string | null }) {
  const now = useNow();
  if (since === null) return unknown;
  return <span title={`Since ${moment(Date.parse(since))}`}>{uptimeText(now - Date.parse(since))}</span>;
}
