import { writeLines } from "./wrap.ts";
import type { Lines } from "./lines.ts";

/** Prints a message to standard error. Separate from print.ts, so that completion loads no colours. */
export function note(text: Lines): void {
  writeLines(process.stderr, text);
}
