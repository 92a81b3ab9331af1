/** Colours that `terminalText` lets through. */
import { styleText } from "node:util";
import { printable } from "@trunkline/model";
import { ownEscape } from "./lines.ts";

const own =
  (colour: Parameters<typeof styleText>[0]) =>
  (text: string): string =>
    styleText(colour, printable(text)).replaceAll("\u001B[", ownEscape);

export const colours = {
  bold: own("bold"),
  cyan: own("cyan"),
  dim: own("dim"),
  green: own("green"),
  red: own("red"),
  yellow: own("yellow"),
} as const;
