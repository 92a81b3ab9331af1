/**
 * Converts common spellings before validation: `"8440"` to a number, `Full` to the keyword `full`, `Hosts:` to
 * `hosts:`, `101` to a name, and optional keys without a value to missing keys. Changes the YAML nodes in place, so
 * they keep their lines and columns. Ambiguous values stay unchanged and the schema refuses them.
 */
import { isAlias, isMap, isScalar, isSeq } from "yaml";
import type { Document, Scalar, YAMLMap } from "yaml";
import { z } from "zod";

export type SchemaNode = z.core.JSONSchema.BaseSchema;

/** Cache of JSON schemas. Generating a schema takes up to 100 ms, and documents may be read every few seconds. */
const writtenSchemas = new WeakMap<z.ZodType, SchemaNode>();

export function writtenSchema(schema: z.ZodType): SchemaNode {
  const known = writtenSchemas.get(schema) ?? z.toJSONSchema(schema, { io: "input" });
  writtenSchemas.set(schema, known);
  return known;
}

export function fitToSchema(document: Document, schema: SchemaNode): void {
  new Fitting(document, schema).fit(document.contents, schema);
}

class Fitting {
  readonly #document: Document;
  readonly #root: SchemaNode;
  /** Nodes that are already converted. Without this set, a document with many aliases could take unlimited time. */
  readonly #done = new Set<unknown>();

  constructor(document: Document, root: SchemaNode) {
    this.#document = document;
    this.#root = root;
  }

  fit(written: unknown, schema: SchemaNode): void {
    const node: unknown = isAlias(written) ? written.resolve(this.#document) : written;
    if (this.#done.has(node)) return;
    this.#done.add(node);
    const choices = this.#choicesOf(schema);
    if (isScalar(node)) fitScalar(node, choices);
    else if (isSeq(node)) {
      const items = choices.find(({ type }) => type === "array")?.items;
      if (isSchema(items)) for (const item of node.items) this.fit(item, items);
    } else if (isMap(node)) {
      const mapping = mappingFor(node, choices);
      if (mapping !== undefined) this.#fitMap(node, mapping);
    }
  }

  #fitMap(map: YAMLMap, { properties = {}, required = [], additionalProperties }: SchemaNode): void {
    const written = new Set(map.items.map(({ key }) => keyText(key)));
    const empty = new Set<unknown>();
    for (const pair of map.items) {
      const text = keyText(pair.key);
      const key = Object.hasOwn(properties, text) ? text : onlyMatch(text, Object.keys(properties));
      if (isScalar(pair.key) && key !== undefined && !written.has(key)) pair.key.value = key;
      const child = key === undefined ? additionalProperties : properties[key];
      if (!isSchema(child)) continue;
      const isEmpty = pair.value === null || (isScalar(pair.value) && pair.value.value === null);
      const takesNothing = this.#choicesOf(child).some(({ type }) => type === "null");
      if (key !== undefined && isEmpty && !takesNothing && !required.includes(key)) empty.add(pair);
      else this.fit(pair.value, child);
    }
    map.items = map.items.filter((pair) => !empty.has(pair));
  }

  #choicesOf(schema: SchemaNode): readonly SchemaNode[] {
    const target = this.#resolved(schema);
    const choices = target.anyOf ?? target.oneOf;
    return choices === undefined ? [target] : choices.filter(isSchema).flatMap((one) => this.#choicesOf(one));
  }

  #resolved(schema: SchemaNode): SchemaNode {
    const name = schema.$ref?.replace("#/$defs/", "");
    const target = name === undefined ? schema : this.#root.$defs?.[name];
    return isSchema(target) ? target : {};
  }
}

const isSchema = (value: unknown): value is SchemaNode => typeof value === "object" && value !== null;

const keyText = (key: unknown): string => (isScalar(key) ? String(key.value) : "");

function onlyMatch(text: string, words: readonly string[]): string | undefined {
  const wanted = text.trim().toLowerCase();
  const matches = words.filter((word) => word.toLowerCase() === wanted);
  return matches.length === 1 ? matches[0] : undefined;
}

/** Selects the mapping type by a key with a fixed value, such as `method: ipmi`. */
function mappingFor(map: YAMLMap, choices: readonly SchemaNode[]): SchemaNode | undefined {
  const mappings = choices.filter(({ type }) => type === "object");
  if (mappings.length < 2) return mappings[0];
  const valueOf = (key: string): string =>
    keyText(map.items.find((pair) => keyText(pair.key).toLowerCase() === key.toLowerCase())?.value);
  return mappings.find(({ properties = {} }) => {
    const fixed = Object.entries(properties).filter(([, child]) => isSchema(child) && typeof child.const === "string");
    return (
      fixed.length > 0 &&
      fixed.every(([key, child]) => isSchema(child) && onlyMatch(valueOf(key), [String(child.const)]) !== undefined)
    );
  });
}

function fitScalar(node: Scalar, choices: readonly SchemaNode[]): void {
  const { value } = node;
  const types = new Set<unknown>(choices.map(({ type }) => type));
  const words = choices.flatMap((choice) => choice.enum ?? (choice.const === undefined ? [] : [choice.const]));
  const isFree = choices.some(
    (choice) => choice.type === "string" && choice.enum === undefined && choice.const === undefined,
  );
  if (typeof value === "string") {
    if (words.includes(value)) return;
    const word = onlyMatch(
      value,
      words.filter((one) => typeof one === "string"),
    );
    if (word !== undefined) node.value = word;
    else if (!isFree) node.value = valueIn(value.trim(), types);
    return;
  }
  const isTaken = typeof value === "number" ? types.has("number") || types.has("integer") : types.has(typeof value);
  // Uses the original text: 007 and 1.10 are different names from 7 and 1.1.
  if (!isTaken && isFree && value !== null && node.source !== undefined) node.value = node.source;
}

/** Converts a quoted number or boolean. Also accepts the YAML 1.1 forms: underscores in numbers, and yes/no, on/off. */
function valueIn(text: string, types: ReadonlySet<unknown>): unknown {
  if ((types.has("number") || types.has("integer")) && /^[+-]?\d+(?:_\d{3})*(?:\.\d+)?$/.test(text))
    return Number(text.replaceAll("_", ""));
  if (types.has("boolean") && /^(?:true|yes|on)$/i.test(text)) return true;
  if (types.has("boolean") && /^(?:false|no|off)$/i.test(text)) return false;
  return text;
}
