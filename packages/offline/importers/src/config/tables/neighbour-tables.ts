/** Reads saved output of `show cdp neighbors` and `show lldp neighbors`, short or detailed, and of `lldpctl`. */
import type { Line } from "../text/saved-lines.ts";

export interface Neighbour {
  readonly localPort: string;
  readonly device: string;
  /** The port ID and the port description. Either can be the name of the port. */
  readonly ports: readonly string[];
  readonly source: "cdp" | "lldp";
  readonly line: number;
}

export function neighboursIn(lines: readonly Line[]): readonly Neighbour[] {
  // Detailed entries come first, because short tables cut names off.
  return [...detailedEntries(lines), ...tableRows(lines)];
}

type Field = "localPort" | "device" | "portId" | "portDescription" | "chassis";

const labels: readonly (readonly [Field, RegExp])[] = [
  ["localPort", /^(?:Local Intf|Local Port id|Local Interface|Port|Interface) *: *([^,]+)/i],
  ["localPort", /^Interface (\S+) detected \d+ LLDP/],
  ["device", /^(?:Device ID|(?:Neighbor )?System[ -]Name|SysName|Neighbor Chassis-Name) *: *(.+)/i],
  ["portId", /^(?:Neighbor )?Port[ -]?ID *: *(?:ifname |mac |local )?(.+)/i],
  ["portId", /Port ID \(outgoing port\): *(.+)/],
  ["portDescription", /^(?:Neighbor )?Port[ -]?Desc(?:r|ription)? *: *(.+)/i],
  ["chassis", /^(?:Neighbor )?Chassis[ -]?ID *: *(?:mac )?(.+)/i],
];

/** The platforms order the fields differently. An entry ends at a ruler, or when one of its fields comes again. */
function detailedEntries(lines: readonly Line[]): readonly Neighbour[] {
  const entries: { line: number; isCdp?: boolean; fields: Partial<Record<Field, string>> }[] = [];
  let isOpen = false;
  for (const [at, { text, number }] of lines.entries()) {
    // EOS prints the number of the neighbour's link group as another port ID.
    if (lines[at - 1]?.text.startsWith("Link Aggregation Status") === true) continue;
    if (/^-{20,}$/.test(text) && entries.at(-1)?.fields.portId !== undefined) isOpen = false;
    if (!text.includes(":")) continue;
    for (const [field, pattern] of labels) {
      const value = pattern.exec(text.replace(/^- /, ""))?.[1]?.replaceAll('"', "").trim();
      if (value === undefined) continue;
      let entry = entries.at(-1);
      // A CDP entry of NX-OS has the name twice.
      if (isOpen && field === "device" && entry?.isCdp === true && !text.startsWith("Device")) continue;
      if (entry === undefined || !isOpen || entry.fields[field] !== undefined) {
        entry = { line: number, fields: {} };
        entries.push(entry);
      }
      isOpen = true;
      entry.fields[field] = value;
      entry.isCdp ||= text.startsWith("Device ID") || text.includes("(outgoing port)");
    }
  }
  return entries.flatMap(({ line, isCdp, fields: { localPort, device, portId, portDescription, chassis } }) => {
    const name = device === undefined || /^(?:null|not advertised)$/.test(device) ? chassis : device;
    if (localPort === undefined || name === undefined) return [];
    const ports = [portId, portDescription].flatMap((port) => port ?? []);
    return [{ localPort, device: name, ports, source: isCdp === true ? "cdp" : "lldp", line }];
  });
}

type Row = (
  text: string,
  before: string,
) => readonly [localPort?: string, device?: string, ...ports: (string | undefined)[]] | undefined;

/** A long name has its own line, or touches the next column. */
const ciscoRow: Row = (text, before) => {
  const match =
    /^(.*?) *((?:Gig?|Fas?|Ten?|Twe?|Two|For?|Fiv?|Hun?|Eth?|Ethernet|mgmt|Po) ?\d[\d/.]*) +\d+ +(.*)$/.exec(text);
  if (match === null) return undefined;
  const [, name, localPort, rest = ""] = match;
  const port = /(?:(?:Gig|Fas|Ten|Twe|Two|For|Fiv|Hun|Eth|Port) \d\S*|\S+)$/.exec(rest)?.[0];
  return [localPort, name === "" ? before : name, port];
};

const columns =
  (...order: readonly number[]): Row =>
  (text) => {
    const cells = text.split(/ {2,}/);
    const [localPort, device, ...ports] = order.map((at) => cells.at(at));
    return cells.length < 3 || !/^[a-z-]*\d[\w/:.-]*$/i.test(localPort ?? "")
      ? undefined
      : [localPort, device, ...ports];
  };

const tables: readonly (readonly [RegExp, Neighbour["source"], Row])[] = [
  [/^Device[ -]ID +Local Intrfce/, "cdp", ciscoRow],
  [/^Device ID +Local Intf/, "lldp", ciscoRow],
  [/^Port +Neighbor Device ID +Neighbor Port ID/, "lldp", (text) => columns(0, 1, 2)(text.replaceAll(" ", "  "), "")],
  [/^Local Interface +(?:Parent Interface +)?Chassis Id +Port info +System Name/, "lldp", columns(0, -1, -2)],
  [/^LOCAL-PORT +CHASSIS-ID +PORT-ID/, "lldp", columns(0, -1, 2, 3)],
  [/^LocalPort +Speed +Mode +RemoteHost +RemotePort/, "lldp", columns(0, -2, -1)],
];

function tableRows(lines: readonly Line[]): readonly Neighbour[] {
  let table: (typeof tables)[number] | undefined;
  let before = "";
  return lines.flatMap(({ text, number }): readonly Neighbour[] => {
    if (text === "" || text.length > rowCharacters) return [];
    const header = tables.find(([pattern]) => pattern.test(text));
    table = header ?? (/^(?:Total |Chassis id:|!|Building conf)|Mac Address/i.test(text) ? undefined : table);
    if (table === undefined || header !== undefined) return [];
    const [localPort, device, ...ports] = table[2](text, before) ?? [];
    before = text;
    if (localPort === undefined || device === undefined) return [];
    return [{ localPort, device, ports: ports.flatMap((port) => port ?? []), source: table[1], line: number }];
  });
}

const rowCharacters = 300;
