/**
 * Text for a terminal. Only lists make line breaks, and only `colours.ts` makes colours. Control characters in strings
 * are shown as text, because names and messages come from guests, hosts, switches and imported files.
 */
import { printable } from "@trunkline/model";

/** A string is always one line. */
export type Lines = string | readonly Lines[];

/**
 * Stands for the start of our own colour sequences until they are written. Random, so that foreign text cannot contain
 * it. It continues a sequence of ECMA-48, so that it has no width.
 */
export const ownEscape = `\u001B[${Array.from({ length: 4 }, () => Math.floor(Math.random() * 10_000)).join(";")};`;

export const linesOf = (lines: Lines): readonly string[] =>
  typeof lines === "string" ? [lines] : lines.flatMap(linesOf);

/** Separates the blocks by empty lines. Leaves out blocks without lines. */
export const paragraphs = (blocks: readonly Lines[]): Lines =>
  blocks.filter((block) => linesOf(block).length > 0).map((block, at) => (at === 0 ? block : ["", block]));

export const terminalText = (lines: Lines): string =>
  linesOf(lines)
    .map((line) => line.split(ownEscape).map(printable).join("\u001B["))
    .join("\n");
