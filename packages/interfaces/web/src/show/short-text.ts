import { gibibytes } from "./units.ts";

const checkTexts: Readonly<Record<string, string>> = {
  "bridge-present": "Bridge not available",
  "cpu-compatible": "CPU not compatible",
  "disk-copy": "Disk cannot be copied",
  "disk-reachable": "Disk not accessible",
  "host-device": "Uses a device of its host",
  "huge-pages": "Not enough huge pages",
  "identity-collision": "Name, UUID or MAC address in use",
  "machine-type": "Machine type not available",
  "memory-fits": "Not enough memory",
  "network-present": "Network not available",
  "other-disk": "Disk not accessible",
  "placement-rules": "Blocked by a placement rule",
  "vlan-heard": "Packets do not arrive",
  "vlan-trunked": "VLAN missing",
};

export function shortCheck({ rule, message }: { readonly rule: string; readonly message: string }): string {
  const text = checkTexts[rule] ?? firstClause(message);
  const missingMiB = Number(/(\d+) MiB short/.exec(message)?.[1] ?? 0);
  if (missingMiB === 0) return text;
  return `${text}: ${missingMiB < 100 ? `${missingMiB} MiB` : gibibytes(missingMiB)} short`;
}

const shortChars = 60;

/** Cuts off the details of a long text, which follow a colon, a semicolon or a bracket. */
export function firstClause(text: string): string {
  const end = text.slice(shortStart).search(/[:;] | \(/);
  return text.length <= shortChars || end < 0 ? text : text.slice(0, shortStart + end);
}

/** Minimum length of a shortened text. A shorter beginning is only the name of an object. */
const shortStart = 15;

/** Replaces IDs of links, such as `rack-a/isl--rack-b/isl`, with "rack-a ↔ rack-b". */
export const withLinkNames = (text: string): string => text.replaceAll(linkIds, "$<a> ↔ $<b>");

const linkIds = /(?<=^|[ (])(?<a>[\w.-]+)\/[\w./:-]*?\w--(?<b>[\w.-]+)\/[\w./:-]*\w/g;
