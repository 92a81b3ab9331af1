/** Load balancing with a host in quarantine. */
import { hostName } from "@trunkline/model";
import type { BalancePlan, BalanceThreshold, HostObservation, Snapshot } from "@trunkline/model";
import { expect, it } from "vitest";
import { at, host, predicted, snapshot } from "../evacuation/snapshot.fixture.ts";
import { rulesOf } from "../rules/rules.fixture.ts";
import { planBalance } from "./plan.fixture.ts";

const failing = (name: string): HostObservation => ({
  ...host(name, 65_536),
  quarantine: { host: hostName(name), since: at(0), by: "ann", reason: "memory errors", until: null },
});

const planOf = (cluster: Snapshot, threshold: BalanceThreshold = 3): BalancePlan =>
  planBalance({
    snapshot: cluster,
    arrivals: [],
    resting: new Map(),
    threshold,
    verdicts: { of: () => ({ checks: [], predicted: predicted(1_000) }), all: () => [] },
  });
const moveTexts = ({ moves }: BalancePlan): readonly string[] =>
  moves.map(({ name, source, target }) => `${name} ${source} ${target}`).toSorted();

it("load balancing moves VMs away from a host in quarantine at threshold 2 and above, although no host is busy", () => {
  const cluster = snapshot([failing("h1"), host("h2", 65_536)], ["vm1 h1 2048", "vm2 h1 2048", "vm3 h2 2048"]);
  expect(moveTexts(planOf(cluster, 1))).toEqual([]);
  const plan = planOf(cluster, 2);
  expect(moveTexts(plan)).toEqual(["vm1 h1 h2", "vm2 h1 h2"]);
  expect(plan.moves[0]?.reason).toMatch(/^h1 is in quarantine: memory errors; /);
});

it("load balancing leaves a VM on a host in quarantine if a rule requires this host, and moves the others", () => {
  const cluster = snapshot([failing("h1"), host("h2", 65_536)], ["vm1 h1 2048", "vm2 h1 2048"]);
  expect(moveTexts(planOf({ ...cluster, rules: rulesOf("on must 1 h1") }))).toEqual(["vm2 h1 h2"]);
});

it("load balancing moves no VM to a host in quarantine, however busy the other hosts are", () => {
  const crowd = [1, 2, 3, 4].map((number) => `vm${number} h2 16384`);
  const busy = snapshot([failing("h1"), host("h2", 65_536)], crowd);
  const vms = busy.vms.map((vm) => ({ ...vm, vcpus: 8, cpuUsedRatio: 1 }));
  expect(moveTexts(planOf({ ...busy, vms }))).toEqual([]);
  const sound = { ...busy, vms, hosts: [host("h1", 65_536), host("h2", 65_536)] };
  expect(moveTexts(planOf(sound))).not.toEqual([]);
});
