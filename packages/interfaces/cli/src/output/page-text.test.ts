import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { indexRows, pageText } from "./page-text.ts";

const shown = (markdown: string, width = 40): string => stripVTControlCharacters(pageText(markdown, width));

describe("a page in a terminal", () => {
  it.each([
    ["# Title\n\nSome *words* and `code`.", "Title\n\nSome words and code."],
    ["[moves.md](moves.md#checks) has more", "trunkline help moves has more"],
    ["a [budget](../reference/admission.md)", "a budget (see: trunkline help admission)"],
    ["the [unit](../ops/trunkline.service), [here](#there)", "the unit, here"],
    ["[Node](https://nodejs.org)", "Node (https://nodejs.org)"],
    ["[//]: # (options: move)\n\n    trunkline  move", "    trunkline  move"],
    [
      "1. one\n2. two, which is longer than a line of this width",
      "1. one\n2. two, which is longer than a line of\n   this width",
    ],
    ["- a & b\n- <b", "- a & b\n- <b"],
  ])("is rendered from %j", (markdown, text) => {
    expect(shown(markdown)).toBe(text);
  });

  it("has tables that fit the width, with equal space for wide columns", () => {
    expect(shown("| a | b |\n|---|---|\n| one | two words |")).toBe("a    b\none  two words");
    const text = shown(`| a | b | c |\n|---|---|---|\n| x | ${"many ".repeat(20)} | ${"words ".repeat(9)} |`);
    expect(Math.max(...text.split("\n").map((line) => line.length))).toBeLessThanOrEqual(40);
    expect(text.match(/many/g)).toHaveLength(20);
  });
});

it("the list of pages contains the rows of the index that link to pages", () => {
  const index = "| page | what |\n|---|---|\n| [a.md](a.md), [b.md](b.md) | both `x` |\n| [up](../up.md) | no page |";
  expect(indexRows(index).map(({ topics, about }) => [topics, stripVTControlCharacters(about)])).toEqual([
    [["a", "b"], "both x"],
  ]);
});
