/** Assigns the tables and CSV files to the switches that they are about. */
import type { NoteList } from "@trunkline/fabric";
import { append, countText } from "@trunkline/model";
import type { FileUse } from "../config-import.ts";
import type { FileContent } from "../read-files.ts";
import type { CsvTable } from "../tables/csv-tables.ts";
import type { StatedNeighbour } from "./cabling.ts";
import type { Switch, SwitchNames, SwitchPort } from "./switches.ts";
import { applyVlanTable } from "../tables/vlan-tables.ts";
import type { VlanRow } from "../tables/vlan-tables.ts";

export interface SavedFacts {
  /** Rows of CSV files come first. */
  readonly neighbours: StatedNeighbour[];
  readonly macs: Map<SwitchPort, string[]>;
  readonly sites: Map<Switch, string>;
  /** For the files without a configuration. */
  readonly uses: Map<string, FileUse>;
}

export function savedFacts(contents: readonly FileContent[], names: SwitchNames, notes: NoteList): SavedFacts {
  const facts: SavedFacts = { neighbours: [], macs: new Map(), sites: new Map(), uses: new Map() };
  for (const { name, csv } of contents) if (csv !== undefined) addCsv(facts, name, csv, names, notes);
  const vlanTables = new Map<Switch, readonly [string, readonly VlanRow[]]>();
  for (const { name, tables } of contents)
    for (const { host: prompted, config, neighbours, macs, vlans } of tables) {
      const host = config?.name ?? prompted;
      const owner =
        host === undefined
          ? names
              .mentionedIn(
                name.replaceAll(
                  /-(?=sh|cdp|lldp|mac|neigh|vlan)|(?<=vlans?|brief|cdp|lldp|mac|neighbou?rs?|detail)-/gi,
                  " ",
                ),
              )
              .at(-1)?.named
          : names.named(host);
      if (owner === undefined) {
        const why =
          host === undefined
            ? "it has no prompt, and its name contains the name of no imported switch"
            : `it has tables of ${host}, whose configuration is missing`;
        facts.uses.set(name, facts.uses.get(name) ?? { name, kind: "unused", why });
        continue;
      }
      facts.uses.set(name, {
        name,
        kind: neighbours.length > 0 ? "neighbours" : macs.length > 0 ? "mac-table" : "vlan-table",
        device: owner.name,
      });
      if (vlans.length > 0 && (config ?? owner.config) === owner.config) vlanTables.set(owner, [name, vlans]);
      for (const { localPort, line, ...neighbour } of neighbours) {
        const [port, ...others] = owner.portsNamed(localPort);
        if (port !== undefined && others.length === 0)
          facts.neighbours.push({ ...neighbour, port, place: `${name}:${line}` });
      }
      for (const { mac, ports } of macs)
        for (const port of ports.map((word) => owner.portsNamed(word)).findLast(({ length }) => length > 0) ?? [])
          append(facts.macs, port, mac);
    }
  for (const [{ config }, table] of vlanTables) applyVlanTable(config, ...table);
  return facts;
}

function addCsv(facts: SavedFacts, name: string, csv: CsvTable, names: SwitchNames, notes: NoteList): void {
  if (csv.kind === "sites") {
    facts.uses.set(name, { name, kind: "sites" });
    for (const { device, site, line } of csv.rows) {
      const named = names.named(device);
      if (named === undefined) notes.add(`${name}:${line}`, "names no imported switch; left out");
      else facts.sites.set(named, site);
    }
    return;
  }
  const portOf = (device: string, port: string): SwitchPort | undefined => {
    const ports = names.named(device)?.portsNamed(port) ?? [];
    return ports.length === 1 ? ports[0] : undefined;
  };
  const unknown: number[] = [];
  for (const { device, port, neighbour, neighbourPort, line } of csv.rows) {
    const near = portOf(device, port);
    const found = near ?? portOf(neighbour, neighbourPort);
    const [other, otherPort] = near === undefined ? [device, port] : [neighbour, neighbourPort];
    if (found === undefined) unknown.push(line);
    else
      facts.neighbours.push({
        port: found,
        device: other,
        ports: otherPort === "" ? [] : [otherPort],
        source: "csv",
        place: `${name}:${line}`,
      });
  }
  if (!csv.hasHeader && unknown.length === csv.rows.length) return;
  facts.uses.set(name, { name, kind: "cables" });
  if (unknown.length > 0)
    notes.add(
      `${name}:${unknown[0]}`,
      `names no port of an imported switch; ${countText(unknown.length, "such row")} left out`,
    );
}
