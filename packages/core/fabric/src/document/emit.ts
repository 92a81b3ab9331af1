/**
 * Writes plain data as readable YAML: short entries on one line, others with a line per key. The yaml package would
 * take minutes for large fabrics. Texts that YAML 1.2 would read as another type are quoted.
 */
export type Plain = string | number | boolean | readonly Plain[] | PlainMap;

export interface PlainMap {
  readonly [key: string]: Plain;
}

/** @param tall sections whose entries always get a line per key. */
export function emitYaml(document: PlainMap, tall: ReadonlySet<string>): string {
  const sections = Object.entries(document).map(([key, value]) => section(key, value, tall.has(key)));
  return sections.length === 0 ? "{}\n" : sections.join("");
}

function section(key: string, value: Plain, isTall: boolean): string {
  if (!Array.isArray(value) || !value.some(isMap)) return block({ [key]: value }, "");
  const items = value.map((item: Plain) => listItem(item, "  ", isTall));
  return `${keyText(key)}:\n${items.join("")}`;
}

function listItem(item: Plain, indent: string, isTall: boolean): string {
  const line = flow(item);
  const isShort = `${indent}- ${line}`.length <= lineWidth && !hasSeveralEntries(item);
  if (!isMap(item) || line === "{}" || (isShort && !isTall)) return `${indent}- ${line}\n`;
  return `${indent}- ${block(item, `${indent}  `).trimStart()}`;
}

/** Writes each key on its own line, with its value on the same line if the value fits. */
function block(map: PlainMap, indent: string): string {
  const lines = Object.entries(map).map(([key, value]) => {
    const line = `${indent}${keyText(key)}: ${flow(value)}`;
    if (Array.isArray(value) && value.some(isMap) && (line.length > lineWidth || value.length > 1))
      return `${indent}${keyText(key)}:\n${value.map((item: Plain) => listItem(item, `${indent}  `, false)).join("")}`;
    if (isMap(value) && (line.length > lineWidth || hasSeveralEntries(value)))
      return `${indent}${keyText(key)}:\n${block(value, `${indent}  `)}`;
    return `${line}\n`;
  });
  return lines.join("");
}

function flow(value: Plain): string {
  if (isList(value)) return `[${value.map(flow).join(", ")}]`;
  if (!isMap(value)) return scalar(value);
  const pairs = Object.entries(value).map(([key, inner]) => `${keyText(key)}: ${flow(inner)}`);
  return pairs.length === 0 ? "{}" : `{ ${pairs.join(", ")} }`;
}

function hasSeveralEntries(value: Plain): boolean {
  return isMap(value) && Object.values(value).some((inner) => isList(inner) && inner.length > 1 && inner.some(isMap));
}

const lineWidth = 120;

const isList = (value: Plain): value is readonly Plain[] => Array.isArray(value);
const isMap = (value: Plain): value is PlainMap => typeof value === "object" && !Array.isArray(value);

function scalar(value: string | number | boolean): string {
  return typeof value !== "string" || isPlain(value) ? String(value) : JSON.stringify(value);
}

/** Formats a key. Keys are always text, so VLAN numbers need no quotes. */
function keyText(key: string): string {
  return /^(?:0|[1-9]\d{0,8})$/.test(key) ? key : scalar(key);
}

/**
 * True if YAML 1.2 (10.3.2, core schema) reads the unquoted text as text. Numbers joined by colons are quoted because
 * YAML 1.1 reads them as base 60.
 */
function isPlain(text: string): boolean {
  if (!harmless.test(text)) return false;
  return !/^(?:true|false|null|\d+(?::\d+)+|0o[0-7]+|0x[\da-f]+|\d+\.?\d*(?:e[+-]?\d+)?)$/i.test(text);
}

const harmless = /^\w(?:[\w./+:@-]*[\w./+@-])?(?: [\w.](?:[\w./+:@-]*[\w./+@-])?)*$/;
