import { expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { Recommendation } from "@trunkline/model";
import { BalanceShadow } from "./balance-shadow.ts";

const move = (name: string, reason = "why"): Recommendation => ({
  vm: vmId(name.repeat(32)),
  name,
  source: hostName("h0"),
  target: hostName("h1"),
  isTemporary: false,
  gain: 1,
  cost: 0,
  mends: [],
  level: 3,
  predicted: { totalMs: 1, downtimeMs: 1, bytes: 1, rounds: 1, converges: true, basis: "made up" },
  reason,
});

it("the comparison of two thresholds logs a difference once while it lasts, and logs its end", () => {
  const logged: string[] = [];
  const shadow = new BalanceShadow(4, { info: (text) => logged.push(text), warn: (text) => logged.push(text) });
  const wouldNot = "threshold 4 (comparison only) would not migrate a from h0 to h1";
  const rounds: readonly (readonly [Recommendation[], Recommendation[], string[]])[] = [
    [[move("a")], [move("a")], []],
    [
      [move("a")],
      [move("b", "busy")],
      ["threshold 4 (comparison only) would also migrate b from h0 to h1: busy", wouldNot],
    ],
    [[move("a")], [move("b", "busier")], []],
    [[move("a")], [], [wouldNot]],
    [[], [], ["threshold 4 (comparison only) would start the same migrations"]],
    [[], [], []],
  ];
  for (const [made, wouldMake, lines] of rounds) {
    logged.length = 0;
    shadow.compare(made, wouldMake);
    expect(logged).toEqual(lines);
  }
});
