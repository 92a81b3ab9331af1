/** Turns the sampling of traffic on and off, and shows the results. */
import { commandLine, protocolText, samplingText } from "@trunkline/model";
import type { TrafficStatus } from "@trunkline/model";
import { settingIn, useSettings, useWhyFixed } from "../../cluster/use-setting.ts";
import { ActButton } from "../../controls/act-button.tsx";
import { CodeLine } from "../../controls/code-line.tsx";
import { Stack } from "../../controls/columns.tsx";
import { Panel } from "../../controls/panel.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";

const path = "network.measureTraffic";

export function Traffic() {
  const answer = useAnswer("fabric.traffic", {}, { everyMs: limits.chartRefreshMs });
  return (
    <AnswerView answer={answer} name="traffic measurement">
      {(status) => (
        <Stack>
          <Measurement {...status} />
          {status.isOn && <Gateways {...status} />}
        </Stack>
      )}
    </AnswerView>
  );
}

function Measurement({ isOn, hosts }: TrafficStatus) {
  const change = useAct("service.set");
  const notify = useNotices();
  const why = useWhyFixed()(settingIn(useSettings().data?.items, path));
  const toggle = (): void =>
    change.mutate(
      { body: { path, value: !isOn } },
      { onError: (error) => notify(refusalNotice("Could not change the measurement", error)) },
    );
  const button = (
    <ActButton
      needs="admin"
      variant={isOn ? "secondary" : "primary"}
      why={why}
      isPending={change.isPending}
      onAct={toggle}
    >
      {isOn ? "Turn off" : "Turn on"}
    </ActButton>
  );
  return (
    <Panel title="Traffic measurement" beside={button} isWide>
      <p>
        Samples packet headers with tcpdump on the hosts, to find the peers and gateways of each VM. Placement then
        keeps that traffic off the links between switches. Only sums are stored; turning it off deletes them.
      </p>
      {isOn && (
        <DataTable
          caption="Measured hosts"
          rows={hosts
            .toSorted((one, other) => other.vms - other.measuredVms - (one.vms - one.measuredVms))
            .slice(0, limits.linksPerTable)}
          keyOf={({ host }) => host}
          columns={[
            { title: "Host", cell: ({ host }) => host },
            { title: "Measured VMs", isNumber: true, cell: ({ vms, measuredVms }) => `${measuredVms} of ${vms}` },
            { title: "Traffic", cell: samplingText },
          ]}
        />
      )}
      <CodeLine text={isOn ? "trunkline network traffic" : commandLine`trunkline setting set ${path} true`} />
    </Panel>
  );
}

function Gateways({ gateways }: TrafficStatus) {
  return (
    <Panel title="Found gateways" isWide>
      {gateways.length === 0 ? (
        <p className="tl-subtle">None yet. A gateway appears when a VM sends routed traffic.</p>
      ) : (
        <DataTable
          caption="Gateways and their routers"
          rows={gateways}
          keyOf={({ mac, vlan }) => `${mac} ${vlan}`}
          columns={[
            { title: "Gateway", cell: ({ address, mac }) => address ?? mac },
            { title: "VLAN", isNumber: true, cell: ({ vlan }) => vlan ?? unknown },
            { title: "Protocol", cell: protocolText },
            { title: "Active router", cell: ({ routers }) => routers.join(", ") || unknown },
            { title: "Attached at", cell: ({ devices }) => devices.join(", ") || "Unknown" },
          ]}
        />
      )}
    </Panel>
  );
}
