import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { CheckResult } from "@trunkline/model";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { failoverQuestions, planFailover } from "./plan-failover.ts";
import type { FailoverInput } from "./plan-failover.ts";

const [h1, h2] = [hostName("h1"), hostName("h2")];
const localDisk: CheckResult = {
  rule: "disk-reachable",
  severity: "block",
  subject: "vm2/vda",
  message: "its disk is on h1 alone",
};

function input(vms: readonly string[], change: Partial<FailoverInput> = {}): FailoverInput {
  return {
    host: h1,
    snapshot: snapshot([host("h1", 16_384), host("h2", 8_192), host("h3", 8_192)], vms),
    arrivals: [],
    verdictOf: () => ({ checks: [], predicted: predicted(0) }),
    ...change,
  };
}

const textOf = (given: FailoverInput): readonly string[] => {
  const { restarts, lost } = planFailover(given);
  return [
    ...restarts.map(({ name, target }) => `${name} on ${target}`),
    ...lost.map(({ name, why }) => `${name} lost: ${why}`),
  ];
};

describe("failover preview", () => {
  it("starts running VMs elsewhere, the largest first, and leaves VMs that were shut off", () => {
    const vms = ["vm1 h1 1024", "vm2 h1 4096", "vm3 h1 2048 shutoff", "vm4 h2 2048"];
    expect(textOf(input(vms))).toEqual(["vm2 on h3", "vm1 on h2"]);
  });

  it("leaves out a VM that is still arriving on the host", () => {
    const arrivals = [{ vm: vmNumber(1), target: h1, memoryMiB: 1_024 }];
    expect(textOf(input(["vm1 h1 1024 paused", "vm1 h2 1024"], { arrivals }))).toEqual([]);
  });

  it("gives scarce room to VMs with a priority, not to the largest", () => {
    const vms = ["vm1 h1 2048", "vm2 h1 7168", "vm3 h1 7168"];
    const lostOf = (change: Partial<FailoverInput>) => planFailover(input(vms, change)).lost.map(({ name }) => name);
    expect(lostOf({})).toEqual(["vm1"]);
    expect(
      lostOf({
        ranks: new Map([
          [vmNumber(1), 1],
          [vmNumber(3), 0],
        ]),
      }),
    ).toEqual(["vm2"]);
  });

  it("lists VMs without a host as lost, with the reason of each host", () => {
    const [lost] = planFailover(input(["vm1 h1 12288"])).lost;
    expect(lost).toMatchObject({ name: "vm1", memoryMiB: 12_288 });
    expect(lost?.why).toContain("h2 has");
    expect(lost?.why).toContain("the same applies to h3");
  });

  it("does not start a VM whose disk is on the failed host only", () => {
    const verdictOf: FailoverInput["verdictOf"] = (id) => ({
      checks: id === vmNumber(2) ? [localDisk] : [],
      predicted: predicted(0),
    });
    const text = textOf(input(["vm1 h1 1024", "vm2 h1 1024"], { verdictOf }));
    expect(text[1]).toContain("vm2 lost: no host can take vm2");
    expect(text[1]).toContain("its disk is on h1 alone");
  });

  it("counts a VM that is leaving the failed host as lost with it", () => {
    const arrivals = [{ vm: vmNumber(1), target: h2, memoryMiB: 8_000 }];
    expect(textOf(input(["vm1 h1 8000"], { arrivals }))).toHaveLength(1);
    expect(planFailover(input(["vm1 h1 8000"], { arrivals })).restarts).toHaveLength(1);
  });

  it("does not start VMs of another management system, unless the inventory allows it", () => {
    const given = input(["vm2 h1 1024"]);
    const { inventory, vms } = given.snapshot;
    const stacked = { ...given.snapshot, vms: [...vms, { ...vm("vm1 h1 1024"), manager: "oVirt" }] };
    const text = textOf({ ...given, snapshot: stacked });
    expect(text).toEqual(["vm2 on h2", expect.stringMatching(/^vm1 lost: oVirt manages this VM/)]);
    const allowed = { ...stacked, inventory: { ...inventory, manageVmsOf: ["oVirt"] } };
    expect(textOf({ ...given, snapshot: allowed })).toHaveLength(2);
    expect(planFailover({ ...given, snapshot: allowed }).lost).toEqual([]);
  });

  it("returns a question for each missing check, and plans no start without it", () => {
    const given = input(["vm1 h1 1024"], { verdictOf: () => undefined });
    expect(failoverQuestions(given)).toHaveLength(1);
    expect(planFailover(given)).toMatchObject({ restarts: [], lost: [{ name: "vm1" }] });
  });
});
