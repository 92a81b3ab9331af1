/** Compares two policies with the same seeds and the whole controller. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { comparisonText } from "./comparison-text.ts";
import { comparePolicies } from "./compare-policies.ts";
import type { Comparison, MeasureComparison } from "./compare-policies.ts";
import { movesOf } from "./measure.ts";
import type { PlayedMove } from "./play-scenario.ts";
import { readScenario } from "./read-scenario.ts";

const scenarioOf = (name: string) => readScenario(join(import.meta.dirname, "../bundled", name));
const measureOf = ({ measures }: Comparison, name: MeasureComparison["name"]): MeasureComparison | undefined =>
  measures.find((measure) => measure.name === name);

it("a policy without migrations leaves more demand unmet than a policy with migrations", async () => {
  const spec = { policies: { a: "automation=manual", b: "threshold=5" }, seed: 1, seeds: 5, faults: "none" } as const;
  const runs: number[] = [];
  const comparison = await comparePolicies(scenarioOf("one-host-hot"), spec, { onRun: (done) => runs.push(done) });
  expect(runs).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  expect(comparison.violations).toEqual([]);
  expect(measureOf(comparison, "moves")).toMatchObject({ a: 0, better: "a" });
  const unmet = measureOf(comparison, "unmetThreadMinutes");
  // VMs need twelve threads on a host with eight for about forty minutes, depending on the seed.
  expect(unmet?.a).toBeGreaterThan(100);
  expect(unmet?.a).toBeLessThan(220);
  expect(unmet).toMatchObject({ better: "b" });
  expect(comparisonText(comparison)).toMatch(/unmet demand, thread-minutes .* -\d+\.\d to -\d+\.\d {2}B is better/);
});

it("two equal policies have equal results, whatever faults the hosts have", async () => {
  const spec = { policies: { a: "threshold=4", b: "threshold=4" }, seed: 7, seeds: 2, faults: "many" } as const;
  const comparison = await comparePolicies(scenarioOf("one-host-hot"), spec);
  for (const { a, b, difference, better } of comparison.measures)
    expect({ b, difference, better }).toEqual({ b: a, difference: { mean: 0, low: 0, high: 0 }, better: null });
  expect(comparisonText(comparison)).toMatch(/^moves .* the same$/m);
});

it("a policy that lets hosts sleep uses less energy", async () => {
  const policies = { a: "power=off", b: "power=automatic,sleepWindowMs=0,failoverHosts=0" };
  const spec = { policies, seed: 1, seeds: 2, faults: "none" } as const;
  const comparison = await comparePolicies(scenarioOf("host-that-comes-and-goes"), spec);
  const energy = measureOf(comparison, "energyKWh");
  expect(energy?.b).toBeLessThan(energy?.a ?? 0);
});

it("the completed seeds are compared when the time is over", async () => {
  const spec = { policies: { a: "", b: "threshold=1" }, seed: 4, seeds: 1_000, faults: "none" } as const;
  const comparison = await comparePolicies(scenarioOf("uplink-full"), spec, { isOver: () => true });
  expect(comparison).toMatchObject({ seed: 4, seeds: 1 });
  expect(measureOf(comparison, "moves")).toMatchObject({ b: 0, difference: { low: null } });
});

it("a must rule that stays broken is reported with the seed and the policy", async () => {
  const spec = {
    policies: { a: "automation=manual", b: "automation=full" },
    seed: 1,
    seeds: 1,
    faults: "none",
  } as const;
  // Two databases that must be apart are on one host, and there are no other events.
  const { violations } = await comparePolicies({ ...scenarioOf("conflicting-rules"), events: [] }, spec);
  expect(violations.length).toBeGreaterThan(0);
  for (const violation of violations) expect(violation).toMatchObject({ seed: 1, policy: "a" });
});

it("a migration counts as moved back only if the VM returns to its previous host within an hour", () => {
  const move = (minute: number, vm: string, source: string, target: string, outcome = "completed"): PlayedMove =>
    ({
      atMs: minute * 60_000,
      report: { vm, source, target, outcome, measured: { bytesSent: 2 ** 20 } },
    }) as PlayedMove;
  const moves = [
    move(0, "a", "h1", "h2"),
    move(10, "a", "h2", "h3"),
    move(20, "b", "h2", "h1"),
    move(30, "a", "h3", "h1"),
    move(40, "a", "h1", "h2", "failed"),
    move(95, "a", "h1", "h3"),
  ];
  expect(movesOf(moves)).toEqual({ moves: 5, movedBack: 1, copiedMiB: 6 });
});
