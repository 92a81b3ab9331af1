/** Finds out what each file contains, and reads it. One file can have the output of several commands and switches. */
import type { SavedFile } from "./config-import.ts";
import { readCumulus } from "./cumulus/read-cumulus.ts";
import { readIndented } from "./indented/read-indented.ts";
import { readJunos } from "./junos/read-junos.ts";
import type { SwitchConfig } from "./switch-config.ts";
import { csvTableOf } from "./tables/csv-tables.ts";
import type { CsvTable } from "./tables/csv-tables.ts";
import { macRowsIn } from "./tables/mac-tables.ts";
import type { MacRow } from "./tables/mac-tables.ts";
import { neighboursIn } from "./tables/neighbour-tables.ts";
import type { Neighbour } from "./tables/neighbour-tables.ts";
import { latestOutput, showsConfig } from "./text/latest-output.ts";
import { syntaxOf } from "./text/platform.ts";
import { sectionsOf } from "./text/saved-lines.ts";
import type { Section } from "./text/saved-lines.ts";
import { nameOfFile } from "./file-names.ts";
import { vlanRowsIn } from "./tables/vlan-tables.ts";
import type { VlanRow } from "./tables/vlan-tables.ts";
import { versionOf } from "./versions.ts";

export interface FileContent {
  readonly name: string;
  readonly configs: readonly SwitchConfig[];
  readonly tables: readonly SavedTables[];
  readonly csv?: CsvTable;
  /** The system of a configuration that cannot be read. */
  readonly unsupported?: string;
  /** The host name in that configuration. */
  readonly unsupportedName?: string;
  /** The file has no content, as after a failed backup. */
  readonly isEmpty?: boolean;
}

export interface SavedTables {
  /** The switch that printed the tables, if a prompt names it. */
  readonly host?: string;
  readonly neighbours: readonly Neighbour[];
  readonly macs: readonly MacRow[];
  readonly vlans: readonly VlanRow[];
  /** The configuration in the same file. */
  readonly config?: SwitchConfig;
}

/**
 * @param routing the frr.conf that belongs to the file.
 * @param typed commands for each configuration in the file. They are read as if they had been entered afterwards.
 */
export function readFile(
  { name, text }: SavedFile,
  routing?: SavedFile,
  typed: readonly (readonly string[])[] = [],
): FileContent {
  const csv = csvTableOf(text);
  if (csv !== undefined && (csv.kind === "sites" || csv.hasHeader)) return { name, configs: [], tables: [], csv };
  const sections = sectionsOf(text);
  const routingLines = sectionsOf(routing?.text ?? "").flatMap((section) => section.lines);
  const firstHost = sections.find(({ host }) => host !== undefined)?.host;
  const configs: SwitchConfig[] = [];
  const tables: SavedTables[] = [];
  let unsupported: string | undefined;
  for (const [host, own] of Map.groupBy(sections, (section) => section.host ?? firstHost)) {
    const { lines, doubts, ...choice } = latestOutput(own);
    const syntax = syntaxOf(lines);
    for (const command of syntax === undefined ? [] : (typed[configs.length] ?? []))
      lines.push({ number: 0, indent: command.length - command.trimStart().length, text: command.trim() });
    let config: SwitchConfig | undefined;
    if (syntax?.kind === "unsupported") unsupported = syntax.system;
    else if (syntax?.kind === "junos") config = readJunos(name, lines);
    else if (syntax?.kind === "cumulus")
      config = readCumulus(syntax.syntax, name, lines, routing && { name: routing.name, lines: routingLines });
    else if (syntax?.kind === "indented") config = readIndented(syntax.platform, name, lines);
    if (config?.name === "" && config.interfaces.size === 0) config = undefined;
    if (config !== undefined) {
      const stated = [config.name, host ?? ""].find((one) => one !== "" && !factoryNames.test(one));
      Object.assign(config, { name: stated ?? nameOfFile(name), isNamedByFile: stated === undefined });
      config.version = versionOf([...lines, ...routingLines], choice);
      for (const doubt of doubts) config.unreadLines.push(doubt);
      configs.push(config);
    }
    const outputs = own.filter(({ command }) => command === undefined || !showsConfig.test(command));
    const neighbours = outputs.flatMap((section) => neighboursIn(section.lines));
    const macs = outputs.flatMap((section) => macRowsIn(section.lines));
    const vlans =
      own
        .map((section) => (/\||vlan (?:id|name|\d)/.test(section.command ?? "") ? [] : vlanRowsIn(section.lines)))
        .findLast(({ length }) => length > 0) ?? [];
    if (neighbours.length + macs.length + vlans.length > 0)
      tables.push({ host: factoryNames.test(host ?? "") ? undefined : host, config, neighbours, macs, vlans });
  }
  const unsupportedName =
    unsupported === undefined ? undefined : (foreignName.exec(text)?.[1] ?? firstHost ?? nameOfFile(name));
  return {
    name,
    configs,
    tables,
    unsupported,
    unsupportedName,
    isEmpty: configs.length + tables.length === 0 && unsupported === undefined && isFailedBackup(sections),
    csv: configs.length + tables.length === 0 ? csv : undefined,
  };
}

const foreignName = /^ *(?:hostname |sysname |"hostname": ?|\/system identity\s+set name=)"?([\w.-]+)/m;
const factoryNames = /^(?:switch|router|localhost|cumulus)$/i;

/** A backup that has failed leaves no line, only the comments of the tool, or only the answer to its command. */
function isFailedBackup(sections: readonly Section[]): boolean {
  return sections.every(({ command, lines }) =>
    command === undefined ? lines.every(({ text }) => /^(?:$|!|#$|% ?[A-Z])/.test(text)) : showsConfig.test(command),
  );
}
