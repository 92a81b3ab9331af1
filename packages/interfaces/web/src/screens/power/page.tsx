import { energyGapText } from "@trunkline/model";
import type { AnswerOf } from "@trunkline/api";
import { dpm } from "../../cluster/features.ts";
import { LevelLink } from "../../cluster/level.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Facts } from "../../controls/facts.tsx";
import { Panel, Panels } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { sentence } from "../../show/error-text.ts";
import { dayAndTime } from "../../show/time.ts";
import { duration, percent, plural, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import { PowerHosts } from "./power-hosts.tsx";
import { Stack } from "../../controls/columns.tsx";
import { Brief } from "../../controls/brief.tsx";

export function Page() {
  const power = useAnswer("power.plan", {}, { everyMs: limits.slowRefreshMs });
  return (
    <>
      <ScreenHead title="Standby">
        <LevelLink feature={dpm} />
      </ScreenHead>
      <AnswerView answer={power} name="power plan">
        {(overview) => <Overview overview={overview} />}
      </AnswerView>
    </>
  );
}

function Overview({ overview: { plan, energy, hosts } }: { readonly overview: AnswerOf<"power.plan"> }) {
  const { before, after, outlook, actions, assumptions } = plan;
  if (plan.held.length + actions.length === 0) {
    return (
      <StateView
        kind="empty"
        title="No hosts"
        what="Standby saves energy by powering off hosts that are not needed. Add the first host:"
        command="trunkline host add qemu+ssh://root@HOST/system"
      />
    );
  }
  return (
    <Stack>
      <Panels>
        <Panel title="Energy" beside={`since ${dayAndTime(Date.parse(energy.since))}`}>
          <Facts
            rows={[
              ["Saved", kilowattHours(energy.savedWh)],
              ["Used", [kilowattHours(energy.usedWh), energyGapText(energy)].filter(Boolean).join("; ")],
              ["Current power", change(`${Math.round(before.watts)} W`, `${Math.round(after.watts)} W`)],
            ]}
          />
          {assumptions.map((assumption) => (
            <p key={assumption} className="tl-subtle">
              {sentence(assumption)}
            </p>
          ))}
        </Panel>
        <Panel title="Reserve" beside={`${plural(before.awakeHosts, "host")} on`}>
          <Facts
            rows={[
              ["CPU demand", threads(outlook.nowThreads)],
              ["Maximum CPU demand, short term", threads(outlook.soonThreads)],
              ["Maximum CPU demand, long term", threads(outlook.laterThreads)],
              ["CPU utilization", change(percent(before.cpuRatio), percent(after.cpuRatio))],
              ["Memory assigned", change(percent(before.memoryRatio), percent(after.memoryRatio))],
            ]}
          />
          <Brief short="Basis of the forecast">{sentence(outlook.basis)}</Brief>
        </Panel>
      </Panels>
      <Panel title="Recommendations">
        {actions.length === 0 && <p className="tl-subtle">No recommendations</p>}
        {actions.length > 0 && (
          <DataTable
            caption="Recommendations"
            rows={actions}
            keyOf={({ host }) => host}
            columns={[
              { title: "Host", cell: ({ host }) => host },
              { title: "Action", cell: ({ action }) => (action === "wake" ? "Wake up" : "Enter standby") },
              { title: "Reason", cell: ({ reason }) => reason.message },
              { title: "VMs to migrate", isNumber: true, cell: ({ vms }) => vms },
              {
                title: "Standby time",
                isNumber: true,
                cell: ({ sleepMs }) => (sleepMs === null ? unknown : duration(sleepMs)),
              },
              {
                title: "Energy saved",
                isNumber: true,
                cell: ({ savesJ, costsJ }) => kilowattHours((savesJ - costsJ) / 3_600),
              },
            ]}
          />
        )}
        <CodeLine text="trunkline standby plan" />
      </Panel>
      <Panel title="Hosts">
        <PowerHosts plan={plan} known={hosts} />
      </Panel>
      <Panels>
        <Savings
          title="Energy saved by day (UTC)"
          rows={energy.savedByDay?.map(({ day, savedWh }) => [day, savedWh] as const).toReversed()}
        />
        <Savings title="Energy saved by host" rows={energy.savedByHost?.map(({ host, savedWh }) => [host, savedWh])} />
      </Panels>
    </Stack>
  );
}

interface SavingsProps {
  readonly title: string;
  readonly rows: readonly (readonly [name: string, savedWh: number])[] | undefined;
}

function Savings({ title, rows }: SavingsProps) {
  if (rows === undefined || rows.length === 0) return null;
  return (
    <Panel title={title}>
      <Facts rows={rows.map(([name, savedWh]) => [name, kilowattHours(savedWh)])} />
    </Panel>
  );
}

const change = (now: string, then: string): string => (now === then ? now : `${now}, with the recommendations ${then}`);
const kilowattHours = (wattHours: number): string => `${(wattHours / 1_000).toFixed(2)} kWh`;
const threads = (count: number): string => `${count.toFixed(1)} threads`;
