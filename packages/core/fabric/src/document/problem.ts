/**
 * Problems of a document and their report. All problems of a stage are reported together, each with its position and a
 * hint.
 */
import { TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";

export type DocumentPath = readonly (string | number)[];

export interface Problem {
  readonly path: DocumentPath;
  readonly message: string;
  readonly hint: string;
  readonly isAboutKey?: boolean;
}

/** A hint may be a function, so that the search for similar names runs only for reported problems. */
export type ReportProblem = (path: DocumentPath, message: string, hint: string | (() => string)) => void;

export interface Ledger {
  readonly add: (problem: Problem) => void;
  readonly reportProblem: ReportProblem;
  readonly problems: readonly Problem[];
  readonly total: () => number;
}

export function openLedger(): Ledger {
  const problems: Problem[] = [];
  let total = 0;
  const isFull = (): boolean => {
    total += 1;
    return problems.length >= limits.documentProblems;
  };
  return {
    problems,
    total: () => total,
    add: (problem) => {
      if (!isFull()) problems.push(problem);
    },
    reportProblem: (path, message, hint) => {
      if (!isFull()) problems.push({ path, message, hint: typeof hint === "string" ? hint : hint() });
    },
  };
}

export type Stage = "syntax" | "shape" | "references";

const stageTexts: Readonly<Record<Stage, string>> = {
  syntax: "in its syntax",
  shape: "in the structure of its entries",
  references: "in the references between its entries",
};

export interface Place {
  readonly line: number;
  readonly column: number;
}

/** @param placeOf returns undefined if the position is unknown, as in large JSON documents. */
export function refusal(
  file: string,
  stage: Stage,
  ledger: Ledger,
  placeOf: (problem: Problem) => Place | undefined,
): TrunklineError {
  const placed = ledger.problems.map((problem) => ({ ...problem, place: placeOf(problem) }));
  const sorted = placed.toSorted(
    (one, other) =>
      (one.place?.line ?? 0) - (other.place?.line ?? 0) || (one.place?.column ?? 0) - (other.place?.column ?? 0),
  );
  const problems = sorted.map(({ place, path, message, hint }) => {
    const where = place === undefined ? file : `${file}:${place.line}:${place.column}`;
    return [where, ...(path.length === 0 ? [] : [showPath(path)])].join(" ") + `: ${message}. ${hint}`;
  });
  const rest = ledger.total() - problems.length;
  const lines = rest === 0 ? problems : [...problems, `and ${rest} more`];
  const count = ledger.total() === 1 ? "1 error" : `${ledger.total()} errors`;
  return new TrunklineError(
    "fabric.invalid",
    `${file} is not a valid fabric document: ${count} ${stageTexts[stage]}\n  ${lines.join("\n  ")}`,
    { details: { path: file, stage, problems } },
  );
}

export function showPath(path: DocumentPath): string {
  return path.map((key, index) => (typeof key === "number" ? `[${key}]` : index === 0 ? key : `.${key}`)).join("");
}
