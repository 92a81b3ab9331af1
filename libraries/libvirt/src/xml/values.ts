import { attribute, textOf } from "./tree.ts";
import type { XmlElement } from "./tree.ts";
import { XmlError } from "./xml-error.ts";

/**
 * Units of <memory> (formatdomain, "Memory Allocation"; virScaleInteger). The default is KiB. KB, MB and so on are
 * powers of ten.
 */
const bytesPerUnit: ReadonlyMap<string, number> = new Map([
  ["b", 1],
  ["byte", 1],
  ["bytes", 1],
  ["kb", 1e3],
  ["k", 2 ** 10],
  ["kib", 2 ** 10],
  ["mb", 1e6],
  ["m", 2 ** 20],
  ["mib", 2 ** 20],
  ["gb", 1e9],
  ["g", 2 ** 30],
  ["gib", 2 ** 30],
  ["tb", 1e12],
  ["t", 2 ** 40],
  ["tib", 2 ** 40],
]);

export function required<T>(value: T | undefined, what: string): T {
  if (value === undefined) throw new XmlError(`The document has no ${what}.`);
  return value;
}

export function integerOf(text: string | undefined, what: string): number | undefined {
  if (text === undefined) return undefined;
  const value = /^[+-]?(?:\d{1,16}|0x[0-9a-fA-F]{1,13})$/u.test(text) ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(value))
    throw new XmlError(`${what} is ${JSON.stringify(text)}, which is not a whole number.`);
  return value;
}

export function memoryMiBOf(of: XmlElement | undefined): number | undefined {
  const amount = integerOf(textOf(of), `The amount of <${of?.name ?? ""}>`);
  if (amount === undefined) return undefined;
  const unit = attribute(of, "unit") ?? "KiB";
  const bytes = bytesPerUnit.get(unit.toLowerCase());
  if (bytes === undefined || amount < 0)
    throw new XmlError(
      `<${of?.name ?? ""}> has ${amount} ${JSON.stringify(unit)}, which is not a valid amount of memory.`,
    );
  return (amount * bytes) / 2 ** 20;
}

export function isYes(text: string | undefined): boolean {
  return text === "yes" || text === "on";
}

export function present<K extends string, V>(key: K, value: V | undefined): Partial<Record<K, V>> {
  const member: Partial<Record<K, V>> = {};
  if (value !== undefined) member[key] = value;
  return member;
}
