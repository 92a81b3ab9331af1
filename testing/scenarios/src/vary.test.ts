/** A seed changes a scenario in the same way for every run and policy, and never lets two hosts fail at once. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readScenario } from "./read-scenario.ts";
import type { Scenario } from "./read-scenario.ts";
import { minutesOf } from "./time-of-day.ts";
import { varyScenario } from "./vary.ts";

const scenarioOf = (name: string): Scenario => readScenario(join(import.meta.dirname, "../bundled", name));
const seeds = Array.from({ length: 200 }, (_, at) => at + 1);

describe("a varied scenario", () => {
  it("has the original demand with seed 1, and similar demand with other seeds", () => {
    const original = scenarioOf("one-host-hot");
    expect(varyScenario(original, { seed: 1, faults: "none" })).toEqual(original);
    const loads = varyScenario(original, { seed: 2, faults: "none" }).events.map((event) =>
      event.kind === "load" ? (event.cpuDemand["web-1"] ?? 0) : 0,
    );
    expect(new Set(loads).size).toBeGreaterThan(1);
    for (const threads of loads) {
      expect(threads).toBeGreaterThanOrEqual(3 * 0.7);
      expect(threads).toBeLessThanOrEqual(3 * 1.35);
    }
  });

  it("keeps the order of changes in demand", () => {
    const { events } = varyScenario(scenarioOf("two-equal-hosts-do-not-flap"), { seed: 5, faults: "none" });
    const at = (time: string): number | undefined => {
      const last = events.findLast((event) => event.kind === "load" && event.at <= time && "left-1" in event.cpuDemand);
      return last?.kind === "load" ? last.cpuDemand["left-1"] : undefined;
    };
    expect(at("09:15")).toBeLessThan(1.5);
    expect(at("09:25")).toBeGreaterThan(2.5);
  });

  it("has the same demand with faults and without", () => {
    const original = scenarioOf("one-host-hot");
    const [without, withFaults] = (["none", "many"] as const).map((faults) =>
      varyScenario(original, { seed: 3, faults }).events.filter(({ kind }) => kind === "load"),
    );
    expect(withFaults).toEqual(without);
  });

  it.each(["one-host-hot", "host-fails-at-noon", "far-host-would-be-a-detour", "two-equal-hosts-do-not-flap"])(
    "of %s never has two failed hosts at once, and has no failures at its end",
    (name) => {
      const original = scenarioOf(name);
      const failures: number[] = [];
      for (const seed of seeds) {
        const failedHosts = new Set<string>();
        for (const event of varyScenario(original, { seed, faults: "many" }).events) {
          if (event.kind === "host-fails" || event.kind === "daemon-hangs") {
            failures.push(minutesOf(original.cluster.ends) - minutesOf(event.at));
            failedHosts.add(event.host);
          }
          if (event.kind === "host-returns" || event.kind === "daemon-answers") failedHosts.delete(event.host);
          expect(failedHosts.size).toBeLessThanOrEqual(1);
        }
        expect(failedHosts.size).toBe(0);
      }
      expect(failures.length).toBeGreaterThan(seeds.length);
      expect(Math.min(...failures)).toBeGreaterThan(10);
    },
  );
});
