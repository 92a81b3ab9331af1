/**
 * The method of ProxLB for used CPU time (github.com/credativ/ProxLB, `relocate_guests` at d645ace). It goes through
 * the VMs once, smallest first. A VM of the busiest host moves to the least busy one, until both differ by little.
 */
import { indexOfHost, indexOfVm } from "../cluster-snapshot.ts";
import { sidesOf } from "./greedy.ts";
import type { Policy, PolicyInput } from "./policy.ts";
import type { Move } from "./world.ts";

export class ProxLbPolicy implements Policy {
  readonly name = "ProxLB's method";
  readonly reads = "use";
  readonly everyMinutes: number;
  readonly #maxMoves: number;

  constructor(everyMinutes: number, maxMoves: number) {
    this.everyMinutes = everyMinutes;
    this.#maxMoves = maxMoves;
  }

  plan({ snapshot }: PolicyInput): readonly Move[] {
    const sides = sidesOf(snapshot);
    const byLoad = () => sides.toSorted((one, other) => one.threads / one.capacity - other.threads / other.capacity);
    const moves: Move[] = [];
    let sorted = byLoad();
    for (const vm of snapshot.vms.toSorted((one, other) => one.memoryMiB - other.memoryMiB)) {
      const [target, source] = [sorted[0], sorted.at(-1)];
      if (target === undefined || source === undefined || moves.length >= this.#maxMoves) break;
      if (source.threads / source.capacity - target.threads / target.capacity <= balanciness) break;
      if (indexOfHost(vm.host) !== source.host || vm.memoryMiB > target.freeMiB) continue;
      const threads = vm.vcpus * (vm.cpuUsedRatio ?? 0);
      source.threads -= threads;
      target.threads += threads;
      target.freeMiB -= vm.memoryMiB;
      moves.push({ vm: indexOfVm(vm.id), target: target.host });
      sorted = byLoad();
    }
    return moves;
  }
}

/** ProxLB's default for the allowed difference between two hosts. */
const balanciness = 0.1;
