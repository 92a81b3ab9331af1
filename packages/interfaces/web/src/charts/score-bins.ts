/** Counts VMs by score. All VMs of a host have its score because they share its processors. */
import type { HostPressure } from "@trunkline/model";

export interface Bin {
  /** Score from 0 to 100. A score equal to `to` belongs to the next bin, except 100. */
  readonly from: number;
  readonly to: number;
  readonly before: number;
  readonly after: number;
}

const edges = [0, 20, 40, 60, 80, 90, 100] as const;

export function binsOf(hosts: readonly Pick<HostPressure, "vms" | "before" | "after">[]): readonly Bin[] {
  return edges.slice(0, -1).map((from, at) => {
    const to = edges[at + 1] ?? 100;
    const isWithin = (score: number): boolean => score >= from && (score < to || to === 100);
    const sum = (when: "before" | "after"): number =>
      hosts.reduce((total, host) => total + (isWithin(host[when].score) ? host.vms[when] : 0), 0);
    return { from, to, before: sum("before"), after: sum("after") };
  });
}
