/** Finds out from the paths of files which switch they belong to, and whether two of them are versions of one switch. */
import type { SavedFile } from "./config-import.ts";
import type { SwitchConfig } from "./switch-config.ts";

const commonNames =
  /^(?:\.*|interfaces|network|etc|frr|quagga|nvue\.d|startup|config|(?:show[-_ ])?run(?:ning)?(?:-config)?|startup-config)$/i;

const partsOf = (path: string): readonly string[] =>
  path
    .split(/[\\/]/)
    .map((part) => part.replace(/\.(?:cfg|conf|config|txt|log|set|ya?ml)$/i, ""))
    .filter((part) => !commonNames.test(part));

/** Returns the file's name without its extension, or the name of its folder if all switches would use the same name. */
export const nameOfFile = (path: string): string => partsOf(path).at(-1) ?? path;

const dates = /(?<!\d)(?:19|20)\d\d[-_.]?\d\d(?:[-_.]?\d\d)?(?:[-_T ]\d\d[-_:.]?\d\d(?:[-_:.]?\d\d)?)?/g;
/** The command `archive` of IOS adds a time without a year, and a number that a reload resets. */
const archiveSuffix = /[a-z]{3}-+\d\d?-\d\d-\d\d-\d\d(?:\.\d+)?(?:-[a-z]{2,5})?-\d+$/;
const ageWords = /(?<![a-z])(?:old|bak|orig|previous|startup)(?![a-z])|~$/gi;
const otherWords = /(?<![a-z])(?:new|running|current|latest)(?![a-z])/;
const versionWords = new RegExp(
  `[-_. ]*(?:${[dates, archiveSuffix, ageWords, otherWords].map(({ source }) => source).join("|")})`,
  "gi",
);

/** Returns the digits of all dates in the path, from the year to the second. */
export const dateInPath = (path: string): string => (path.match(dates) ?? []).join("").replaceAll(/\D/g, "");

/** Counts the words that mark a file as an earlier state. */
export const ageWordsIn = (path: string): number => path.match(ageWords)?.length ?? 0;

const withoutVersion = (path: string): readonly string[] => partsOf(path.replaceAll(versionWords, ""));

/** Names switches after their folders if their files have the same name. */
export function nameByFolders(configs: readonly SwitchConfig[]): void {
  const unnamed = configs
    .filter(({ isNamedByFile }) => isNamedByFile)
    .map((config) => ({ config, parts: withoutVersion(config.file) }));
  const renamed = [...Map.groupBy(unnamed, ({ config }) => nameOfFile(config.file).toLowerCase()).values()].flatMap(
    (same) =>
      same.flatMap(({ config, parts }) => {
        const name = parts.filter((part) => same.some((other) => !other.parts.includes(part))).join("-");
        return name === "" ? [] : [{ config, name, path: parts.join("/") }];
      }),
  );
  // A folder with several switches is a site or a rack.
  for (const [name, same] of Map.groupBy(renamed, (one) => one.name))
    for (const { config, path } of same)
      config.name = same.every((other) => other.path === path) ? name : `${name}-${nameOfFile(config.file)}`;
  const folders = new Set(renamed.map(({ config }) => config.name));
  for (const { config, parts } of unnamed) {
    const folder = parts.at(-2) ?? "";
    if (folders.has(folder) && config.name.startsWith(folder)) config.name = folder;
  }
}

/** False if the configuration may be that of another switch with the same host name. */
export function isVersionOf(old: SwitchConfig, used: SwitchConfig): boolean {
  if (old.interfaces.size === 0 || withoutVersion(old.file).join() === withoutVersion(used.file).join()) return true;
  const [before, now] = [old, used].map(({ interfaces }) => {
    const addressed = [...interfaces.values()].filter(({ addresses }) => addresses.length > 0);
    const own = addressed.filter(({ role }) => role === "management" || role === "loopback");
    return (own.length > 0 ? own : addressed).map(({ addresses }) => addresses[0]).join();
  });
  return before === now && (before !== "" || ageWordsIn(old.file) > ageWordsIn(used.file));
}

/** Returns the frr.conf or Quagga.conf of each file `interfaces` of Cumulus Linux, by the name of that file. */
export function routingFiles(files: readonly SavedFile[]): ReadonlyMap<string, SavedFile> {
  const routing = /[-_.]?(?:frr|quagga)\.conf$/i;
  const interfaces = /[-_.]?interfaces(?:\.txt)?$/;
  const bySwitch = new Map(
    files
      .filter(({ name }) => routing.test(name))
      .map((file) => [partsOf(file.name.replace(routing, "")).join(), file]),
  );
  return new Map(
    files.flatMap(({ name, text }) => {
      const own =
        interfaces.test(name) && /\bswp\d/.test(text)
          ? bySwitch.get(partsOf(name.replace(interfaces, "")).join())
          : undefined;
      return own === undefined ? [] : [[name, own] as const];
    }),
  );
}
