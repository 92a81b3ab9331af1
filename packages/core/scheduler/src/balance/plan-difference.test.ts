import { expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { Recommendation } from "@trunkline/model";
import { planDifference } from "./plan-difference.ts";

const move = (name: string, target: string, isTemporary = false): Recommendation => ({
  vm: vmId(name.repeat(32)),
  name,
  source: hostName("h0"),
  target: hostName(target),
  isTemporary,
  gain: 1,
  cost: 0,
  mends: [],
  level: 3,
  predicted: { totalMs: 1, downtimeMs: 1, bytes: 1, rounds: 1, converges: true, basis: "made up" },
  reason: "",
});
const moveTexts = (moves: readonly Recommendation[]): readonly string[] =>
  moves.map(({ name, target }) => `${name} ${target}`);

it("the difference of two plans lists moves that only one of them contains; the same VM with another target counts as another move", () => {
  const first = [move("a", "h1"), move("b", "h1"), move("c", "h2")];
  const second = [move("c", "h2"), move("b", "h3"), move("d", "h1")];
  const { missing, added } = planDifference(first, second);
  expect([moveTexts(missing), moveTexts(added)]).toEqual([
    ["a h1", "b h1"],
    ["b h3", "d h1"],
  ]);
});

it("the difference of two plans ignores the order of moves and temporary moves", () => {
  const [one, other, passing] = [move("a", "h1"), move("b", "h2"), move("a", "h3", true)];
  expect(planDifference([one, other], [passing, other, one])).toEqual({ missing: [], added: [] });
});
