/**
 * Prints one document to standard output and everything else to standard error. Exit codes are described in
 * docs/reference/cli.md.
 */
import { LabError } from "@trunkline/lab";
import { TrunklineError, messageOf, printable } from "@trunkline/model";
import type { ErrorDetails } from "@trunkline/model";
import { note } from "./note.ts";
import { writeLines } from "./wrap.ts";
import type { OutputStream } from "./wrap.ts";
import { colours } from "./colours.ts";
import type { Lines } from "./lines.ts";

export { note };

export const exitCode = { success: 0, failed: 1, usage: 2 } as const;

export function printJson(document: unknown): void {
  process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
}

export function printText(text: Lines): void {
  writeLines(process.stdout, text);
}

/** Prints text whose lines must stay as they are, such as XML, a script or a token. */
export function printDocument(text: string): void {
  writeDocumentTo(process.stdout, `${text}\n`);
}

/** Files and pipes get the exact text. A terminal gets no control characters except tabs and line breaks. */
export function writeDocumentTo(stream: OutputStream, text: string): void {
  stream.write(stream.isTTY === true ? text.replaceAll(/[^\t\n]+/g, printable) : text);
}

export function printError(error: unknown, json: boolean): void {
  const shown = presentable(error);
  if (json) printJson({ error: shown });
  else {
    const [first = "", ...items] = messageLines(shown);
    note([`${colours.red("error")}: ${first}`, items, `  ${shown.hint}`, `  ${colours.dim(`(${shown.code})`)}`]);
  }
}

/** The message of an error has several lines only if it introduces a list, whose items are indented. */
function messageLines({ code, message }: { readonly code: string; readonly message: string }): readonly string[] {
  const isList = /^[^\n]*:\n/.test(message) || code === "fabric.invalid";
  return isList ? message.split(/\n(?= {2})/) : [message];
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
