import { expect, it } from "vitest";
import { calendar } from "@trunkline/model";
import type { HostObservation } from "@trunkline/model";
import { at, host, snapshot } from "../evacuation/snapshot.fixture.ts";
import { whyNoNextHost } from "./hold-back.ts";
import { updateOrder } from "./order.ts";

const withQemu = (name: string, minor: number): HostObservation => {
  const observed = host(name, 8_192);
  const figures = observed.figures && { ...observed.figures, hypervisorVersion: { major: 7, minor, patch: 0 } };
  return { ...observed, figures };
};

it("hosts with the oldest QEMU come first, then those in standby, then those with the least memory in VMs", () => {
  const hosts = [withQemu("h1", 2), withQemu("h2", 1), withQemu("h3", 2), host("h4", 8_192, { reach: "unreachable" })];
  const cluster = snapshot(hosts, ["vm1 h1 2048", "vm2 h3 1024", "vm3 h2 4096", "vm4 h3 8192 shutoff"]);
  expect(updateOrder(cluster)).toEqual(["h2", "h3", "h1"]);
  expect(updateOrder(cluster, (name) => name === "h1" || name === "h4")).toEqual(["h2", "h4", "h1", "h3"]);
});

it("no further host leaves service while automation is paused, a host is silent, or a VM's place is unknown", () => {
  const [h1, h2] = [host("h1", 8_192), host("h2", 8_192, { reach: "unreachable" })];
  const input = {
    run: { requestedAt: at(0), hosts: [] },
    alarms: [],
    timeline: calendar,
    snapshot: snapshot([h1], []),
    failures: [],
    isOffByOrder: () => false,
    unsettled: [],
    hours: [],
    timeZone: "UTC",
  };
  expect(whyNoNextHost(input)).toBeNull();
  const silent = { ...input, snapshot: snapshot([h1, h2], []) };
  expect(whyNoNextHost(silent)).toBe("h2 does not answer");
  expect(whyNoNextHost({ ...silent, isOffByOrder: () => true })).toBeNull();
  expect(whyNoNextHost({ ...input, failures: [h2.name] })).toContain("h2");
  expect(whyNoNextHost({ ...input, unsettled: ["vm1"] })).toContain("vm1");
  expect(whyNoNextHost({ ...input, hours: ["mon 01:00-01:01"] })).toContain("mon 01:00-01:01 (UTC)");
  const automation = { paused: true, by: "ann", reason: "new switches", since: "now" } as const;
  expect(whyNoNextHost({ ...input, snapshot: { ...input.snapshot, automation } })).toContain("new switches");
});

it("no host begins that would not be ready before the window ends, unless the window has just begun", () => {
  const whyAt = (time: string, window: string): string | null =>
    whyNoNextHost({
      run: { requestedAt: at(0), hosts: [] },
      alarms: [],
      timeline: calendar,
      snapshot: { ...snapshot([host("h1", 8_192)], []), takenAt: `2027-01-04T${time}:00Z` },
      failures: [],
      isOffByOrder: () => false,
      unsettled: [],
      hours: [`mon ${window}`],
      timeZone: "UTC",
    });
  expect(whyAt("02:40", "01:00-03:00")).toBeNull();
  expect(whyAt("02:50", "01:00-03:00")).toContain("not be ready in time");
  expect(whyAt("01:01", "01:00-01:10")).toBeNull();
});
