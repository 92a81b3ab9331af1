import { posix } from "node:path";
import { importsOf } from "./imports.ts";
import type { SourceFile } from "./repository.ts";

/**
 * Returns one cycle of files that import each other, types included, or an empty list. Dynamic imports do not count,
 * because they run after both files were loaded.
 */
export function circularImport(files: readonly SourceFile[]): readonly string[] {
  const targets = new Map(
    files.map(({ path, text }) => [
      path,
      importsOf(text)
        .filter(({ specifier }) => specifier.startsWith(".") && !text.includes(`import("${specifier}")`))
        .map(({ specifier }) => posix.join(posix.dirname(path), specifier)),
    ]),
  );
  const done = new Set<string>();
  const visit = (file: string, importers: readonly string[]): readonly string[] => {
    const start = importers.indexOf(file);
    if (start >= 0) return [...importers.slice(start), file];
    if (done.has(file)) return [];
    for (const target of targets.get(file) ?? []) {
      const cycle = visit(target, [...importers, file]);
      if (cycle.length > 0) return cycle;
    }
    done.add(file);
    return [];
  };
  for (const { path } of files) {
    const cycle = visit(path, []);
    if (cycle.length > 0) return cycle;
  }
  return [];
}
