/**
 * Finds incompatible changes between an older and the current version of an interface. Both are JSON schemas or OpenAPI
 * documents. Additions are allowed. Compares names, types, listed values and required fields, but not ranges and
 * patterns.
 */

export type Schema = {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: boolean | Schema;
  readonly items?: Schema;
};

type Content = { readonly content?: Readonly<Record<string, { readonly schema?: Schema }>> };

type Operation = {
  readonly parameters?: readonly {
    readonly in: string;
    readonly name: string;
    readonly required?: boolean;
    readonly schema?: Schema;
  }[];
  readonly requestBody?: Content & { readonly required?: boolean };
  readonly responses?: Readonly<Record<string, Content>>;
};

export type ApiDocument = {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
};

/** `sent` values are read by Trunkline, `received` values by the older client. */
type Direction = "sent" | "received";

export function apiLossesOf(before: ApiDocument, now: ApiDocument): readonly string[] {
  const sent = new Comparison(before, now, "sent");
  const received = new Comparison(before, now, "received");
  const operations = Object.entries(before.paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, operation]) => {
      const name = `${method.toUpperCase()} ${path}`;
      const today = now.paths[path]?.[method];
      return today === undefined
        ? [`${name} is gone`]
        : [...requestLosses(name, operation, today, sent), ...answerLosses(name, operation, today, received)];
    }),
  );
  return [...new Set([...operations, ...received.lossesOf("Problem", problemOf(before), problemOf(now))])];
}

export function fileLossesOf(before: Schema, now: Schema): readonly string[] {
  return [...new Set(new Comparison(before, now, "sent").lossesOf("", before, now))];
}

const problemOf = (document: ApiDocument): Schema => document.components.schemas["Problem"] ?? {};

function requestLosses(name: string, before: Operation, now: Operation, sent: Comparison): readonly string[] {
  const parametersOf = ({ parameters = [] }: Operation) =>
    new Map(parameters.map((one) => [`${name} ${one.in} ${one.name}`, one]));
  const known = parametersOf(before);
  const today = parametersOf(now);
  const isBodyNew = now.requestBody?.required === true && before.requestBody?.required !== true;
  return [
    ...[...known].flatMap(([key, { schema = {} }]) =>
      sent.lossesOf(key, asText(schema), asText(today.get(key)?.schema)),
    ),
    ...[...today]
      .filter(([key, one]) => one.required === true && known.get(key)?.required !== true)
      .map(([key]) => `${key} is required now`),
    ...(isBodyNew ? [`${name} needs a body now`] : []),
    ...contentLosses(`${name} body`, before.requestBody, now.requestBody, sent),
  ];
}

/** Parameters are sent as text, whatever their schema says. */
const asText = <S extends Schema | undefined>(schema: S): S =>
  schema !== undefined && ["integer", "number", "boolean"].includes(String(schema.type))
    ? { ...schema, type: "string" }
    : schema;

function answerLosses(name: string, before: Operation, now: Operation, received: Comparison): readonly string[] {
  return Object.entries(before.responses ?? {}).flatMap(([status, answer]) =>
    contentLosses(`${name} ${status}`, answer, now.responses?.[status], received),
  );
}

function contentLosses(
  name: string,
  before: Content = {},
  now: Content = {},
  comparison: Comparison,
): readonly string[] {
  return Object.entries(before.content ?? {}).flatMap(([type, { schema = {} }]) => {
    const today = now.content?.[type];
    return today === undefined
      ? [`${name} is no longer ${type}`]
      : comparison.lossesOf(name, schema, today.schema ?? {});
  });
}

class Comparison {
  readonly #before: unknown;
  readonly #now: unknown;
  readonly #direction: Direction;
  /**
   * Results by pair of schemas. A pair that is still being compared has an empty result, because schemas can be
   * recursive.
   */
  readonly #known = new Map<Schema, Map<Schema, readonly string[]>>();

  constructor(before: unknown, now: unknown, direction: Direction) {
    this.#before = before;
    this.#now = now;
    this.#direction = direction;
  }

  /** Messages use the name of the schema in the document, if it has one. */
  lossesOf(name: string, before: Schema, now: Schema | undefined): readonly string[] {
    if (now === undefined) return [`${name} is gone`];
    const known = this.#known.get(before) ?? new Map<Schema, readonly string[]>();
    this.#known.set(before, known);
    const earlier = known.get(now);
    if (earlier !== undefined) return earlier;
    known.set(now, []);
    const losses = this.#unionLosses(before.$ref?.split("/").at(-1) ?? name, before, now);
    known.set(now, losses);
    return losses;
  }

  #unionLosses(name: string, before: Schema, now: Schema): readonly string[] {
    const earlier = alternativesOf(before, this.#before);
    const today = alternativesOf(now, this.#now);
    const losses = earlier.flatMap((one) => this.#fewestLosses(name, one, today));
    const isNullNew = this.#direction === "received" && hasNull(today) && !hasNull(earlier) && earlier.every(hasType);
    return isNullNew ? [...losses, `${name} may be null now`] : losses;
  }

  #fewestLosses(name: string, before: Schema, today: readonly Schema[]): readonly string[] {
    const found = today
      .filter((now) => isSameType(before, now, this.#direction))
      .map((now) => [
        ...valueLosses(name, before, now, this.#direction),
        ...this.#fieldLosses(name, before, now),
        ...(before.items === undefined ? [] : this.lossesOf(`${name}[]`, before.items, now.items ?? {})),
      ])
      .toSorted((one, other) => one.length - other.length);
    return found[0] ?? [`${name} is no longer ${String(before.type)}`];
  }

  #fieldLosses(name: string, before: Schema, now: Schema): readonly string[] {
    const field = (key: string): string => (name === "" ? key : `${name}.${key}`);
    const [earlier, today] = [new Set(before.required), new Set(now.required)];
    const presence =
      this.#direction === "sent"
        ? [...today].filter((key) => !earlier.has(key)).map((key) => `${field(key)} is required now`)
        : [...earlier]
            .filter((key) => !today.has(key) && now.properties?.[key] !== undefined)
            .map((key) => `${field(key)} may be missing now`);
    const others = otherFieldsOf(before);
    return [
      ...Object.entries(before.properties ?? {}).flatMap(([key, schema]) =>
        this.lossesOf(field(key), schema, now.properties?.[key]),
      ),
      ...presence,
      ...(others === undefined ? [] : this.lossesOf(field("*"), others, otherFieldsOf(now))),
    ];
  }
}

const otherFieldsOf = (schema: Schema): Schema | undefined =>
  typeof schema.additionalProperties === "object" ? schema.additionalProperties : undefined;

const hasType = (schema: Schema): boolean => schema.type !== undefined;
const hasNull = (schemas: readonly Schema[]): boolean => schemas.some(({ type }) => type === "null");

/** Resolves references, unions and lists of types. Each result has one type, or none if any type is allowed. */
function alternativesOf(schema: Schema, document: unknown): readonly Schema[] {
  if (schema.$ref !== undefined) return alternativesOf(referred(schema.$ref, document), document);
  const union = schema.anyOf ?? schema.oneOf;
  if (union !== undefined) return union.flatMap((one) => alternativesOf(one, document));
  return typeof schema.type === "object" ? schema.type.map((type) => ({ ...schema, type })) : [schema];
}

function referred(pointer: string, document: unknown): Schema {
  let value = document;
  for (const key of pointer.split("/").slice(1)) value = (value as Record<string, unknown> | undefined)?.[key];
  if (value === undefined) throw new Error(`the reference ${pointer} has no target`);
  return value as Schema;
}

function isSameType(before: Schema, now: Schema, direction: Direction): boolean {
  const [narrow, wide] = direction === "sent" ? [before.type, now.type] : [now.type, before.type];
  return narrow === wide || wide === undefined || (narrow === "integer" && wide === "number");
}

function valueLosses(name: string, before: Schema, now: Schema, direction: Direction): readonly string[] {
  const values = valuesOf(now);
  const earlier = valuesOf(before);
  if (values === undefined) return [];
  if (earlier === undefined) return direction === "sent" ? [`${name} takes listed values only now`] : [];
  return earlier
    .filter((value) => !values.includes(value))
    .map((value) => `${name} is no longer ${JSON.stringify(value)}`);
}

const valuesOf = (schema: Schema): readonly unknown[] | undefined =>
  schema.enum ?? (schema.const === undefined ? undefined : [schema.const]);
