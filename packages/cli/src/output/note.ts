import { writeLines } from "./wrap.ts";

/** Prints a message to standard error. Separate from print.ts, so that completion loads no colours. */
export function note(text: string): void {
  writeLines(process.stderr, text);
}
