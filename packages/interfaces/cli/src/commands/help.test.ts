import { readdirSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { afterEach, describe, expect, it, vi } from "vitest";
import { topicAliases } from "../pages.ts";
import { runProgram } from "../run-program.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

async function help(...words: readonly string[]) {
  const [out, errors]: [string[], string[]] = [[], []];
  vi.spyOn(process.stdout, "write").mockImplementation((chunk) => out.push(String(chunk)) > 0);
  vi.spyOn(process.stderr, "write").mockImplementation((chunk) => errors.push(String(chunk)) > 0);
  const exitCode = await runProgram(["help", ...words]);
  process.exitCode = 0;
  return { exitCode, out: stripVTControlCharacters(out.join("")), errors: errors.join("") };
}

describe("trunkline help", () => {
  it("lists all commands and all pages", async () => {
    const { exitCode, out } = await help();
    expect(exitCode).toBe(0);
    expect(out).toMatch(/^ {2}migrate +migrate a running VM/m);
    const pages = readdirSync(join(import.meta.dirname, "../../../../../docs"), {
      recursive: true,
      encoding: "utf8",
    }).flatMap((path) => /\/([a-z-]+)\.md$/.exec(path)?.[1] ?? []);
    expect(pages).toContain("operations");
    expect(new Set(pages).size).toBe(pages.length);
    expect(out).toMatch(/^Start:\n {2}try-it [^]*^Guides:\n {2}migrate /m);
    const [, listed = ""] = out.split("Pages");
    expect(pages.filter((page) => !new RegExp(`(?:^|,) +${page}(?:,| )`, "m").test(listed))).toEqual([]);
  });

  it.each([
    [["operations"], /^Run the service$/m],
    [["operations.md"], /^Run the service$/m],
    [["tasks/operations.md"], /^Run the service$/m],
    [["migrate"], /^Usage: trunkline migrate /],
    [["host", "add"], /^Usage: trunkline host add /],
    [["balance"], /^Usage: trunkline balance\|drs [^]*^Balance the load/m],
  ])("shows the page or the usage for %j", async (words, text) => {
    const { exitCode, out } = await help(...words);
    expect([exitCode, out]).toEqual([0, expect.stringMatching(text)]);
  });

  it.each([...topicAliases()])("shows for the earlier topic %s the page %s", async (alias, topic) => {
    const pageOf = async (word: string) => (JSON.parse((await help(word, "--json")).out) as { page: string }).page;
    expect(await pageOf(alias)).toMatch(/^# /);
    expect(await pageOf(alias)).toBe(await pageOf(topic));
  });

  it("searches the manual for other words, and on request for the name of a page", async () => {
    const { exitCode, out } = await help("watchdog");
    expect([exitCode, out]).toEqual([0, expect.stringMatching(/^set-up-failover: Watchdogs\n/)]);
    expect(JSON.parse((await help("ceph", "--search", "--json")).out)).toMatchObject({
      page: null,
      matches: expect.arrayContaining([expect.objectContaining({ topic: "requirements" })]) as unknown[],
    });
  });

  it("suggests a similar name for an unknown one", async () => {
    const { exitCode, out, errors } = await help("operatons");
    expect([exitCode, out]).toEqual([2, ""]);
    expect(errors).toContain("Did you mean: trunkline help operations");
    expect((await help("xyzzy")).errors).toContain("List all commands and pages with: trunkline help");
  });

  it("can print JSON", async () => {
    expect(JSON.parse((await help("--json")).out)).toMatchObject({
      commands: expect.arrayContaining(["migrate"]) as string[],
      topics: expect.arrayContaining(["operations"]) as string[],
    });
    expect(JSON.parse((await help("fabric", "--json")).out)).toEqual({
      topic: "fabric",
      usage: expect.stringMatching(/^Usage/) as string,
      page: expect.stringMatching(/^# /) as string,
    });
  });
});
