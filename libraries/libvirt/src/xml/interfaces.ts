/**
 * Finds the MAC addresses of a domain's interfaces without parsing the whole document, for lists with thousands of VMs.
 * Expects well-formed XML from libvirt. Checks the element path, because <metadata> may contain elements with the same
 * names.
 */
import { markup } from "./markup.ts";

const interfacePath = "domain/devices/interface";

/** @returns one lower-case address per interface, or an empty string for an interface without address */
export function interfaceMacsOf(xml: string): readonly string[] {
  const macs: string[] = [];
  const path: string[] = [];
  for (const [, slash, name, attributes, isEmpty] of xml.matchAll(markup)) {
    if (name === undefined) continue;
    if (slash === "/") {
      path.pop();
      continue;
    }
    const parent = path.join("/");
    if (name === "interface" && parent === "domain/devices") macs.push("");
    if (name === "mac" && parent === interfacePath) {
      const mac = /\saddress\s*=\s*["']([0-9a-fA-F:]+)["']/u.exec(attributes ?? "")?.[1];
      if (mac !== undefined) macs[macs.length - 1] = copyOf(mac.toLowerCase());
    }
    if (isEmpty !== "/") path.push(name);
  }
  return macs;
}

/** Copies the text, because V8 would otherwise keep the whole document in memory for a part of it (sliced strings). */
const copyOf = (part: string): string => Buffer.from(part, "latin1").toString("latin1");
