import { hostName } from "@trunkline/model";
import { expect, it } from "vitest";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { host, snapshot } from "../evacuation/snapshot.fixture.ts";
import { rulesOf } from "../rules/rules.fixture.ts";
import { failoverReserve } from "./reserve.ts";

const hosts = [host("h1", 8_192), host("h2", 16_384), host("h3", 8_192)];
const full = snapshot(hosts, ["vm1 h1 8192", "vm2 h2 8192", "vm3 h3 1 shutoff"]);

it("warns before a start or a maintenance uses up the room for the VMs of the largest host", () => {
  expect(failoverReserve(full, 1)).toEqual({
    hosts: 1,
    spareMiB: 0,
    warning: null,
    verdict: { state: "good", summary: "all VMs find enough memory if one host fails" },
  });
  const started = failoverReserve(full, 1, { starts: vmNumber(3) });
  expect(started).toMatchObject({ spareMiB: -1, warning: expect.stringContaining("if h2 fails") as string });
  expect(failoverReserve(full, 1, { without: { host: hostName("h3"), moves: [] } }).spareMiB).toBe(-8_192);
});

it("keeps room for as many hosts as are set", () => {
  expect(failoverReserve(full, 2).warning).toContain("if 2 hosts fail");
  expect(failoverReserve(full, 0, { starts: vmNumber(3) }).warning).toBeNull();
});

it("counts a migrating VM once", () => {
  expect(failoverReserve(snapshot(hosts, ["vm1 h1 8192", "vm1 h2 8192 paused"]), 1).spareMiB).toBe(8_192);
});

it("leaves the VMs of a quarantined host where they run", () => {
  const quarantine = { host: hostName("h3"), since: "", by: "ann", reason: "fan", until: null };
  const three = [host("h1", 8_192), host("h2", 8_192), { ...host("h3", 8_192), quarantine }];
  const { verdict } = failoverReserve(snapshot(three, ["vm1 h1 4096", "vm2 h2 4096", "vm3 h3 4096"]), 1);
  expect(verdict.state).toBe("good");
  expect(failoverReserve(snapshot(three, ["vm1 h1 6144", "vm2 h2 6144"]), 1).warning).toMatch(
    /; in quarantine and not counted: h3$/,
  );
});

it("warns if the free memory is enough only in sum", () => {
  const split = snapshot(hosts, ["vm1 h1 4096", "vm2 h2 6144", "vm3 h3 4096"]);
  expect(failoverReserve(split, 1)).toMatchObject({
    spareMiB: 2_048,
    warning: "if h2 fails, 1 of 1 VM cannot restart: no single host has enough free memory",
  });
});

it("has no verdict for a single host, or while a host with VMs is unreachable", () => {
  const reach = { kind: "unreachable", since: "", why: "timed out" } as const;
  const states = [[host("h1", 8_192)], [...hosts, { ...host("h4", 8_192), reach }]].map(
    (some) => failoverReserve(snapshot(some, [`vm1 ${some.at(-1)?.name} 1024`]), 1).verdict.state,
  );
  expect(states).toEqual(["not-checked", "not-checked"]);
});

it.each([
  ["on must 1 h1", "good"],
  ["off must 1 h2,h3", "good"],
  ["on must 1 h1,h3", "bad"],
  ["on should 1 h1", "bad"],
])("a VM that fits nowhere else, with the rule %s, leaves the capacity %s", (rule, state) => {
  const large = snapshot([host("h1", 32_768), host("h2", 8_192), host("h3", 8_192)], ["vm1 h1 16384"]);
  expect(failoverReserve({ ...large, rules: rulesOf(rule) }, 1).verdict.state).toBe(state);
});
