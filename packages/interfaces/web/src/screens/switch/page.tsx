import { Alert } from "@patternfly/react-core";
import { useNavigate, useParams } from "react-router";
import type { AnswerOf } from "@trunkline/api";
import type { SwitchStatus } from "@trunkline/model";
import { ObjectAlarms } from "../../alarms/alarm-list.tsx";
import { ActButton } from "../../controls/act-button.tsx";
import { Stack } from "../../controls/columns.tsx";
import { ConfirmButton } from "../../controls/confirm-button.tsx";
import { ErrorAlert } from "../../controls/error-alert.tsx";
import { Facts } from "../../controls/facts.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAct } from "../../data/use-act.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { portRowsOf } from "../../network/port-rows.ts";
import { PortTable } from "../../network/port-table.tsx";
import { SwitchState } from "../../network/switch-state.tsx";
import { SwitchResult } from "../../setup/switch-result.tsx";
import { Age } from "../../show/age.tsx";
import { sentence } from "../../show/error-text.ts";
import { plural, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { VlanTable } from "./vlan-table.tsx";

type Added = AnswerOf<"switches.list">["items"][number];

export function Page() {
  const name = useParams()["name"] ?? "";
  const params = { name };
  const fabric = useAnswer("fabric.show", {}, { everyMs: limits.chartRefreshMs });
  const switches = useAnswer("switches.list", {}, { everyMs: limits.chartRefreshMs });
  const added = switches.data?.items.find((one) => one.name === name);
  const status = useAnswer(
    "switches.show",
    { params },
    { everyMs: limits.chartRefreshMs, enabled: added !== undefined },
  );
  const test = useAnswer("switches.test", { params }, { enabled: false });
  const silence = fabric.data?.silent.find(({ device }) => device === name)?.why;
  const isKnown = added !== undefined || fabric.data?.fabric.devices.some((device) => device.name === name) === true;
  return (
    <>
      <ScreenHead
        title={name}
        beside={isKnown && switches.data !== undefined && <SwitchState {...{ added, silence }} />}
      >
        {isKnown && <ScreenLink to={`/?at=${encodeURIComponent(name)}`}>Show on map</ScreenLink>}
        {added !== undefined && (
          <>
            <Remove name={name} />
            <ActButton
              needs="operator"
              variant="secondary"
              isPending={test.isFetching}
              onAct={() => void test.refetch()}
            >
              Test
            </ActButton>
          </>
        )}
      </ScreenHead>
      <ObjectAlarms of={name} />
      <AnswerView answer={fabric} name="network">
        {({ fabric: known }) => {
          if (!isKnown)
            return switches.isPending ? (
              <StateView kind="loading" />
            ) : (
              <StateView kind="not-found" title="Switch not found" what={`There is no switch ${name}.`} />
            );
          const ports = portRowsOf(known, name, status.data);
          return (
            <Stack>
              <Problem added={added} silence={silence} />
              {test.error === null ? (
                test.data !== undefined && <SwitchResult test={test.data} />
              ) : (
                <ErrorAlert error={test.error} />
              )}
              <Panel title="Details">
                {added === undefined ? (
                  <p>
                    Trunkline knows this device only from your files or from its neighbours. To read it by SNMP or ssh,{" "}
                    <ScreenLink to={`/switches?add=yes&name=${encodeURIComponent(name)}`}>add its login</ScreenLink>.
                  </p>
                ) : (
                  <Facts rows={factsOf(added, status.data)} />
                )}
              </Panel>
              <Panel title="Ports" beside={ports.length > 0 && plural(ports.length, "port")}>
                {ports.length === 0 ? (
                  <p className="tl-subtle">No ports were read yet.</p>
                ) : (
                  <PortTable device={name} rows={ports} />
                )}
              </Panel>
              <Panel title="VLANs">
                <VlanTable fabric={known} device={name} status={status.data} ports={ports} />
              </Panel>
            </Stack>
          );
        }}
      </AnswerView>
    </>
  );
}

function Problem({ added, silence }: { readonly added: Added | undefined; readonly silence: string | undefined }) {
  const why = added === undefined ? silence : added.state === "silent" ? (added.why ?? silence) : undefined;
  if (why === undefined) return null;
  return (
    <Alert component="p" isInline variant="danger" title={sentence(why)}>
      Ports and VLANs below may be outdated. {added?.fix}
    </Alert>
  );
}

const factsOf = ({ address, port, login, device, macs, readAt }: Added, status: SwitchStatus | undefined) =>
  [
    ["Address", `${address}, port ${port}`],
    ["Login", login],
    ["Vendor", device ?? unknown],
    ["Learned MAC addresses", macs ?? unknown],
    ["Last contact", <Age key="age" at={readAt} />],
    ...(status?.answer?.remarks ?? []).map(
      ({ message, fix }, at) => [`Note ${at + 1}`, `${sentence(message)}. To fix this: ${fix}`] as const,
    ),
  ] as const;

function Remove({ name }: { readonly name: string }) {
  const remove = useAct("switches.remove");
  const navigate = useNavigate();
  return (
    <ConfirmButton
      needs="admin"
      label="Remove"
      question={`Remove switch ${name}?`}
      what="Trunkline deletes the login, and no longer checks VLANs on this switch. The switch itself is unchanged."
      act={async () => {
        await remove.mutateAsync({ params: { name } });
        await navigate("/switches");
      }}
    />
  );
}
