/**
 * Immutable XML trees with functions to query and change them.
 *
 * Text is decoded: `&lt;` in the document is `<` in the tree. White space between elements is not part of the tree.
 * Edits return a new tree that shares unchanged parts. Names include their prefix (`qemu:commandline`).
 */
import { requireCharacters } from "./entities.ts";
import { XmlError } from "./xml-error.ts";

export type XmlNode = XmlElement | XmlText | XmlComment;

export interface XmlElement {
  readonly kind: "element";
  readonly name: string;
  readonly attributes: ReadonlyMap<string, string>;
  readonly children: readonly XmlNode[];
}

export interface XmlText {
  readonly kind: "text";
  readonly text: string;
}

export interface XmlComment {
  readonly kind: "comment";
  readonly text: string;
}

/** A subset of XML 1.0 names that covers all names of libvirt. */
const nameShape = /^[A-Za-z_][\w.-]*(?::[A-Za-z_][\w.-]*)?$/u;

export function element(
  name: string,
  attributes: Readonly<Record<string, string | number>> = {},
  children: readonly (XmlNode | string)[] = [],
): XmlElement {
  requireName(name);
  return {
    kind: "element",
    name,
    attributes: new Map(
      Object.entries(attributes).map(([key, value]) => [requireName(key), requireText(String(value))]),
    ),
    children: children.map((child) => (typeof child === "string" ? { kind: "text", text: requireText(child) } : child)),
  };
}

export function elementsOf(parent: XmlElement | undefined): readonly XmlElement[] {
  return parent?.children.filter((child) => child.kind === "element") ?? [];
}

/** Returns the first descendant with this path, for example find(domain, "os", "type"). */
export function find(parent: XmlElement | undefined, ...path: readonly string[]): XmlElement | undefined {
  let current = parent;
  for (const name of path) current = elementsOf(current).find((child) => child.name === name);
  return current;
}

export function findAll(parent: XmlElement | undefined, ...path: readonly string[]): readonly XmlElement[] {
  let current: readonly XmlElement[] = parent === undefined ? [] : [parent];
  for (const name of path) current = current.flatMap(elementsOf).filter((child) => child.name === name);
  return current;
}

export function attribute(of: XmlElement | undefined, name: string): string | undefined {
  return of?.attributes.get(name);
}

/** Returns the element's text without surrounding white space, or undefined if it is empty. */
export function textOf(of: XmlElement | undefined): string | undefined {
  if (of === undefined) return undefined;
  const text = of.children
    .map((child) => (child.kind === "text" ? child.text : ""))
    .join("")
    .trim();
  return text === "" ? undefined : text;
}

export function withAttribute(of: XmlElement, name: string, value: string | number | undefined): XmlElement {
  const attributes = new Map(of.attributes);
  if (value === undefined) attributes.delete(name);
  else attributes.set(requireName(name), requireText(String(value)));
  return { ...of, attributes };
}

export function withText(of: XmlElement, text: string): XmlElement {
  return { ...of, children: text === "" ? [] : [{ kind: "text", text: requireText(text) }] };
}

/** Replaces child elements with the result of `change`, and removes those with the result undefined. */
export function mapElements(of: XmlElement, change: (child: XmlElement) => XmlElement | undefined): XmlElement {
  return {
    ...of,
    children: of.children.flatMap((child): readonly XmlNode[] => {
      if (child.kind !== "element") return [child];
      const changed = change(child);
      return changed === undefined ? [] : [changed];
    }),
  };
}

/** Replaces the first child with the same name, or adds the child at the end. */
export function set(of: XmlElement, child: XmlElement): XmlElement {
  const old = find(of, child.name);
  if (old === undefined) return { ...of, children: [...of.children, child] };
  return mapElements(of, (candidate) => (candidate === old ? child : candidate));
}

function requireName(name: string): string {
  if (nameShape.test(name)) return name;
  throw new XmlError(`${JSON.stringify(name)} is not a valid name for an element or attribute.`);
}

function requireText(text: string): string {
  requireCharacters(text);
  return text;
}
