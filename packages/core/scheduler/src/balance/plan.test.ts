import { hostName } from "@trunkline/model";
import type { CheckResult, HostObservation, Rule, VmId, VmObservation } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { KnownVerdicts } from "../evacuation/known-verdicts.ts";
import type { MoveVerdict } from "../placement/place-vms.ts";
import { ruleOf } from "../rules/rules.fixture.ts";
import { planBalance } from "./plan.fixture.ts";
import { balanceSearch } from "./plan.ts";
import { targetsOf } from "./targets.ts";
import type { BalanceInput } from "./plan.ts";

const idle = { cpuUsedRatio: 0 };
/** Every move passes its checks and costs almost nothing. */
const allPass = { of: () => passes, all: () => [] };
const passes = { checks: [], predicted: predicted(1_000) };

/** `busy("vm1 h1 2048", 8)` has 8 vCPUs in full use. */
const busy = (line: string, threads: number): VmObservation => ({ ...vm(line), vcpus: threads, cpuUsedRatio: 1 });

function input(
  hosts: readonly HostObservation[],
  vms: readonly VmObservation[],
  change: Partial<BalanceInput> = {},
): BalanceInput {
  return {
    snapshot: snapshot(hosts, vms),
    arrivals: [],
    resting: new Map(),
    threshold: 3,
    verdicts: allPass,
    ...change,
  };
}

const twoHosts = [host("h1", 65_536, idle), host("h2", 65_536, idle)];
const crowded = [busy("vm1 h1 2048", 8), busy("vm2 h1 2048", 8), busy("vm3 h1 2048", 4)];
const moveTexts = (plan: ReturnType<typeof planBalance>): readonly string[] =>
  plan.moves.map(({ name, source, target }) => `${name} ${source} ${target}`);

it.each(["h2", "h3", "h4"])("a must rule chooses %s at every threshold if its load is slightly the lowest", (best) => {
  const hosts = ["h1", "h2", "h3", "h4"].map((name) => host(name, 65_536, idle));
  const vms = ["h1", "h1", "h2", "h3", "h4"].map((name, at) => ({
    ...busy(`vm${at + 1} ${name} 2048`, 8),
    cpuUsedRatio: name === best ? 0.25 : 0.3,
  }));
  const ruled = { ...snapshot(hosts, vms), rules: [ruleOf("pair", "apart must 1,2")] };
  for (const threshold of [1, 2, 3, 4, 5] as const)
    expect(planBalance(input(hosts, vms, { snapshot: ruled, threshold })).moves).toMatchObject([{ target: best }]);
});

describe("VMs of another management system", () => {
  const stacked = crowded.map((each) => ({ ...each, manager: "OpenStack" }));

  it("are not moved, with a reason, and count as load of their hosts", () => {
    const plan = planBalance(input(twoHosts, stacked));
    expect(moveTexts(plan)).toEqual([]);
    expect(plan.leftAlone).toEqual([{ vms: 3, why: expect.stringContaining("manageVmsOf: [OpenStack]") }]);
    expect(plan.held[0]?.why).toContain(
      "none of its VMs can be migrated now: vm1, because OpenStack manages this VM; to let Trunkline manage it, add `manageVmsOf: [OpenStack]` to the inventory, and 2 more",
    );
    expect(planBalance(input(twoHosts, crowded)).leftAlone).toBeUndefined();
    const mixed = [...stacked.slice(0, 2), ...crowded.slice(2)];
    expect(moveTexts(planBalance(input(twoHosts, mixed, { threshold: 5 })))).toEqual(["vm3 h1 h2"]);
  });

  it("are moved like all others if the inventory allows it", () => {
    const { snapshot: cluster, ...rest } = input(twoHosts, stacked);
    const inventory = { ...cluster.inventory, manageVmsOf: ["OpenStack"] };
    expect(moveTexts(planBalance({ ...rest, snapshot: { ...cluster, inventory } }))).toEqual(["vm1 h1 h2"]);
  });
});

describe("an unbalanced cluster", () => {
  it("is relieved by the move that helps most, with its gain and reason", () => {
    const plan = planBalance(input(twoHosts, crowded));
    expect(moveTexts(plan)).toEqual(["vm1 h1 h2"]);
    expect(plan.moves[0]?.reason).toBe("CPU demand on h1 is 125 %; afterwards it is 75 % on h1 and 50 % on h2");
    expect(plan.moves[0]?.gain).toBeGreaterThan(25);
    expect(plan.score.after).toBeGreaterThan(plan.score.before);
    expect(plan.score.bound).toBeGreaterThanOrEqual(plan.score.after);
    expect(plan.hosts.map(({ before, after }) => [before.cpuRatio, after.cpuRatio])).toEqual([
      [1.25, 0.75],
      [0, 0.5],
    ]);
    expect(plan.hosts.map(({ vms }) => [vms.before, vms.after])).toEqual([
      [3, 2],
      [0, 1],
    ]);
  });

  it("needs no checks for moves between hosts that can never exchange VMs", () => {
    const threeHosts = [...twoHosts, host("h3", 65_536, idle)];
    const isApart = (source: string, target: string): boolean => source === "h1" && target === "h2";
    const { questions } = balanceSearch(input(threeHosts, crowded, { verdicts: new KnownVerdicts(), isApart }));
    expect(questions.map(({ vm: asked, target }) => `${asked.name} ${target}`)).toEqual(["vm1 h3"]);
    expect(moveTexts(planBalance(input(twoHosts, crowded, { isApart })))).toEqual([]);
  });

  it("gets a score that is the sum of its terms", () => {
    const { score, terms } = planBalance(input(twoHosts, crowded));
    const lost = (when: "before" | "after"): number => terms.reduce((sum, term) => sum + term[when], 0);
    expect([100 - lost("before"), 100 - lost("after")].map((value) => value.toFixed(9))).toEqual(
      [score.before, score.after].map((value) => value.toFixed(9)),
    );
    expect(terms.find(({ name }) => name === "contention")?.after).toBe(0);
  });

  it("includes hosts without movable VMs in the score", () => {
    const resting = new Map<VmId, string>(crowded.map(({ id }) => [id, "it was moved 1 min ago"]));
    const { score, moves } = planBalance(input(twoHosts, crowded, { resting }));
    expect([moves, score]).toEqual([[], planBalance(input(twoHosts, crowded, { threshold: 1 })).score]);
    expect(score.before).toBeLessThan(100);
  });

  it("has a reachable bound, although hosts are busy with their own processes", () => {
    const hosts = [host("h1", 65_536, { cpuUsedRatio: 0.25 }), host("h2", 65_536, { cpuUsedRatio: 1 })];
    const { score } = planBalance(input(hosts, [busy("vm1 h1 2048", 4)]));
    expect(score).toEqual({ before: 100, after: 100, bound: 100 });
  });

  it("is planned completely: after the moves, there is nothing left to move", () => {
    const moved = crowded.map((each) => (each.name === "vm1" ? { ...each, host: hostName("h2") } : each));
    expect(planBalance(input(twoHosts, moved)).moves).toEqual([]);
  });

  it.each([
    ["more at a higher level", 5, ["vm1 h1 h2"]],
    ["nothing at level 1", 1, []],
  ] as const)("moves %s", (_, threshold, expected) => {
    expect(moveTexts(planBalance(input(twoHosts, crowded, { threshold })))).toEqual(expected);
  });

  it("lists the number of moves for each level", () => {
    const { movesByThreshold, moves } = planBalance(input(twoHosts, crowded));
    expect(movesByThreshold).toHaveLength(5);
    expect([movesByThreshold[0], movesByThreshold[2]]).toEqual([0, moves.length]);
    expect(movesByThreshold.toSorted((one, other) => one - other)).toEqual(movesByThreshold);
  });
});

describe("no VM is moved", () => {
  const names = (plan: ReturnType<typeof planBalance>): readonly string[] => plan.held.map(({ why }) => why);

  it("if every VM gets what it needs, however uneven the hosts are", () => {
    const plan = planBalance(input(twoHosts, [busy("vm1 h1 2048", 4), busy("vm2 h1 2048", 4)]));
    expect([plan.moves, plan.held, plan.score]).toEqual([[], [], { before: 100, after: 100, bound: 100 }]);
  });

  it("for less gain than the level requires, and the best remaining move is named", () => {
    const plan = planBalance(input(twoHosts, [busy("vm1 h1 2048", 8), busy("vm2 h1 2048", 5)]));
    expect(plan.moves).toEqual([]);
    expect(names(plan)[0]).toMatch(/^migrating vm\d to h2 would help, but too little for threshold 3$/);
  });

  it("if no migration helps: each would cost other hosts as much as it gains, and only the busiest of many hosts are analysed", () => {
    const [hostCount, vmsEach] = [270, 30];
    const hosts = Array.from({ length: hostCount }, (_, at) => host(`h${at}`, 65_536, idle));
    const vms = Array.from({ length: hostCount * vmsEach }, (_, at) => busy(`vm${at + 1} h${at % hostCount} 512`, 1));
    const whys = names(planBalance(input(hosts, vms, { threshold: 1 })));
    expect(whys).toHaveLength(hostCount);
    expect(whys[0]).toContain("no migration helps: each would cost other hosts as much as it gains");
    expect(whys.at(-1)).toContain("was not analysed");
  });

  it("to a host without enough memory", () => {
    const plan = planBalance(input([host("h1", 65_536, idle), host("h2", 1_024, idle)], crowded));
    expect([plan.moves, names(plan)]).toEqual([
      [],
      [
        expect.stringMatching(
          /any of the 3 VMs that could leave it: 1 host is short of memory.*balance.memoryOvercommit/,
        ),
      ],
    ]);
  });

  it("to a host that is in maintenance, or does not answer", () => {
    for (const change of [{ maintenance: "in" }, { reach: "unreachable" }] as const) {
      const plan = planBalance(input([host("h1", 65_536, idle), host("h2", 65_536, { ...idle, ...change })], crowded));
      expect(plan.moves).toEqual([]);
      expect(plan.hosts[1]?.closed).toMatch(/h2/);
    }
  });

  it("if it is migrating, was moved recently, or has an unknown load", () => {
    const resting = new Map<VmId, string>([[vmNumber(2), "it was moved 3 min ago"]]);
    const arrivals = [{ vm: vmNumber(1), target: hostName("h2"), memoryMiB: 2048 }];
    const vms = crowded.map((each) => (each.name === "vm3" ? { ...each, cpuUsedRatio: null } : each));
    const plan = planBalance(input(twoHosts, vms, { resting, arrivals }));
    expect(plan.moves).toEqual([]);
    expect(names(plan)[0]).toBe(
      "none of its VMs can be migrated now: vm1, because its migration to h2 is already requested, and 2 more",
    );
  });
});

describe("a host that a VM left recently", () => {
  const leftHosts = new Map([[vmNumber(1), [hostName("h2")]]]);

  it("gets the VM back for a rule, but not for balance", () => {
    expect(moveTexts(planBalance(input(twoHosts, crowded, { leftHosts })))).toEqual(["vm2 h1 h2"]);
    const at = input(twoHosts, crowded, { leftHosts, threshold: 1 });
    const ruled = { ...at, snapshot: { ...at.snapshot, rules: [ruleOf("home", "on must 1 h2")] } };
    expect(moveTexts(planBalance(ruled))).toEqual(["vm1 h1 h2"]);
  });
});

describe("results of checks", () => {
  const block: CheckResult = { rule: "cpu-compatible", severity: "block", subject: "vm1", message: "no" };

  it("are used by the next search: a search recommends no moves that were checked after it began", () => {
    const verdicts = new KnownVerdicts();
    const search = balanceSearch(input(twoHosts, crowded, { verdicts }));
    for (const {
      vm: { id },
      target,
    } of search.questions)
      verdicts.add(id, target, { ...passes, checks: [block] });
    expect(search.questions).not.toEqual([]);
    expect(search.plan().moves).toEqual([]);
  });

  it("are requested only for planned moves", () => {
    const questions = balanceSearch(input(twoHosts, crowded, { verdicts: new KnownVerdicts() })).questions;
    expect(questions.map(({ vm: { name }, target }) => `${name} ${target}`)).toEqual(["vm1 h2"]);
    const { moves, score } = planBalance(input(twoHosts, crowded, { verdicts: new KnownVerdicts() }));
    expect(moves).toEqual([]);
    expect(score.after).toBe(score.before);
  });

  it("are not invented when no time is left for them", () => {
    const at = input(twoHosts, crowded, { verdicts: new KnownVerdicts(), onlyChecked: true });
    const { held, rules } = planBalance({
      ...at,
      snapshot: { ...at.snapshot, rules: [ruleOf("home", "on must 1 h2")] },
    });
    expect(held).toEqual([]);
    expect(rules[0]?.why.at(-1)).toBe("further migrations are not checked yet");
  });

  it("can rule out a move, so that the next best is planned", () => {
    expect(moveTexts(planBalance(answered({ ...passes, checks: [block] }, 1)))).toEqual(["vm2 h1 h2"]);
  });

  it("add costs: a slow move must gain more", () => {
    // Copying takes five minutes, as long as the gain lasts.
    const slow = { checks: [], predicted: { ...predicted(300_000), downtimeMs: 0 } };
    const [move] = planBalance(answered(slow, 1, 2, 3)).moves;
    expect(move).toMatchObject({ name: "vm1", cost: 10 });
    const endless = { checks: [], predicted: { ...predicted(6_000_000), downtimeMs: 0 } };
    expect(planBalance(answered(endless, 1, 2, 3)).moves).toEqual([]);
  });

  /** Moves of these VMs get the verdict, and all others pass. */
  function answered(verdict: MoveVerdict, ...numbers: readonly number[]): BalanceInput {
    const verdicts = new KnownVerdicts();
    for (const number of [1, 2, 3])
      verdicts.add(vmNumber(number), hostName("h2"), numbers.includes(number) ? verdict : passes);
    return input(twoHosts, crowded, { verdicts });
  }
});

describe("uplinks", () => {
  const busyLink = (capacityBps: number): BalanceInput => {
    const at = input(
      twoHosts,
      crowded.map((each) => ({ ...each, txBps: 300e6, rxBps: 1e6 })),
    );
    const links = at.snapshot.inventory.links.map((link) => ({ ...link, capacityBps }));
    return { ...at, snapshot: { ...at.snapshot, inventory: { ...at.snapshot.inventory, links } } };
  };

  it("that would exceed 80 % of their capacity prevent a move", () => {
    expect(moveTexts(planBalance(busyLink(1e9)))).toEqual(["vm1 h1 h2"]);
    expect(planBalance(busyLink(1e9)).hosts.map(({ after }) => after.uplinkRatio)).toEqual([0.6, 0.3]);
    expect(planBalance(busyLink(370e6)).moves).toEqual([]);
    expect(planBalance(input(twoHosts, crowded)).hosts[0]?.before.uplinkRatio).toBeNull();
  });
});

describe("targets of one VM", () => {
  const cluster = (rules: readonly Rule[] = []) => ({
    snapshot: { ...snapshot([...twoHosts, host("h3", 1_024, idle)], crowded), rules },
    arrivals: [],
    resting: new Map<VmId, string>(),
  });

  it("are ranked by gain, with the obstacle for each of the others", () => {
    const answer = targetsOf(cluster(), vmNumber(1));
    expect(
      answer?.targets.map(({ host: name, gain, obstacle }) => [name, gain !== null && gain > 25, obstacle]),
    ).toEqual([
      ["h2", true, null],
      ["h3", false, "it is short of memory"],
    ]);
    expect(answer?.why).toEqual(["h2 would be the best host"]);
    expect(answer?.here.cpuRatio).toBe(1.25);
  });

  it("come with the rules of the VM", () => {
    const rule = ruleOf("home", "on must 1 h1");
    const answer = targetsOf(cluster([rule]), vmNumber(1));
    expect(answer?.why).toEqual(["rule home, kept: vm1 must run on h1", "no other host can take it"]);
    expect(targetsOf(cluster([rule]), vmNumber(9))).toBeUndefined();
  });
});
