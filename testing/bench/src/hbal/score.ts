/**
 * Ganeti's score by its definition (htools 3.0, src/Ganeti/HTools/Cluster/Metrics.hs). This slow, independent
 * implementation verifies the incremental calculation and hbal.
 *
 * Omits terms that are always 0 for these clusters: disks and spindles, reserved memory, tags, and planned instances.
 */
import { sum } from "./sum.ts";
import type { GanetiCluster } from "./cluster-file.ts";

export function ganetiScore({ nodes, instances }: GanetiCluster, placement: readonly number[]): number {
  const moved = (node: number): number =>
    sum(
      instances.map((each, index) => (Number(each.node === node) - Number(placement[index] === node)) * each.memoryMiB),
    );
  const onNode = (node: number) => instances.filter((_, index) => placement[index] === node);
  const online = nodes.map((_, index) => index).filter((index) => nodes[index]?.isOffline === false);
  const free: number[] = [];
  const ratios: number[] = [];
  const loads: number[][] = [[], [], [], []];
  for (const index of online) {
    const node = nodes[index];
    if (node === undefined) continue;
    const nodeInstances = onNode(index);
    free.push((node.freeMemoryMiB + moved(index)) / node.memoryMiB);
    ratios.push((node.osCpus + sum(nodeInstances.map(({ vcpus }) => vcpus))) / node.cpus / node.cpuSpeed);
    for (const [kind, list] of loads.entries()) list.push(sum(nodeInstances.map((each) => each.loads[kind] ?? 0)));
  }
  const onOffline = instances.filter((_, index) => nodes[placement[index] ?? -1]?.isOffline === true).length;
  // Weights for all instances and for primary instances on offline nodes.
  return deviation(free) + deviation(ratios) + sum(loads.map(deviation)) + (4 + 16) * onOffline;
}

function deviation(values: readonly number[]): number {
  const mean = sum(values) / values.length;
  return Math.sqrt(sum(values.map((value) => (value - mean) ** 2)) / values.length);
}
