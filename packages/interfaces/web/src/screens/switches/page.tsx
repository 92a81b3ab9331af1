import type { AnswerOf } from "@trunkline/api";
import { ActButton } from "../../controls/act-button.tsx";
import { Stack } from "../../controls/columns.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenHead } from "../../controls/screen-head.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAddress } from "../../data/use-address.ts";
import { useAnswer } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";
import { switchPage } from "../../network/port-rows.ts";
import { SwitchState } from "../../network/switch-state.tsx";
import { Age } from "../../show/age.tsx";
import { unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { StateView } from "../../states/state-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";
import { AddSwitch } from "./add-switch.tsx";

type Added = AnswerOf<"switches.list">["items"][number];

interface Row {
  readonly name: string;
  readonly added: Added | undefined;
  readonly ports: number | null;
  readonly silence: string | undefined;
}

export function Page() {
  const switches = useAnswer("switches.list", {});
  const fabric = useAnswer("fabric.show", {}, { everyMs: limits.slowRefreshMs });
  const address = useAddress();
  return (
    <>
      <ScreenHead title="Switches">
        <ActButton needs="admin" variant="secondary" onAct={() => address.set({ add: "yes" })}>
          Add switch
        </ActButton>
      </ScreenHead>
      {address.get("add") !== undefined && (
        <AddSwitch name={address.get("name") ?? ""} onClose={() => address.set({ add: undefined, name: undefined })} />
      )}
      <AnswerView answer={switches} name="switches">
        {({ items }) => {
          const rows = rowsOf(items, fabric.data);
          if (rows.length === 0 && fabric.isPending) return <StateView kind="loading" />;
          return rows.length === 0 ? (
            <StateView
              kind="empty"
              title="No switches"
              what="Add the switches that your hosts are connected to. Trunkline then checks before each migration that the VLANs of the VM reach the target."
            />
          ) : (
            <Stack>
              <DataTable
                caption="Switches"
                exportAs="switches"
                columns={columns}
                rows={rows}
                keyOf={({ name }) => name}
                pageOf={({ name }) => switchPage(name)}
              />
              {items.length > 0 && <Neighbours />}
            </Stack>
          );
        }}
      </AnswerView>
    </>
  );
}

/** Added switches, and those that only the fabric document, the inventory or their neighbours describe. */
function rowsOf(added: readonly Added[], answer: AnswerOf<"fabric.show"> | undefined): readonly Row[] {
  const byName = new Map(added.map((one) => [one.name, one]));
  const described = new Map(
    answer?.fabric.devices.flatMap((device) => (device.kind === "switch" ? [[device.name, device]] : [])),
  );
  return [...new Set([...byName.keys(), ...described.keys()])].toSorted().map((name) => ({
    name,
    added: byName.get(name),
    ports: byName.get(name)?.ports ?? (byName.has(name) ? null : (described.get(name)?.ports.length ?? null)),
    silence: answer?.silent.find(({ device }) => device === name)?.why,
  }));
}

const columns: readonly Column<Row>[] = [
  { title: "Name", cell: ({ name }) => <ScreenLink to={switchPage(name)}>{name}</ScreenLink> },
  { title: "State", cell: ({ added, silence }) => <SwitchState {...{ added, silence }} /> },
  { title: "Address", cell: ({ added }) => added?.address ?? unknown },
  { title: "Login", cell: ({ added }) => added?.login ?? unknown },
  { title: "Vendor", cell: ({ added }) => added?.device ?? unknown },
  { title: "Ports", isNumber: true, cell: ({ ports }) => ports ?? unknown },
  { title: "VLANs", isNumber: true, cell: ({ added }) => added?.vlans ?? unknown },
  { title: "Last contact", isNumber: true, cell: ({ added }) => <Age at={added?.readAt ?? null} /> },
];

function Neighbours() {
  const found = useAnswer("fabric.discover", {}, { everyMs: limits.slowRefreshMs }).data?.items ?? [];
  if (found.length === 0) return null;
  return (
    <Panel title="Neighbours that are not added" beside="Their VLANs cannot be checked">
      <DataTable
        caption="Neighbours that are not added"
        rows={found}
        keyOf={({ name, chassis }) => `${name} ${chassis}`}
        columns={[
          { title: "Name", cell: ({ name }) => name },
          { title: "Seen at", cell: ({ at }) => at.map(({ device, port }) => `${device} ${port}`).join(", ") },
          {
            title: "Actions",
            cell: ({ name }) => (
              <ScreenLink to={`/switches?add=yes&name=${encodeURIComponent(name)}`}>Add {name}</ScreenLink>
            ),
          },
        ]}
      />
    </Panel>
  );
}
