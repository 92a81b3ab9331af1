/**
 * Decodes text files in UTF-8 or UTF-16, with or without a byte order mark. Other encodings must be declared in the
 * file: wrongly decoded names could refer to other objects.
 */
import { TrunklineError } from "../errors.ts";

/** @throws usage.invalid with the cause, the position and the next step. The caller adds which file it is. */
export function decodeText(bytes: Uint8Array): string {
  const archive = archives.find(({ magic }) => magic.every((byte, at) => bytes[at] === byte));
  if (archive !== undefined) throw notText(archive.message, archive.hint);
  const text = decodeUnicode(bytes) ?? decodeDeclared(bytes);
  const at = text.indexOf("\0");
  if (at >= 0)
    throw notText(
      `it is not a text file: line ${lineOf(text.slice(0, at))} contains a NUL character`,
      "Choose another file.",
    );
  return withoutEditorArtifacts(text);
}

/**
 * Removes what editors and web pages add to a text: single carriage returns as line ends, no-break spaces as
 * separators or indentation, and Markdown fences. All other characters keep their line and column.
 */
function withoutEditorArtifacts(text: string): string {
  return text
    .replace(/\r(?!\n)/g, "\n")
    .replace(/^[ \u00A0]*\u00A0[ \u00A0]*/gm, (blanks) => " ".repeat(blanks.length))
    .replace(/([:,-])\u00A0/g, "$1 ")
    .replace(/^\s*```[^\n]*(\n[^]*\n)```\s*$/, "$1");
}

const notText = (message: string, hint: string): TrunklineError =>
  new TrunklineError("usage.invalid", message, { hint });

const archives = [
  {
    magic: [0x50, 0x4b, 0x03, 0x04],
    message: "it is a ZIP archive, such as a spreadsheet or word processor document",
    hint: "Save the document as plain text.",
  },
  { magic: [0x1f, 0x8b], message: "it is compressed", hint: "Unpack it first, with gunzip." },
] as const;

/** @returns undefined if the bytes are in no Unicode encoding. */
function decodeUnicode(bytes: Uint8Array): string | undefined {
  const [first, second, third, fourth] = bytes;
  const isLittleEndian = first === 0xff && second === 0xfe && third === 0 && fourth === 0;
  if (isLittleEndian || (first === 0 && second === 0 && third === 0xfe && fourth === 0xff))
    throw notText("it is in UTF-32", "Save it as UTF-8.");
  const encoding = unicodeEncodingOf(bytes);
  const text = decoded(encoding, bytes);
  if (text !== undefined || encoding === "utf-8") return text;
  throw notText("it begins in UTF-16, but is cut off or contains other data", "Save it as UTF-8.");
}

/**
 * Without a byte order mark, the first character is ASCII, so the position of its NUL byte shows the byte order
 * (YAML 1.2.2, section 5.2).
 */
export function unicodeEncodingOf([first, second]: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (first === undefined || second === undefined) return "utf-8";
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0) ? "utf-16be" : "utf-8";
}

function decodeDeclared(bytes: Uint8Array): string {
  const offset = firstInvalidOffset(bytes);
  const byte = (bytes[offset] ?? 0).toString(16).toUpperCase().padStart(2, "0");
  const place = `the byte 0x${byte} at offset ${offset}, in line ${lineOf(ascii(bytes.subarray(0, offset)))}`;
  const declared = declaredEncoding(ascii(bytes.subarray(0, headBytes)));
  if (declared === undefined)
    throw notText(
      `it is not in UTF-8: ${place}`,
      'Save it as UTF-8, or name its encoding in the first line, such as "# coding: windows-1252".',
    );
  const text = /^utf-?8$/i.test(declared) ? undefined : decoded(declared, bytes);
  if (text !== undefined) return text;
  throw notText(
    `it declares the encoding ${declared}, which is unsupported or does not match ${place}`,
    "Save it as UTF-8.",
  );
}

const headBytes = 400;

/**
 * Finds the declared encoding where editors and Python (PEP 263) look for it: in the first two lines, or in an XML
 * declaration.
 */
function declaredEncoding(head: string): string | undefined {
  const [first = "", second = ""] = head.split(/\r\n?|\n/);
  const [, label] =
    /^<\?xml[^>]*\sencoding=["']([\w.:-]+)["']/.exec(first) ??
    /^\s*(?:#|;|!|\/\/).*?coding[:=]\s*([\w.-]+)/.exec(first) ??
    /^\s*(?:#|;|!|\/\/).*?coding[:=]\s*([\w.-]+)/.exec(second) ??
    [];
  return label?.replace(/-(?:unix|dos|mac)$/i, "").replace(/^latin-/i, "latin");
}

/** Returns undefined if the encoding is unknown or does not fit the bytes. */
function decoded(encoding: string, bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * Offset of the first byte that is not UTF-8: the first replacement character that the file itself does not contain.
 */
function firstInvalidOffset(bytes: Uint8Array): number {
  const encoder = new TextEncoder();
  const parts = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes).split("\uFFFD");
  let offset = 0;
  for (const part of parts) {
    offset += encoder.encode(part).length;
    if (bytes[offset] !== 0xef || bytes[offset + 1] !== 0xbf || bytes[offset + 2] !== 0xbd) break;
    offset += 3;
  }
  return offset;
}

const ascii = (bytes: Uint8Array): string => new TextDecoder("latin1").decode(bytes);

const lineOf = (before: string): number => before.split(/\r\n?|\n/).length;
