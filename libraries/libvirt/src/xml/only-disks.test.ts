import { readFileSync, readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { readDisks } from "./domain-disks.ts";
import { parseDomain } from "./domain.ts";
import { parseOnlyDisks } from "./only-disks.ts";
import { attribute, elementsOf, find } from "./tree.ts";
import { XmlError } from "./xml-error.ts";

const golden = new URL("./__golden__/", import.meta.url);
const domains = readdirSync(golden)
  .filter((name) => name.endsWith(".xml"))
  .map((name) => [name, readFileSync(new URL(name, golden), "utf8")] as const)
  .filter(([, xml]) => xml.startsWith("<domain "));

const disksOf = (xml: string) => readDisks(find(parseOnlyDisks(xml), "devices"));
const disk = (target: string): string => `<disk type='file'><source file='/a&amp;b'/><target dev='${target}'/></disk>`;
const domainWith = (before: string): string =>
  `<domain type='kvm' id='7'><name>a</name>${before}<devices>${disk("vda")}<video/>${disk("vdb")}</devices></domain>`;

test.each(domains)("finds the same disks as the complete parser in %s", (_name, xml) => {
  expect(disksOf(xml)).toEqual(parseDomain(xml).disks);
});

test("keeps the attributes of the domain, and no other devices", () => {
  const domain = parseOnlyDisks(domainWith(""));
  expect(attribute(domain, "id")).toBe("7");
  expect(elementsOf(find(domain, "devices")).map(({ name }) => name)).toEqual(["disk", "disk"]);
});

test.each([
  `<metadata><devices>${disk("sda")}</devices></metadata>`,
  `<metadata>${disk("sda")}</metadata>`,
  `<metadata><note größe='1'>${disk("sda")}</note></metadata>`,
  `<metadata><metadata größe='1'></metadata><devices>${disk("sda")}</devices></metadata>`,
  `<description><![CDATA[</description><devices>${disk("sda")}</devices>]]></description>`,
  `<!-- <devices>${disk("sda")} -->`,
])("ignores disks outside the devices: %s", (decoy) => {
  expect(disksOf(domainWith(decoy))).toMatchObject([{ target: "vda", source: { path: "/a&b" } }, { target: "vdb" }]);
});

test("refuses a document that is cut off anywhere, instead of finding fewer disks", () => {
  const xml = domainWith("");
  for (let length = 0; length < xml.length; length += 1)
    expect(() => parseOnlyDisks(xml.slice(0, length))).toThrow(XmlError);
});
