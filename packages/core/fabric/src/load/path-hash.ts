/**
 * Selects one of several equal paths for a stream. Hash functions of switches are unknown and depend on port numbers,
 * so each seed represents one possible network. Each device includes its name in the hash. Real devices of the same
 * model may use equal hashes and therefore only some of their links (polarisation). The best and worst case over all
 * results include this effect.
 */

/** FNV-1a hash (draft-eastlake-fnv). */
export function nameHash(name: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < name.length; at += 1) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193) >>> 0;
  return hash;
}

/** Combines hashes in order, with the finaliser of MurmurHash3. */
export function mixed(...hashes: readonly number[]): number {
  let hash = 0;
  for (const one of hashes) {
    hash = (Math.imul(hash, 5) + one) | 0;
    hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
    hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
    hash = (hash ^ (hash >>> 16)) >>> 0;
  }
  return hash;
}

/** @returns the index of the selected weight. Small changes of the weights rarely change the selection. */
export function pickByHash(weights: readonly number[], hash: number): number {
  let total = 0;
  for (const weight of weights) total += weight;
  let left = (hash / 2 ** 32) * total;
  for (let at = 0; at < weights.length - 1; at += 1) {
    left -= weights[at] ?? 0;
    if (left < 0) return at;
  }
  return weights.length - 1;
}
