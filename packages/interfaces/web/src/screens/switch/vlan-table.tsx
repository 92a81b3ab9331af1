import { carries } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import type { SwitchStatus } from "@trunkline/model";
import { ScreenLink } from "../../controls/screen-link.tsx";
import { untaggedOf } from "../../network/port-rows.ts";
import type { PortRow } from "../../network/port-rows.ts";
import { unknown } from "../../show/units.ts";
import { DataTable } from "../../table/data-table.tsx";
import type { Column } from "../../table/data-table.tsx";

interface VlanRow {
  readonly id: number;
  readonly name: string;
  readonly segment: string | undefined;
  /** null: unknown. */
  readonly tagged: readonly string[] | null;
  readonly untagged: readonly string[] | null;
}

interface VlanTableProps {
  readonly fabric: Fabric;
  readonly device: string;
  readonly status: SwitchStatus | undefined;
  readonly ports: readonly PortRow[];
}

export function VlanTable(props: VlanTableProps) {
  const rows = rowsOf(props);
  if (rows.length === 0) return <p className="tl-subtle">No VLANs are known for this switch.</p>;
  const { device } = props;
  return (
    <DataTable
      caption={`VLANs of ${device}`}
      exportAs={`vlans-${device}`}
      columns={columns}
      rows={rows}
      keyOf={({ id }) => String(id)}
    />
  );
}

/** Prefers what the switch reports. Otherwise lists the networks of the fabric that a port carries. */
function rowsOf({ fabric, device, status, ports }: VlanTableProps): readonly VlanRow[] {
  const segments = new Map(fabric.segments.map(({ vlan, name }) => [vlan, name]));
  const reading = status?.answer?.reading;
  if (reading !== undefined) return reading.vlans.map((vlan) => ({ ...vlan, segment: segments.get(vlan.id) }));
  const defined = fabric.devices.find(({ name }) => name === device)?.vlans;
  return (defined ?? [...segments.keys()])
    .toSorted((one, other) => one - other)
    .map((id) => {
      const carrying = ports.filter(({ vlans }) => carries(vlans, id) === "yes");
      const namesOf = (isUntagged: boolean): readonly string[] =>
        carrying.filter(({ vlans }) => untaggedOf(vlans).includes(id) === isUntagged).map(({ name }) => name);
      return {
        id,
        name: segments.get(id) ?? "",
        segment: segments.get(id),
        tagged: namesOf(false),
        untagged: namesOf(true),
      };
    })
    .filter(({ tagged, untagged }) => defined !== undefined || tagged.length + untagged.length > 0);
}

const portsText = (ports: readonly string[] | null): string =>
  ports === null ? "Unknown" : ports.join(", ") || "None";

const columns: readonly Column<VlanRow>[] = [
  {
    title: "VLAN",
    cell: ({ id, segment }) =>
      segment === undefined ? (
        id
      ) : (
        <ScreenLink to={`/?${new URLSearchParams({ layer: "vlan", segment }).toString()}`}>{id}</ScreenLink>
      ),
  },
  { title: "Name", cell: ({ name }) => name || unknown },
  { title: "Tagged ports", cell: ({ tagged }) => portsText(tagged) },
  { title: "Untagged ports", cell: ({ untagged }) => portsText(untagged) },
];
