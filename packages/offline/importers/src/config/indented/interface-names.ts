/** Expands the names and ranges of `interface` lines to the names that the switch itself prints. */
import { numbered } from "../switch-config.ts";
import type { InterfaceRole } from "../switch-config.ts";
import type { IndentedPlatform } from "../text/platform.ts";

const lagPrefixes: Readonly<Record<IndentedPlatform, string>> = {
  ios: "Port-channel",
  "nx-os": "port-channel",
  eos: "Port-Channel",
  "aos-cx": "lag",
  os10: "port-channel",
};

export const lagName = (platform: IndentedPlatform, number: string): string => `${lagPrefixes[platform]}${number}`;

/** An abbreviation means the first name that begins with it. */
const fullNames = [
  "Ethernet",
  "FastEthernet",
  "GigabitEthernet",
  "TenGigabitEthernet",
  "TwoGigabitEthernet",
  "TwentyFiveGigE",
  "FiveGigabitEthernet",
  "FortyGigabitEthernet",
  "HundredGigE",
  "Vlan",
  "Loopback",
];

/** Reads `Ethernet1/1-4, Ethernet1/9`, `range Gi1/0/1 - 4`, `1/1/1-1/1/4` and `lag 1 multi-chassis`. */
export function interfaceNames(platform: IndentedPlatform, text: string): readonly string[] {
  let word = "";
  let stem = "";
  return text
    .replace(/^range /, "")
    .replace(/ (?:multi-chassis|static|point-to-point|multipoint)\b.*$/, "")
    .split(",", rangesMax)
    .flatMap((part) => {
      const match = /^ ?([a-z][a-z-]*)? ?((?:\d+[/:.])*)(\d+)(?: ?- ?(?:[a-z]*(?:\d+\/)+)?(\d+))? ?$/i.exec(part);
      if (match === null) return [];
      const [, written, path = "", first, last = first] = match;
      if (written !== undefined) word = fullName(platform, written);
      if (written !== undefined || path !== "") stem = path;
      return numbered(`${word}${stem}`, Number(first), Number(last));
    });
}

const rangesMax = 64;

function fullName(platform: IndentedPlatform, word: string): string {
  const lower = word.toLowerCase();
  if (lower.length >= 2 && "port-channel".startsWith(lower)) return lagPrefixes[platform];
  if (platform === "os10" && "ethernet".startsWith(lower)) return "ethernet";
  return fullNames.find((name) => name.toLowerCase().startsWith(lower)) ?? word;
}

export function roleOf(name: string): InterfaceRole {
  if (/^(?:mgmt|management)/i.test(name)) return "management";
  if (/^Vlan\d+$/.test(name)) return "svi";
  if (name.startsWith("Loopback")) return "loopback";
  if (/^Overlay/i.test(name)) return "otv";
  const isLag = /^(?:port-channel|lag)\d/i.test(name);
  if (!isLag && !/^(?:\d|(?!App)[a-z]*(?:Ethernet|GigE)\d)/i.test(name)) return "internal";
  if (name.includes(".")) return "subinterface";
  return isLag ? "lag" : "port";
}

/** IOS names a port after its highest rate. */
export function speedByName(name: string): number | undefined {
  return speeds.get(/^[a-z]*/i.exec(name)?.[0] ?? "");
}

const speeds: ReadonlyMap<string, number> = new Map([
  ["FastEthernet", 1e8],
  ["GigabitEthernet", 1e9],
  ["TwoGigabitEthernet", 2.5e9],
  ["FiveGigabitEthernet", 5e9],
  ["TenGigabitEthernet", 1e10],
  ["TwentyFiveGigE", 2.5e10],
  ["FortyGigabitEthernet", 4e10],
  ["HundredGigE", 1e11],
]);
