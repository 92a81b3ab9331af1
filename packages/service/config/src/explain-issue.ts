import type { SchemaNode } from "@trunkline/fabric";
import type { z } from "zod";
import { nearestName } from "./nearest-name.ts";

export interface Explained {
  readonly keys: readonly (string | number)[];
  readonly isKey: boolean;
  readonly message: string;
}

export function explainIssue(issue: z.core.$ZodIssue, root: SchemaNode): readonly Explained[] {
  const keys = issue.path.map((key) => (typeof key === "symbol" ? key.toString() : key));
  const node = schemaAt(root, keys);
  if (issue.code !== "unrecognized_keys") {
    const isOwnMessage = !/^(?:Invalid|Too (?:small|big)|Unrecognized)\b/.test(issue.message);
    const message = isOwnMessage || node === undefined ? issue.message : `expected ${expectedBy(node, keys.at(-1))}`;
    return [{ keys, isKey: false, message }];
  }
  const known = node === undefined ? [] : mappingsIn(node).flatMap(({ properties }) => Object.keys(properties ?? {}));
  return issue.keys.map((key) => {
    const nearest = nearestName(key, known);
    const advice = nearest === undefined ? `valid keys: ${[...new Set(known)].join(", ")}` : `did you mean ${nearest}?`;
    return { keys: [...keys, key], isKey: true, message: `unknown key; ${advice}` };
  });
}

/** @param key key of the value. Its ending names the unit. */
export function expectedBy(node: SchemaNode, key: string | number | undefined): string {
  const choices = choicesIn(node);
  if (choices.length > 1) return [...new Set(choices.map((choice) => expectedBy(choice, key)))].join(" or ");
  if (node.enum !== undefined) return `one of ${node.enum.join(", ")}`;
  if (node.const !== undefined) return String(node.const);
  switch (node.type) {
    case "integer":
      return `a whole number${unitOf(key)}${rangeOf(node)}`;
    case "number":
      return `a number${unitOf(key)}${rangeOf(node)}`;
    case "string":
      if (/(?:File|Folder)$/.test(String(key))) return "the path of a file or folder";
      if (node.format !== undefined && node.format in formats) return formats[node.format] ?? "text";
      return node.maxLength === undefined ? "text" : `text of ${node.minLength ?? 0} to ${node.maxLength} characters`;
    case "boolean":
      return "true or false";
    case "array":
      return isNode(node.items) && node.items.type === "object" ? "a list of mappings" : "a list of texts";
    default:
      return `a mapping of ${Object.keys(node.properties ?? {}).join(", ")}`;
  }
}

const formats: Readonly<Record<string, string>> = {
  uri: "an address with its scheme, SCHEME://HOST",
  ipv4: "an IPv4 address",
  ipv6: "an IPv6 address",
  cidrv4: "an IPv4 network such as 10.0.0.0/8",
  cidrv6: "an IPv6 network such as fd00::/8",
};

const units: readonly (readonly [ending: RegExp, unit: string])[] = [
  [/Ms$/, "milliseconds"],
  [/MiB$/, "MiB"],
  [/Bps$/, "bits per second"],
  [/Bytes$/, "bytes"],
  [/Minutes$/, "minutes"],
  [/Hours$|^hours$/, "hours"],
  [/Days$/, "days"],
  [/Watts$/, "watts"],
];

function unitOf(key: string | number | undefined): string {
  const unit = units.find(([ending]) => ending.test(String(key)))?.[1];
  return unit === undefined ? "" : ` of ${unit}`;
}

function rangeOf({ minimum, maximum, exclusiveMinimum }: SchemaNode): string {
  const isBounded = maximum !== undefined && maximum < Number.MAX_SAFE_INTEGER;
  if (exclusiveMinimum !== undefined) return ` above ${exclusiveMinimum}${isBounded ? `, at most ${maximum}` : ""}`;
  if (minimum === undefined || minimum <= Number.MIN_SAFE_INTEGER) return isBounded ? ` up to ${maximum}` : "";
  return isBounded ? ` from ${minimum} to ${maximum}` : ` from ${minimum}`;
}

function schemaAt(root: SchemaNode, keys: readonly (string | number)[]): SchemaNode | undefined {
  let nodes: readonly SchemaNode[] = [root];
  for (const key of keys)
    nodes = nodes
      .flatMap(choicesIn)
      .flatMap(({ properties, items }) => [typeof key === "number" ? items : properties?.[key]])
      .filter(isNode);
  return nodes[0];
}

const choicesIn = (node: SchemaNode): readonly SchemaNode[] =>
  (node.anyOf ?? node.oneOf)?.filter(isNode).flatMap(choicesIn) ?? [node];

const mappingsIn = (node: SchemaNode): readonly SchemaNode[] => choicesIn(node).filter(({ type }) => type === "object");

const isNode = (value: unknown): value is SchemaNode => typeof value === "object" && value !== null;
