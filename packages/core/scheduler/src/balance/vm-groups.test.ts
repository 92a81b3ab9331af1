/** VMs that must be together are moved as one. */
import type { Rule, VmObservation } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { KnownVerdicts } from "../evacuation/known-verdicts.ts";
import { rulesOf } from "../rules/rules.fixture.ts";
import { planBalance } from "./plan.fixture.ts";
import { balanceSearch } from "./plan.ts";
import type { BalanceInput } from "./plan.ts";
import { targetsOf } from "./targets.ts";

const busy = (line: string, threads: number): VmObservation => ({ ...vm(line), vcpus: threads, cpuUsedRatio: 1 });
const passes = { checks: [], predicted: predicted(1_000) };
const hosts = ["h1", "h2", "h3"].map((name) => host(name, 65_536, { cpuUsedRatio: 0 }));
/** vm4 must stay, so only moving the group of the three others relieves h1. */
const crowded = [busy("vm1 h1 2048", 4), busy("vm2 h1 2048", 4), busy("vm3 h1 2048", 2), busy("vm4 h1 2048", 12)];
const pair = rulesOf("together must 1,2", "together must 2,3", "stay must 4");

const inputOf = (vms: readonly VmObservation[], rules: readonly Rule[], change: Partial<BalanceInput> = {}) => ({
  snapshot: { ...snapshot(hosts, vms), rules },
  arrivals: [],
  resting: new Map(),
  threshold: 3 as const,
  verdicts: { of: () => passes, all: () => [] },
  ...change,
});
const moveTexts = (input: BalanceInput): readonly string[] =>
  planBalance(input).moves.map(({ name, source, target }) => `${name} ${source} ${target}`);

describe("a group that must be together", () => {
  it("moves to a better host as a whole, and each member names the others and its share of the gain", () => {
    const { moves, movesByThreshold } = planBalance(inputOf(crowded, pair));
    expect(moves.map(({ name, target }) => `${name} ${target}`)).toEqual(["vm1 h2", "vm2 h2", "vm3 h2"]);
    expect(moves[1]?.reason).toMatch(/^together with vm1, vm3: CPU demand on h1 is 138 %/);
    expect(new Set(moves.map(({ gain }) => gain)).size).toBe(1);
    expect(moves[0]?.gain).toBeGreaterThan(15);
    expect(movesByThreshold[2]).toBe(3);
  });

  it("stays if one member cannot be moved, was moved recently, or is rejected by every other host", () => {
    const resting = new Map([[vmNumber(2), "it was moved just now"]]);
    expect(moveTexts(inputOf(crowded, pair, { resting }))).toEqual([]);
    expect(moveTexts(inputOf(crowded, [...pair, ...rulesOf("stay must 3")]))).toEqual([]);
    const verdicts = new KnownVerdicts();
    const refused = {
      ...passes,
      checks: [{ rule: "vlan-trunked", severity: "block", subject: "x", message: "no", fix: "" }] as const,
    };
    for (const number of [1, 2, 3])
      for (const { name } of hosts) verdicts.add(vmNumber(number), name, number === 3 ? refused : passes);
    expect(moveTexts(inputOf(crowded, pair, { verdicts }))).toEqual([]);
  });

  it("needs a check for each member, and stays if fewer moves are allowed than it has members", () => {
    const { questions } = balanceSearch(inputOf(crowded, pair, { verdicts: new KnownVerdicts() }));
    expect(questions.map((question) => question.vm.name)).toEqual(["vm1", "vm2", "vm3"]);
    expect(moveTexts(inputOf(crowded, pair, { maxMoves: 2 }))).toEqual([]);
  });

  it("follows the rules of its members, and leaves a host that one of them must not use", () => {
    const away = rulesOf("together must 1,2", "off must 2 h1,h2");
    expect(moveTexts(inputOf([busy("vm1 h1 2048", 1), busy("vm2 h1 2048", 1)], away))).toEqual([
      "vm1 h1 h3",
      "vm2 h1 h3",
    ]);
  });

  it("is named when the targets of one member are requested", () => {
    const found = targetsOf(inputOf(crowded, pair), vmNumber(3));
    expect(found?.name).toBe("vm3");
    expect(found?.why).toContain("vm1, vm2 must migrate together with it");
    expect(found?.targets[0]).toMatchObject({ host: "h2", obstacle: null });
  });
});
