import { styleText } from "node:util";
import { stripVTControlCharacters } from "node:util";
import { Marked } from "marked";
import type { Token, Tokens } from "marked";
import { commandLine } from "@trunkline/model";

export interface IndexRow {
  /** The heading above the row's table. */
  readonly part: string;
  readonly topics: readonly string[];
  readonly about: string;
}

export function indexRows(index: string): readonly IndexRow[] {
  let part = "";
  return read(index).flatMap((token) => {
    if (token.type === "heading") part = (token as Tokens.Heading).text;
    if (token.type !== "table") return [];
    return (token as Tokens.Table).rows.flatMap(([first, second]) => {
      const topics = linksIn(first?.tokens ?? []).flatMap((href) => topicOf(href) ?? []);
      return topics.length === 0 ? [] : [{ part, topics, about: inline(second?.tokens ?? [], false) }];
    });
  });
}

export function pageText(markdown: string, width: number): string {
  return blocks(read(markdown), width).join("\n\n");
}

const read = (markdown: string): readonly Token[] => new Marked().lexer(markdown);

/** @returns undefined unless the link leads to a page of docs/. Examples are `../ops/trunkline.yaml` and `#health`. */
const topicOf = (href: string): string | undefined =>
  /^(?:(?:\.\.\/)?(?:start|tasks|reference|contributors)\/)?([\w-]+)\.md(?:#.*)?$/.exec(href)?.[1];

const linksIn = (tokens: readonly Token[]): readonly string[] =>
  tokens.flatMap((token) => (token.type === "link" ? [(token as Tokens.Link).href] : []));

function blocks(tokens: readonly Token[], width: number): readonly string[] {
  return tokens.flatMap((token) => {
    const text = blockText(token, width);
    return text === "" ? [] : [text];
  });
}

function blockText(token: Token, width: number): string {
  switch (token.type) {
    case "heading":
      return styleText("bold", inline(token.tokens ?? [], false));
    case "paragraph":
    case "text":
      return wrapped(inline(token.tokens ?? []), width).join("\n");
    case "code":
      return indented((token as Tokens.Code).text, "    ");
    case "blockquote":
      return indented(blocks(token.tokens ?? [], width - 2).join("\n\n"), "  ");
    case "list": {
      const { items, ordered, start } = token as Tokens.List;
      const marks = items.map((_, at) => (ordered ? `${Number(start) + at}. ` : "- "));
      return items
        .map((item, at) => {
          const mark = marks[at] ?? "";
          const text = blocks(item.tokens, width - mark.length).join("\n");
          return mark + indented(text, " ".repeat(mark.length)).trimStart();
        })
        .join("\n");
    }
    case "table":
      return tableText(token as Tokens.Table, width);
    default:
      return "";
  }
}

/** @param isPointing false if link targets are omitted, as in headings. */
function inline(tokens: readonly Token[], isPointing = true): string {
  return tokens.map((token) => inlineText(token, isPointing)).join("");
}

function inlineText(token: Token, isPointing: boolean): string {
  switch (token.type) {
    case "strong":
      return eachWord(inline(token.tokens ?? [], isPointing), "bold");
    case "codespan":
      return eachWord((token as Tokens.Codespan).text, "cyan");
    case "link":
      return linkText(token as Tokens.Link, isPointing);
    case "image":
      return `[picture: ${(token as Tokens.Image).text}]`;
    case "br":
      return "\n";
    case "html":
      return "";
    default: {
      const { tokens: inner, text } = token as Tokens.Text;
      return inner === undefined ? text : inline(inner, isPointing);
    }
  }
}

function linkText({ href, tokens }: Tokens.Link, isPointing: boolean): string {
  const words = inline(tokens, false);
  const plain = stripVTControlCharacters(words);
  const topic = topicOf(href);
  if (!isPointing) return words;
  if (topic === undefined) return /^https?:/.test(href) && plain !== href ? `${words} (${href})` : words;
  const command = eachWord(commandLine`trunkline help ${topic}`, "cyan");
  return plain === `${topic}.md` ? command : `${words} (see: ${command})`;
}

/** Colours each word separately, so that a line can end after any word. */
const eachWord = (text: string, colour: "bold" | "cyan"): string =>
  text.replaceAll(/\S+/g, (word) => styleText(colour, word));

const indented = (text: string, by: string): string => text.replaceAll(/^(?=.)/gm, by);

const lengthOf = (text: string): number => stripVTControlCharacters(text).length;

function wrapped(text: string, width: number): readonly string[] {
  return text.split(/\n/).flatMap((part) => {
    const lines: string[] = [];
    for (const word of part.split(/ +/)) {
      const last = lines.at(-1);
      if (last !== undefined && lengthOf(last) + 1 + lengthOf(word) <= width)
        lines[lines.length - 1] = `${last} ${word}`;
      else lines.push(word);
    }
    return lines;
  });
}

const gap = "  ";

function tableText({ header, rows }: Tokens.Table, width: number): string {
  const cells = [
    header.map(({ tokens }) => eachWord(inline(tokens, false), "bold")),
    ...rows.map((row) => row.map(({ tokens }) => inline(tokens))),
  ];
  const natural = header.map((_, at) => Math.max(...cells.map((row) => lengthOf(row[at] ?? ""))));
  const widths = shared(natural, width - gap.length * (header.length - 1));
  return cells
    .flatMap((row) => {
      const columns = row.map((cell, at) => wrapped(cell, widths[at] ?? width));
      const height = Math.max(...columns.map((lines) => lines.length));
      return Array.from({ length: height }, (_, line) =>
        columns
          .map((lines, at) => {
            const part = lines[line] ?? "";
            return part + " ".repeat(Math.max(0, (widths[at] ?? 0) - lengthOf(part)));
          })
          .join(gap)
          .trimEnd(),
      );
    })
    .join("\n");
}

function shared(natural: readonly number[], width: number): readonly number[] {
  const ascending = natural.toSorted((a, b) => a - b);
  let [left, limit] = [width, 0];
  for (const [at, each] of ascending.entries()) {
    limit = Math.max(leastColumn, Math.floor(left / (natural.length - at)));
    if (each > limit) break;
    left -= each;
  }
  return natural.map((each) => Math.min(each, limit));
}

/** Minimum width of a table column. A narrower column would have one word per line. */
const leastColumn = 12;
