/**
 * Parses a file of another tool. Reading JSON is a hundred times faster than YAML, so texts that look like JSON are
 * first read as JSON.
 */
import { messageOf, TrunklineError } from "@trunkline/model";
import { parse } from "yaml";
import { limits } from "./limits.ts";

/** @throws fabric.import if the text is empty, too long, or neither YAML nor JSON. */
export function readImportInput(written: string, file: string): unknown {
  const text = withoutFence(written);
  if (text.trim() === "") throw new TrunklineError("fabric.import", `${file} is empty`);
  if (/^\uFEFF?\s*[[{]/.test(text)) {
    refuseLong(text, file, "JSON", limits.importBytes);
    try {
      return JSON.parse(text.replace(/^\uFEFF/, "")) as unknown;
    } catch (error) {
      if (text.length > limits.importYamlCharacters) throw refused(file, `is not JSON: ${messageOf(error)}`, error);
    }
  }
  refuseLong(text, file, "YAML", limits.importYamlCharacters);
  try {
    // Topology files use `<<: *name` (YAML 1.1).
    return parse(plainSpaces(text), { merge: true }) as unknown;
  } catch (error) {
    throw refused(file, `is neither YAML nor JSON: ${messageOf(error)}`, error);
  }
}

function withoutFence(text: string): string {
  return /^\s*```/.test(text) ? text.replace(/^\s*```.*\r?\n/, "").replace(/\n?```\s*$/, "") : text;
}

function plainSpaces(text: string): string {
  return text.replaceAll("\u00A0", " ").replaceAll(/\r\n?/g, "\n");
}

function refuseLong(text: string, file: string, format: string, most: number): void {
  if (text.length <= most) return;
  const hint =
    format === "YAML" ? "Export it as JSON: the limit is higher, and JSON is read faster." : "Import it in parts.";
  throw new TrunklineError(
    "fabric.import",
    `${file} has ${text.length} characters; the maximum for ${format} is ${most}`,
    {
      hint,
    },
  );
}

const refused = (file: string, what: string, cause: unknown): TrunklineError =>
  new TrunklineError("fabric.import", `${file} ${what}`, { cause });
