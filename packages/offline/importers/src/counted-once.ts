/** Removes what several files list, as in a folder of daily exports. Pure. */
import { countText, remembered } from "@trunkline/model";
import type { Notes } from "./notes.ts";
import type { Row } from "./tables/table.ts";

/** Keeps the last row of each key, because names of exports sort by date. */
export function countedOnce<Found extends Row<never>>(
  rows: readonly Found[],
  keyOf: (row: Found) => string,
  noun: string,
  notes: Notes,
): readonly Found[] {
  const last = new Map<string, Found>();
  const repeats = new Map<string, { count: number }>();
  for (const row of rows) {
    const key = keyOf(row);
    const [earlier, later] = [last.get(key)?.sheet.file, row.sheet.file];
    last.set(key, row);
    if (earlier === undefined) continue;
    const text =
      earlier === later
        ? `twice in ${later}: counted once`
        : `in both ${earlier} and ${later}: counted once, as in ${later}`;
    remembered(repeats, text, () => ({ count: 0 })).count += 1;
  }
  for (const [text, { count }] of repeats) notes.addOf(`repeated ${noun}s`, `${countText(count, noun)} listed ${text}`);
  return [...last.values()];
}
