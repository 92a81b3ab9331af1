/** Rows of BRIDGE-MIB and Q-BRIDGE-MIB (RFC 4188, RFC 4363), which snmpd does not provide, in order of their OIDs. */
import type { BridgeState } from "./bridge-state.ts";

export type Row = {
  readonly oid: readonly number[];
  /** Types of snmpd.conf(5), PASS-THROUGH CONTROL. Octets are hexadecimal. */
  readonly type: "integer" | "gauge" | "string" | "octet";
  readonly value: string;
};

export const bridgeMib = [1, 3, 6, 1, 2, 1, 17] as const;
const qBridge = [7, 1] as const;

const learned = 3;
const permanent = 2;
const active = 1;

export function bridgeRows({ ports, macs }: BridgeState, vlanNames: ReadonlyMap<number, string>): readonly Row[] {
  // Bridge port numbers start at 1 and differ from interface numbers, as on hardware switches.
  const ordered = ports.toSorted((one, other) => one.ifIndex - other.ifIndex);
  const numberOf = new Map(ordered.map(({ name }, at) => [name, at + 1]));
  const portList = (isIn: (port: (typeof ordered)[number]) => boolean): string => {
    const octets = new Uint8Array(Math.ceil(ordered.length / 8));
    for (const [at, port] of ordered.entries())
      if (isIn(port)) octets[at >> 3] = (octets[at >> 3] ?? 0) | (0x80 >> (at & 7));
    return [...octets].map((octet) => octet.toString(16).padStart(2, "0")).join(" ");
  };
  const rows: Row[] = [];
  const add = (type: Row["type"], oid: readonly number[], value: number | string): void => {
    rows.push({ oid: [...bridgeMib, ...oid], type, value: String(value) });
  };
  add("integer", [1, 2, 0], ordered.length);
  for (const [at, { ifIndex, untagged }] of ordered.entries()) {
    const port = at + 1;
    add("integer", [1, 4, 1, 1, port], port);
    add("integer", [1, 4, 1, 2, port], ifIndex);
    if (untagged !== undefined) add("gauge", [...qBridge, 4, 5, 1, 1, port], untagged);
  }
  for (const { mac, vlanId, port } of macs) {
    const index = [vlanId, ...mac.split(":").map((octet) => Number.parseInt(octet, 16))];
    add("integer", [...qBridge, 2, 2, 1, 2, ...index], numberOf.get(port) ?? 0);
    add("integer", [...qBridge, 2, 2, 1, 3, ...index], learned);
  }
  const carried = ordered.flatMap(({ tagged, untagged }) => [...tagged, ...(untagged === undefined ? [] : [untagged])]);
  for (const vlan of new Set([...vlanNames.keys(), ...carried])) {
    const egress = portList(({ tagged, untagged }) => untagged === vlan || tagged.includes(vlan));
    const plain = portList(({ untagged }) => untagged === vlan);
    const [current, fixed] = [
      [...qBridge, 4, 2, 1],
      [...qBridge, 4, 3, 1],
    ];
    add("gauge", [...current, 3, 0, vlan], vlan);
    add("octet", [...current, 4, 0, vlan], egress);
    add("octet", [...current, 5, 0, vlan], plain);
    add("integer", [...current, 6, 0, vlan], permanent);
    add("string", [...fixed, 1, vlan], vlanNames.get(vlan) ?? `VLAN${vlan}`);
    add("octet", [...fixed, 2, vlan], egress);
    add("octet", [...fixed, 4, vlan], plain);
    add("integer", [...fixed, 5, vlan], active);
  }
  return rows.toSorted((one, other) => compareOids(one.oid, other.oid));
}

export function compareOids(one: readonly number[], other: readonly number[]): number {
  for (const [at, part] of one.entries()) {
    const counterpart = other[at];
    if (counterpart === undefined) return 1;
    if (part !== counterpart) return part - counterpart;
  }
  return one.length - other.length;
}
