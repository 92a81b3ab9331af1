/** Alternates between virsh and Trunkline, so that other load on the machine affects both equally. */
import { alternate } from "../paired.ts";
import type { Pair } from "../paired.ts";

export type MethodName = "virsh" | "ours";

export interface InTurn<T> {
  readonly pairs: readonly Pair<T>[];
  /** Warm-up and additional migrations. They are verified, but not part of any ratio. */
  readonly others: readonly T[];
}

export async function inTurn<T>(
  pairCount: number,
  move: (name: MethodName, title: string) => Promise<T>,
): Promise<InTurn<T>> {
  const others: T[] = [];
  for (const name of ["virsh", "ours"] as const) others.push(await move(name, "warming up"));
  // With two hosts and two alternating methods, each method would always migrate in the same direction. An additional
  // migration after half of the pairs reverses the directions.
  const turnAt = Math.floor(pairCount / 2);
  const pairs = await alternate(
    pairCount,
    async (index) => {
      if (index === turnAt && index > 0) others.push(await move("virsh", "turning round"));
      return await move("virsh", `pair ${index + 1} of ${pairCount}`);
    },
    async (index) => await move("ours", `pair ${index + 1} of ${pairCount}`),
  );
  return { pairs, others };
}
