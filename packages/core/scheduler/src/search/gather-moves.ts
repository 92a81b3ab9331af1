/**
 * Finds moves that bring VMs which talk to each other to one switch. If half of an application runs in each of two racks,
 * no single move helps.
 */
import type { Affinities, ScoreTable } from "./score-table.ts";

const limits = {
  /** Largest group of communicating VMs that moves to one switch together. */
  circleVms: 16,
  /** Number of hosts at a switch that are tried for a VM, in addition to the hosts of its peers. */
  hostsTried: 48,
} as const;

export interface Move {
  readonly vm: number;
  readonly target: number;
}

/** Groups the VMs with their peers, and the peers of those. Each VM is in one circle. */
export function circlesOf({ vmCount }: ScoreTable, affinities: Affinities): readonly (readonly number[])[] {
  const circles = Array.from({ length: vmCount }, (_, vm) => [vm]);
  for (let vm = 0; vm < vmCount; vm += 1)
    for (const peer of affinities.peersOf(vm)) {
      const [own = [], other = []] = [circles[vm], circles[peer]];
      if (own === other || own.length + other.length > limits.circleVms) continue;
      own.push(...other);
      for (const member of other) circles[member] = own;
    }
  return [...new Set(circles)].filter(({ length }) => length > 1);
}

/**
 * Leaves the table unchanged.
 * @param priceOf the gain that these moves must reach.
 * @returns the moves that exceed their price most; none if no switch is worth it.
 */
export function bestGathering(
  table: ScoreTable,
  affinities: Affinities,
  circle: readonly number[],
  priceOf: (moves: readonly Move[]) => number,
): { readonly moves: readonly Move[]; readonly evaluations: number } {
  const before = table.score();
  const switches = new Set(
    circle.flatMap((vm) => affinities.closeHosts(vm)).map((host) => affinities.hostsBeside(host)),
  );
  let best = { moves: [] as readonly Move[], profit: 0 };
  let evaluations = 0;
  for (const hosts of switches) {
    const isThere = (host: number): boolean => affinities.hostsBeside(host) === hosts;
    const moves: (Move & { readonly source: number })[] = [];
    const away = new Set(circle.filter((vm) => !isThere(table.hostOf(vm))));
    while (away.size > 0) {
      let next = { vm: -1, target: -1, score: Infinity };
      for (const vm of away)
        for (const target of [...affinities.closeHosts(vm).filter(isThere), ...hosts.slice(0, limits.hostsTried)]) {
          const score = table.scoreAfter(vm, target, next.score);
          evaluations += 1;
          if (score < next.score) next = { vm, target, score };
        }
      if (!away.delete(next.vm)) break;
      moves.push({ ...next, source: table.hostOf(next.vm) });
      table.place(next.vm, next.target);
      const profit = before - table.score() - priceOf(moves);
      if (profit > best.profit) best = { moves: [...moves], profit };
    }
    for (const { vm, source } of moves.toReversed()) table.place(vm, source);
  }
  return { moves: best.moves, evaluations };
}
