/** Finds out what each file contains, and reads it. One file can have the output of several commands and switches. */
import { grouped } from "@trunkline/model";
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
import { syntaxOf } from "./text/platform.ts";
import { sectionsOf } from "./text/saved-lines.ts";
import type { Section } from "./text/saved-lines.ts";

export interface FileContent {
  readonly name: string;
  readonly configs: readonly SwitchConfig[];
  readonly tables: readonly SavedTables[];
  readonly csv?: CsvTable;
  /** The system of a configuration that cannot be read. */
  readonly unsupported?: string;
  /** The host name in that configuration. */
  readonly unsupportedName?: string;
}

export interface SavedTables {
  /** The switch that printed the tables, if a prompt or a configuration in the file names it. */
  readonly host?: string;
  readonly neighbours: readonly Neighbour[];
  readonly macs: readonly MacRow[];
}

/** @param typed commands that are read as if they had been entered on the switch afterwards. */
export function readFile({ name, text }: SavedFile, typed: readonly string[] = []): FileContent {
  const csv = csvTableOf(text);
  if (csv !== undefined && (csv.kind === "sites" || csv.hasHeader)) return { name, configs: [], tables: [], csv };
  const sections = sectionsOf(text);
  const firstHost = sections.find(({ host }) => host !== undefined)?.host;
  const configs: SwitchConfig[] = [];
  const tables: SavedTables[] = [];
  let unsupported: string | undefined;
  for (const [host, own] of grouped(sections, (section) => section.host ?? firstHost)) {
    const lines = configSections(own).flatMap((section) => section.lines);
    const syntax = syntaxOf(lines);
    for (const command of typed)
      lines.push({ number: 0, indent: command.length - command.trimStart().length, text: command.trim() });
    let config: SwitchConfig | undefined;
    if (syntax?.kind === "unsupported") unsupported = syntax.system;
    else if (syntax?.kind === "junos") config = readJunos(name, lines);
    else if (syntax?.kind === "cumulus") config = readCumulus(syntax.syntax, name, lines);
    else if (syntax?.kind === "indented") config = readIndented(syntax.platform, name, lines);
    if (config?.name === "" && config.interfaces.size === 0) config = undefined;
    if (config !== undefined) {
      if (config.name === "" || factoryNames.test(config.name))
        config.name = host === undefined || factoryNames.test(host) ? nameOfFile(name) : host;
      configs.push(config);
    }
    const outputs = own.filter(({ command }) => command === undefined || !showsConfig.test(command));
    const neighbours = outputs.flatMap((section) => neighboursIn(section.lines));
    const macs = outputs.flatMap((section) => macRowsIn(section.lines));
    if (neighbours.length + macs.length > 0) tables.push({ host: config?.name ?? host, neighbours, macs });
  }
  const unsupportedName =
    unsupported === undefined ? undefined : (foreignName.exec(text)?.[1] ?? firstHost ?? nameOfFile(name));
  return {
    name,
    configs,
    tables,
    unsupported,
    unsupportedName,
    csv: configs.length + tables.length === 0 ? csv : undefined,
  };
}

const showsConfig =
  /^(?:do |sudo |n(?:et|v) )?(?:sh\w* (?:run|start|conf)|show(?: *\||$)|more \S*conf|wr\w* t|config show|cat )/i;
const foreignName = /^ *(?:hostname |sysname |"hostname": ?|\/system identity\s+set name=)"?([\w.-]+)/m;
const factoryNames = /^(?:switch|router|localhost|cumulus)$/i;

/** Prefers the running configuration to the saved one. Text before the first prompt is then a login message. */
function configSections(sections: readonly Section[]): readonly Section[] {
  const shown = sections.filter(({ command }) => command !== undefined && showsConfig.test(command));
  const running = shown.filter(({ command = "" }) => !/ start/.test(command));
  if (shown.length === 0)
    return sections.filter(({ command }) => command === undefined || !/^(?:sh|lldp|n(?:et|v) show)/i.test(command));
  return running.length > 0 ? running : shown;
}

/** Returns the file's name without its extension, or the name of its folder if all switches would use the same name. */
function nameOfFile(path: string): string {
  const names = path.split(/[\\/]/).map((part) => part.replace(/\.(?:cfg|conf|config|txt|log|set|ya?ml)$/i, ""));
  return (
    names.findLast(
      (name) =>
        !/^(?:interfaces|network|etc|nvue\.d|startup|config|(?:show[-_ ])?run(?:ning)?(?:-config)?|startup-config)$/i.test(
          name,
        ),
    ) ?? path
  );
}
