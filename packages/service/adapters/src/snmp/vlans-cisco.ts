/** Reads VLANs from Cisco's tables: existing VLANs (VTP), VLANs of each trunk, and the VLAN of each access port. */
import type { PhysicalPort, SwitchVlan } from "@trunkline/model";
import type { ColumnName } from "./columns.ts";
import { ascending } from "./interfaces.ts";
import type { Interfaces } from "./interfaces.ts";
import { bitsOf } from "./port-lists.ts";
import { byLast, toBytes, toNumber, toText } from "./row.ts";
import type { SwitchTables, VlanTable } from "./switch-tables.ts";

const operational = 1;
const ethernetVlan = 1;
const trunking = 1;
/** DynamicState on(1) and onNoNegotiate(5): configured as a trunk, even if the port is down. */
const alwaysTrunk: ReadonlySet<number> = new Set([1, 5]);

/** First VLAN of each list. A list covers 1024 VLANs. */
const enabledLists: readonly (readonly [ColumnName, number])[] = [
  ["vlanTrunkPortVlansEnabled", 0],
  ["vlanTrunkPortVlansEnabled2k", 1024],
  ["vlanTrunkPortVlansEnabled3k", 2048],
  ["vlanTrunkPortVlansEnabled4k", 3072],
];

const source = "vlanTrunkPortTable";

export const isByVlan = (table: VlanTable | undefined): table is VlanTable => table?.source === source;

export async function readCiscoVlans(tables: SwitchTables, interfaces: Interfaces): Promise<VlanTable | undefined> {
  const states = byLast(await tables.column("vtpVlanState"), toNumber);
  if (states.size === 0) return undefined;
  const types = byLast(await tables.column("vtpVlanType"), toNumber);
  const names = byLast(await tables.column("vtpVlanName"), toText);
  const numbers = async (name: ColumnName): Promise<ReadonlyMap<number, number>> =>
    byLast(await tables.column(name), toNumber);
  const access = await numbers("vmVlan");
  const natives = await numbers("vlanTrunkPortNativeVlan");
  const dynamicStates = await numbers("vlanTrunkPortDynamicState");
  const dynamicStatuses = await numbers("vlanTrunkPortDynamicStatus");
  const enabled = new Map<number, Set<number>>();
  for (const [column, first] of enabledLists)
    for (const [port, list] of byLast(await tables.column(column), toBytes))
      enabled.set(port, new Set([...(enabled.get(port) ?? []), ...bitsOf(list, first)]));

  const isTrunk = (port: number): boolean =>
    dynamicStatuses.get(port) === trunking || alwaysTrunk.has(dynamicStates.get(port) ?? 0);
  const ports = interfaces.ports.map(({ ifIndex, name }) => {
    const untagged = isTrunk(ifIndex) ? natives.get(ifIndex) : access.get(ifIndex);
    return { ifIndex, name, untagged, carried: isTrunk(ifIndex) ? enabled.get(ifIndex) : undefined };
  });
  const ids = [...states].filter(([id, state]) => state === operational && types.get(id) === ethernetVlan);
  return {
    source,
    vlans: ids
      .map(([id]) => id)
      .toSorted(ascending)
      .map((id): SwitchVlan => {
        const carrying = ports.filter(({ carried, untagged }) => carried?.has(id) ?? untagged === id);
        const of = (isUntagged: boolean): readonly string[] =>
          carrying.filter(({ untagged }) => (untagged === id) === isUntagged).map(({ name }) => name);
        return { id, name: names.get(id) ?? "", tagged: of(false), untagged: of(true) };
      }),
    ports: new Map(
      ports.flatMap(({ ifIndex, untagged }): readonly (readonly [number, Pick<PhysicalPort, "pvid">])[] =>
        untagged === undefined ? [] : [[ifIndex, { pvid: untagged }]],
      ),
    ),
  };
}
