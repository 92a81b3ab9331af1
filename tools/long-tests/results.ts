/** The table at the end of `./test long`. */
import type { Counts } from "../repo-checks/count-tests.ts";

export interface PartResult {
  readonly part: string;
  readonly commit: string;
  readonly seed: number;
  readonly durationMs: number;
  readonly counts: Counts;
}

export const sumOf = (counts: readonly Counts[]): Counts => ({
  passed: counts.reduce((sum, { passed }) => sum + passed, 0),
  failed: counts.reduce((sum, { failed }) => sum + failed, 0),
  skipped: counts.reduce((sum, { skipped }) => sum + skipped, 0),
});

/** Has a row for each part, also if the run was interrupted before its result. */
export function resultTable(parts: readonly string[], results: readonly PartResult[]): string {
  const rows = parts.map((name) => {
    const result = results.find(({ part }) => part === name);
    if (result === undefined) return [name, "-", "-", "-", "NOT FINISHED"];
    const { commit, seed, durationMs, counts } = result;
    return [name, commit, String(seed), `${Math.round(durationMs / 1_000)} s`, resultText(counts)];
  });
  return aligned([["part", "commit", "seed", "duration", "result"], ...rows]);
}

export function aligned(rows: readonly (readonly string[])[]): string {
  const pad = (cell: string, column: number) => cell.padEnd(Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) => row.map(pad).join("  ").trimEnd()).join("\n");
}

const resultText = ({ passed, failed, skipped }: Counts): string =>
  Object.entries({ FAILED: failed, passed, SKIPPED: skipped })
    .flatMap(([word, count]) => (count === 0 ? [] : [`${count} ${word}`]))
    .join(", ");
