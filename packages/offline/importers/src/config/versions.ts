/**
 * Chooses the version of a switch that is judged. Evidence is the time in the header of a configuration, a date in its
 * path, and words such as `old`. The order is unknown if there is no evidence, or if two pieces contradict each other.
 */
import { createHash } from "node:crypto";
import { ageWordsIn, dateInPath, isVersionOf } from "./file-names.ts";
import type { SavedVersion, SwitchConfig } from "./switch-config.ts";
import type { Line } from "./text/saved-lines.ts";

export interface Rival {
  readonly config: SwitchConfig;
  /** Only "equal" and "older" prove that the rival holds nothing newer than the chosen version. */
  readonly relation: "equal" | "older" | "unordered" | "other-switch";
}

export interface Choice {
  readonly chosen: SwitchConfig;
  readonly rivals: readonly Rival[];
}

/** @param versions configurations with one host name, in the order of their file names. The last wins a tie. */
export function chooseVersion(versions: readonly [SwitchConfig, ...SwitchConfig[]]): Choice {
  const chosen = versions.reduce((best, next) => {
    const hasPorts = Number(next.interfaces.size > 0) - Number(best.interfaces.size > 0);
    const [lead = 0] = [hasPorts, ...evidenceOf(next, best)].filter((sign) => sign !== 0);
    return lead >= 0 ? next : best;
  });
  const rivals = versions
    .filter((config) => config !== chosen)
    .map((config) => ({ config, relation: relationOf(config, chosen) }));
  return { chosen, rivals };
}

function relationOf(rival: SwitchConfig, chosen: SwitchConfig): Rival["relation"] {
  if (rival.version?.digest === chosen.version?.digest) return "equal";
  if (!isVersionOf(rival, chosen)) return "other-switch";
  const evidence = evidenceOf(chosen, rival);
  return evidence.includes(1) && !evidence.includes(-1) ? "older" : "unordered";
}

/** The largest difference between two time zones. */
const zonesApartMs = 26 * 3_600_000;

/** For each kind of evidence, the strongest first: 1 if `one` is newer, -1 if `other` is newer, otherwise 0. */
function evidenceOf(one: SwitchConfig, other: SwitchConfig): readonly number[] {
  const [time, otherTime] = [one.version?.time, other.version?.time];
  const apartMs = time === undefined || otherTime === undefined ? 0 : time.clockMs - otherTime.clockMs;
  const isComparable = time?.zone === otherTime?.zone || Math.abs(apartMs) > zonesApartMs;
  const [date, otherDate] = [dateInPath(one.file), dateInPath(other.file)];
  const digits = Math.min(date.length, otherDate.length);
  const age = ({ file, version }: SwitchConfig): number => ageWordsIn(file) + Number(version?.isStartup === true);
  return [
    isComparable ? apartMs : 0,
    date.slice(0, digits).localeCompare(otherDate.slice(0, digits)),
    age(other) - age(one),
  ].map(Math.sign);
}

const isComment = ({ text }: Line): boolean => /^[!#]/.test(text);
/** Lines that change without a change of the settings. */
const volatile = /^(?:$|Building configuration|Current configuration|Using \d+ out of|ntp clock-period)/;
/** The headers of IOS, NX-OS, EOS, OS10 and Junos. The time of the last change counts before that of the output. */
const timeHeaders = [
  /^[!#]+ ?(?:Last configuration change at|Running configuration last done at|Last (?:commit|changed))/,
  /^! ?(?:NVRAM config last updated at|Startup[- ]config (?:last modified|saved) at|Time)\b/,
];

export function versionOf(lines: readonly Line[], choice: Pick<SavedVersion, "isStartup" | "outputs">): SavedVersion {
  const comments = lines.filter(isComment);
  const settings = lines.filter((line) => !isComment(line) && !volatile.test(line.text));
  return {
    ...choice,
    digest: createHash("sha256")
      .update(settings.map(({ text }) => text).join("\n"))
      .digest("hex"),
    time: timeHeaders.map((header) => timeIn(comments.find(({ text }) => header.test(text))?.text ?? "")).find(Boolean),
  };
}

const months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/** Reads `16:03:11 UTC Tue Dec 15 2026`, `Tue Dec 15 16:03:11 2026` and `2026-12-15 16:03:11 UTC`. */
function timeIn(header: string): SavedVersion["time"] {
  const [, hours, minutes, seconds, zone] = /\b(\d\d):(\d\d):(\d\d)(?:\.\d+)?(?: ([A-Z]{2,5})\b)?/.exec(header) ?? [];
  const [, name = "", dayOfName, yearOfName] = /\b([A-Z][a-z]{2}) +(\d\d?) (?:\S+ )?(\d{4})\b/.exec(header) ?? [];
  const [, year = yearOfName, month = months.indexOf(name) + 1, day = dayOfName] =
    /\b(\d{4})-(\d\d)-(\d\d)\b/.exec(header) ?? [];
  // A switch without a time source starts its clock in the last century.
  if (hours === undefined || month === 0 || Number(year) < 2003) return undefined;
  const [date, clock] = [
    [Number(year), Number(month) - 1, Number(day)] as const,
    [hours, minutes, seconds].map(Number),
  ];
  return { clockMs: Date.UTC(...date, ...clock), zone };
}

/** Describes the version for the list of files, if the input has several. */
export function versionText({ chosen: { version }, rivals }: Choice): string | undefined {
  const { time, outputs } = version ?? {};
  if (rivals.length === 0 && outputs === undefined) return undefined;
  const isNewest = rivals.every(({ relation }) => relation === "older" || relation === "equal");
  const parts = [
    rivals.length > 0 && `${isNewest ? "the newest" : "one"} of ${rivals.length + 1} files`,
    outputs !== undefined && `the output from line ${outputs.line}`,
    outputs?.hasLaterChanges === true && "with the changes after it",
    time !== undefined &&
      `dated ${[new Date(time.clockMs).toISOString().slice(0, 19).replace("T", " "), time.zone].join(" ").trim()}`,
  ];
  return parts.filter((part) => part !== false).join(", ");
}
