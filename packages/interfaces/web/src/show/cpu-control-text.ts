import type { VmCpuControl } from "@trunkline/model";
import { plural } from "./units.ts";

export function cpuControlText({ shares, limitThreads, state, why }: VmCpuControl): string {
  if (state === "failed") return `Not applied: ${why}`;
  const values = `${plural(shares, "share")}, ${limitThreads === null ? "no limit" : `at most ${threads(limitThreads)}`}`;
  return state === "applied" ? values : `${values} (not applied yet)`;
}

export const threads = (count: number): string =>
  `${Math.round(count * 100) / 100} ${count === 1 ? "thread" : "threads"}`;
