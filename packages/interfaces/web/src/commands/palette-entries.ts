/**
 * Ranks the results of the command palette.
 *
 * Objects come from the service's search, commands from the page. Exact names come first, and objects before commands.
 * The best object is followed by its common actions. If the text contains a word for an action ("vMotion db-01"), that
 * action comes first.
 */
import type { SearchHit, VmPowerAction } from "@trunkline/model";
import { limits } from "../limits.ts";
import { distanceOf, wordsOf } from "./ranking.ts";

export interface PaletteEntry {
  readonly title: string;
  readonly what: string;
  readonly to: string | number;
}

export interface PaletteCommand {
  readonly label: string;
  readonly alsoCalled?: readonly string[];
  readonly isMinor?: boolean;
}

interface Action {
  readonly kind: SearchHit["kind"];
  readonly words: readonly string[];
  readonly title: (name: string) => string;
  readonly address: (hit: SearchHit) => string;
  /** Offered only if the text contains one of the words. */
  readonly isOnRequest?: boolean;
  /** Also offered for VMs and hosts of a manager. All other actions belong to the manager. */
  readonly isForManaged?: boolean;
}

/** The page of the VM asks for confirmation. */
const powerAction = (title: string, ask: VmPowerAction, words: readonly string[]): Action => ({
  kind: "vm",
  words,
  title: (name) => `${title} ${name}`,
  address: ({ vm }) => `/vms/${vm ?? ""}?ask=${ask}`,
  isOnRequest: true,
});

const actions: readonly Action[] = [
  {
    kind: "vm",
    words: ["migrate", "move", "vmotion", "relocate"],
    title: (name) => `Migrate ${name}`,
    address: ({ vm }) => `/migrate?vm=${vm ?? ""}`,
    isForManaged: true,
  },
  {
    kind: "vm",
    words: ["console", "vnc", "novnc", "serial"],
    title: (name) => `${name} console`,
    address: ({ vm }) => `/vms/${vm ?? ""}/console`,
  },
  powerAction("Start", "start", ["start", "boot", "poweron", "power-on"]),
  powerAction("Reboot", "reboot", ["reboot", "restart"]),
  powerAction("Reset", "reset", ["reset"]),
  powerAction("Shut down", "shutdown", ["shutdown", "stop", "halt"]),
  powerAction("Suspend", "suspend", ["suspend", "pause", "freeze"]),
  powerAction("Resume", "resume", ["resume", "unpause", "continue"]),
  powerAction("Power off", "power-off", ["poweroff", "power-off", "kill"]),
  {
    kind: "vm",
    words: ["svmotion", "disks"],
    title: (name) => `Move disks of ${name}`,
    address: ({ name }) => `/storage?${new URLSearchParams({ show: "disks", name }).toString()}`,
    isOnRequest: true,
  },
  {
    kind: "host",
    words: ["standby", "wake"],
    title: (name) => `Standby and wake-up of ${name}`,
    address: () => "/power",
    isOnRequest: true,
  },
  {
    kind: "host",
    words: ["maintenance", "evacuate", "drain", "empty"],
    title: (name) => `${name} maintenance`,
    address: ({ name }) => `/hosts/${encodeURIComponent(name)}/maintenance`,
    isForManaged: true,
  },
];

const commonActions = actions.filter(({ isOnRequest }) => isOnRequest !== true);

export interface ParsedSearch {
  readonly text: string;
  readonly actions: readonly Action[];
}

/** Minimum length of an abbreviated action word. Shorter words are treated as names. */
const actionCharacters = 4;

/** Names of actions that have several words, each with the single word that replaces it. */
const phrases: readonly (readonly [RegExp, string])[] = [
  [/\b(?<verb>shut|power) (?=(?:down|off|on)(?: |$))/i, "$<verb>"],
  [/\b(?<verb>shutdown|restart|reboot) guest(?: os)?(?= )/i, "$<verb>"],
  [/\b(?:(?:enter|exit) )?(?<mode>maintenance|standby)(?: mode)?(?= |$)/i, "$<mode>"],
  [/\b(?:storage (?:vmotion|migration)|move disks?)(?= |$)/i, "svmotion"],
  [/\bwake up(?= |$)/i, "wake"],
];

export function parseSearch(typed: string): ParsedSearch {
  const { rest: before, target } =
    /^(?<rest>(?:migrate|move|vmotion) .+) to (?<target>\S+)\s*$/i.exec(typed)?.groups ?? {};
  if (before !== undefined && target !== undefined) {
    const { text, actions: meant } = parseSearch(before);
    const toTarget = ({ title, address, ...action }: Action): Action => ({
      ...action,
      title: (name) => `${title(name)} to ${target}`,
      address: (hit) => `${address(hit)}&target=${encodeURIComponent(target)}`,
    });
    return { text, actions: meant.filter(({ words }) => words.includes("migrate")).map(toTarget) };
  }
  const words = wordsOf(phrases.reduce((text, [phrase, word]) => text.replace(phrase, word), typed));
  for (const word of [words[0], words.at(-1)]) {
    const meant = actions.filter(({ words: known }) => known.some((each) => isMeant(word, each)));
    const rest = words.filter((each) => each !== word);
    if (meant.length > 0 && rest.length > 0) return { text: rest.join(" "), actions: meant };
  }
  return { text: words.join(" "), actions: [] };
}

const isMeant = (typed: string | undefined, word: string): boolean =>
  typed !== undefined && (typed === word || (typed.length >= actionCharacters && word.startsWith(typed)));

export function paletteEntriesOf(
  typed: string,
  offers: readonly PaletteCommand[],
  hits: readonly SearchHit[],
): readonly PaletteEntry[] {
  const words = wordsOf(typed);
  const commands = offers.map(({ label, alsoCalled = [], isMinor = false }, at) => ({
    entries: [{ title: label, what: "", to: at }],
    distance:
      words.length === 0
        ? Number(isMinor)
        : Math.min(distanceOf([label], words, Infinity), distanceOf(alsoCalled, words, Infinity) + synonymDistance),
  }));
  const search = parseSearch(typed);
  const named = wordsOf(search.text);
  const objects = hits
    .map((hit) => ({ hit, distance: Math.min(distanceOf([hit.name], named), unnamed) }))
    .toSorted((one, other) => one.distance - other.distance);
  const requestedActions = objects.flatMap(({ hit }) => actionsOf(hit, search.actions));
  const found = objects.map(({ hit, distance }, at) => {
    const page = { title: hit.name, what: hit.what, to: pageOf(hit) };
    return {
      entries: at === 0 && requestedActions.length === 0 ? [page, ...actionsOf(hit, commonActions)] : [page],
      distance,
    };
  });
  const ranked = [...found, ...commands]
    .filter(({ distance }) => distance < Infinity)
    .toSorted((one, other) => one.distance - other.distance);
  return [...requestedActions, ...ranked.flatMap(({ entries }) => entries)].slice(0, limits.paletteEntries);
}

/** Labels come before synonyms that match equally well. */
const synonymDistance = 0.5;

/** Distance of objects whose names do not match. It is larger than the distance of any name match. */
const unnamed = 100;

const actionsOf = (hit: SearchHit, among: readonly Action[]): readonly PaletteEntry[] =>
  among
    .filter(({ kind, isForManaged = false }) => kind === hit.kind && (isForManaged || hit.isManaged !== true))
    .map(({ title, address }) => ({ title: title(hit.name), what: "", to: address(hit) }));

function pageOf({ kind, name, vm }: SearchHit): string {
  switch (kind) {
    case "vm":
      return `/vms/${vm ?? ""}`;
    case "host":
      return `/hosts/${encodeURIComponent(name)}`;
    case "network":
      return `/?${new URLSearchParams({ layer: "vlan", segment: name }).toString()}`;
    case "switch":
      return `/switches/${encodeURIComponent(name)}`;
    case "storage-pool":
      return `/storage?show=disks&pool=${encodeURIComponent(name)}`;
    case "port":
      return `/?${new URLSearchParams({ at: name.split("/")[0] ?? name }).toString()}`;
  }
}
