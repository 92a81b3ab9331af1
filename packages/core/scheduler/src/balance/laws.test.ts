/** Properties of all balance plans, checked on random clusters. */
import type { HostObservation, Recommendation, Rule, RuleStatus, VmObservation } from "@trunkline/model";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { RuleIndex } from "../rules/rule-index.ts";
import { rulePoints } from "../rules/rule-counts.ts";
import { rulesOf } from "../rules/rules.fixture.ts";
import { boundOf, pointsLost } from "./points-lost.ts";
import { planBalance } from "./plan.fixture.ts";
import type { BalanceInput } from "./plan.ts";

interface Cluster {
  readonly hosts: readonly HostObservation[];
  readonly vms: readonly VmObservation[];
  readonly rules: readonly Rule[];
}

const clusters: fc.Arbitrary<Cluster> = fc.integer({ min: 1, max: 5 }).chain((hostCount) =>
  fc.record({
    hosts: fc
      .array(fc.record({ memoryMiB: fc.integer({ min: 8_192, max: 65_536 }), own: fc.nat(100) }), {
        minLength: hostCount,
        maxLength: hostCount,
      })
      .map((list) =>
        list.map(({ memoryMiB, own }, index) => host(`h${index + 1}`, memoryMiB, { cpuUsedRatio: own / 100 })),
      ),
    vms: fc
      .array(
        fc.record({
          on: fc.nat(hostCount - 1),
          vcpus: fc.integer({ min: 1, max: 12 }),
          ratio: fc.nat(100),
          memoryMiB: fc.constantFrom(512, 1_024, 2_048, 4_096),
        }),
        { maxLength: 12 },
      )
      .map((list) =>
        list.map(({ on, vcpus, ratio, memoryMiB }, index) => ({
          ...vm(`vm${index + 1} h${on + 1} ${memoryMiB}`),
          vcpus,
          cpuUsedRatio: ratio / 100,
        })),
      ),
    rules: fc.array(ruleLine(hostCount), { maxLength: 4 }).map((lines) => rulesOf(...lines)),
  }),
);

function ruleLine(hostCount: number): fc.Arbitrary<string> {
  const parts = {
    kind: fc.constantFrom("together", "apart", "on", "off", "stay"),
    level: fc.constantFrom("must", "should"),
    vms: fc.uniqueArray(fc.integer({ min: 1, max: 12 }), { minLength: 1, maxLength: 4 }),
    on: fc.uniqueArray(fc.integer({ min: 1, max: hostCount }), { minLength: 1, maxLength: 3 }),
  };
  return fc.record(parts).map(({ kind, level, vms, on }) => {
    const named = kind === "on" || kind === "off" ? ` ${on.map((number) => `h${number}`).join(",")}` : "";
    return `${kind} ${level} ${vms.join(",")}${named}`;
  });
}

const inputOf = ({ hosts, vms, rules }: Cluster, threshold: BalanceInput["threshold"]): BalanceInput => ({
  snapshot: { ...snapshot(hosts, vms), rules },
  arrivals: [],
  resting: new Map(),
  threshold,
  verdicts: { of: () => ({ checks: [], predicted: predicted(1_000) }), all: () => [] },
});

const anyThreshold = fc.constantFrom<BalanceInput["threshold"]>(1, 2, 3, 4, 5);

describe("every balance plan", () => {
  it("has room for each VM at each step, and its score is between the current one and the bound", async () => {
    await fc.assert(
      fc.property(clusters, anyThreshold, (cluster, threshold) => {
        const plan = planBalance(inputOf(cluster, threshold));
        const places = new Map(cluster.vms.map(({ id, host: on }) => [id, on]));
        for (const { vm: id, source, target } of plan.moves) {
          expect(places.get(id)).toBe(source);
          places.set(id, target);
          const placed = cluster.vms.filter((each) => places.get(each.id) === target);
          const capacity = cluster.hosts.find(({ name }) => name === target)?.figures?.memoryMiB ?? 0;
          expect(placed.reduce((sum, { memoryMiB }) => sum + memoryMiB, 0)).toBeLessThanOrEqual(capacity);
        }
        // The score may only fall to fix rules.
        const mended = plan.rules.reduce(
          (sum, { breaches, level }) => sum + rulePoints[level] * (breaches.before - breaches.after),
          0,
        );
        const gained = (plan.score.after - plan.score.before) * cluster.vms.length;
        expect(gained + mended).toBeGreaterThanOrEqual(-1e-6);
        expect(plan.score.after).toBeLessThanOrEqual(plan.score.bound + 1e-9);
        const lost = plan.terms.reduce((sum, term) => sum + term.before, 0);
        expect(Math.max(0, 100 - lost)).toBeCloseTo(plan.score.before, 9);
      }),
      { numRuns },
    );
  });

  it("breaks no must rule at any step, and moves no VM that must stay", async () => {
    await fc.assert(
      fc.property(clusters, anyThreshold, (cluster, threshold) => {
        const input = inputOf(cluster, threshold);
        const ruleIndex = new RuleIndex(input.snapshot, []);
        const broken = (): readonly string[] =>
          ruleIndex
            .statuses()
            .filter(isBroken)
            .map(({ rule }) => rule.name);
        let before = broken();
        for (const group of inGroups(planBalance(input).moves)) {
          const [only] = group;
          const isAlone = group.length === 1 && only !== undefined;
          const forbidden = isAlone ? ruleIndex.forbids({ id: only.vm, name: only.name }, only.target) : undefined;
          expect(forbidden).toBeUndefined();
          for (const { vm: id, target } of group) {
            expect(ruleIndex.staysBy(id)?.level).not.toBe("must");
            ruleIndex.place(id, target);
          }
          const after = broken();
          expect(before).toEqual(expect.arrayContaining([...after]));
          before = after;
        }
      }),
      { numRuns },
    );
  });

  it("leaves no further move that the same threshold would recommend", async () => {
    await fc.assert(
      fc.property(clusters, anyThreshold, (cluster, threshold) => {
        const targets = new Map(
          planBalance(inputOf(cluster, threshold)).moves.map(({ vm: id, target }) => [id, target]),
        );
        // Keeps the hosts' own load. The CPU use of a host includes that of its VMs.
        const busyOn = (name: string, list: readonly VmObservation[]): number =>
          list.reduce((sum, each) => sum + (each.host === name ? each.vcpus * (each.cpuUsedRatio ?? 0) : 0), 0);
        const vms = cluster.vms.map((each) => ({ ...each, host: targets.get(each.id) ?? each.host }));
        const hosts = cluster.hosts.map((each) => {
          const { figures } = each;
          if (figures === null) return each;
          const own = Math.max(0, (figures.cpuUsedRatio ?? 0) * figures.cpuThreads - busyOn(each.name, cluster.vms));
          return {
            ...each,
            figures: { ...figures, cpuUsedRatio: (own + busyOn(each.name, vms)) / figures.cpuThreads },
          };
        });
        // A group that has just been brought together rests, and may move as one in a later plan.
        const isTogether = (rule: Rule, list: readonly VmObservation[]): boolean =>
          new Set(list.filter(({ id }) => rule.vms.some((member) => member.id === id)).map((each) => each.host)).size <
          2;
        const binding = cluster.rules.filter(({ kind, level }) => kind === "together" && level === "must");
        fc.pre(binding.every((rule) => isTogether(rule, cluster.vms) || !isTogether(rule, vms)));
        const again = inputOf({ hosts, vms, rules: cluster.rules }, threshold);
        expect(planBalance(again).moves).toEqual([]);
      }),
      { numRuns },
    );
  });

  it("does not depend on the order of hosts and VMs in the snapshot", async () => {
    await fc.assert(
      fc.property(clusters, ({ hosts, vms, rules }) => {
        const turned = { hosts: hosts.toReversed(), vms: vms.toReversed(), rules: rules.toReversed() };
        const { rules: one, ...plan } = planBalance(inputOf(turned, 5));
        const { rules: other, ...expected } = planBalance(inputOf({ hosts, vms, rules }, 5));
        expect(plan).toEqual(expected);
        expect(one.toReversed()).toEqual(other);
      }),
      { numRuns },
    );
  });
});

describe("points lost by load", () => {
  const ratio = fc.double({ min: 0, max: 4, noNaN: true });

  it("are lowest if demand is spread evenly", async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(ratio, ratio), { minLength: 1, maxLength: 6 }), (hosts) => {
        const total = (at: 0 | 1): number => hosts.reduce((sum, loads) => sum + loads[at], 0);
        fc.pre(total(0) > 0 && total(1) > 0);
        const lost = hosts.reduce((sum, [cpu, memory]) => {
          const weight = (cpu / total(0) + memory / total(1)) / 2;
          return sum + weight * pointsLost(cpu, memory);
        }, 0);
        expect(lost).toBeGreaterThanOrEqual(boundOf(total(0) / hosts.length, total(1) / hosts.length) - 1e-9);
      }),
      { numRuns: 10_000 },
    );
  });

  it("never fall when demand rises", async () => {
    await fc.assert(
      fc.property(ratio, ratio, ratio, (cpu, memory, more) => {
        expect(pointsLost(cpu + more, memory)).toBeGreaterThanOrEqual(pointsLost(cpu, memory));
        expect(pointsLost(cpu, memory + more)).toBeGreaterThanOrEqual(pointsLost(cpu, memory));
      }),
      { numRuns: 10_000 },
    );
  });
});

/** Groups the moves of VMs that must be together, because they count as one step. */
function inGroups(moves: readonly Recommendation[]): readonly (readonly Recommendation[])[] {
  const groups: Recommendation[][] = [];
  for (const move of moves) {
    const before = groups.at(-1);
    const isNext = before?.every(({ vm: id, source, target, reason }) => {
      const isSamePath = source === move.source && target === move.target && id !== move.vm;
      return isSamePath && reason.startsWith("together with") && move.reason.startsWith("together with");
    });
    if (isNext === true) before?.push(move);
    else groups.push([move]);
  }
  return groups;
}

const isBroken = ({ rule, state }: RuleStatus): boolean => rule.level === "must" && state === "broken";

/** `npm run laws` sets ten thousand. */
const numRuns = Number(process.env["TRUNKLINE_LAW_RUNS"] ?? 1_000);
