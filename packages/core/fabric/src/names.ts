/**
 * Compares names of devices and ports from different sources. Device names can have a domain or a serial number
 * (`leaf1.dc1.example`, `leaf1(FDO2119)`). Port names can be abbreviated (Gi0/1 is GigabitEthernet0/1) and have unit
 * numbers (ge-0/0/0.0 is ge-0/0/0).
 */

/** Returns the candidate that matches a name. An exact match wins. Several inexact matches give undefined. */
export function deviceNamed(candidates: readonly string[], names: readonly string[]): string | undefined {
  const exact = names.find((name) => candidates.includes(name));
  if (exact !== undefined) return exact;
  for (const name of names) {
    const found = candidates.filter((candidate) => isSameDevice(candidate, name));
    if (found.length === 1) return found[0];
  }
  return undefined;
}

export function portNamed(candidates: readonly string[], names: readonly string[]): string | undefined {
  const exact = names.find((name) => candidates.includes(name));
  if (exact !== undefined) return exact;
  for (const name of names) {
    const found = candidates.filter((candidate) => isSamePort(candidate, name));
    if (found.length === 1) return found[0];
  }
  return undefined;
}

export function isSameDevice(left: string, right: string): boolean {
  const [a, b] = [plain(left), plain(right)];
  if (a === b) return a !== "";
  // The parts of an IP address are not a host name and a domain.
  if ([a, b].some((name) => /^[\d.]+$|:/.test(name))) return false;
  const [short, long] = a.length < b.length ? [a, b] : [b, a];
  return short !== "" && long.startsWith(`${short}.`);
}

export function isSamePort(left: string, right: string): boolean {
  const [a, b] = [plainPort(left), plainPort(right)];
  if (a === b) return a !== "";
  const [first, second] = [split(a), split(b)];
  if (first === undefined || second === undefined || first.rest !== second.rest) return false;
  if (initials[first.word]?.includes(second.word) === true || initials[second.word]?.includes(first.word) === true)
    return true;
  const [short, long] = first.word.length < second.word.length ? [first.word, second.word] : [second.word, first.word];
  // A single letter is ambiguous: E1/1 can be several types.
  return short.length >= 2 && long.startsWith(short);
}

/**
 * Removes unit 0, which carries the untagged frames of a port (Junos, SR Linux): `ge-0/0/0.0` is the port itself,
 * `ge-0/0/0.10` is not.
 */
export const withoutUnitZero = (port: string): string => port.replace(/\.0$/, "");

/** Abbreviations of Comware (HPE, H3C) and IOS XR that are not a prefix of the full name. */
const initials: Readonly<Partial<Record<string, readonly string[]>>> = {
  xgigabitethernet: ["tengigabitethernet"],
  wgigabitethernet: ["twentyfivegigabitethernet"],
  fgigabitethernet: ["fortygigabitethernet"],
  hgigabitethernet: ["hundredgigabitethernet"],
  bagg: ["bridgeaggregation"],
  ragg: ["routeaggregation"],
  be: ["bundleether"],
  tf: ["twentyfivegigabitethernet"],
  fh: ["fourhundredgigabitethernet"],
};

/**
 * RouterOS puts the bridge before the port (`bridge/ether1`). Containerlab writes `e1-1` for `ethernet-1/1` of SR
 * Linux.
 */
const plainPort = (name: string): string =>
  withoutUnitZero(name.trim().toLowerCase())
    .replace(/^bridge[\w-]*\//, "")
    .replace(
      /^e(\d+)-(\d+)(?:-(\d+))?$/,
      (_, slot: string, port: string, part?: string) =>
        `ethernet-${slot}/${port}${part === undefined ? "" : `/${part}`}`,
    );
const plain = (name: string): string =>
  name
    .trim()
    .replace(/\([^)]*\)$/, "")
    .replace(/\.$/, "")
    .toLowerCase();
/** Table key that is equal for all names that may mean the same device. */
export const deviceKey = (name: string): string => plain(name).split(".", 1)[0] ?? "";

function split(port: string): { readonly word: string; readonly rest: string } | undefined {
  const { word, rest } = /^(?<word>[a-z][a-z-]*?)[ -]?(?<rest>\d.*)$/.exec(port)?.groups ?? {};
  if (word === undefined || rest === undefined) return undefined;
  // GE (Huawei, HPE) and GigE (IOS XR) are not prefixes of the full name.
  return { word: word.replaceAll("-", "").replace(/(?:gi)?ge$/, "gigabitethernet"), rest };
}
