import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { decodeText } from "./decode-text.ts";

const bytesOf = (...parts: readonly (string | readonly number[])[]): Uint8Array =>
  Buffer.concat(parts.map((part) => (typeof part === "string" ? Buffer.from(part) : Buffer.from([...part]))));

const bigEndian = (text: string): Buffer => Buffer.from(text, "utf16le").swap16();

/** Text as editors save it. The first character is ASCII, as in YAML and JSON. */
const saved = fc
  .tuple(fc.constantFrom("h", "#", "{", "\n", "["), fc.string({ unit: "binary", maxLength: 50 }))
  .map(([first, rest]) => first + rest.replaceAll(/[\0\r\u00A0`]/g, ""));

describe("decodeText", () => {
  it.each([
    ["UTF-8", (text: string) => Buffer.from(text)],
    ["UTF-8 with a mark", (text: string) => bytesOf([0xef, 0xbb, 0xbf], text)],
    ["UTF-16 LE with a mark", (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le")],
    ["UTF-16 BE with a mark", (text: string) => bigEndian(`\uFEFF${text}`)],
    ["UTF-16 LE", (text: string) => Buffer.from(text, "utf16le")],
    ["UTF-16 BE", bigEndian],
  ])("decodes %s", async (_what, encode) => {
    await fc.assert(
      fc.property(saved, (text) => {
        expect(decodeText(encode(text))).toBe(text);
      }),
      { numRuns: 200 },
    );
  });

  it("decodes an empty file", () => {
    expect(decodeText(new Uint8Array())).toBe("");
  });

  it.each([
    ["# coding: windows-1252\nname: München – West", "windows-1252", "latin1"],
    ["# -*- coding: latin-1-unix -*-\nname: München", "latin1", "latin1"],
    ["! site\n! vim: set fileencoding=iso-8859-1 :\nMünchen", "iso-8859-1", "latin1"],
    ['<?xml version="1.0" encoding="ISO-8859-1"?><a>München</a>', "iso-8859-1", "latin1"],
  ])("uses the encoding that the text declares: %j", (text) => {
    // The dash is 0x96 in windows-1252, and does not exist in ISO 8859-1.
    const bytes = Buffer.from(text.replace("–", "\u0096"), "latin1");
    expect(decodeText(bytes)).toBe(text);
  });

  it("reports the first byte that is not UTF-8", async () => {
    const good = fc.string({ unit: "grapheme", maxLength: 40 }).map((text) => `a${text.replaceAll("\0", "")}\uFFFD`);
    await fc.assert(
      fc.property(good, fc.integer({ min: 0xf8, max: 0xff }), (text, byte) => {
        const offset = Buffer.from(text).length;
        expect(() => decodeText(bytesOf(text, [byte], "and on"))).toThrow(`at offset ${offset}, in line `);
      }),
      { numRuns: 200 },
    );
  });

  it.each([
    ["a legacy encoding", Buffer.from("hosts:\n  - Zürich", "latin1"), "byte 0xFC at offset 12, in line 2"],
    [
      "an unsupported encoding",
      Buffer.from("# coding: cp850\nZ\u0081rich", "latin1"),
      "it declares the encoding cp850, which is unsupported",
    ],
    ["UTF-16 that is cut off", Buffer.from("\uFEFFhosts", "utf16le").subarray(0, 9), "is cut off"],
    ["UTF-32", Buffer.from([0xff, 0xfe, 0, 0, 0x68, 0, 0, 0]), "UTF-32"],
    ["a spreadsheet", bytesOf("PK", [3, 4, 0, 0]), "ZIP archive"],
    ["a gzip file", Buffer.from([0x1f, 0x8b, 8, 0]), "compressed"],
    ["a binary file", bytesOf("ab\nc", [0], "d"), "line 2 contains a NUL character"],
  ])("refuses %s", (_what, bytes, message) => {
    expect(() => decodeText(bytes)).toThrow(message);
  });

  it.each([
    ["line ends of old Macs", "# ours\rhosts:\r  - kvm1\r", "# ours\nhosts:\n  - kvm1\n"],
    ["line ends of Windows", "hosts:\r\n  - kvm1\r\n", "hosts:\r\n  - kvm1\r\n"],
    [
      "no-break spaces as separators and indentation",
      "a:\u00A0b\n\u00A0 -\u00A0c d\u00A0e\n",
      "a: b\n  - c d\u00A0e\n",
    ],
    ["a code block from Markdown", "```yaml\nhosts:\n  - kvm1\n```\n", "\nhosts:\n  - kvm1\n"],
  ])("normalises text from editors: %s", (_what, text, expected) => {
    expect(decodeText(Buffer.from(text))).toBe(expected);
  });
});
