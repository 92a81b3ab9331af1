import { expect, it } from "vitest";
import { searchPages } from "./search-pages.ts";

const pages = new Map([
  ["hosts", "# Hosts\n\nEach host has a [watchdog](hidden.md) and `root_squash`.\n\n| HA | failover |\n"],
  ["leases", "# Leases\n\nA lease has an end.\n\n## Watchdogs\n\nTry each one.\n"],
]);

it("puts a heading before a mention, and removes the markup", () => {
  expect(searchPages(pages, "WATCHDOG")).toEqual([
    { topic: "leases", section: "Watchdogs", excerpt: "Try each one." },
    { topic: "hosts", section: "Hosts", excerpt: "Each host has a watchdog and root_squash." },
  ]);
});

it.each([
  ["root_squash watchdog", ["hosts"]],
  ["ha", ["hosts"]],
  ["watchdog failover", []],
  ["atchdog", []],
  ["hidden", []],
  [".*", []],
  ["([\\", []],
  [" ", []],
])("finds %j in %j", (query, topics) => {
  expect(searchPages(pages, query).map(({ topic }) => topic)).toEqual(topics);
});

it("shows the part of a long paragraph that has the word", () => {
  const [match] = searchPages(new Map([["a", `# A\n\n${"x ".repeat(50)}needle${" y".repeat(50)}`]]), "needle");
  expect(match?.excerpt).toMatch(/^… (?:x )+needle(?: y)+ …$/);
});

it("puts a definition before a mention", () => {
  const both = new Map([
    ["a", "# A\n\nUse vMotion."],
    ["b", "# B\n\n| vMotion | migration |"],
  ]);
  expect(searchPages(both, "vmotion").map(({ topic }) => topic)).toEqual(["b", "a"]);
});
