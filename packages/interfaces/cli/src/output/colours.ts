/** Colours that `terminalText` lets through. */
import pc from "picocolors";
import { printable } from "@trunkline/model";
import { ownEscape } from "./lines.ts";

const own =
  (colour: (text: string) => string) =>
  (text: string): string =>
    colour(printable(text)).replaceAll("\u001B[", ownEscape);

export const colours = {
  bold: own(pc.bold),
  cyan: own(pc.cyan),
  dim: own(pc.dim),
  green: own(pc.green),
  red: own(pc.red),
  yellow: own(pc.yellow),
} as const;
