/** A simple balancer: moves the best VM from the busiest to the least busy host until all hosts have a similar load. */
import type { Snapshot } from "@trunkline/model";
import { indexOfHost, indexOfVm } from "../cluster-snapshot.ts";
import type { Policy, PolicyInput } from "./policy.ts";
import type { Move } from "./world.ts";

interface Side {
  readonly host: number;
  readonly capacity: number;
  threads: number;
  freeMiB: number;
}

interface Candidate {
  readonly vm: number;
  readonly threads: number;
  readonly memoryMiB: number;
  host: number;
}

export class GreedyPolicy implements Policy {
  readonly name = "greedy";
  readonly reads = "use";
  readonly everyMinutes: number;
  readonly #maxMoves: number;

  constructor(everyMinutes: number, maxMoves: number) {
    this.everyMinutes = everyMinutes;
    this.#maxMoves = maxMoves;
  }

  plan({ snapshot }: PolicyInput): readonly Move[] {
    const candidates = snapshot.vms.map(({ id, host, vcpus, cpuUsedRatio, memoryMiB }): Candidate => ({
      vm: indexOfVm(id),
      host: indexOfHost(host),
      threads: vcpus * (cpuUsedRatio ?? 0),
      memoryMiB,
    }));
    return balancingMoves(sidesOf(snapshot), candidates, this.#maxMoves);
  }
}

export const sidesOf = ({ hosts }: Snapshot): readonly Side[] =>
  hosts.map(({ name, figures }) => ({
    host: indexOfHost(name),
    capacity: figures?.cpuThreads ?? 1,
    threads: (figures?.cpuUsedRatio ?? 0) * (figures?.cpuThreads ?? 1),
    freeMiB: figures?.memoryFreeMiB ?? 0,
  }));

/** Changes its arguments. */
function balancingMoves(sides: readonly Side[], candidates: readonly Candidate[], maxMoves: number): readonly Move[] {
  const moves: Move[] = [];
  while (moves.length < maxMoves) {
    const sorted = sides.toSorted((one, other) => ratioOf(one) - ratioOf(other));
    const move = firstMove(sorted, candidates, new Set(moves.map(({ vm }) => vm)));
    if (move === undefined) break;
    const { source, target, candidate } = move;
    source.threads -= candidate.threads;
    source.freeMiB += candidate.memoryMiB;
    target.threads += candidate.threads;
    target.freeMiB -= candidate.memoryMiB;
    candidate.host = target.host;
    moves.push({ vm: candidate.vm, target: target.host });
  }
  return moves;
}

interface Pairing {
  readonly source: Side;
  readonly target: Side;
  readonly candidate: Candidate;
}

/**
 * Returns a move from the busiest to the least busy host. If no VM fits, it tries the next target, then the next
 * source.
 * @param sorted least busy host first
 */
function firstMove(
  sorted: readonly Side[],
  candidates: readonly Candidate[],
  moved: ReadonlySet<number>,
): Pairing | undefined {
  for (const source of sorted.toReversed()) {
    const sourceVms = candidates.filter(({ vm, host }) => host === source.host && !moved.has(vm));
    for (const target of sorted) {
      if (ratioOf(source) - ratioOf(target) < spreadLimit) break;
      const candidate = bestOf(source, target, sourceVms);
      if (candidate !== undefined) return { source, target, candidate };
    }
  }
  return undefined;
}

function bestOf(source: Side, target: Side, sourceVms: readonly Candidate[]): Candidate | undefined {
  let best: Candidate | undefined;
  let least = ratioOf(source) - ratioOf(target);
  for (const each of sourceVms) {
    if (each.memoryMiB > target.freeMiB) continue;
    const apart = Math.abs(
      (source.threads - each.threads) / source.capacity - (target.threads + each.threads) / target.capacity,
    );
    if (apart < least) [best, least] = [each, apart];
  }
  return best;
}

const ratioOf = ({ threads, capacity }: Side): number => threads / capacity;

const spreadLimit = 0.2;
