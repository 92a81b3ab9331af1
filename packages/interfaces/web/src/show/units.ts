/** Formats figures with one unit for each quantity. Unknown values are a dash. */

export const unknown = "–";

const whole = new Intl.NumberFormat("en-GB", { maximumFractionDigits: 0 });
const one = new Intl.NumberFormat("en-GB", { maximumFractionDigits: 1 });
const two = new Intl.NumberFormat("en-GB", { maximumFractionDigits: 2 });

export const plural = (count: number, singular: string, several = `${singular}s`): string =>
  `${whole.format(count)} ${count === 1 ? singular : several}`;

/** 0.423 → "42 %". */
export const percent = (ratio: number | null | undefined): string =>
  ratio === null || ratio === undefined ? unknown : `${whole.format(ratio * 100)} %`;

/** Sizes below 1 GiB have two decimals, so that 256 MiB is not shown as 0.3 GiB. */
export const gibibytes = (mebibytes: number | null | undefined): string =>
  mebibytes === null || mebibytes === undefined
    ? unknown
    : `${(mebibytes < 1_024 ? two : one).format(mebibytes / 1_024)} GiB`;

/** Formats a size in bytes with the same unit as memory. */
export const dataSize = (bytes: number | null | undefined): string =>
  gibibytes(bytes === null || bytes === undefined ? bytes : bytes / bytesPerMiB);

const bytesPerMiB = 2 ** 20;

export const megabits = (bps: number | null | undefined): string =>
  bps === null || bps === undefined
    ? unknown
    : `${bps < 10e6 ? one.format(bps / 1e6) : whole.format(bps / 1e6)} Mbit/s`;

/** Speed of a port: "100 Mbit/s", "25 Gbit/s". Ports that are down report 0. */
export const speed = (bps: number | null | undefined): string =>
  bps === null || bps === undefined || bps === 0
    ? unknown
    : bps < 1e9
      ? megabits(bps)
      : `${one.format(bps / 1e9)} Gbit/s`;

/** 950 → "950 ms", 12_300 → "12.3 s", 754_000 → "12 min 34 s". */
export function duration(ms: number | null | undefined): string {
  if (ms === null || ms === undefined) return unknown;
  if (ms < 1_000) return `${whole.format(ms)} ms`;
  if (ms < 60_000) return `${one.format(ms / 1_000)} s`;
  const seconds = Math.round(ms / 1_000);
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min ${seconds % 60} s`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** Formats an estimate in whole minutes. */
export function roughly(ms: number): string {
  const minutes = Math.max(1, Math.round(ms / 60_000));
  return minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

export function ago(ms: number): string {
  if (ms < 1_000) return "now";
  const seconds = Math.floor(ms / 1_000);
  if (seconds < 60) return `${seconds} s ago`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min ago`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ago` : `${Math.floor(hours / 24)} days ago`;
}
