/** Formats values for people. Unknown values are a dash, never zero. */
import { durationText } from "@trunkline/model";

type Figure = number | null | undefined;

export const unknown = "–";

const known =
  (format: (value: number) => string) =>
  (value: Figure): string =>
    value === null || value === undefined ? unknown : format(value);

/** At most this many decimals, without trailing zeros and without a negative zero. */
export const decimal = (value: number, decimals = 1): string => String(Number(value.toFixed(decimals)));

export const duration = known(durationText);

/** A duration that is only an estimate: "45 s", "12 min", "1 h 30 min". */
export function roughly(ms: number): string {
  if (ms < 10_000) return durationText(ms);
  if (ms < 120_000) return `${Math.round(ms / 1_000)} s`;
  const minutes = Math.round(ms / 60_000);
  return minutes < 60 ? `${minutes} min` : durationText(minutes * 60_000);
}

export const percent = known((ratio) => `${decimal(ratio * 100, 0)} %`);

export const size = known((bytes) => {
  const mebibytes = bytes / 2 ** 20;
  if (Math.round(Math.abs(mebibytes)) < 1_024) return `${decimal(mebibytes, Math.abs(mebibytes) < 10 ? 1 : 0)} MiB`;
  return `${decimal(mebibytes / 1_024)} GiB`;
});

export const memory = known((mebibytes) => size(mebibytes * 2 ** 20));

export const rate = known((bps) => {
  if (bps >= 999.5e6) return `${decimal(bps / 1e9, 2)} Gbit/s`;
  return bps >= 999.5e3 ? `${decimal(bps / 1e6, bps < 1e8 ? 1 : 0)} Mbit/s` : `${decimal(bps / 1e3, 0)} kbit/s`;
});

/** A timestamp in the time zone of the user, such as "2026-03-01 14:05:09". `--since` accepts this form. */
export function localTime(at: string | null | undefined): string {
  if (at === null || at === undefined) return unknown;
  const ms = Date.parse(at);
  if (Number.isNaN(ms)) return at;
  const shifted = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return shifted.toISOString().slice(0, "2026-03-01T14:05:09".length).replace("T", " ");
}

export function ago(at: string | null | undefined, now: string): string {
  if (at === null || at === undefined) return unknown;
  const seconds = Math.max(0, Math.round((Date.parse(now) - Date.parse(at)) / 1000));
  if (seconds < 60) return `${seconds} s ago`;
  if (seconds < 3600) return `${Math.round(seconds / 60)} min ago`;
  return `${Math.round(seconds / 3600)} h ago`;
}

/** Lines with a label and a value. Rows without a value are left out. */
export function factLines(rows: readonly (readonly [string, string | undefined])[], width = 16): readonly string[] {
  return rows.flatMap(([label, value]) => (value === undefined ? [] : [`  ${label.padEnd(width)}  ${value}`]));
}

/** A younger reading needs no remark. */
const notableAgeMs = 30_000;

export function ageLines(subject: string, readAt: string | undefined, advice = ""): readonly string[] {
  const ageMs = readAt === undefined ? 0 : Date.now() - Date.parse(readAt);
  return ageMs < notableAgeMs ? [] : [`${subject} was read ${duration(ageMs)} ago${advice}.`];
}
