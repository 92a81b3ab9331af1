/** Automation levels of load balancing, for the cluster and for single VMs. */
import type { BalanceAutomation, VmObservation } from "@trunkline/model";
import { expect, it } from "vitest";
import { host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { rulesOf } from "../rules/rules.fixture.ts";
import { planBalance } from "./plan.fixture.ts";

const busy = (line: string, threads: number): VmObservation => ({ ...vm(line), vcpus: threads, cpuUsedRatio: 1 });
const hosts = ["h1", "h2"].map((name) => host(name, 65_536, { cpuUsedRatio: 0 }));
const crowded = [busy("vm1 h1 2048", 8), busy("vm2 h1 2048", 8), busy("vm3 h1 2048", 4)];

/** @param automation absent: a person requested the plan. */
const movedBy = (automation: BalanceAutomation | undefined, ...rules: readonly string[]): readonly string[] =>
  planBalance({
    snapshot: { ...snapshot(hosts, crowded), rules: rulesOf(...rules) },
    arrivals: [],
    resting: new Map(),
    threshold: 3,
    verdicts: { of: () => ({ checks: [], predicted: predicted(1_000) }), all: () => [] },
    automation,
  }).moves.map(({ name }) => name);

it("load balancing moves VMs at level full, only for rules at level partial, and never at level manual", () => {
  expect(movedBy("full")).toEqual(["vm1"]);
  expect(movedBy("partial")).toEqual([]);
  expect(movedBy("manual")).toEqual([]);
  expect(movedBy("partial", "off must 3 h1")).toEqual(["vm3"]);
  expect(movedBy("manual", "off must 3 h1")).toEqual([]);
});

it("load balancing at level partial moves a whole group for a rule about one member, if all members may move", () => {
  const rules = ["together must 2,3", "off must 3 h1"];
  expect(movedBy("partial", ...rules)).toEqual(["vm2", "vm3"]);
  expect(movedBy("partial", ...rules, "manual must 2")).toEqual([]);
});

it("load balancing uses the automation level of the oldest rule about a VM, except in plans that a person requested", () => {
  expect(movedBy("full", "manual must 1")).toEqual(["vm2"]);
  expect(movedBy("manual", "full must 2,3")).toEqual(["vm2"]);
  expect(movedBy("full", "partial must 1", "full must 1")).toEqual(["vm2"]);
  expect(movedBy("full", "partial must 1", "off must 1 h1")).toEqual(["vm1"]);
  expect(movedBy(undefined, "manual must 1")).toEqual(["vm1"]);
});
