/** Reads VLANs from HUAWEI-L2IF-MIB and HUAWEI-L2VLAN-MIB, because Huawei switches have no Q-BRIDGE-MIB port lists. */
import type { PhysicalPort, SwitchVlan } from "@trunkline/model";
import type { ColumnName } from "./columns.ts";
import { ascending } from "./interfaces.ts";
import type { Interfaces } from "./interfaces.ts";
import { bitsOf } from "./port-lists.ts";
import { byLast, toBytes, toNumber, toText } from "./row.ts";
import type { SwitchTables, VlanTable } from "./switch-tables.ts";

const trunk = 1;
const access = 2;

interface Layer2Port {
  readonly name: string;
  readonly pvid: number | undefined;
  readonly tagged: ReadonlySet<number> | undefined;
  readonly untagged: ReadonlySet<number> | undefined;
}

type VlanLists = (own: number) => ReadonlySet<number> | undefined;

export async function readHuaweiVlans(tables: SwitchTables, interfaces: Interfaces): Promise<VlanTable | undefined> {
  const names = byLast(await tables.column("hwL2VlanDescr"), toText);
  if (names.size === 0) return undefined;
  const interfaceOf = byLast(await tables.column("hwL2IfPortIfIndex"), toNumber);
  const types = byLast(await tables.column("hwL2IfPortType"), toNumber);
  const pvids = byLast(await tables.column("hwL2IfPVID"), toNumber);
  const lists = async (low: ColumnName, high: ColumnName): Promise<VlanLists> => {
    const [first, second] = [byLast(await tables.column(low), toBytes), byLast(await tables.column(high), toBytes)];
    return (own) => {
      const [left, right] = [first.get(own), second.get(own)];
      if (left === undefined && right === undefined) return undefined;
      return new Set([...bitsOf(left ?? none, 0), ...bitsOf(right ?? none, 2048)]);
    };
  };
  const allowed = await lists("hwL2IfTrunkAllowPassVlanListLow", "hwL2IfTrunkAllowPassVlanListHigh");
  const isHybrid = [...types.values()].some((type) => type !== trunk && type !== access);
  const [tagged, untagged]: readonly VlanLists[] = isHybrid
    ? [
        await lists("hwL2IfHybridTaggedVlanListLow", "hwL2IfHybridTaggedVlanListHigh"),
        await lists("hwL2IfHybridUnTaggedVlanListLow", "hwL2IfHybridUnTaggedVlanListHigh"),
      ]
    : [];

  const ports = new Map<number, Layer2Port>();
  for (const [own, ifIndex] of interfaceOf) {
    const name = interfaces.names.get(ifIndex);
    if (name === undefined || !interfaces.isPort(ifIndex)) continue;
    const pvid = pvids.get(own);
    const ofPvid = new Set(pvid === undefined ? [] : [pvid]);
    switch (types.get(own)) {
      case trunk: {
        const carried = allowed(own) ?? new Set<number>();
        const bare = new Set([...ofPvid].filter((vlan) => carried.has(vlan)));
        ports.set(ifIndex, {
          name,
          pvid,
          tagged: new Set([...carried].filter((vlan) => vlan !== pvid)),
          untagged: bare,
        });
        break;
      }
      case access:
        ports.set(ifIndex, { name, pvid, tagged: new Set(), untagged: ofPvid });
        break;
      default:
        ports.set(ifIndex, { name, pvid, tagged: tagged?.(own), untagged: untagged?.(own) });
    }
  }
  const inOrder = [...ports].toSorted(([left], [right]) => left - right).map(([, port]) => port);
  return {
    source: "hwL2IfTable",
    vlans: [...names]
      .toSorted(([left], [right]) => ascending(left, right))
      .map(([id, name]): SwitchVlan => {
        const having = (how: "tagged" | "untagged"): readonly string[] =>
          inOrder.filter((port) => port[how]?.has(id) === true).map((port) => port.name);
        return { id, name, tagged: having("tagged"), untagged: having("untagged") };
      }),
    ports: new Map(
      [...ports].map(([ifIndex, port]): readonly [number, Pick<PhysicalPort, "pvid" | "vlansUnread">] => [
        ifIndex,
        {
          ...(port.pvid !== undefined && { pvid: port.pvid }),
          ...((port.tagged === undefined || port.untagged === undefined) && { vlansUnread: true }),
        },
      ]),
    ),
  };
}

const none = new Uint8Array();
