/**
 * Parses the text of a document and maps paths in the data to lines and columns. YAML takes seconds per megabyte. Long
 * texts that begin with a brace are therefore first read with JSON.parse, which is a hundred times faster but gives no
 * lines and keeps only the last of duplicate keys. If JSON.parse fails, the text is read as YAML, unless it exceeds the
 * limit for YAML.
 */
import { LineCounter, isAlias, isMap, isNode, isSeq, parseDocument, visit } from "yaml";
import type { Document, YAMLError } from "yaml";
import { messageOf } from "@trunkline/model";
import { limits } from "../limits.ts";
import { fitToSchema } from "./fit-to-schema.ts";
import type { SchemaNode } from "./fit-to-schema.ts";
import { openLedger, refusal } from "./problem.ts";
import type { DocumentPath, Place, Problem } from "./problem.ts";

export interface Source {
  readonly data: unknown;
  readonly placeOf: (problem: Problem) => Place | undefined;
}

/** @throws fabric.invalid if the text is neither YAML nor JSON, or too long. */
export function readSource(text: string, file: string, schema: SchemaNode): Source {
  const mayBeJson = text.length >= limits.documentLocatedCharacters && /^\uFEFF?\s*\{/.test(text);
  const longest = mayBeJson ? limits.documentJsonCharacters : limits.documentYamlCharacters;
  if (text.length > longest) {
    const message = `the document has ${text.length} characters; the maximum for ${mayBeJson ? "JSON" : "YAML"} is ${longest}`;
    const hint = mayBeJson
      ? "Describe the fabric in parts."
      : "Write it as JSON: the limit is higher, and JSON is read faster.";
    throw broken(file, message, hint, undefined);
  }
  return (mayBeJson ? readJson(text, file) : undefined) ?? readYaml(text, file, schema);
}

function readJson(text: string, file: string): Source | undefined {
  try {
    return { data: JSON.parse(text.replace(/^\uFEFF/, "")), placeOf: () => undefined };
  } catch (error) {
    if (text.length <= limits.documentYamlCharacters) return undefined;
    const offset = /\bposition (\d+)/.exec(messageOf(error))?.[1];
    const place = offset === undefined ? undefined : placeIn(text, Number(offset));
    const message = messageOf(error).replace(/ in JSON at position.*/, "");
    throw broken(file, message, "It is too long for YAML, so it must be JSON.", place);
  }
}

function placeIn(text: string, offset: number): Place {
  const before = text.slice(0, offset);
  return { line: before.split("\n").length, column: before.length - before.lastIndexOf("\n") };
}

function readYaml(text: string, file: string, schema: SchemaNode): Source {
  const lines = new LineCounter();
  const document = parsedYaml(text, file, lines);
  const placeAt = (offset: number): Place => {
    const { line, col } = lines.linePos(offset);
    return { line, column: col };
  };
  const faults = [...document.errors, ...document.warnings];
  if (faults.length > 0) {
    const ledger = openLedger();
    for (const fault of faults) ledger.add({ path: [], ...explained(fault) });
    throw refusal(file, "syntax", ledger, (problem) => placeAt(faults[ledger.problems.indexOf(problem)]?.pos[0] ?? 0));
  }
  fitToSchema(document, schema);
  return {
    data: plainValueOf(document, file, placeAt),
    placeOf: ({ path, isAboutKey }) => placeAt(offsetOf(document, path, isAboutKey === true)),
  };
}

/** Parses YAML. The parser is recursive, so deeply nested brackets can exhaust the stack. */
function parsedYaml(text: string, file: string, lines: LineCounter): Document {
  try {
    return parseDocument(text, { lineCounter: lines, prettyErrors: false });
  } catch (error) {
    throw broken(file, `it cannot be read: ${messageOf(error)}`, "It may have too many nested levels.", undefined);
  }
}

/** Limits the uses of an anchor, because a malicious document could exhaust memory with them. */
const aliasesMax = 100;

function plainValueOf(document: Document, file: string, placeAt: (offset: number) => Place): unknown {
  try {
    return document.toJS({ maxAliasCount: aliasesMax });
  } catch {
    let offset = 0;
    visit(document, {
      Alias: (_, alias) => {
        offset = alias.range?.[0] ?? 0;
        return visit.BREAK;
      },
    });
    throw broken(
      file,
      `a YAML alias has no anchor, or an anchor is used ${aliasesMax} times or more`,
      "Write the value itself. The section defaults can avoid repetition.",
      placeAt(offset),
    );
  }
}

function broken(file: string, message: string, hint: string, place: Place | undefined): Error {
  const ledger = openLedger();
  ledger.add({ path: [], message, hint });
  return refusal(file, "syntax", ledger, () => place);
}

function explained({ code, message }: YAMLError): Pick<Problem, "message" | "hint"> {
  switch (code) {
    case "TAB_AS_INDENT":
      return { message: "the line is indented with a tab", hint: "Indent with spaces." };
    case "DUPLICATE_KEY":
      return { message: "the key is defined twice", hint: "Write each key once. A section is a single list." };
    case "MULTIPLE_DOCS":
      return {
        message: "a second YAML document begins here",
        hint: "A file can contain only one document: remove the line ---.",
      };
    case "TAG_RESOLVE_FAILED":
      return { message: "the text begins with a character that marks a YAML tag", hint: "Put it in quotes." };
    default:
      return {
        message: (message.split("\n")[0] ?? code).replace(/\.$/, ""),
        hint: "Fix the YAML of this line or of the one above it.",
      };
  }
}

function offsetOf(document: Document, path: DocumentPath, isAboutKey: boolean): number {
  let node: unknown = document.contents;
  let offset = isNode(node) ? (node.range?.[0] ?? 0) : 0;
  for (const [index, key] of path.entries()) {
    const pair = isMap(node) ? node.items.find(({ key: written }) => String(written) === String(key)) : undefined;
    const inner = isSeq(node) ? node.items[Number(key)] : pair?.value;
    const reported = isAboutKey && index === path.length - 1 ? pair?.key : (inner ?? pair?.key);
    if (!isNode(reported) || isAlias(reported)) return offset;
    offset = reported.range?.[0] ?? offset;
    node = inner;
  }
  return offset;
}
