/**
 * Value of an SNMP object: a number for integers, counters and times, a bigint for 64-bit counters, text for object IDs
 * and IP addresses, and bytes for octet strings.
 */
export type Value = number | bigint | string | Uint8Array;

export interface Row {
  readonly index: readonly number[];
  readonly value: Value;
}

/** Maps rows by the last number of their index, because VLAN tables have a time mark before it. */
export function byLast<Out>(rows: readonly Row[], read: (value: Value) => Out | undefined): ReadonlyMap<number, Out> {
  const found = new Map<number, Out>();
  for (const { index, value } of rows) {
    const key = index.at(-1);
    const out = read(value);
    if (key !== undefined && out !== undefined) found.set(key, out);
  }
  return found;
}

export function toNumber(value: Value | undefined): number | undefined {
  if (typeof value === "number") return value;
  if (typeof value === "bigint") return Number(value);
  const text = toText(value) ?? "";
  return /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}

export const toBytes = (value: Value | undefined): Uint8Array | undefined =>
  value instanceof Uint8Array ? value : undefined;

/** Some agents pad names with zeros or blanks. */
export function toText(value: Value | undefined): string | undefined {
  if (typeof value === "string") return value;
  const bytes = toBytes(value);
  if (bytes === undefined) return undefined;
  const end = bytes.indexOf(0);
  const used = end < 0 ? bytes : bytes.subarray(0, end);
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(used).trim();
  } catch {
    return new TextDecoder("latin1").decode(used).trim();
  }
}

export const macText = (octets: Iterable<number>): string =>
  Array.from(octets, (octet) => octet.toString(16).padStart(2, "0")).join(":");

const macOctets = 6;

/** Some agents send the six octets of a MAC address instead of a name. */
export function nameOrMac(value: Value | undefined): string | undefined {
  const bytes = toBytes(value);
  const isMac = bytes?.length === macOctets && bytes.some((octet) => octet < 0x20 || octet > 0x7e);
  return isMac ? macText(bytes) : toText(value);
}
