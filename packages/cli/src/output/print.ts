/**
 * Prints one document to standard output and everything else to standard error. Exit codes are described in
 * docs/reference/cli.md.
 */
import pc from "picocolors";
import { LabError } from "@trunkline/lab";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { ErrorDetails } from "@trunkline/model";
import { note } from "./note.ts";
import { writeLines } from "./wrap.ts";

export { note };

export const exitCode = { success: 0, failed: 1, usage: 2 } as const;

export function printJson(document: unknown): void {
  process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
}

export function printText(text: string): void {
  writeLines(process.stdout, text);
}

/** Prints text whose lines must stay as they are, such as XML, a script or a token. */
export function printDocument(text: string): void {
  process.stdout.write(`${text}\n`);
}

export function printError(error: unknown, json: boolean): void {
  const shown = presentable(error);
  if (json) printJson({ error: shown });
  else note(`${pc.red("error")}: ${shown.message}\n  ${shown.hint}\n  ${pc.dim(`(${shown.code})`)}`);
}

export function presentable(error: unknown): { code: string; message: string; hint: string; details: ErrorDetails } {
  if (error instanceof LabError) return { code: error.code, message: error.message, hint: error.hint, details: {} };
  return asKnownError(error).toJSON();
}

/** Reports errors of the file system as store errors, and other unexpected errors as internal defects. */
export function asKnownError(error: unknown): TrunklineError {
  if (error instanceof TrunklineError) return error;
  const { code, path } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  if (code === undefined || path === undefined || !fileRefusals.has(code))
    return new TrunklineError("internal.defect", messageOf(error), { cause: error });
  return new TrunklineError("store.failed", messageOf(error), {
    hint: `Check that ${path} exists, that this user may access it, and that there is free space.`,
    details: { path },
    cause: error,
  });
}

const fileRefusals: ReadonlySet<string> = new Set(
  "EACCES EPERM EROFS ENOENT ENOTDIR EISDIR ENOSPC EDQUOT ENAMETOOLONG ELOOP EMFILE".split(" "),
);
