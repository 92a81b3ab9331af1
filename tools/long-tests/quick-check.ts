/**
 * Chooses the work of `./test changed`. Tests are chosen by folder: through the index files of the packages, a typical
 * source file is imported by a fifth of all tests.
 */
import { posix } from "node:path";
import { isTest, isTypeScript } from "../repo-checks/repository.ts";
import type { FailedSeed } from "./parts.ts";

export interface QuickCheck {
  /** The files for lint and format. */
  readonly sources: readonly string[];
  readonly unitTests: readonly string[];
  readonly seeds: readonly FailedSeed[];
}

export interface QuickQuestion {
  /** Also the files that were deleted. */
  readonly changed: readonly string[];
  readonly existing: readonly string[];
  readonly failedSeeds: readonly FailedSeed[];
  /** For each scenario of the crash runs, parts of the paths that it tests. */
  readonly subjects: ReadonlyMap<string, readonly string[]>;
}

export function quickCheck({ changed, existing, failedSeeds, subjects }: QuickQuestion): QuickCheck {
  const folders = new Set(changed.flatMap((path) => testedFolder(path, existing) ?? []));
  const unitTests = existing.filter((path) => isUnitTest(path) && folders.has(posix.dirname(path)));
  const isAffected = ({ test, cases }: FailedSeed): boolean =>
    test === "properties"
      ? (cases?.split(",") ?? []).some((prefix) => unitTests.some((path) => path.startsWith(prefix)))
      : (subjects.get(test) ?? []).some((subject) => changed.some((path) => `/${path}`.includes(subject)));
  return {
    sources: changed.filter((path) => isTypeScript(path) && existing.includes(path)),
    unitTests,
    seeds: failedSeeds.filter(isAffected),
  };
}

const isUnitTest = (path: string): boolean => isTest(path) && !/\.(?:lab|web)\.test\.ts$/.test(path);

/** Returns the nearest folder with unit tests, from that of the file upwards. */
function testedFolder(path: string, existing: readonly string[]): string | undefined {
  const tested = new Set(existing.filter(isUnitTest).map((test) => posix.dirname(test)));
  for (let folder = posix.dirname(path); folder !== "."; folder = posix.dirname(folder))
    if (tested.has(folder)) return folder;
  return undefined;
}
