/** Generated cases for a time instead of a count. `./test long` sets the variables that this file reads. */

export interface SeededCases {
  readonly seed: number;
  /** Names of the cases. Absent: all cases of the seed. */
  readonly names?: readonly string[] | undefined;
}

export const firstSeed = Number(process.env["TRUNKLINE_SEED"] ?? 1);
export const drawingMs = Number(process.env["TRUNKLINE_MINUTES"] ?? 10) * 60_000;

/** Cases that once failed, from a text such as "7:r3,r8v2 12". */
export const failedCases: readonly SeededCases[] = (process.env["TRUNKLINE_REPLAY"]?.match(/\S+/g) ?? []).map(
  (entry) => {
    const [seed, names] = entry.split(":");
    return { seed: Number(seed), names: names?.split(",") };
  },
);

/** Yields the cases of one seed after the other until the time is over, but at least `minimum` cases. */
export function* drawCases<Case>(
  casesOf: (seed: number) => readonly Case[],
  withinMs: number,
  minimum: number,
): Generator<Case> {
  const endMs = performance.now() + withinMs;
  let count = 0;
  for (let seed = firstSeed; ; seed += 1)
    for (const drawn of casesOf(seed)) {
      if (count >= minimum && performance.now() >= endMs) return;
      count += 1;
      yield drawn;
    }
}
