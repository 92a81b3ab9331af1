import { useNavigate, useParams } from "react-router";
import { hostName, versionText, managerProductNames } from "@trunkline/model";
import type { HostObservation } from "@trunkline/model";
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
import { memoryAssignedRatio, memoryLeftMiB, memoryUsedRatio } from "../../show/host-figures.ts";
import { gibibytes, percent, plural, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { VmReturn } from "../../hosts/vm-return.tsx";
import { VmTable } from "../../vms/vm-table.tsx";
import { MoveList } from "../../moves/move-list.tsx";
import { Compatibility } from "./compatibility.tsx";

const shownVms = 50;

export function Page() {
  const name = hostName(useParams()["name"] ?? "");
  const host = useAnswer("hosts.show", { params: { name } });
  const vms = useAnswer("vms.list", {
    query: { host: name, limit: shownVms, sort: "cpuUsedRatio", order: "descending" },
  });
  const span = spanOf(useAddress());
  const loads = useAnswer("hosts.loads", { params: { name }, query: { span } }, { everyMs: limits.chartRefreshMs });
  const maintenance = useAnswer("maintenance.show", { params: { name } });
  const navigate = useNavigate();
  const manager = host.data?.manager;
  return (
    <>
      <ScreenHead title={name} beside={host.data !== undefined && <HostState host={host.data} />}>
        {manager === undefined && (
          <ScreenLink to={`/high-availability?host=${encodeURIComponent(name)}`}>Restart plan</ScreenLink>
        )}
        <ActButton
          needs="operator"
          variant="secondary"
          onAct={() => void navigate(`/hosts/${encodeURIComponent(name)}/maintenance`)}
        >
          {manager?.allows.length === 0 ? "Check evacuation" : "Maintenance mode"}
        </ActButton>
      </ScreenHead>
      {maintenance.data !== undefined && <VmReturn status={maintenance.data} />}
      <AnswerView answer={host} name={`host ${name}`}>
        {(observed) => (
          <Stack>
            <Panels>
              <Panel title="Capacity" beside={<Age at={observed.observedAt} />}>
                <Facts rows={capacityOf(observed)} />
              </Panel>
              <Panel title="Details">
                <Facts rows={factsOf(observed)} />
              </Panel>
              <Panel
                title="Migrations"
                beside={<ScreenLink to={`/events?about=${encodeURIComponent(name)}`}>Tasks and events</ScreenLink>}
              >
                <MoveList of={{ host: name }} />
              </Panel>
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
                      kind="all-good"
                      title="No VMs"
                      what={
                        manager !== undefined
                          ? "The manager may start VMs or containers here."
                          : observed.maintenance === "in"
                            ? "You can service the host or power it off."
                            : "VMs may arrive here. Enter maintenance mode before you service the host."
                      }
                    />
                  ) : (
                    <VmTable vms={items} />
                  )
                }
              </AnswerView>
            </Panel>
            <LoadCurves loads={loads} span={span} network="VM network" />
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

function factsOf({ uri, reach, figures, manager }: HostObservation): readonly (readonly [string, string])[] {
  const problem = reach.kind === "unreachable" ? [["Not responding", reach.why] as const] : [];
  if (manager !== undefined)
    return [...problem, ["Manager", `${manager.name} (${managerProductNames[manager.product]})`], ["Address", uri]];
  return [
    ...problem,
    ["URI", uri],
    ["Hostname", figures?.hostname ?? unknown],
    ["libvirt", figures === null ? unknown : versionText(figures.libvirtVersion)],
    ["QEMU", figures === null ? unknown : versionText(figures.hypervisorVersion)],
    ["Architecture", figures?.arch ?? unknown],
  ];
}
