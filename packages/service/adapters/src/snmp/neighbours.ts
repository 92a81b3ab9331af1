import type { DiscoveredNeighbour, SwitchNeighbour } from "@trunkline/model";
import type { ColumnName } from "./columns.ts";
import type { Interfaces } from "./interfaces.ts";
import { byLast, macText, nameOrMac, toBytes, toNumber, toText } from "./row.ts";
import type { Row, Value } from "./row.ts";
import type { SwitchTables } from "./switch-tables.ts";

/** Subtype numbers differ between LldpChassisIdSubtype and LldpPortIdSubtype. */
const chassisKinds = { mac: 4, address: 5 } as const;
const portKinds = { mac: 3, address: 4 } as const;

export interface NeighbourFound {
  readonly neighbour: SwitchNeighbour;
  readonly heard: DiscoveredNeighbour;
}

export async function readNeighbours(tables: SwitchTables, interfaces: Interfaces): Promise<readonly NeighbourFound[]> {
  return [...(await readLldp(tables, interfaces)), ...(await readCdp(tables, interfaces))];
}

async function readLldp(tables: SwitchTables, interfaces: Interfaces): Promise<readonly NeighbourFound[]> {
  const rows = await tables.column("lldpRemChassisId");
  if (rows.length === 0) return [];
  const cell = await cellsOf(tables, [
    "lldpRemChassisIdSubtype",
    "lldpRemPortIdSubtype",
    "lldpRemPortId",
    "lldpRemPortDesc",
    "lldpRemSysName",
    "lldpRemSysCapEnabled",
  ]);
  const localPort = await localPorts(tables, interfaces);
  return inPortOrder(
    interfaces,
    rows.map((row) => ({
      ifIndex: localPort(row.index[1] ?? 0),
      protocol: "lldp",
      chassis: idText(row.value, toNumber(cell("lldpRemChassisIdSubtype", row)), chassisKinds),
      port: idText(cell("lldpRemPortId", row), toNumber(cell("lldpRemPortIdSubtype", row)), portKinds),
      system: toText(cell("lldpRemSysName", row)) ?? "",
      description: toText(cell("lldpRemPortDesc", row)) ?? "",
      isSwitch: isSwitch(toBytes(cell("lldpRemSysCapEnabled", row))?.[0], lldpRoles),
    })),
  );
}

/**
 * Maps LLDP port numbers to interfaces by the name, description or MAC address in the local port table. Without this
 * table, the numbers are bridge ports or interface indexes, as 802.1AB recommends.
 */
async function localPorts(
  tables: SwitchTables,
  { labels, names, addresses, byBridgePort }: Interfaces,
): Promise<(lldpPort: number) => number | undefined> {
  const ids = byLast(await tables.column("lldpLocPortId"), (value) => value);
  const kinds = byLast(await tables.column("lldpLocPortIdSubtype"), toNumber);
  const descriptions = byLast(await tables.column("lldpLocPortDesc"), toText);
  const only = (isMeant: (ifIndex: number) => boolean): number | undefined => {
    const [first, ...others] = [...labels.keys()].filter(isMeant);
    return others.length === 0 ? first : undefined;
  };
  const nameOrUndefined = (name = ""): number | undefined =>
    name === "" ? undefined : only((ifIndex) => labels.get(ifIndex)?.includes(name) === true);
  const withMac = (mac: string): number | undefined => only((ifIndex) => addresses.get(ifIndex) === mac.toLowerCase());
  return (lldpPort) => {
    const id = ids.get(lldpPort);
    const text = idText(id, kinds.get(lldpPort), portKinds);
    const reported =
      nameOrUndefined(text) ??
      nameOrUndefined(descriptions.get(lldpPort)) ??
      (kinds.get(lldpPort) === portKinds.mac ? withMac(text) : undefined);
    if (reported !== undefined) return reported;
    const bridged = byBridgePort.get(lldpPort);
    if (bridged !== undefined && labels.has(bridged)) return bridged;
    if (labels.has(lldpPort)) return lldpPort;
    // On firewalls and older switches, Junos reports the logical unit of a port: ge-0/0/0.0.
    return nameOrUndefined(/^(.+)\.\d+$/.exec(names.get(lldpPort) ?? "")?.[1]);
  };
}

async function readCdp(tables: SwitchTables, interfaces: Interfaces): Promise<readonly NeighbourFound[]> {
  const rows = await tables.column("cdpCacheDeviceId");
  if (rows.length === 0) return [];
  const cell = await cellsOf(tables, ["cdpCacheDevicePort", "cdpCacheSysName", "cdpCacheCapabilities"]);
  return inPortOrder(
    interfaces,
    rows.map((row) => {
      const chassis = nameOrMac(row.value) ?? "";
      return {
        ifIndex: row.index[0],
        protocol: "cdp",
        chassis,
        port: nameOrMac(cell("cdpCacheDevicePort", row)) ?? "",
        system: toText(cell("cdpCacheSysName", row)) || chassis,
        isSwitch: isSwitch(toBytes(cell("cdpCacheCapabilities", row))?.at(-1), cdpRoles),
      };
    }),
  );
}

async function cellsOf(
  tables: SwitchTables,
  names: readonly ColumnName[],
): Promise<(name: ColumnName, row: Row) => Value | undefined> {
  const cells = new Map<string, Value>();
  for (const name of names)
    for (const { index, value } of await tables.column(name)) cells.set(`${name}.${index.join(".")}`, value);
  return (name, { index }) => cells.get(`${name}.${index.join(".")}`);
}

type Found = Omit<SwitchNeighbour, "localPort"> & {
  readonly ifIndex: number | undefined;
  readonly description?: string;
  readonly isSwitch: boolean | null;
};

/** Capability bits of a neighbour. Phones and access points also set the bridge bit. */
interface Roles {
  readonly bridge: number;
  readonly others: number;
}
const lldpRoles: Roles = { bridge: 0x20, others: 0x10 | 0x04 };
const cdpRoles: Roles = { bridge: 0x08, others: 0x80 };

const isSwitch = (octet: number | undefined, { bridge, others }: Roles): boolean | null =>
  octet === undefined ? null : (octet & bridge) !== 0 && (octet & others) === 0;

const inPortOrder = ({ names }: Interfaces, found: readonly Found[]): readonly NeighbourFound[] =>
  found
    .toSorted((left, right) => (left.ifIndex ?? Infinity) - (right.ifIndex ?? Infinity) || 0)
    .map(({ ifIndex, protocol, chassis, port, system, description = "", isSwitch: forwards }) => {
      const localPort = (ifIndex === undefined ? undefined : names.get(ifIndex)) ?? null;
      const ports = [...new Set([port, description])].filter((name) => name !== "");
      return { neighbour: { protocol, localPort, chassis, port, system }, heard: { ports, isSwitch: forwards } };
    });

/** IANA address family, the first octet of a network address ID. */
const ipv4 = 1;
const ipv6 = 2;

function idText(
  value: Value | undefined,
  kind: number | undefined,
  kinds: { readonly mac: number; readonly address: number },
): string {
  const bytes = toBytes(value);
  if (kind === kinds.mac && bytes?.length === 6) return macText(bytes);
  const [family, ...octets] = bytes ?? [];
  if (kind === kinds.address && family === ipv4 && octets.length === 4) return octets.join(".");
  if (kind === kinds.address && family === ipv6 && octets.length === 16)
    return Array.from({ length: 8 }, (_, at) =>
      (((octets[at * 2] ?? 0) << 8) | (octets[at * 2 + 1] ?? 0)).toString(16),
    ).join(":");
  return nameOrMac(value) ?? "";
}
