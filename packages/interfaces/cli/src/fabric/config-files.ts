/** Reads the files and folders of an import of switch configurations. */
import { isUtf8 } from "node:buffer";
import { readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import type { SavedFile } from "@trunkline/importers";
import { messageOf, TrunklineError, unicodeEncodingOf } from "@trunkline/model";

export interface SavedFiles {
  readonly files: readonly SavedFile[];
  readonly skipped: readonly { readonly name: string; readonly why: string }[];
}

const mebibyte = 1024 * 1024;
/** Maximum size of one file. The configuration of a large chassis has about 1 MiB. */
const fileBytesMax = 16 * mebibyte;
const totalBytesMax = 128 * mebibyte;
const entriesMax = 20_000;

/**
 * Searches folders with their subfolders, except hidden ones such as `.git`, and `CVS` of RANCID.
 * @throws fabric.missing if a path does not exist, fabric.import if the files exceed the limits.
 */
export function readSavedFiles(paths: readonly string[]): SavedFiles {
  const skipped: { name: string; why: string }[] = [];
  const found: string[] = [];
  const visited = new Set<string>();
  const queue = [...paths];
  let totalBytes = 0;
  for (const [at, name] of queue.entries()) {
    if (queue.length > entriesMax) throw tooLarge(`more than ${entriesMax} files`);
    try {
      const [real, stats] = [realpathSync(name), statSync(name)];
      if (visited.has(real)) continue;
      visited.add(real);
      if (stats.isDirectory()) {
        for (const entry of readdirSync(name).toSorted())
          if (!/^(?:\.|~\$|CVS$)/.test(entry)) queue.push(join(name, entry));
      } else if (!stats.isFile()) skipped.push({ name, why: "it is not a regular file" });
      else if (stats.size > fileBytesMax)
        skipped.push({ name, why: `it is larger than ${fileBytesMax / mebibyte} MiB` });
      else {
        found.push(name);
        totalBytes += stats.size;
      }
    } catch (cause) {
      if (at < paths.length)
        throw new TrunklineError("fabric.missing", `${name} could not be read: ${messageOf(cause)}`, {
          hint: "Check the path and its permissions.",
          cause,
        });
      skipped.push({ name, why: messageOf(cause) });
    }
  }
  if (totalBytes > totalBytesMax) throw tooLarge(`more than ${totalBytesMax / mebibyte} MiB`);
  const files = found.flatMap((name) => {
    try {
      return [{ name, text: textOf(readFileSync(name)) }];
    } catch (cause) {
      skipped.push({ name, why: messageOf(cause) });
      return [];
    }
  });
  return { files, skipped };
}

const tooLarge = (amount: string): TrunklineError =>
  new TrunklineError("fabric.import", `the input has ${amount}`, {
    hint: "Name only the folder with the current configurations, or import the network in parts.",
  });

/**
 * Keeps single carriage returns, with which pagers erase their prompt. Switches pass on the bytes of descriptions and
 * banners in any encoding, so text that is not Unicode is read as Latin-1.
 */
function textOf(bytes: Buffer): string {
  // Telnet may begin a recording with a carriage return and a NUL.
  const encoding = bytes[0] === 0x0d && bytes[3] !== 0 ? "utf-8" : unicodeEncodingOf(bytes);
  if (encoding !== "utf-8") return new TextDecoder(encoding).decode(bytes);
  const text = isUtf8(bytes) ? bytes.toString("utf8") : bytes.toString("latin1");
  // Telnet sends a NUL after a carriage return.
  if (text.slice(0, 1024).replaceAll("\r\0", "").includes("\0")) throw new Error("it is not a text file");
  return text;
}
