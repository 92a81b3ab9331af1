import type { AnswerOf } from "@trunkline/api";
import type { VmEntry, VmId } from "@trunkline/model";
import { commandLine, managedFacts } from "@trunkline/model";
import { ObjectAlarms } from "../../alarms/alarm-list.tsx";
import { LoadCurves, spanOf } from "../../charts/load-curves.tsx";
import { Stack } from "../../controls/columns.tsx";
import { Facts } from "../../controls/facts.tsx";
import { Panel, Panels } from "../../controls/panel.tsx";
import { PowerLabel } from "../../controls/power-label.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { useVmParam } from "../../data/use-vm-param.ts";
import { limits } from "../../limits.ts";
import { MoveList } from "../../moves/move-list.tsx";
import { Age } from "../../show/age.tsx";
import { powerTexts } from "../../show/power-text.ts";
import { ruleStateTexts } from "../../show/rule-state-text.ts";
import { dayAndTime } from "../../show/time.ts";
import { gibibytes, megabits, percent, plural, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { PlacementLine } from "../../vms/placement-line.tsx";
import { uptimeText } from "../../vms/uptime-text.ts";
import { VmActions } from "../../vms/vm-actions.tsx";
import { Devices, Guest } from "./details.tsx";
import { Slowdowns } from "./slowdowns.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { OnRequest } from "../../controls/on-request.tsx";
import { CockpitLink } from "../../hosts/cockpit-link.tsx";
import { TargetTable } from "../../moves/target-table.tsx";
import { cpuControlText } from "../../show/cpu-control-text.ts";
import { Peers } from "./peers.tsx";
import { CurrentTask } from "../../tasks/current-task.tsx";

interface TargetsProps {
  readonly vm: VmId;
  readonly name: string;
  readonly source: string | undefined;
  readonly isOff: boolean;
}

function Targets({ vm, name, source, isOff }: TargetsProps) {
  return (
    <Panel title="Compatible hosts">
      <OnRequest field="targets" button="Check hosts">
        {() => (
          <TargetTable
            {...{ vm, source }}
            options={isOff ? { allowOffline: true } : {}}
            host={(host) => (
              <ScreenLink to={`/migrate?${new URLSearchParams({ vm, target: host.name }).toString()}`}>
                {host.name}
              </ScreenLink>
            )}
          />
        )}
      </OnRequest>
      <CodeLine text={commandLine`trunkline vm targets ${name}`} />
    </Panel>
  );
}

export function Page() {
  const id = useVmParam();
  const vm = useAnswer("vms.show", { params: { id } });
  const isManaged = vm.data?.vm.allows !== undefined;
  const hasDetails = vm.data !== undefined && !isManaged;
  const details = useAnswer("vms.details", { params: { id } }, { everyMs: limits.slowRefreshMs, enabled: hasDetails });
  const rules = useAnswer("rules.list", {}, { everyMs: limits.slowRefreshMs });
  const span = spanOf(useAddress());
  const loads = useAnswer("vms.loads", { params: { id }, query: { span } }, { everyMs: limits.chartRefreshMs });
  const pools = useAnswer("pools.list", {}, { everyMs: limits.slowRefreshMs });
  const first = vm.data?.vm;
  // The address can have the name of the VM instead of its UUID.
  const isThis = (member: { readonly id: VmId }): boolean => member.id === (first?.id ?? id);
  return (
    <>
      <ScreenHead title={first?.name ?? "Virtual machine"} beside={first !== undefined && <PowerLabel vm={first} />}>
        {first !== undefined && !isManaged && <CockpitLink host={first.host} vm={first.name} />}
        {first !== undefined && <VmActions vm={first} />}
      </ScreenHead>
      {first !== undefined && <CurrentTask task={first.activity.task} />}
      {first !== undefined && <ObjectAlarms of={first} />}
      {first !== undefined && <PlacementLine vm={first} />}
      <AnswerView answer={vm} name="VM">
        {({ vm: current, strayCopies }) => (
          <Stack>
            <Panels>
              {[current, ...strayCopies].map((copy) => (
                <Panel
                  key={copy.host}
                  title={strayCopies.length > 0 ? `Copy on ${copy.host}` : "Summary"}
                  beside={<Age at={copy.observedAt} />}
                >
                  <Facts rows={factsOf(copy)} />
                </Panel>
              ))}
              {!isManaged && <Guest details={details} />}
              <Stack>
                <Panel title="Placement rules">
                  <AnswerView answer={rules} name="rules">
                    {({ items }) => <OwnRules rules={items.filter(({ rule }) => rule.vms.some(isThis))} />}
                  </AnswerView>
                </Panel>
                <Panel title="Resource pool">
                  <AnswerView answer={pools} name="resource pools">
                    {({ items }) => {
                      const own = items.find(({ pool }) => pool.vms.some(isThis));
                      if (own === undefined) return <p className="tl-subtle">Not in a resource pool</p>;
                      const control = own.cpuControls?.find(isThis);
                      const onHost = control === undefined ? "Placement only" : cpuControlText(control);
                      return (
                        <Facts
                          rows={[
                            ["Pool", own.pool.name],
                            ["CPU", onHost],
                          ]}
                        />
                      );
                    }}
                  </AnswerView>
                </Panel>
                <Panel
                  title="Migration history"
                  beside={
                    first && (
                      <ScreenLink to={`/events?about=${encodeURIComponent(first.name)}`}>Tasks and events</ScreenLink>
                    )
                  }
                >
                  <MoveList of={{ vm: id }} />
                </Panel>
              </Stack>
            </Panels>
            <LoadCurves loads={loads} span={span} network="Network" />
            {first?.power === "running" && <Slowdowns id={first.id} />}
            {details.data !== undefined && <Devices vm={details.data} />}
            {first !== undefined && first.power !== "shutoff" && <Peers vm={first.id} />}
            <Targets vm={id} name={first?.name ?? id} source={first?.host} isOff={first?.power === "shutoff"} />
          </Stack>
        )}
      </AnswerView>
    </>
  );
}

function OwnRules({ rules }: { readonly rules: AnswerOf<"rules.list">["items"] }) {
  if (rules.length === 0) return <p className="tl-subtle">None</p>;
  return (
    <Facts
      rows={rules.map(({ rule, state, why }) => [
        rule.name,
        <ScreenLink key="state" to="/rules">
          {[ruleStateTexts[state], ...why].join(": ")}
        </ScreenLink>,
      ])}
    />
  );
}

function stateText({ power, runningSince, observedAt }: VmEntry): string {
  if (runningSince === undefined) return powerTexts[power];
  const sinceMs = Date.parse(runningSince);
  if (power === "paused") return `Paused. Started ${dayAndTime(sinceMs)}`;
  return `${powerTexts[power]} since ${dayAndTime(sinceMs)} (${uptimeText(Date.parse(observedAt) - sinceMs)})`;
}

const factsOf = (vm: VmEntry) =>
  [
    [
      "Host",
      <ScreenLink key="host" to={`/hosts/${encodeURIComponent(vm.host)}`}>
        {vm.host}
      </ScreenLink>,
    ],
    ...(vm.manager === undefined ? [] : [["Managed by", vm.manager] as const]),
    ...managedFacts(vm),
    ["State", stateText(vm)],
    ["IP address", vm.addresses === undefined || vm.addresses.length === 0 ? unknown : vm.addresses.join(", ")],
    ...(vm.power === "shutoff"
      ? ([
          ["CPU", plural(vm.vcpus, "vCPU")],
          ["Memory", gibibytes(vm.memoryMiB)],
        ] as const)
      : ([
          ["CPU", `${percent(vm.cpuUsedRatio)} of ${plural(vm.vcpus, "vCPU")}`],
          ["Memory", `${gibibytes(vm.memoryInUseMiB)} used of ${gibibytes(vm.memoryMiB)}`],
          ["Network in", megabits(vm.rxBps)],
          ["Network out", megabits(vm.txBps)],
        ] as const)),
    ...(vm.persistent ? [] : [["Transient", "The VM disappears when it stops"] as const]),
    ["UUID", vm.id],
  ] as const;
