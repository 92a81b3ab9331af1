/** Draws clusters from one half of a trace, so that the published figures come from VMs that no tuning has seen. */
import { SeededRandom } from "@trunkline/simulator";
import { hostSize } from "./replay.ts";
import { stepsPerDay } from "./trace.ts";
import type { TracedVm } from "./trace.ts";

export type Half = "tuning" | "published";

const vmsPerHost = 25;

/** If the half has too few VMs, it supplies further ones with the load that they had a week earlier. */
export function drawCluster(trace: readonly TracedVm[], half: Half, hosts: number, seed: number): readonly TracedVm[] {
  const random = new SeededRandom(seed);
  const own = trace
    .filter((_, row) => row % 2 === Number(half === "published"))
    .filter(({ vcpus, memoryMiB }) => memoryMiB <= hostSize.memoryMiB / 2 && vcpus <= hostSize.threads)
    .map((vm) => ({ vm, order: random.next() }))
    .toSorted((one, other) => one.order - other.order)
    .map(({ vm }) => vm);
  const earlier = own.map((vm) => ({ ...vm, load: vm.load.slice().copyWithin(7 * stepsPerDay, 0) }));
  return [...own, ...earlier].slice(0, hosts * vmsPerHost);
}
