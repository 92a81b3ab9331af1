/** Asks for confirmation at the terminal. Without a terminal, --yes is required. */
import { createInterface } from "node:readline/promises";
import { TrunklineError, printable } from "@trunkline/model";
import type { GlobalOptions } from "../context.ts";
import { note } from "../output/print.ts";

export interface ConfirmOptions extends GlobalOptions {
  readonly yes?: boolean;
}

/** @throws usage.invalid if there is no terminal or the answer is no. */
export async function confirm(options: ConfirmOptions, question: string): Promise<void> {
  if (options.yes === true) return;
  if (options.json === true || !process.stdin.isTTY)
    throw new TrunklineError("usage.invalid", "this command asks for confirmation, which needs a terminal", {
      hint: "Add --yes to confirm in advance, or --dry-run to see the effects only.",
    });
  const prompt = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = await prompt.question(`${printable(question)} [y/N] `);
    if (/^y(es)?$/i.test(answer.trim())) return;
  } finally {
    prompt.close();
  }
  note("nothing was changed");
  throw new TrunklineError("usage.invalid", "the command was not confirmed");
}
