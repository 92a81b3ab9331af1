/**
 * Converts between XML text and trees with fast-xml-parser (`preserveOrder`).
 *
 * Invariants:
 * - parseXml(buildXml(tree)) returns an equal tree.
 * - Any text results in a tree or an XmlError, with time and memory limited by limits.ts.
 * - Documents with a document type are rejected, so there are no entities and external files.
 */
import { XMLBuilder, XMLParser, XMLValidator } from "fast-xml-parser";
import { decode, encodeAttribute, encodeText, requireCharacters } from "./entities.ts";
import { MAX_XML_CHARACTERS, MAX_XML_DEPTH, MAX_XML_NODES } from "./limits.ts";
import type { XmlElement, XmlNode } from "./tree.ts";
import { XmlError } from "./xml-error.ts";

const textKey = "#text";
const commentKey = "#comment";
const cdataKey = "#cdata";
const attributesKey = ":@";
const attributePrefix = "@_";

/** The checks of one migration read the same definition many times. Trees never change, so callers can share them. */
const recentTrees = new Map<string, XmlElement>();
const recent = { documents: 32, characters: 32_768 } as const;

export function parseXml(text: string): XmlElement {
  const tree = recentTrees.get(text) ?? treeOf(text);
  recentTrees.delete(text);
  if (text.length <= recent.characters) recentTrees.set(text, tree);
  for (const oldest of recentTrees.keys()) {
    if (recentTrees.size <= recent.documents) break;
    recentTrees.delete(oldest);
  }
  return tree;
}

function treeOf(text: string): XmlElement {
  if (text.length > MAX_XML_CHARACTERS) {
    throw new XmlError(`The document has ${text.length} characters; the maximum is ${MAX_XML_CHARACTERS}.`);
  }
  requireCharacters(text);
  if (/<!(?:DOCTYPE|ENTITY)/iu.test(text)) {
    throw new XmlError("The document contains a document type or entity declaration, which is not supported.", {
      hint: "Remove the <!DOCTYPE …> declaration. libvirt does not need it.",
    });
  }
  // The parser silently ignores text after the root element. Such a document is incomplete or damaged.
  if (!text.trimEnd().endsWith(">"))
    throw new XmlError("The document is incomplete: it does not end with the closing tag of its root element.");
  const roots = nodesOf(readOrdered(text), { nodes: 0 }).filter((node) => node.kind !== "comment");
  const [root] = roots;
  if (root?.kind !== "element" || roots.length > 1) {
    throw new XmlError("The document must consist of exactly one root element.");
  }
  return root;
}

/** Returns the document as text. Writes one element per line if this adds no text content. */
export function buildXml(root: XmlElement): string {
  const builder = new XMLBuilder({
    preserveOrder: true,
    ignoreAttributes: false,
    attributeNamePrefix: attributePrefix,
    textNodeName: textKey,
    commentPropName: commentKey,
    processEntities: false,
    suppressEmptyNode: true,
    suppressBooleanAttributes: false,
    format: false,
    maxNestedTags: MAX_XML_DEPTH + 2,
  });
  return `${builder.build([orderedElement(root, 0)])}\n`;
}

function readOrdered(text: string): unknown {
  const verdict = attempt(() => XMLValidator.validate(text));
  if (verdict !== true) throw new XmlError(`The document is not XML: ${verdict.err.msg} (line ${verdict.err.line})`);
  const parser = new XMLParser({
    preserveOrder: true,
    ignoreAttributes: false,
    attributeNamePrefix: attributePrefix,
    textNodeName: textKey,
    commentPropName: commentKey,
    cdataPropName: cdataKey,
    parseTagValue: false,
    parseAttributeValue: false,
    trimValues: false,
    processEntities: false,
    ignoreDeclaration: true,
    ignorePiTags: true,
    jPath: false,
    maxNestedTags: MAX_XML_DEPTH,
  });
  return attempt((): unknown => parser.parse(text));
}

function attempt<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new XmlError(`The document is not XML: ${error instanceof Error ? error.message : String(error)}`, {
      cause: error,
    });
  }
}

/** In fast-xml-parser's ordered form, each node is an object with its name as key, and `:@` for its attributes. */
function nodesOf(ordered: unknown, count: { nodes: number }): readonly XmlNode[] {
  const nodes = asArray(ordered).flatMap((node) => nodeOf(node, count));
  const hasElements = nodes.some((node) => node.kind === "element");
  return mergeTexts(nodes).filter((node) => node.kind !== "text" || !hasElements || node.text.trim() !== "");
}

function nodeOf(node: unknown, count: { nodes: number }): readonly XmlNode[] {
  count.nodes += 1;
  if (count.nodes > MAX_XML_NODES) throw new XmlError(`The document has more than ${MAX_XML_NODES} nodes.`);
  const members = Object.entries(asRecord(node));
  const [name, content] = members.find(([key]) => key !== attributesKey) ?? ["", undefined];
  switch (name) {
    case "":
      return [];
    case textKey:
      return [{ kind: "text", text: decode(asString(content)) }];
    case cdataKey:
      return [{ kind: "text", text: rawTextOf(content) }];
    case commentKey:
      return [{ kind: "comment", text: rawTextOf(content) }];
    default:
      return [{ kind: "element", name, attributes: attributesOf(members), children: nodesOf(content, count) }];
  }
}

function attributesOf(members: readonly (readonly [string, unknown])[]): ReadonlyMap<string, string> {
  const attributes = members.find(([key]) => key === attributesKey)?.[1] ?? {};
  return new Map(
    Object.entries(asRecord(attributes)).map(([key, value]) => {
      // White space in attributes becomes a space unless it is written as a character reference (XML 1.0 section
      // 3.3.3).
      return [key.slice(attributePrefix.length), decode(asString(value).replace(/[\t\n\r]/gu, " "))];
    }),
  );
}

function rawTextOf(content: unknown): string {
  return asArray(content)
    .map((part) => asString(asRecord(part)[textKey]))
    .join("");
}

/** Combines adjacent texts and CDATA sections, so that building and parsing returns the same tree. */
function mergeTexts(nodes: readonly XmlNode[]): readonly XmlNode[] {
  const merged: XmlNode[] = [];
  for (const node of nodes) {
    const last = merged.at(-1);
    if (node.kind === "text" && node.text === "") continue;
    if (node.kind === "text" && last?.kind === "text")
      merged[merged.length - 1] = { kind: "text", text: last.text + node.text };
    else merged.push(node);
  }
  return merged;
}

type Ordered = Readonly<Record<string, unknown>>;

function orderedElement(of: XmlElement, depth: number): Ordered {
  const attributes = [...of.attributes].map(
    ([key, value]) => [`${attributePrefix}${key}`, encodeAttribute(value)] as const,
  );
  const hasText = of.children.some((child) => child.kind === "text");
  const hasElements = of.children.some((child) => child.kind === "element");
  const children = of.children.map((child) => orderedNode(child, depth + 1));
  return {
    [of.name]: hasElements && !hasText ? laidOut(children, depth) : children,
    ...(attributes.length === 0 ? {} : { [attributesKey]: Object.fromEntries(attributes) }),
  };
}

function orderedNode(node: XmlNode, depth: number): Ordered {
  switch (node.kind) {
    case "element":
      return orderedElement(node, depth);
    case "text":
      return { [textKey]: encodeText(node.text) };
    case "comment":
      return { [commentKey]: [{ [textKey]: node.text }] };
    default:
      return node satisfies never;
  }
}

function laidOut(children: readonly Ordered[], depth: number): readonly Ordered[] {
  const inner = { [textKey]: `\n${"  ".repeat(depth + 1)}` };
  return [...children.flatMap((child) => [inner, child]), { [textKey]: `\n${"  ".repeat(depth)}` }];
}

function asArray(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  throw new XmlError("The document could not be read: the parser returned no list.");
}

function asRecord(value: unknown): Readonly<Record<string, unknown>> {
  if (isRecord(value)) return value;
  throw new XmlError("The document could not be read: the parser returned no element.");
}

function asString(value: unknown): string {
  if (typeof value === "string") return value;
  throw new XmlError("The document could not be read: the parser returned no text.");
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
