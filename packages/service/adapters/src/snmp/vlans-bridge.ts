/**
 * Reads VLANs from Q-BRIDGE-MIB: the current table and the configured table. Some switches use the later IEEE 802.1
 * names, with a bridge number before the VLAN ID.
 */
import type { SwitchVlan } from "@trunkline/model";
import type { ColumnName } from "./columns.ts";
import { ascending, present } from "./interfaces.ts";
import type { Interfaces } from "./interfaces.ts";
import { portListForm } from "./port-lists.ts";
import type { PortListForm } from "./port-lists.ts";
import { byLast, toBytes, toNumber, toText } from "./row.ts";
import type { SwitchTables, VlanTable, VlanNumbers } from "./switch-tables.ts";
import { force10 } from "./vendors.ts";
import type { Maker } from "./vendors.ts";

interface Lists {
  readonly egress: ReadonlyMap<number, Uint8Array>;
  readonly untagged: ReadonlyMap<number, Uint8Array>;
}

const prefixes = ["dot1qVlan", "ieee8021QBridgeVlan"] as const;

export async function readBridgeVlans(
  tables: SwitchTables,
  interfaces: Interfaces,
  maker: Maker,
): Promise<VlanTable | undefined> {
  const idOf = await vlanNumbers(tables, interfaces, maker);
  for (const prefix of prefixes) {
    const found = await readLists(tables, interfaces, { prefix, idOf, isTextual: maker.sendsTextualLists });
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * Maps row numbers to VLAN IDs. By definition they are equal. Older Junos versions use internal numbers and a mapping
 * table. Force10 uses the ifIndex of the VLAN interface, which ends in the VLAN ID.
 */
async function vlanNumbers(
  tables: SwitchTables,
  { names }: Interfaces,
  { enterprise, hasOwnVlanNumbers }: Maker,
): Promise<VlanNumbers> {
  const tags = hasOwnVlanNumbers ? byLast(await tables.column("jnxExVlanTag"), toNumber) : new Map<number, number>();
  return (index) => {
    const id = tags.size > 0 ? tags.get(index) : index;
    if (id === undefined || id <= vlanMax) return id === 0 ? undefined : id;
    const named = /^vlan ?(\d{1,4})$/i.exec(names.get(id) ?? "")?.[1];
    return named === undefined ? (enterprise === force10 ? id % (vlanMax + 2) : undefined) : Number(named);
  };
}

const vlanMax = 4_094;

interface Form {
  readonly prefix: (typeof prefixes)[number];
  readonly idOf: VlanNumbers;
  readonly isTextual: boolean;
}

async function readLists(
  tables: SwitchTables,
  interfaces: Interfaces,
  { prefix, idOf, isTextual }: Form,
): Promise<VlanTable | undefined> {
  const unnumbered = new Map<number, Uint8Array>();
  const byVlan = async <Out>(
    name: ColumnName,
    read: (value: Parameters<typeof toBytes>[0]) => Out | undefined,
  ): Promise<ReadonlyMap<number, Out>> =>
    new Map(
      [...byLast(await tables.column(name), read)].flatMap(([index, value]) => {
        const id = idOf(index);
        // Row 4095 is reserved for the switch itself.
        const isLost = id === undefined && index > vlanMax + 1 && name.endsWith("EgressPorts");
        if (isLost && value instanceof Uint8Array && value.some((byte) => byte !== 0)) unnumbered.set(index, value);
        return id === undefined ? [] : [[id, value]];
      }),
    );
  const current: Lists = {
    egress: await byVlan(`${prefix}CurrentEgressPorts`, toBytes),
    untagged: await byVlan(`${prefix}CurrentUntaggedPorts`, toBytes),
  };
  const fixed: Lists = {
    egress: await byVlan(`${prefix}StaticEgressPorts`, toBytes),
    untagged: await byVlan(`${prefix}StaticUntaggedPorts`, toBytes),
  };
  const exists = (bridgePort: number): boolean => interfaces.byBridgePort.has(bridgePort);
  const pvids = new Map(
    interfaces.ports.flatMap(({ bridgePort, pvid }) =>
      bridgePort === undefined || pvid === undefined ? [] : [[bridgePort, pvid]],
    ),
  );
  // Lists of untagged ports can contain any port. Only ports that are also in the egress list count.
  const formOf = ({ egress }: Lists): PortListForm | undefined =>
    portListForm({ lists: egress, exists, pvids, isTextual });
  // Some switches have a current table with every possible VLAN but without ports.
  const formNow = formOf(current);
  const isEmpty = [...current.egress.values()].every((list) => formNow?.(list)?.length === 0);
  const usesCurrent = current.egress.size > 0 && !(isEmpty && fixed.egress.size > 0);
  const main = usesCurrent ? current : fixed;
  if (main.egress.size === 0 && unnumbered.size === 0) return undefined;

  const form = usesCurrent ? formNow : formOf(fixed);
  const names = await byVlan(`${prefix}StaticName`, toText);
  // Junos 12.3 reports ifIndex 0 for all ports, other versions for some. Lists with such ports cannot be mapped.
  const portsIn = (list: Uint8Array | undefined): ReadonlySet<number> | undefined => {
    const named = list === undefined ? [] : form?.(list)?.filter(exists);
    return named?.every((bridgePort) => interfaces.byBridgePort.get(bridgePort) !== 0) === true
      ? new Set(named)
      : undefined;
  };
  const nameAll = (bridgePorts: Iterable<number>): readonly string[] => portNames(interfaces, bridgePorts);

  const vlans = [...main.egress.keys()].toSorted(ascending).map((id): SwitchVlan => {
    const name = names.get(id) ?? "";
    const egress = portsIn(main.egress.get(id));
    const untagged = portsIn(main.untagged.get(id));
    if (egress === undefined || untagged === undefined) return { id, name, tagged: null, untagged: null };
    const configured = usesCurrent ? portsIn(fixed.egress.get(id)) : undefined;
    const idle = nameAll([...(configured ?? [])].filter((port) => !egress.has(port)));
    return {
      id,
      name,
      tagged: nameAll([...egress].filter((port) => !untagged.has(port))),
      untagged: nameAll([...untagged].filter((port) => egress.has(port))),
      ...present("idle", idle.length === 0 ? undefined : idle),
    };
  });
  // A port in a VLAN of unknown number may carry any VLAN.
  const unreadForm =
    main.egress.size > 0 ? form : portListForm({ lists: unnumbered, exists, pvids: new Map(), isTextual });
  const unread = [...unnumbered.values()].flatMap((list) => unreadForm?.(list) ?? [...interfaces.byBridgePort.keys()]);
  const ports = new Map(
    unread
      .flatMap((port) => interfaces.byBridgePort.get(port) ?? [])
      .map((ifIndex) => [ifIndex, { vlansUnread: true } as const]),
  );
  const source = `${prefix}${usesCurrent ? "Current" : "Static"}Table`;
  return { source, vlans, ports, idOf, unnumberedRows: [...unnumbered.keys()].toSorted(ascending) };
}

function portNames({ byBridgePort, isPort, names }: Interfaces, bridgePorts: Iterable<number>): readonly string[] {
  return [...bridgePorts]
    .flatMap((bridgePort) => byBridgePort.get(bridgePort) ?? [])
    .filter(isPort)
    .toSorted(ascending)
    .flatMap((ifIndex) => names.get(ifIndex) ?? []);
}
