import type { PoolStatus } from "@trunkline/model";

export interface PoolRow {
  readonly status: PoolStatus;
  /** 0 for pools of the cluster. */
  readonly depth: number;
}

/** Lists each pool after its parent, and pools with the same parent by name. Pools without a known parent come first. */
export function poolTree(pools: readonly PoolStatus[]): readonly PoolRow[] {
  const names = new Set(pools.map(({ pool }) => pool.name));
  const below = (parent: string | null, depth: number): readonly PoolRow[] =>
    pools
      .filter(({ pool }) => (pool.parent !== null && names.has(pool.parent) ? pool.parent : null) === parent)
      .toSorted((one, other) => (one.pool.name < other.pool.name ? -1 : 1))
      .flatMap((status) => [{ status, depth }, ...below(status.pool.name, depth + 1)]);
  return below(null, 0);
}
