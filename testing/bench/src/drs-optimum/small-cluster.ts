/**
 * Random small clusters for the exact solver. There are only a few kinds of VMs, and all VMs of one kind have the same
 * demand.
 */
import type { SeededRandom } from "@trunkline/simulator";
import type { SyntheticHost, SyntheticVm } from "../cluster-snapshot.ts";

export interface VmKind {
  readonly vcpus: number;
  /** Load relative to `vcpus`. */
  readonly load: number;
  readonly memoryMiB: number;
  readonly count: number;
}

export interface HostKind {
  readonly threads: number;
  readonly memoryMiB: number;
  readonly count: number;
}

export interface SmallCluster {
  readonly name: string;
  readonly vmKinds: readonly VmKind[];
  readonly hostKinds: readonly HostKind[];
  readonly hosts: readonly SyntheticHost[];
  readonly vms: readonly KindVm[];
}

export interface KindVm extends SyntheticVm {
  readonly kind: number;
}

export const tightnesses = ["cpu", "memory", "both", "neither"] as const;
export type Tightness = (typeof tightnesses)[number];

export function smallCluster(name: string, tightness: Tightness, random: SeededRandom): SmallCluster {
  const randomInteger = (least: number, most: number): number => least + Math.floor(random.next() * (most - least + 1));
  for (;;) {
    const hostCount = randomInteger(2, 6);
    const kindCount = randomInteger(2, 4);
    const vmCount = randomInteger(6, 30);
    const vmKinds = Array.from({ length: kindCount }, (_, kind): VmKind => ({
      vcpus: 2 ** randomInteger(0, 3),
      load: randomInteger(2, 20) / 20,
      memoryMiB: 1_024 * 2 ** randomInteger(0, 3),
      count: Math.floor(vmCount / kindCount) + Number(kind < vmCount % kindCount),
    }));
    const demand = sum(vmKinds, ({ vcpus, load, count }) => vcpus * load * count);
    const memory = sum(vmKinds, ({ memoryMiB, count }) => memoryMiB * count);
    const [cpuUse, memoryUse] = usesOf[tightness];
    const isMixed = hostCount > 2 && random.next() < 0.5;
    const large = isMixed ? randomInteger(1, hostCount - 1) : 0;
    const parts = hostCount + large;
    const threads = Math.max(1, Math.round(demand / cpuUse / parts));
    const memoryMiB = Math.ceil(memory / memoryUse / parts);
    const hostKinds = [
      { threads, memoryMiB, count: hostCount - large },
      { threads: 2 * threads, memoryMiB: 2 * memoryMiB, count: large },
    ].filter(({ count }) => count > 0);
    const hosts = hostKinds.flatMap(({ count, ...kind }) =>
      Array.from({ length: count }, () => ({ ...kind, ownThreads: 0 })),
    );
    const vms = placedByChance(vmKinds, hosts, random);
    if (vms !== undefined) return { name, vmKinds, hostKinds, hosts, vms };
  }
}

const usesOf: Readonly<Record<Tightness, readonly [cpu: number, memory: number]>> = {
  cpu: [0.9, 0.5],
  memory: [0.4, 0.85],
  both: [0.8, 0.8],
  neither: [0.5, 0.5],
};

function placedByChance(
  vmKinds: readonly VmKind[],
  hosts: readonly SyntheticHost[],
  random: SeededRandom,
): readonly KindVm[] | undefined {
  const free = hosts.map(({ memoryMiB }) => memoryMiB);
  const vms: KindVm[] = [];
  for (const [kind, { vcpus, load, memoryMiB, count }] of vmKinds.entries())
    for (let number = 0; number < count; number += 1) {
      const open = free.flatMap((left, host) => (left >= memoryMiB ? [host] : []));
      const host = open[Math.floor(random.next() * open.length)];
      if (host === undefined) return undefined;
      free[host] = (free[host] ?? 0) - memoryMiB;
      vms.push({ kind, vcpus, threads: vcpus * load, memoryMiB, host });
    }
  return vms;
}

export function sum<Item>(items: readonly Item[], value: (item: Item) => number): number {
  return items.reduce((total, item) => total + value(item), 0);
}
