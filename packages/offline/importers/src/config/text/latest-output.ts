/**
 * Selects the lines of a terminal log that show the last state of a switch: its last whole configuration, with the parts
 * that were shown again and the commands that were typed after it.
 */
import { unreadIn } from "../switch-config.ts";
import type { Doubt } from "../tunnel-config.ts";
import { syntaxOf } from "./platform.ts";
import type { Line, Section } from "./saved-lines.ts";

export interface LatestOutput {
  readonly lines: Line[];
  readonly isStartup: boolean;
  /** Set if the log has several states of the switch. */
  readonly outputs?: { readonly line: number; readonly hasLaterChanges: boolean };
  readonly doubts: readonly Doubt[];
}

export const showsConfig =
  /^(?:do |sudo |n(?:et|v) )?(?:sh\w* (?:run|start|conf)|show(?: *\||$)|more \S*conf|wr\w* t|config show|cat )/i;
/** These commands print a whole configuration if their options only change the form. */
const showsAll =
  /^(?:do |sudo |n(?:et|v) )?(?:sh\w*(?: (?:run|start|conf)\S*)?|more \S+|wr\w* t\w*|config show)(?: (?:all|full|brief|commands|-o commands))?(?: *\| *(?:no-?more|display [\w -]+?))* *$/i;
const filtersLines = /\| *(?:i|in|inc\w*|e|ex|exc\w*|e?grep|match|count|compare)\b/;

/** Prefers the running configuration to the saved one. Text before the first prompt is then a login message. */
export function latestOutput(written: readonly Section[]): LatestOutput {
  const shown = written.filter(({ command = "" }) => showsConfig.test(command));
  const isSaved = ({ command = "" }: Section): boolean => /start/.test(command) && showsAll.test(command);
  const isStartup = shown.length > 0 && shown.every(isSaved);
  const isWhole = (section: Section): boolean =>
    (section.command === undefined
      ? section.isTyped !== true && section.lines.some(({ text }) => header.test(text))
      : showsAll.test(section.command)) && syntaxOf(section.lines) !== undefined;
  const sections = written.filter((section) => isStartup || !isSaved(section)).flatMap(splitAtHeaders);
  const wholes = sections.filter(isWhole);
  const base = wholes.findLast((section, at) => !isCutOff(section, wholes.slice(0, at)));
  if (base === undefined) return { lines: withoutWhole(written, shown), isStartup, doubts: [] };
  const later = sections
    .slice(sections.indexOf(base) + 1)
    .filter(
      ({ command, isTyped }) =>
        isTyped === true || (command !== undefined && showsConfig.test(command) && !filtersLines.test(command)),
    );
  const lines = later.reduce(
    (before, section) => (section.isTyped === true ? [...before, ...acceptedIn(section)] : replaced(before, section)),
    [...base.lines],
  );
  const hasLaterChanges = later.some(({ isTyped }) => isTyped === true);
  const [line = 1] = base.lines.map(({ number }) => number);
  return {
    lines,
    isStartup,
    outputs: wholes.length > 1 || hasLaterChanges ? { line, hasLaterChanges } : undefined,
    doubts: later.flatMap((section) => (wholes.includes(section) ? cutOffDoubt(section) : typedDoubts(section))),
  };
}

/** Joins the parts of a configuration, such as the files of Cumulus Linux. Of a repeated command, the last output counts. */
function withoutWhole(sections: readonly Section[], shown: readonly Section[]): Line[] {
  const last = new Set(new Map(shown.map((section) => [section.command, section])).values());
  const first = sections.findIndex((section) => last.has(section));
  return sections.flatMap((section, at) => {
    const { command = "", isTyped, lines } = section;
    if (first < 0) return /^(?:sh|lldp|n(?:et|v) show)/i.test(command) ? [] : lines;
    if (isTyped === true && at > first) return acceptedIn(section);
    return last.has(section) ? lines : [];
  });
}

const header =
  /^(?:Building configuration|Current configuration ?:|! ?Command: show running-config$|! Last configuration change|## Last (?:commit|changed):)/;

/** A job that appends each backup to one file leaves no prompt between them. */
function splitAtHeaders(section: Section): readonly Section[] {
  const parts: Line[][] = [[]];
  let hasName = false;
  for (const line of section.lines) {
    if (hasName && header.test(line.text)) {
      parts.push([]);
      hasName = false;
    }
    hasName ||= /^(?:hostname|switchname|host-name|set system host-name) /.test(line.text);
    parts.at(-1)?.push(line);
  }
  return parts.length === 1 ? [section] : parts.map((lines) => ({ ...section, lines }));
}

const hasEnd = ({ lines }: Section): boolean => lines.some(({ text }) => /^(?:end$|line vty)/.test(text));

/** True if the user has left the pager before the end that an earlier output has. */
const isCutOff = (section: Section, earlier: readonly Section[]): boolean => !hasEnd(section) && earlier.some(hasEnd);

const cutOffDoubt = ({ lines }: Section): readonly Doubt[] => [
  { text: "has a later output of its configuration that is cut off", command: "show", line: lines.at(-1)?.number ?? 1 },
];

/** Adds an output of a part of the configuration. An interface that is shown again loses its earlier lines. */
function replaced(before: readonly Line[], { lines }: Section): Line[] {
  const isHead = ({ text }: Line): boolean => text.startsWith("interface ");
  const heads = lines.filter(isHead).map(({ text }) => text);
  let isReplaced = false;
  const kept = before.filter((line) => {
    if (line.indent === 0 || isHead(line)) isReplaced = heads.includes(line.text);
    return !isReplaced;
  });
  return [...kept, ...lines];
}

/** Returns the typed commands without those that the switch has answered with an error, and without its answers. */
function acceptedIn({ lines }: Section): readonly Line[] {
  const accepted: Line[] = [];
  let isLastAccepted = false;
  for (const line of lines)
    if (line.isTyped === true) {
      accepted.push(line);
      isLastAccepted = true;
    } else if (isLastAccepted && /^(?:% ?(?:Invalid|Incomplete|Ambiguous|Error)|ERROR|syntax error)/.test(line.text)) {
      accepted.pop();
      isLastAccepted = false;
    }
  return accepted;
}

/** The readers follow commands that add a setting, but only a few that remove one. Junos and Cumulus also need a commit. */
function typedDoubts(section: Section): readonly Doubt[] {
  const unsure = /^(?:(?:no|default) (?!vlan \d|shu|sw|desc)|(?:set|delete|nv|net) )/;
  return (section.isTyped === true ? acceptedIn(section) : [])
    .filter(({ text }) => unsure.test(text))
    .map(({ text, number }) => unreadIn("typed after its last output", number, text));
}
