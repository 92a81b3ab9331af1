import { plural } from "../show/units.ts";

const minuteMs = 60_000;

/** Examples: "12 min", "5 h 12 min", "30 days". */
export function uptimeText(ms: number): string {
  const minutes = Math.floor(Math.max(0, ms) / minuteMs);
  if (minutes < 1) return "under 1 min";
  const hours = Math.floor(minutes / 60);
  if (hours < 1) return `${minutes} min`;
  return hours < 48 ? `${hours} h ${minutes % 60} min` : plural(Math.floor(hours / 24), "day");
}
