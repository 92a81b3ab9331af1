/** Returns only the first difference from the expected log, because later differences are usually consequences. */

export function firstDifference(log: readonly string[], expected: string | undefined): string | null {
  if (expected === undefined) return null;
  const lines = expected.split("\n").slice(0, -1);
  const at = Array.from({ length: Math.max(log.length, lines.length) }, (_, line) => line).find(
    (line) => log[line] !== lines[line],
  );
  if (at === undefined) return null;
  return `line ${at + 1} differs from expected.log:\n  expected  ${lines[at] ?? "the end"}\n  actual    ${log[at] ?? "the end"}`;
}
