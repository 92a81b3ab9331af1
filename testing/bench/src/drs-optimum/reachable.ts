/**
 * Finds the best placement that live migrations can reach. If memory is nearly full, two VMs may be unable to swap
 * hosts. The search visits all reachable placements and treats VMs of the same kind as equal, so the result is exact.
 */
import { lostOn, scoreOf } from "./optimum.ts";
import type { SmallCluster } from "./small-cluster.ts";

export interface Reachable {
  readonly score: number;
  readonly placements: number;
}

export function bestReachable(cluster: SmallCluster, mostPlacements: number): Reachable | undefined {
  const { vmKinds, hosts, vms } = cluster;
  const kinds = vmKinds.length;
  // Initial number of VMs, by host and kind.
  const begin = new Uint8Array(hosts.length * kinds);
  for (const { host, kind } of vms) begin[host * kinds + kind] = (begin[host * kinds + kind] ?? 0) + 1;
  const freeOn = (placement: Uint8Array, host: number): number =>
    vmKinds.reduce(
      (free, { memoryMiB }, kind) => free - memoryMiB * (placement[host * kinds + kind] ?? 0),
      hosts[host]?.memoryMiB ?? 0,
    );
  const lost = (placement: Uint8Array): number =>
    hosts.reduce(
      (sum, machine, host) => sum + lostOn(machine, [...placement.subarray(host * kinds, (host + 1) * kinds)], vmKinds),
      0,
    );
  const visited = new Set([begin.toString()]);
  const open = [begin];
  let least = lost(begin);
  for (let placement = open.pop(); placement !== undefined; placement = open.pop()) {
    for (const target of hosts.keys()) {
      const free = freeOn(placement, target);
      for (const [kind, { memoryMiB }] of vmKinds.entries()) {
        if (memoryMiB > free) continue;
        for (const source of hosts.keys()) {
          if (source === target || placement[source * kinds + kind] === 0) continue;
          const next = placement.slice();
          next[source * kinds + kind] = (next[source * kinds + kind] ?? 0) - 1;
          next[target * kinds + kind] = (next[target * kinds + kind] ?? 0) + 1;
          const key = next.toString();
          if (visited.has(key)) continue;
          if (visited.size >= mostPlacements) return undefined;
          visited.add(key);
          open.push(next);
          least = Math.min(least, lost(next));
        }
      }
    }
  }
  return { score: scoreOf(least, vmKinds), placements: visited.size };
}
