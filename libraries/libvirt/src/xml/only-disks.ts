import { parseXml } from "./document.ts";
import { markup } from "./markup.ts";
import type { XmlElement } from "./tree.ts";

/**
 * Parses the disks in a domain's XML from libvirt, and skips the rest, for lists with thousands of VMs. Parses the whole
 * document if its tags do not match.
 * @returns the <domain> with its attributes, and its <devices> with all disks
 */
export function parseOnlyDisks(xml: string): XmlElement {
  const path: string[] = [];
  const disks: string[] = [];
  let [rootTag, diskStart] = ["", 0];
  for (const { 0: tag, 1: slash, 2: name, 4: isEmpty, index } of xml.matchAll(markup)) {
    if (name === undefined) continue;
    // The scan misses names outside ASCII, which metadata may have.
    if (slash === "/" && path.pop() !== name) return parseXml(xml);
    if (path.length === 0 && slash === "") rootTag = tag;
    if (name === "disk" && path.length === 2 && path[1] === "devices") {
      if (slash === "") diskStart = index;
      if (slash === "/" || isEmpty === "/") disks.push(xml.slice(diskStart, index + tag.length));
    }
    if (slash === "" && isEmpty === "") path.push(name);
  }
  if (path.length > 0 || !/^<domain[\s>]/.test(rootTag)) return parseXml(xml);
  return parseXml([rootTag, "<devices>", ...disks, "</devices></domain>"].join(""));
}
