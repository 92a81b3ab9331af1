import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { assert, InvariantError } from "./assert.ts";
import { errorPage } from "./error-page.fixture.ts";
import { errorTable, messageOf, TrunklineError } from "./errors.ts";

describe("an error", () => {
  it("has the JSON shape that the command line promises, and nothing else", () => {
    const error = new TrunklineError("host.unreachable", "h2 does not answer", {
      hint: "start libvirtd on h2",
      details: { host: "h2", attempts: 3, tried: ["unix", "tcp"], lastSeen: null, isTarget: true },
      cause: new Error("ECONNREFUSED"),
    });
    expect(JSON.parse(JSON.stringify({ error }))).toEqual({
      error: {
        code: "host.unreachable",
        message: "h2 does not answer",
        hint: "start libvirtd on h2",
        details: { host: "h2", attempts: 3, tried: ["unix", "tcp"], lastSeen: null, isTarget: true },
      },
    });
    expect(messageOf(error.cause)).toBe("ECONNREFUSED");
  });

  it("has the table's hint and no details by default", () => {
    const error = new TrunklineError("vm.unknown", "no host knows web9");
    expect(error.toJSON()).toEqual({
      code: "vm.unknown",
      message: "no host knows web9",
      hint: errorTable["vm.unknown"].hint,
      details: {},
    });
    expect(error).toBeInstanceOf(Error);
    expect(error.name).toBe("TrunklineError");
    expect("cause" in error).toBe(false);
  });

  it("has a message for any thrown value", () => {
    expect(messageOf(new RangeError("too far"))).toBe("too far");
    expect(messageOf("a text")).toBe("a text");
    expect(messageOf(undefined)).toBe("undefined");
  });
});

describe("a broken invariant", () => {
  it("throws an InvariantError", () => {
    expect(() => assert(false, "a VM runs once")).toThrow(InvariantError);
    expect(() => assert(false, "a VM runs once")).toThrow("a VM runs once");
    expect(() => assert(true, "a VM runs once")).not.toThrow();
  });
});

describe("the table of errors", () => {
  it.each(Object.entries(errorTable))("%s is a stable code with a meaning and a hint", (code, { meaning, hint }) => {
    expect(code).toMatch(/^[a-z]+\.[a-z]+(-[a-z]+)*$/);
    expect(meaning).toMatch(/^[A-Z].*\.$/);
    expect(hint.length).toBeGreaterThan(10);
  });

  it("matches docs/reference/error-codes.md", () => {
    const path = join(import.meta.dirname, "../../../../docs/reference/error-codes.md");
    if (process.env["UPDATE_PAGES"] === "1") writeFileSync(path, errorPage(errorTable));
    expect(readFileSync(path, "utf8")).toBe(errorPage(errorTable));
  });

  it("shows the next step of each code on the page", () => {
    const page = errorPage({ "rule.unknown": { meaning: "There is no such rule.", hint: "List the rules." } });
    expect(page).toContain("| `rule.unknown` | There is no such rule. | List the rules. |");
  });

  it("shows only the command of a hint that says nothing else", () => {
    const page = errorPage({ "a.b": { meaning: "No such rule.", hint: "List the rules with: trunkline rule list" } });
    expect(page).toContain("| No such rule. | `trunkline rule list` |");
  });

  it("escapes bars and angle brackets on the page", () => {
    const page = errorPage({ "a.b": { meaning: "This | that\n<id>.", hint: "Try again." } });
    expect(page).toContain(String.raw`| ${"`a.b`"} | This \| that &lt;id>. |`);
  });
});
