/** Reads the password from standard input, because other users can see command lines. */
import { createInterface } from "node:readline/promises";
import { TrunklineError } from "@trunkline/model";
import { note } from "../output/print.ts";

export async function readPassword(example: string): Promise<string> {
  if (process.stdin.isTTY) note("password (visible while you type; to hide it, pipe it into the command):");
  const lines = createInterface({ input: process.stdin });
  try {
    for await (const line of lines) return line;
  } finally {
    lines.close();
  }
  throw new TrunklineError("usage.invalid", "standard input contains no password", { hint: `For example: ${example}` });
}
