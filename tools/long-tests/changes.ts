/**
 * Chooses the parts that changed files can affect. Most parts run the whole program, so their imports alone would miss
 * changes. A file therefore affects every part, unless it is test code, a text, or the subject of some parts.
 */
import { posix } from "node:path";
import { importsOf } from "../repo-checks/imports.ts";
import { isTest, isTestCode } from "../repo-checks/repository.ts";
import type { SourceFile } from "../repo-checks/repository.ts";
import { isSimulation } from "./parts.ts";
import type { Part, Step } from "./parts.ts";

const crashRunsEntry = "testing/crash-runs/src/index.ts";

export const isManifest = (path: string): boolean => path.endsWith("/package.json");

/** @param sources the TypeScript files and manifests of the repository. */
export function affectedParts(
  parts: readonly Part[],
  changed: readonly string[],
  sources: readonly SourceFile[],
): readonly Part[] {
  const graph = importGraph(sources);
  const imported = new Set([...graph.values()].flat());
  const isSubjectOf = ({ subjects }: Part, path: string) => subjects.some((subject) => `/${path}`.includes(subject));
  return parts.filter((part) => {
    const reached = new Set(part.steps.flatMap((step) => filesOf(step, sources)));
    for (const path of reached) for (const next of graph.get(path) ?? []) reached.add(next);
    const runsProgram = part.steps.some((step) => !isSimulation(step) && step.kind !== "properties");
    return changed.some((path) => {
      if (reached.has(path)) return true;
      if (isTest(path) || (isTestCode(path) && imported.has(path))) return false;
      if (isSubjectOf(part, path)) return true;
      if (path.endsWith(".md") || (!runsProgram && imported.has(path))) return false;
      return part.subjects.includes("*") || !parts.some((other) => isSubjectOf(other, path));
    });
  });
}

/** Returns the files at which a step begins. */
export function filesOf(step: Step, sources: readonly SourceFile[]): readonly string[] {
  const { kind, value } = step;
  if (isSimulation(step)) return [crashRunsEntry];
  if (kind === "bench") return [`testing/bench/src/${value}/index.ts`];
  if (kind === "properties" && value === "")
    return sources.flatMap(({ path, text }) => (isTest(path) && / from "fast-check";$/m.test(text) ? [path] : []));
  return isTest(value) ? [value] : [];
}

/** Maps each file to the files that it imports, or names in `new URL`. */
function importGraph(sources: readonly SourceFile[]): ReadonlyMap<string, readonly string[]> {
  const entries = new Map(sources.filter(({ path }) => isManifest(path)).flatMap(entriesOf));
  return new Map(
    sources.map(({ path, text }) => {
      const beside = (name: string): string => posix.join(posix.dirname(path), name);
      const modules = importsOf(text).flatMap(({ specifier }) =>
        specifier.startsWith(".") ? beside(specifier) : (entries.get(specifier) ?? []),
      );
      return [path, [...modules, ...(text.match(/(?<=new URL\(\s*")[^"]+/g) ?? []).map(beside)]];
    }),
  );
}

/** Returns the specifiers that a package exports, each with its source file. */
function entriesOf({ path, text }: SourceFile): readonly (readonly [string, string])[] {
  const { name, exports = {} } = JSON.parse(text) as { name: string; exports?: Record<string, { source?: string }> };
  return Object.entries(exports).map(([entry, { source = "" }]) => [
    posix.join(name, entry),
    posix.join(path, "..", source),
  ]);
}
