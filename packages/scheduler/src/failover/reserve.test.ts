import { hostName } from "@trunkline/model";
import { expect, it } from "vitest";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { host, snapshot } from "../evacuation/snapshot.fixture.ts";
import { failoverReserve } from "./reserve.ts";

const hosts = [host("h1", 8_192), host("h2", 16_384), host("h3", 8_192)];
const full = snapshot(hosts, ["vm1 h1 8192", "vm2 h2 8192", "vm3 h3 1 shutoff"]);

it("warns before a start or a maintenance uses up the room for the VMs of the largest host", () => {
  expect(failoverReserve(full, 1)).toEqual({ hosts: 1, spareMiB: 0, warning: null });
  const started = failoverReserve(full, 1, { starts: vmNumber(3) });
  expect(started).toMatchObject({ spareMiB: -1, warning: expect.stringContaining("if h2 fails") as string });
  expect(failoverReserve(full, 1, { without: hostName("h3") }).spareMiB).toBe(-8_192);
});

it("keeps room for as many hosts as are set", () => {
  expect(failoverReserve(full, 2).warning).toContain("if 2 hosts fail");
  expect(failoverReserve(full, 0, { starts: vmNumber(3) }).warning).toBeNull();
});

it("counts a migrating VM once", () => {
  expect(failoverReserve(snapshot(hosts, ["vm1 h1 8192", "vm1 h2 8192 paused"]), 1).spareMiB).toBe(8_192);
});
