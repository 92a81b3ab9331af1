/**
 * Sorts VMs for their restart: configured names first, then the largest, which are hardest to place. Dependencies start
 * first. Pure.
 */
import { isNamed } from "@trunkline/model";
import type { VmId, VmRestart } from "@trunkline/model";

export interface RestartRules {
  /** Names of VMs that start before all others, in order. `*` matches any text. */
  readonly firstVms: readonly string[];
  /** Rules such as `app* after db1`. */
  readonly startAfter: readonly string[];
}

type Named = Pick<VmRestart, "name" | "memoryMiB">;

export function restartOrder<T extends Named>(
  restarts: readonly T[],
  { firstVms, startAfter }: RestartRules,
): readonly T[] {
  const rankOf = ({ name }: T): number => {
    const rank = firstVms.findIndex((pattern) => isNamed(name, [pattern]));
    return rank < 0 ? firstVms.length : rank;
  };
  const ranked = restarts
    .map((restart) => ({ restart, rank: rankOf(restart) }))
    .toSorted(
      (one, other) =>
        one.rank - other.rank ||
        other.restart.memoryMiB - one.restart.memoryMiB ||
        (one.restart.name < other.restart.name ? -1 : 1),
    )
    .map(({ restart }) => restart);
  return startAfter.length === 0 ? ranked : eachAfterItsNeeds(ranked, neededBy(ranked, startAfter));
}

/** Returns the position in `firstVms` of each VM that has one. VMs that such a VM needs get its position. */
export function ranksOf(
  vms: readonly (Named & Pick<VmRestart, "vm">)[],
  rules: RestartRules,
): ReadonlyMap<VmId, number> {
  const ranks = new Map<VmId, number>();
  if (rules.firstVms.length === 0) return ranks;
  const needs = neededBy(vms, rules.startAfter);
  const give = (one: (typeof vms)[number], rank: number): void => {
    if (ranks.has(one.vm)) return;
    ranks.set(one.vm, rank);
    for (const need of needs.get(one) ?? []) give(need, rank);
  };
  for (const [rank, pattern] of rules.firstVms.entries())
    for (const one of vms) if (isNamed(one.name, [pattern])) give(one, rank);
  return ranks;
}

/**
 * Returns the VMs that each VM must wait for. In a circular dependency, the first VM does not wait.
 * @param ordered by `restartOrder`
 */
export function needsOf<T extends Named>(
  ordered: readonly T[],
  startAfter: readonly string[],
): ReadonlyMap<T, readonly T[]> {
  const places = new Map(ordered.map((restart, place) => [restart, place]));
  const placeOf = (restart: T): number => places.get(restart) ?? 0;
  return new Map(
    [...neededBy(ordered, startAfter)].map(([restart, needs]) => [
      restart,
      needs.filter((need) => placeOf(need) < placeOf(restart)),
    ]),
  );
}

function neededBy<T extends Named>(
  restarts: readonly T[],
  startAfter: readonly string[],
): ReadonlyMap<T, readonly T[]> {
  const needs = new Map<T, T[]>();
  for (const rule of startAfter) {
    const [later = "", sooner = ""] = rule.split(" after ").map((name) => name.trim());
    const [waiting, needed] = [later, sooner].map((name) => {
      return restarts.filter((restart) => isNamed(restart.name, [name]));
    });
    for (const restart of waiting ?? [])
      needs.set(restart, [...(needs.get(restart) ?? []), ...(needed ?? []).filter((need) => need !== restart)]);
  }
  return needs;
}

function eachAfterItsNeeds<T>(ranked: readonly T[], needs: ReadonlyMap<T, readonly T[]>): readonly T[] {
  const ordered = new Set<T>();
  const begun = new Set<T>();
  const add = (restart: T): void => {
    if (begun.has(restart)) return;
    begun.add(restart);
    for (const need of needs.get(restart) ?? []) add(need);
    ordered.add(restart);
  };
  for (const restart of ranked) add(restart);
  return [...ordered];
}
