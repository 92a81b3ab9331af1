import { Switch } from "@patternfly/react-core";
import { freeMemoryText } from "@trunkline/model";
import type { DiskBacking, SizedDisk, VmDetails, VmNic } from "@trunkline/model";
import { CodeLine } from "../../controls/code-line.tsx";
import { Columns } from "../../controls/columns.tsx";
import { Facts } from "../../controls/facts.tsx";
import { Panel } from "../../controls/panel.tsx";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { useAct } from "../../data/use-act.ts";
import type { Answer } from "../../data/use-answer.ts";
import { refusalNotice, useNotices } from "../../notices/notices.tsx";
import { useMay } from "../../session/session.ts";
import { dataSize, unknown } from "../../show/units.ts";
import { AnswerView } from "../../states/answer-view.tsx";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

export function Guest({ details }: { readonly details: Answer<VmDetails> }) {
  return (
    <Panel title="Guest and hardware">
      <AnswerView answer={details} name="VM details">
        {(found) => (
          <>
            <Facts rows={factsOf(found)} />
            {found.freeMemory !== undefined && (
              <p>
                {freeMemoryText(found.freeMemory, found.host)} <CodeLine text={found.freeMemory.fix} />
              </p>
            )}
            <p className="tl-subtle">
              Create snapshots and VMs with virsh or virt-manager. They show up here automatically.
            </p>
          </>
        )}
      </AnswerView>
    </Panel>
  );
}

export function Devices({ vm }: { readonly vm: VmDetails }) {
  return (
    <Columns>
      <Panel title="Disks">
        <DataTable caption="Disks" columns={diskColumnsOf(vm)} rows={vm.disks} keyOf={({ target }) => target} />
      </Panel>
      <Panel title="Networks">
        <DataTable caption="Networks" columns={nicColumns} rows={vm.nics} keyOf={({ mac }) => mac} />
      </Panel>
    </Columns>
  );
}

const factsOf = (vm: VmDetails) =>
  [
    ["Guest OS", vm.guestSystem ?? unknown],
    ["Addresses", vm.addresses.length === 0 ? unknown : vm.addresses.join(", ")],
    ["Machine", `${vm.machine}, ${vm.firmware}`],
    ["CPU model", vm.cpuModel ?? unknown],
    ["Snapshots", String(vm.snapshotCount)],
    ["Autostart", <Autostart key="autostart" vm={vm} />],
  ] as const;

function Autostart({ vm: { id, name, isAutostarted } }: { readonly vm: VmDetails }) {
  const change = useAct("vms.autostart");
  const notify = useNotices();
  const may = useMay("operator");
  if (isAutostarted === null) return unknown;
  return (
    <Switch
      aria-label={`Autostart of ${name}`}
      isChecked={isAutostarted}
      isDisabled={!may || change.isPending}
      onChange={(_, enabled) =>
        change.mutate(
          { params: { id }, body: { enabled } },
          { onError: (error) => notify(refusalNotice(`Could not change autostart of ${name}`, error)) },
        )
      }
    />
  );
}

const diskColumnsOf = ({ id, host }: VmDetails): readonly Column<SizedDisk>[] => [
  { title: "Name", cell: ({ target }) => target },
  { title: "Location", cell: ({ backing }) => backingText(backing) },
  { title: "Size", isNumber: true, cell: ({ capacityBytes }) => dataSize(capacityBytes) },
  { title: "Allocated", isNumber: true, cell: ({ allocatedBytes }) => dataSize(allocatedBytes) },
  { title: "Format", cell: ({ format, isReadOnly }) => (isReadOnly ? `${format}, read-only` : format) },
  {
    title: "Actions",
    cell: ({ target, isReadOnly }) =>
      !isReadOnly && (
        <ScreenLink to={`/storage?show=disks&move=${encodeURIComponent(`${id} ${host} ${target}`)}`}>Move</ScreenLink>
      ),
  },
];

function backingText(backing: DiskBacking): string {
  switch (backing.kind) {
    case "file":
    case "block":
      return backing.path;
    case "volume":
      return `${backing.pool}/${backing.volume}`;
    case "network":
      return `${backing.protocol}:${backing.name}${backing.hosts.map(({ name }) => ` ${name}`).join("")}`;
    case "empty":
      return "Empty";
  }
}

const nicColumns: readonly Column<VmNic>[] = [
  { title: "MAC", cell: ({ mac }) => mac },
  { title: "Network", cell: ({ network, bridge, device }) => network ?? bridge ?? device ?? unknown },
  {
    title: "VLAN",
    cell: ({ vlans, portGroup }) =>
      vlans.length === 0 ? (portGroup ?? "Untagged") : <ScreenLink to="/fabric">{vlans.join(", ")}</ScreenLink>,
  },
  { title: "Port", cell: ({ port }) => port ?? unknown },
];
