/** Decides how each file separates thousands, so that `3,000` has one meaning. Pure. */
import type { Sheet } from "./sheet.ts";
import { rowsIn } from "./table.ts";
import type { TableKind } from "./table.ts";

/** A file whose own numbers prove nothing follows the other files, if they agree. */
export function withThousands(sheets: readonly Sheet[], kinds: readonly TableKind[]): readonly Sheet[] {
  const files = Map.groupBy(sheets, ({ file }) => file);
  const proven = new Map([...files].map(([file, own]) => [file, separatorsIn(own, kinds)]));
  const all = [...new Set([...proven.values()].flat())];
  return sheets.map((sheet) => {
    const own = proven.get(sheet.file) ?? [];
    const [thousands, other] = own.length > 0 ? own : all;
    return thousands === undefined || other !== undefined ? sheet : { ...sheet, thousands };
  });
}

function separatorsIn(sheets: readonly Sheet[], kinds: readonly TableKind[]): readonly Sheet["thousands"][] {
  const found = new Set<Sheet["thousands"]>();
  for (const { numbers, ...kind } of kinds)
    if (numbers !== undefined)
      for (const row of rowsIn(sheets, kind)) for (const name of numbers) found.add(row.thousands(name));
  found.delete(undefined);
  return [...found];
}
