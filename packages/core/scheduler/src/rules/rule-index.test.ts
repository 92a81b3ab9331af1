import { hostName } from "@trunkline/model";
import type { Rule } from "@trunkline/model";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { host, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { eachHost } from "./domains.ts";
import { countedRules } from "./counted-rules.ts";
import { RuleIndex } from "./rule-index.ts";
import { RuleCounts, rulePoints } from "./rule-counts.ts";
import { ruleOf, rulesOf } from "./rules.fixture.ts";

const hosts = ["h1", "h2", "h3"].map((name) => host(name, 8_192));
const placed = ["vm1 h1 512", "vm2 h1 512", "vm3 h2 512"];
const ruleIndex = (rules: readonly Rule[], cluster = snapshot(hosts, placed)): RuleIndex =>
  new RuleIndex({ ...cluster, rules }, []);
const vmOf = (number: number) => ({ id: vmNumber(number), name: `vm${number}` });
const verdict = (rule: string, number: number, target: string, isAutomatic = true): readonly string[] =>
  ruleIndex([ruleOf("r", rule)])
    .checks(vmOf(number), hostName(target), isAutomatic)
    .map(({ severity, message }) => `${severity}: ${message}`);

describe("effect of a move on rules", () => {
  it.each([
    ["apart must 1,3", 1, "h2", "block: rule r says that vm1 must not share a host with vm3 (on h2)"],
    ["apart must 1,2", 1, "h2", "pass: no rule is broken by vm1 on h2"],
    ["apart should 1,3", 1, "h2", "warn: rule r says that vm1 should not share a host with vm3 (on h2)"],
    ["together must 1,2", 1, "h2", "block: rule r says that vm1 must share a host with vm2 on h1"],
    ["together must 1,3", 1, "h2", "pass: no rule is broken by vm1 on h2"],
    ["on must 1 h1,h3", 1, "h2", "block: rule r says that vm1 must run on h1, h3, not on h2"],
    ["on must 1 h3", 1, "h2", "warn: rule r says that vm1 must run on h3, not on h2; the rule stays broken"],
    ["on must 1 h3", 1, "h3", "pass: no rule is broken by vm1 on h3"],
    ["off must 1 h1,h2", 1, "h2", "warn: rule r says that vm1 must not run on h2; the rule stays broken"],
    ["off must 1 h1,h2", 1, "h3", "pass: no rule is broken by vm1 on h3"],
    ["off must 1 h2", 1, "h2", "block: rule r says that vm1 must not run on h2"],
    ["off must 3 h2", 1, "h2", "pass: no rule applies to it"],
  ])("%s, vm%i to %s", (rule, number, target, expected) => {
    expect(verdict(rule, number, target)).toEqual([expected]);
  });

  it("is a warning if a person separates VMs, but a refusal for rules that name hosts", () => {
    expect(verdict("apart must 1,3", 1, "h2", false)[0]).toMatch(/^warn/);
    expect(verdict("off must 1 h2", 1, "h2", false)[0]).toMatch(/^block/);
  });

  it("counts a migrating VM on its target", () => {
    const cluster = { ...snapshot(hosts, placed), rules: [ruleOf("r", "apart must 1,3")] };
    const arrivals = [{ vm: vmNumber(3), target: hostName("h3"), memoryMiB: 512 }];
    expect(new RuleIndex(cluster, arrivals).forbids(vmOf(1), hostName("h2"))).toBeUndefined();
    expect(new RuleIndex(cluster, arrivals).forbids(vmOf(1), hostName("h3"))).toBeDefined();
  });

  it("ignores VMs on a host in maintenance, but lets their group follow the first one that leaves", () => {
    const emptied = hosts.map((each) => (each.name === "h1" ? { ...each, maintenance: "entering" as const } : each));
    const pair = ruleIndex([ruleOf("pair", "together must 1,2")], snapshot(emptied, placed));
    expect(pair.forbids(vmOf(1), hostName("h2"))).toBeUndefined();
    expect(pair.followersOf(vmNumber(1)).map(({ name }) => name)).toEqual(["vm2"]);
    pair.place(vmNumber(1), hostName("h2"));
    expect(pair.forbids(vmOf(2), hostName("h3"))?.severity).toBe("block");
    expect(pair.forbids(vmOf(2), hostName("h2"))).toBeUndefined();
    expect(pair.followersOf(vmNumber(2))).toEqual([]);
  });
});

describe("fault domains", () => {
  const cluster = snapshot(hosts, placed);
  const racks = { h1: "a", h2: "a", h3: "b" };
  const inventory = {
    ...cluster.inventory,
    hosts: Object.entries(racks).map(([name, domain]) => ({ name: hostName(name), uri: "qemu:///system", domain })),
  };
  const perDomain = (line: string): Rule => ({ ...ruleOf("racks", line), per: "domain" });
  const withRacks = (...rules: readonly Rule[]): RuleIndex => ruleIndex(rules, { ...cluster, inventory });

  it("are not shared by VMs that must be apart, and moves within one of them change nothing", () => {
    const racked = withRacks(perDomain("apart must 1,3"));
    expect(racked.statuses()[0]).toMatchObject({ state: "broken", why: ["vm1 on h1, vm3 on h2 may fail together"] });
    expect(racked.forbids(vmOf(1), hostName("h2"))).toBeUndefined();
    expect(racked.costOf(vmNumber(1), hostName("h3"))).toBe(-rulePoints.must);
    racked.place(vmNumber(1), hostName("h3"));
    expect(racked.statuses()[0]?.state).toBe("kept");
    expect(racked.forbids(vmOf(3), hostName("h1"))).toBeUndefined();
    expect(racked.forbids(vmOf(1), hostName("h1"))?.message).toBe(
      "rule racks says that vm1 must not share a fault domain with vm3 on h2, which may fail with h1",
    );
  });

  it("are too few for some rules, which are suspended", () => {
    expect(withRacks(perDomain("apart must 1,2,3")).statuses()[0]?.state).toBe("suspended");
    expect(withRacks(ruleOf("hosts", "apart must 1,2,3")).statuses()[0]?.state).toBe("broken");
  });
});

describe("states of rules", () => {
  it("name the VMs that break a rule, and show suspended and disabled rules", () => {
    const rules = [
      ...rulesOf("apart must 1,2", "together should 1,3", "on must 3 h2", "off must 3 h2"),
      { ...ruleOf("off", "off must 1 h1"), isEnabled: false },
    ];
    expect(
      ruleIndex(rules)
        .statuses()
        .map(({ state, why, conflictsWith }) => [state, ...why, ...conflictsWith]),
    ).toEqual([
      ["broken", "vm1, vm2 on h1"],
      ["broken", "they are on 2 hosts: vm1 on h1; vm3 on h2"],
      ["kept"],
      ["suspended", "it contradicts on must 3 h2 (vm3 must run on h2), which takes precedence", "on must 3 h2"],
      ["disabled"],
    ]);
  });
});

describe("counts of breaches", () => {
  const rule = fc
    .record({
      kind: fc.constantFrom("together", "apart", "on", "off"),
      level: fc.constantFrom("must", "should"),
      vms: fc.uniqueArray(fc.integer({ min: 1, max: 6 }), { minLength: 1, maxLength: 5 }),
      on: fc.uniqueArray(fc.constantFrom("h1", "h2", "h3"), { minLength: 1, maxLength: 2 }),
    })
    .map(
      ({ kind, level, vms, on }) =>
        `${kind} ${level} ${vms.join(",")}${kind === "on" || kind === "off" ? ` ${on.join(",")}` : ""}`,
    );
  const numbers = [1, 2, 3, 4, 5, 6];
  const names = hosts.map(({ name }) => name);

  it("are the same after incremental updates and after a new count, and change as predicted", async () => {
    const place = fc.integer({ min: -1, max: 2 });
    const steps = fc.array(fc.tuple(fc.nat(5), fc.nat(2)), { maxLength: 8 });
    await fc.assert(
      fc.property(
        fc.array(rule, { maxLength: 5 }),
        fc.array(place, { minLength: 6, maxLength: 6 }),
        steps,
        (lines, begin, moves) => {
          const indexes = new Map(numbers.map((number, index) => [vmNumber(number), index]));
          const counted = countedRules(rulesOf(...lines), indexes, names, eachHost);
          const placement = Int32Array.from(begin);
          const counts = new RuleCounts(counted, placement, 3);
          for (const [moved, target] of moves) {
            const before = counted.map((_, index) => counts.breaches(index));
            const pointsBefore = counts.points();
            const [change, most] = [counts.changeBy(moved, target), counts.mostGain(moved)];
            counts.place(moved, target);
            placement[moved] = target;
            const fresh = new RuleCounts(counted, placement, 3);
            expect(counts.points()).toBe(fresh.points());
            const isWorse = counted.some(
              ({ level }, index) => level === "must" && counts.breaches(index) > (before[index] ?? 0),
            );
            expect(change).toBe(isWorse ? Infinity : counts.points() - pointsBefore);
            expect(most).toBeGreaterThanOrEqual(-change);
          }
        },
      ),
      { numRuns: 10_000 },
    );
  });

  it("cost more for a must rule than a hundred VMs can lose by load", () => {
    expect(rulePoints.must).toBeGreaterThanOrEqual(100 * 100);
  });
});

it("a VM that is shut off breaks no rule", () => {
  const cluster = snapshot(hosts, [vm("vm1 h1 512 shutoff")]);
  expect(ruleIndex([ruleOf("r", "on must 1 h2")], cluster).statuses()[0]?.state).toBe("kept");
});
