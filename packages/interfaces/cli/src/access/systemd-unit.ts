/**
 * Reads the command and the environment of a systemd unit from its files, because systemd may not run, as in a
 * container or a rescue system. Covers only settings that decide where a service keeps its state. Format:
 * systemd.unit(5) and systemd.exec(5).
 */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

export interface UnitService {
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly user: string | undefined;
}

/** Folders by precedence: a file replaces files of the same name in later folders. */
const unitFolders = [
  "/etc/systemd/system",
  "/run/systemd/system",
  "/usr/local/lib/systemd/system",
  "/usr/lib/systemd/system",
  "/lib/systemd/system",
] as const;

export function readUnitService(name: string, folders: readonly string[] = unitFolders): UnitService | undefined {
  const main = folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
  if (main === undefined) return undefined;
  const dropIns = new Map<string, string>();
  for (const folder of folders.map((one) => join(one, `${name}.d`)).filter((path) => existsSync(path)))
    for (const file of readdirSync(folder))
      if (file.endsWith(".conf") && !dropIns.has(file)) dropIns.set(file, join(folder, file));
  const files = [main, ...[...dropIns].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, path]) => path)];
  return serviceIn(files.map((path) => readFileSync(path, "utf8")).join("\n"), readEnvironmentFile);
}

export function serviceIn(text: string, readFile: (path: string) => string): UnitService | undefined {
  let command: readonly string[] = [];
  let user: string | undefined;
  let settings: readonly string[] = [];
  let files: readonly string[] = [];
  for (const [key, value] of serviceLines(text)) {
    if (key === "ExecStart") command = wordsOf(value.replace(/^[-@:+!|]+/, ""));
    else if (key === "User") user = value === "" ? undefined : value;
    else if (key === "Environment") settings = value === "" ? [] : [...settings, ...wordsOf(value)];
    else if (key === "EnvironmentFile") files = value === "" ? [] : [...files, ...wordsOf(value.replace(/^-/, ""))];
  }
  if (command.length === 0) return undefined;
  const assignments = [...settings, ...files.flatMap((path) => readFile(path).split("\n").flatMap(assignmentIn))];
  const environment = Object.fromEntries(
    assignments.map((setting) => {
      const [name = "", ...value] = setting.split("=");
      return [name, value.join("=")];
    }),
  );
  return { command, environment, user };
}

function serviceLines(text: string): readonly (readonly [key: string, value: string])[] {
  let section = "";
  return text
    .replaceAll(/\\\n/g, " ")
    .split("\n")
    .flatMap((raw) => {
      const line = raw.trim();
      section = /^\[(.*)\]$/.exec(line)?.[1] ?? section;
      const [, key, value] = /^(\w+)\s*=\s*(.*)$/.exec(line) ?? [];
      return section === "Service" && key !== undefined && value !== undefined ? [[key, value] as const] : [];
    });
}

/** Splits a value into words like systemd: removes quotes and expands folder specifiers. */
const wordsOf = (value: string): readonly string[] =>
  [...value.matchAll(/(?:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[^\s"'])+/g)].map(([word]) =>
    word
      .replaceAll(/"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'/g, (_, double?: string, single?: string) =>
        (double ?? single ?? "").replaceAll(/\\(.)/g, "$1"),
      )
      .replaceAll(/%([%SEt])/g, (_, specifier: string) => folderOf[specifier] ?? ""),
  );

const folderOf: Readonly<Record<string, string>> = { S: "/var/lib", E: "/etc", t: "/run", "%": "%" };

const assignmentIn = (line: string): readonly string[] =>
  /^\s*\w+=/.test(line) ? [wordsOf(line.trim()).join(" ")] : [];

function readEnvironmentFile(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
