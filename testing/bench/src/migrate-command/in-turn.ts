/** Alternates between virsh and Trunkline, so that other load on the machine affects both equally. */
import { alternate } from "../paired.ts";
import type { Pair } from "../paired.ts";

type MethodName = "virsh" | "ours";

export async function inTurn<T>(
  pairCount: number,
  move: (name: MethodName, title: string) => Promise<T>,
): Promise<readonly Pair<T>[]> {
  for (const name of ["virsh", "ours"] as const) await move(name, "warming up");
  // With two hosts and two alternating methods, each method would always migrate in the same direction. An additional
  // migration after half of the pairs reverses the directions.
  const turnAt = Math.floor(pairCount / 2);
  return await alternate(
    pairCount,
    async (index) => {
      if (index === turnAt && index > 0) await move("virsh", "turning round");
      return await move("virsh", `pair ${index + 1} of ${pairCount}`);
    },
    async (index) => await move("ours", `pair ${index + 1} of ${pairCount}`),
  );
}
