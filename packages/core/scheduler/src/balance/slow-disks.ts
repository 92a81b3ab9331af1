/** Finds hosts whose VMs wait much longer for their disks than those of the other hosts. Pure. */
import type { HostName } from "@trunkline/model";

/** Minimum duration of a request that counts as slow. Shorter requests are usual even for hard disks. */
const minSlowMs = 20;
const slowFactor = 4;

/** @returns the description for each slow host. */
export function slowDisksOf(waitsMs: ReadonlyMap<HostName, number>): ReadonlyMap<HostName, string> {
  const sorted = Float64Array.from(waitsMs.values()).sort();
  const usualMs = sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
  const slow = new Map<HostName, string>();
  for (const [host, ms] of waitsMs)
    if (ms >= minSlowMs && ms >= slowFactor * usualMs)
      slow.set(host, `disk requests take ${Math.round(ms)} ms here, and ${usualMs.toFixed(1)} ms on a typical host`);
  return slow;
}
