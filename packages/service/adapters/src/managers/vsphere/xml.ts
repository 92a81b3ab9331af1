/**
 * Reads and writes the XML of vSphere's SOAP API. It uses saxen, because the devices of 5,000 VMs have tens of
 * megabytes. A list of one element looks like a single value, so the caller says which of the two it expects.
 */
import { Parser } from "saxen";

export interface Element {
  /** Without a namespace prefix, which differs between servers. */
  readonly name: string;
  /** The `xsi:type` of a value, or the `type` of a reference. */
  readonly type: string | undefined;
  readonly text: string;
  readonly children: readonly Element[];
}

/** Names an object on the server. */
export interface Reference {
  readonly type: string;
  readonly id: string;
}

interface OpenElement extends Element {
  text: string;
  readonly children: Element[];
}

/** vSphere's deepest values have about 15 levels. */
const levelsMax = 100;

/** @throws Error if the text is not a complete XML document. */
export function parseXml(xml: string): Element {
  const document: OpenElement = { name: "", type: undefined, text: "", children: [] };
  const open: OpenElement[] = [];
  let current = document;
  new Parser()
    .on("openTag", (name, attributes) => {
      if (open.push(current) > levelsMax) throw new Error(`it has more than ${levelsMax} levels`);
      const element = { name: localName(name), type: typeIn(attributes()), text: "", children: [] };
      current.children.push(element);
      current = element;
    })
    .on("text", (text, decode) => {
      if (current.children.length === 0) current.text += decode(text);
    })
    .on("cdata", (text) => {
      current.text += text;
    })
    .on("closeTag", () => {
      current = open.pop() ?? document;
    })
    .on("error", (error) => {
      throw error;
    })
    .parse(xml);
  const [root] = document.children;
  if (root === undefined || open.length > 0) throw new Error("it is incomplete");
  return root;
}

const localName = (name: string): string => name.slice(name.indexOf(":") + 1);

function typeIn(attributes: Readonly<Record<string, string>>): string | undefined {
  if (attributes["type"] !== undefined) return attributes["type"];
  for (const key in attributes) if (key.endsWith(":type")) return localName(attributes[key] ?? "");
  return undefined;
}

/** @param path names of nested elements, separated by dots. */
export function find(parent: Element | undefined, path: string): Element | undefined {
  let current = parent;
  for (const name of path.split(".")) current = current?.children.find((child) => child.name === name);
  return current;
}

/** Returns all elements with the last name of the path. */
export function findAll(parent: Element | undefined, path: string): readonly Element[] {
  const dot = path.lastIndexOf(".");
  const name = path.slice(dot + 1);
  return (dot < 0 ? parent : find(parent, path.slice(0, dot)))?.children.filter((child) => child.name === name) ?? [];
}

export const textAt = (parent: Element | undefined, path: string): string | undefined => find(parent, path)?.text;

export const textsAt = (parent: Element | undefined, path: string): readonly string[] =>
  findAll(parent, path).map(({ text }) => text);

export function numberOf(element: Element | undefined): number | undefined {
  const number = element === undefined || element.text === "" ? Number.NaN : Number(element.text);
  return Number.isFinite(number) ? number : undefined;
}

export const isTrue = (element: Element | undefined): boolean => element?.text === "true" || element?.text === "1";

export const referenceOf = (element: Element | undefined): Reference | undefined =>
  element?.type === undefined ? undefined : { type: element.type, id: element.text };

/** The keys must be in the order of the WSDL. `$type` names a subtype. */
export interface Fields {
  readonly [name: string]: Value;
}

type Value = string | number | boolean | undefined | { readonly reference: Reference } | Fields | readonly Value[];

const escaped = (text: string): string => text.replaceAll(/[<>&"\r\n]/g, (sign) => `&#${sign.charCodeAt(0)};`);

export const fieldsXml = (fields: Fields): string =>
  Object.entries(fields)
    .map(([name, value]) => (name === "$type" ? "" : valueXml(name, value)))
    .join("");

const isList = (value: Value): value is readonly Value[] => Array.isArray(value);
const isReference = (value: object): value is { readonly reference: Reference } => "reference" in value;

function valueXml(name: string, value: Value): string {
  if (value === undefined) return "";
  if (typeof value !== "object") return `<${name}>${escaped(String(value))}</${name}>`;
  if (isList(value)) return value.map((item) => valueXml(name, item)).join("");
  if (isReference(value))
    return `<${name} type="${escaped(value.reference.type)}">${escaped(value.reference.id)}</${name}>`;
  const type = value["$type"];
  return `<${name}${typeof type === "string" ? ` xsi:type="${type}"` : ""}>${fieldsXml(value)}</${name}>`;
}
