import type { PhysicalPort, PortStatus, SpanningTreeState } from "@trunkline/model";
import type { ColumnName } from "./columns.ts";
import { byLast, macText, toBytes, toNumber, toText } from "./row.ts";
import type { Row } from "./row.ts";
import type { SwitchTables } from "./switch-tables.ts";
import type { Maker } from "./vendors.ts";

export interface Interfaces {
  readonly ports: readonly PhysicalPort[];
  readonly names: ReadonlyMap<number, string>;
  readonly isPort: (ifIndex: number) => boolean;
  readonly byBridgePort: ReadonlyMap<number, number>;
  readonly labels: ReadonlyMap<number, readonly string[]>;
  readonly addresses: ReadonlyMap<number, string>;
}

/** IANAifType: ethernetCsmacd, and the three older types for Fast and Gigabit Ethernet (before RFC 3635). */
const ethernet: ReadonlySet<number> = new Set([6, 62, 69, 117]);
const lagType = 161;
/** propVirtual: used by Cisco and Huawei for LAGs, but also for VLAN interfaces, tunnels and stack ports. */
const virtualType = 53;
const lagName =
  /^(?:port-?channel|po|eth-trunk|bridge-aggregation|route-aggregation|bagg|ragg|aggregateport|trk|lag|bond|ae)[ -]?\d/i;

const statuses: Readonly<Record<number, PortStatus>> = {
  1: "up",
  2: "down",
  3: "testing",
  4: "unknown",
  5: "dormant",
  6: "notPresent",
  7: "lowerLayerDown",
};
const treeStates: Readonly<Record<number, SpanningTreeState>> = {
  1: "disabled",
  2: "blocking",
  3: "listening",
  4: "learning",
  5: "forwarding",
  6: "broken",
};

export async function readInterfaces(tables: SwitchTables, { isSonic }: Maker): Promise<Interfaces> {
  const numbers = async (name: ColumnName): Promise<ReadonlyMap<number, number>> =>
    byLast(await tables.column(name), toNumber);
  const texts = async (name: ColumnName): Promise<ReadonlyMap<number, string>> =>
    byLast(await tables.column(name), toText);
  const types = await numbers("ifType");
  const ifNames = await texts("ifName");
  const descriptions = await texts("ifDescr");
  const aliases = await texts("ifAlias");
  const admin = await numbers("ifAdminStatus");
  const oper = await numbers("ifOperStatus");
  const speeds = { plain: await numbers("ifSpeed"), high: await numbers("ifHighSpeed") };
  const mtus = await numbers("ifMtu");

  const names = namesOf(types.keys(), ifNames, descriptions);
  const isLag = (ifIndex: number): boolean => {
    const type = types.get(ifIndex);
    const called = [ifNames.get(ifIndex), descriptions.get(ifIndex)];
    return (
      type === lagType || (type === virtualType && called.some((name) => name !== undefined && lagName.test(name)))
    );
  };
  const isPort = (ifIndex: number): boolean => ethernet.has(types.get(ifIndex) ?? 0) || isLag(ifIndex);
  const ports = [...types.keys()].filter(isPort).toSorted(ascending);
  const labels = new Map(
    ports.map((ifIndex) => [ifIndex, [ifNames, descriptions, aliases].flatMap((one) => one.get(ifIndex) ?? [])]),
  );
  const addresses = byLast(await tables.column("ifPhysAddress"), (value) => {
    const octets = toBytes(value);
    return octets?.length === 6 ? macText(octets) : undefined;
  });
  const attached = await tables.column("dot3adAggPortAttachedAggID");
  const lags = lagsOf(attached, await tables.column("ifStackStatus"), isLag);
  // ArubaOS-CX sends the names of the members as text instead of a bitmap.
  if (attached.length === 0 && ports.some(isLag))
    for (const [lag, text] of await texts("dot3adAggPortListPorts"))
      for (const port of ports) if (isLag(lag) && text.split(",").includes(names.get(port) ?? "")) lags.set(port, lag);

  const reported = isSonic ? new Map<number, number>() : await bridgePortsOf(numbers);
  const bridgePorts = new Map([...reported].toReversed().map(([bridgePort, ifIndex]) => [ifIndex, bridgePort]));
  // Without a bridge port table, bridge port numbers are interface indexes, for example on Extreme and SONiC.
  const isOwnNumber = reported.size === 0 && bridgePortColumns.every((name) => !tables.unread.has(name));
  const byBridgePort = isOwnNumber ? new Map(ports.map((ifIndex) => [ifIndex, ifIndex])) : reported;
  const trees = await numbers("dot1dStpPortState");
  const qPvids = await numbers("dot1qPvid");
  const pvids = qPvids.size > 0 ? qPvids : await numbers("ieee8021QBridgePvid");
  return {
    names,
    isPort,
    byBridgePort,
    labels,
    addresses,
    ports: ports.map((ifIndex) => {
      const bridgePort = bridgePorts.get(ifIndex);
      const lag = lags.get(ifIndex);
      return {
        ifIndex,
        name: names.get(ifIndex) ?? String(ifIndex),
        ...present("alias", aliases.get(ifIndex) || undefined),
        ...present("admin", statuses[admin.get(ifIndex) ?? 0]),
        ...present("oper", statuses[oper.get(ifIndex) ?? 0]),
        ...present("speedBps", speedOf(speeds.plain.get(ifIndex), speeds.high.get(ifIndex))),
        ...present("mtu", mtus.get(ifIndex)),
        ...present("lag", lag === undefined ? undefined : names.get(lag)),
        ...present("bridgePort", bridgePort),
        ...present("stp", bridgePort === undefined ? undefined : treeStates[trees.get(bridgePort) ?? 0]),
        ...present("pvid", bridgePort === undefined ? undefined : pvids.get(bridgePort)),
      };
    }),
  };
}

const bridgePortColumns = ["dot1dBasePortIfIndex", "hwL2IfPortIfIndex", "ieee8021BridgeBasePortIfIndex"] as const;

async function bridgePortsOf(
  read: (name: ColumnName) => Promise<ReadonlyMap<number, number>>,
): Promise<ReadonlyMap<number, number>> {
  for (const name of bridgePortColumns) {
    const found = await read(name);
    if (found.size > 0) return found;
  }
  return new Map();
}

export const ascending = (left: number, right: number): number => left - right;

export function present<Key extends string, Out>(key: Key, value: Out | undefined): { readonly [K in Key]?: Out } {
  return value === undefined ? {} : ({ [key]: value } as { readonly [K in Key]: Out });
}

function namesOf(
  indexes: Iterable<number>,
  ifNames: ReadonlyMap<number, string>,
  descriptions: ReadonlyMap<number, string>,
): ReadonlyMap<number, string> {
  const uses = new Map<string, number>();
  for (const name of ifNames.values()) uses.set(name, (uses.get(name) ?? 0) + 1);
  return new Map(
    [...indexes].map((ifIndex) => {
      const name = ifNames.get(ifIndex) ?? "";
      const isUnique = name !== "" && uses.get(name) === 1;
      return [ifIndex, isUnique ? name : descriptions.get(ifIndex) || name || String(ifIndex)];
    }),
  );
}

const mega = 1_000_000;
/** Maximum of the 32-bit ifSpeed, which means "this or more" (RFC 2863). */
const gaugeLimit = 2 ** 32;
/** Highest plausible speed in Mbit/s. FortiOS reports 4,294,967,295 for ports that are down. */
const highestSpeed = 10 * mega;

/**
 * Returns the speed in bit/s. ifSpeed is reliable on every switch up to its maximum. ifHighSpeed should be in Mbit/s,
 * but some switches report bit/s or zero. So it is used only if ifSpeed is at its maximum, zero or overflowed.
 */
export function speedOf(plain = 0, high = 0): number | undefined {
  const asHigh = high > highestSpeed ? 0 : high * mega;
  const isFull = plain >= gaugeLimit - 1;
  const isWrapped = asHigh >= gaugeLimit && asHigh % gaugeLimit === plain;
  const speed = asHigh > 0 && (isFull || isWrapped || plain === 0) ? asHigh : isFull ? 0 : plain;
  return speed === 0 ? undefined : speed;
}

function lagsOf(
  attached: readonly Row[],
  stacked: readonly Row[],
  isLag: (ifIndex: number) => boolean,
): Map<number, number> {
  const lags = new Map<number, number>();
  for (const { index, value } of stacked) {
    const [higher = 0, lower = 0] = index;
    if (value === 1 && lower !== 0 && isLag(higher) && !isLag(lower)) lags.set(lower, higher);
  }
  for (const [member, lag] of byLast(attached, toNumber)) if (lag !== member && isLag(lag)) lags.set(member, lag);
  return lags;
}
