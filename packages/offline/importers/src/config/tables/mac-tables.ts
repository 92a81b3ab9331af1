/** Reads saved MAC address tables. All platforms print a row with the address, and after it the port. */
import { macText } from "@trunkline/fabric";
import type { Line } from "../text/saved-lines.ts";

export interface MacRow {
  readonly mac: string;
  /** The words of the row that can be the name of a port. */
  readonly ports: readonly string[];
}

export function macRowsIn(lines: readonly Line[]): readonly MacRow[] {
  const start = lines.findIndex(({ text }) => header.test(text));
  if (start < 0) return [];
  return lines.slice(start + 1).flatMap(({ text }) => {
    const words = text.split(/ +/, 16);
    const mac = macText(words.find((word) => /^[\da-f]{2,4}(?:[.:][\da-f]{2,4}){2,5}$/i.test(word)) ?? "");
    const ports = words.filter((word) => /^(?:[a-z][a-z-]*\d[\d/:.s]*|\d+\/\d+\/\d[\d:]*)$/i.test(word));
    return mac === undefined || ports.length === 0 ? [] : [{ mac, ports }];
  });
}

const header =
  /^(?:vlan +mac address|mac address +vlan|destination address +address type|ethernet.switching table|vlan +master +interface +mac)/i;
