import { closeSync, openSync, readSync, statSync } from "node:fs";
import { TrunklineError, decodeText, messageOf } from "@trunkline/model";
import type { ErrorCode } from "@trunkline/model";

export function readTextFile(path: string, code: ErrorCode, limitBytes: number): string {
  try {
    return decodeText(bytesOf(path, limitBytes));
  } catch (cause) {
    throw unreadable(path, code, cause);
  }
}

/** Pipes such as `<(command)` report no size, so reading stops at the limit. */
function bytesOf(path: string, limitBytes: number): Buffer {
  refuseLarge(statSync(path).size, limitBytes);
  const chunks: Buffer[] = [];
  let length = 0;
  const file = openSync(path, "r");
  try {
    for (;;) {
      const chunk = Buffer.allocUnsafe(chunkBytes);
      const count = readSync(file, chunk);
      if (count === 0) return Buffer.concat(chunks, length);
      chunks.push(chunk.subarray(0, count));
      length += count;
      refuseLarge(length, limitBytes);
    }
  } finally {
    closeSync(file);
  }
}

export function refuseLarge(bytes: number, limitBytes: number): void {
  if (bytes > limitBytes) throw new Error(`it has ${bytes} bytes, more than ${limitBytes}`);
}

export const unreadable = (path: string, code: ErrorCode, cause: unknown): TrunklineError =>
  new TrunklineError(code, `${path} could not be read: ${messageOf(cause)}`, {
    hint: cause instanceof TrunklineError ? cause.hint : "Check the path and the file's permissions.",
    details: { path },
    cause,
  });

const chunkBytes = 1024 * 1024;
