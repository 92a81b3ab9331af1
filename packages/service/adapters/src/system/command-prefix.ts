import { basename } from "node:path";
import { shellWord } from "@trunkline/model";

export const isOverSsh = (prefix: readonly string[]): boolean => prefix.some((word) => basename(word) === "ssh");

/** ssh joins all words and passes them to a remote shell, so each word must be quoted. */
export function wordsBehind(prefix: readonly string[], command: readonly string[]): readonly string[] {
  return [...prefix, ...(isOverSsh(prefix) ? command.map(shellWord) : command)];
}
