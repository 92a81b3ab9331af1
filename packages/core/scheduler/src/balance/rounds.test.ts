import type { CheckResult, CheckRule, VmObservation } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { KnownVerdicts } from "../evacuation/known-verdicts.ts";
import type { PlacementQuestion } from "../placement/place-vms.ts";
import { host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { limits } from "../limits.ts";
import { balanceSearch } from "./plan.ts";

const hosts = Array.from({ length: 120 }, (_, index) => host(`h${index}`, 65_536, { cpuUsedRatio: 0 }));
/** Each of the first 30 hosts has twice as much demand as threads. */
const vms = Array.from({ length: 240 }, (_, index): VmObservation => ({
  ...vm(`vm${index} h${index % 30} 4096`),
  vcpus: 4,
  cpuUsedRatio: 1,
}));

function settle(checksOf: (question: PlacementQuestion) => readonly CheckResult[], maxMoves?: number) {
  const verdicts = new KnownVerdicts();
  const input = { snapshot: snapshot(hosts, vms), arrivals: [], resting: new Map(), verdicts, maxMoves };
  const asked: PlacementQuestion[][] = [];
  let search = balanceSearch({ ...input, threshold: 3 });
  for (; search.questions.length > 0 && asked.length < 100; search = search.again()) {
    asked.push([...search.questions]);
    for (const question of search.questions)
      verdicts.add(question.vm.id, question.target, { checks: checksOf(question), predicted: predicted(20_000) });
  }
  return { plan: search.plan(), asked };
}

const check = (rule: CheckRule, severity: CheckResult["severity"]): readonly CheckResult[] => [
  { rule, severity, subject: "a host", message: "made up" },
];

describe("a long plan", () => {
  const passing = settle(() => []);
  const refused = passing.plan.moves[0]?.target;

  it("checks each of its moves once if all checks pass", () => {
    expect(passing.plan.moves.length).toBeGreaterThan(limits.restartedPlanMoves);
    expect(passing.asked.flat()).toHaveLength(passing.plan.moves.length);
    expect(passing.plan.movesByThreshold).toEqual(passing.plan.movesByThreshold.toSorted((one, other) => one - other));
  });

  it("replaces only the moves that a check forbids, and reaches the same score", () => {
    const { plan } = settle(({ target }) => (target === refused ? check("vlan-trunked", "block") : []));
    const others = passing.plan.moves.filter(({ target }) => target !== refused);
    const pairsOf = (moves: typeof plan.moves) => moves.map(({ name, target }) => `${name} ${target}`);
    expect(plan.moves.map(({ target }) => target)).not.toContain(refused);
    expect(pairsOf(plan.moves)).toEqual(expect.arrayContaining(pairsOf(others)));
    expect(plan.score.after).toBeCloseTo(passing.plan.score.after, 0);
  });

  it("replaces a single move that its checks refuse", () => {
    const [first] = passing.plan.moves;
    const isFirst = (name: string, target: string): boolean => name === first?.name && target === first.target;
    const { plan } = settle((asked) => (isFirst(asked.vm.name, asked.target) ? check("vlan-path", "block") : []));
    expect(plan.moves.filter(({ name, target }) => isFirst(name, target))).toEqual([]);
    expect(plan.moves).toHaveLength(passing.plan.moves.length);
  });

  it("keeps its maximum number of moves", () => {
    const { plan } = settle(({ target }) => (target === refused ? check("vlan-trunked", "block") : []), 60);
    expect(plan.moves).toHaveLength(60);
    expect(plan.movesByThreshold.at(-1)).toBe(60);
  });
});
