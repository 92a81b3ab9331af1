import { hostName } from "@trunkline/model";
import type { Rule } from "@trunkline/model";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { effectsOf } from "./conflicts.ts";
import { ruleOf, rulesOf } from "./rules.fixture.ts";
import { satisfiable } from "./satisfiable.ts";

const hosts = ["h1", "h2", "h3"].map(hostName);
const suspended = (rules: readonly Rule[]): readonly (readonly string[])[] =>
  effectsOf(rules, hosts).flatMap(({ rule, holds, conflict }) =>
    holds ? [] : [[rule.name, ...conflict.map(({ name }) => name)]],
  );

describe("rules that cannot all hold", () => {
  it.each<[string, readonly string[], readonly (readonly string[])[]]>([
    ["there is no conflict", ["together must 1,2", "apart must 2,3", "on must 1 h1"], []],
    ["the newer rule is suspended", ["together must 1,2", "apart must 1,2"], [["apart must 1,2", "together must 1,2"]]],
    [
      "a must rule takes precedence over an older should rule",
      ["apart should 1,2", "together must 1,2"],
      [["apart should 1,2", "together must 1,2"]],
    ],
    [
      "only rules that are necessary for the conflict are named",
      ["on must 1 h1,h2", "off must 1 h1", "apart must 1,5", "on must 2 h1", "together must 1,2"],
      [["together must 1,2", "off must 1 h1", "on must 2 h1"]],
    ],
    [
      "there are more VMs than hosts",
      ["off must 1,2,3 h3", "apart must 1,2,3"],
      [["apart must 1,2,3", "off must 1,2,3 h3"]],
    ],
    ["no host is allowed, whatever the other rules are", ["on must 1 gone"], [["on must 1 gone"]]],
    [
      "a suspended rule suspends no others",
      ["on must 1 h1", "on must 1 h2", "on must 1,2 h1"],
      [["on must 1 h2", "on must 1 h1"]],
    ],
  ])("%s", (_, lines, expected) => {
    expect(suspended(rulesOf(...lines))).toEqual(expected);
  });

  it("do not include disabled rules", () => {
    expect(
      suspended([ruleOf("old", "together must 1,2"), { ...ruleOf("new", "apart must 1,2", 1), isEnabled: false }]),
    ).toEqual([]);
  });

  it("are detected for many VMs at once", () => {
    const many = (count: number): string => Array.from({ length: count }, (_, index) => index + 1).join(",");
    const names = Array.from({ length: 60 }, (_, index) => hostName(`host${index}`));
    expect(satisfiable([ruleOf("all", `apart must ${many(60)}`)], new Set(names))).toBe(true);
    expect(satisfiable([ruleOf("all", `apart must ${many(61)}`)], new Set(names))).toBe(false);
  });

  const line = fc
    .record({
      kind: fc.constantFrom("together", "apart", "on", "off"),
      vms: fc.uniqueArray(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 3 }),
      on: fc.uniqueArray(fc.constantFrom("h1", "h2", "h3"), { minLength: 1, maxLength: 2 }),
    })
    .map(({ kind, vms, on }) =>
      `${kind} must ${vms.join(",")} ${kind === "on" || kind === "off" ? on.join(",") : ""}`.trim(),
    );

  it("are the ones that no placement satisfies", async () => {
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 6 }), (lines) => {
        const rules = rulesOf(...lines);
        expect(satisfiable(rules, new Set(hosts))).toBe(anyPlacement(rules));
      }),
      { numRuns: 10_000 },
    );
  });
});

/** Tries all 81 placements of four VMs on three hosts. */
function anyPlacement(rules: readonly Rule[]): boolean {
  for (let code = 0; code < 81; code += 1) {
    const placed = [1, 3, 9, 27].map((weight) => hosts[Math.floor(code / weight) % 3]);
    const keeps = ({ kind, vms, hosts: named }: Rule): boolean => {
      const on = vms.map(({ name }) => placed[Number(name.slice(2)) - 1]);
      if (kind === "together") return new Set(on).size === 1;
      if (kind === "apart") return new Set(on).size === on.length;
      return on.every((host) => host !== undefined && named.includes(host) === (kind === "on"));
    };
    if (rules.every(keeps)) return true;
  }
  return false;
}
