/** Reads a recorded switch in the format of snmpsim: one object per line, `OID|type|value`. */
import type { SwitchReading } from "@trunkline/model";
import { columns } from "./columns.ts";
import { MacRows } from "./mac-rows.ts";
import { readMacs } from "./macs.ts";
import { readTables } from "./read-tables.ts";
import type { Row, Value } from "./row.ts";
import type { SwitchTables } from "./switch-tables.ts";

export interface RecordedSwitch extends SwitchTables {
  readonly sysObjectId: string;
}

/** @param others recordings of further VLANs. */
export function recordedSwitch(text: string, others: Readonly<Record<number, string>> = {}): RecordedSwitch {
  const objects = text
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const [oid = "", type = "", ...rest] = line.split("|");
      return { oid, value: valueOf(type, rest.join("|")) };
    });
  const rowsBelow = (prefix: string): readonly Row[] =>
    objects
      .filter(({ oid }) => oid.startsWith(`${prefix}.`))
      .map(({ oid, value }) => ({
        index: oid
          .slice(prefix.length + 1)
          .split(".")
          .map(Number),
        value,
      }));
  return {
    sysObjectId: String(objects.find(({ oid }) => oid === "1.3.6.1.2.1.1.2.0")?.value ?? ""),
    column: async (name) => await Promise.resolve(rowsBelow(columns[name])),
    unread: new Set(),
    macs: async (name) => {
      const rows = new MacRows(name);
      for (const { index, value } of rowsBelow(columns[name])) rows.add(index, Number(value));
      return await Promise.resolve(rows);
    },
    inVlan: async (vlan) => {
      const other = others[vlan];
      return await Promise.resolve(other === undefined ? undefined : recordedSwitch(other));
    },
  };
}

/** Types are BER tags. An `x` after the tag means that the value is hexadecimal. */
function valueOf(type: string, text: string): Value {
  const bytes = Buffer.from(text, type.endsWith("x") ? "hex" : "latin1");
  switch (type.replace("x", "")) {
    case "2":
    case "65":
    case "66":
    case "67":
      return Number(text);
    case "70":
      return BigInt(text);
    case "6":
    case "64":
      return text;
    default:
      return new Uint8Array(bytes);
  }
}

export async function wholeReading(
  tables: SwitchTables,
  sysObjectId: string,
  sysDescr?: string,
): Promise<SwitchReading> {
  const { reading, interfaces, vlans } = await readTables(tables, sysObjectId, sysDescr);
  const found = await readMacs(tables, interfaces, vlans);
  return { ...reading, sources: { ...reading.sources, macs: found?.source ?? null }, macs: found?.macs ?? [] };
}
