import { describe, expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { BulkAction, Snapshot, VmObservation } from "@trunkline/model";
import { host, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { planBulk } from "./bulk.ts";
import type { BulkInput } from "./bulk.ts";

const plan = (seen: Snapshot, action: BulkAction, change: Partial<BulkInput> = {}) =>
  planBulk({
    action,
    vms: [...new Set(seen.vms.map(({ id }) => id))],
    mayVanish: false,
    snapshot: seen,
    arrivals: [],
    ...change,
  });

const three = [host("h1", 8_192), host("h2", 8_192), host("h3", 8_192)];

describe("power actions", () => {
  const vms = [vm("vm1 h1 1024"), vm("vm2 h1 1024 shutoff"), vm("vm3 h2 1024"), vm("vm4 h3 1024")];
  const seen = snapshot(three, [
    ...vms.slice(0, 2),
    { ...vm("vm3 h2 1024"), persistent: false },
    { ...vm("vm4 h3 1024"), isLastSeen: true },
  ]);
  const names = (of: readonly VmObservation[]): readonly string[] => of.map(({ name }) => name);

  it("change only VMs in a suitable state, and group the others by reason", () => {
    const { plan: found, vms: changed } = plan(seen, "power-off");
    expect(names(changed)).toEqual(["vm1"]);
    expect(found.skipped).toEqual([
      { why: "Not running", vms: 1, names: ["vm2"] },
      { why: "Transient: the VM would be deleted when it stops", vms: 1, names: ["vm3"] },
      { why: "h3 is unreachable", vms: 1, names: ["vm4"] },
    ]);
    expect(names(plan(seen, "power-off", { mayVanish: true }).vms)).toEqual(["vm1", "vm3"]);
    expect(names(plan(seen, "start").vms)).toEqual(["vm2"]);
  });

  it("suspend running VMs and resume suspended ones", () => {
    const paused = snapshot(three, [vm("vm1 h1 1024"), { ...vm("vm2 h1 1024"), power: "paused" }]);
    expect(names(plan(paused, "suspend").vms)).toEqual(["vm1"]);
    expect(names(plan(paused, "resume").vms)).toEqual(["vm2"]);
  });

  it("leave out VMs that migrate", () => {
    const arrivals = [{ vm: vm("vm1 h1 1024").id, target: hostName("h2"), memoryMiB: 1_024 }];
    expect(names(plan(seen, "reboot", { arrivals }).vms)).toEqual(["vm3"]);
  });
});

describe("migrations", () => {
  it("include VMs that are off only on request, and reserve no memory for them", () => {
    const seen = snapshot(three, ["vm1 h1 4096 shutoff", "vm2 h2 6144"]);
    const toFullHost = { vms: seen.vms.slice(0, 1).map(({ id }) => id), target: hostName("h2") };
    expect(plan(seen, "migrate", toFullHost).plan.skipped).toEqual([{ why: "Not running", vms: 1, names: ["vm1"] }]);
    const { hosts } = plan(seen, "migrate", { ...toFullHost, mayBeOff: true }).plan;
    expect(hosts).toEqual([
      { host: "h1", leaving: 1, arriving: 0, memoryRatio: 0 },
      { host: "h2", leaving: 0, arriving: 1, memoryRatio: 0.75 },
    ]);
  });

  it("go to the hosts with the most free capacity", () => {
    const seen = snapshot(three, ["vm1 h1 2048", "vm2 h1 2048", "vm3 h1 1024", "vm4 h2 2048"]);
    const { plan: found } = plan(seen, "migrate", { vms: seen.vms.slice(0, 3).map(({ id }) => id) });
    expect(found.hosts.map(({ host: name, leaving, arriving }) => [name, leaving, arriving])).toEqual([
      ["h1", 3, 0],
      ["h3", 0, 2],
      ["h2", 0, 1],
    ]);
  });

  it("to one host stop when it is full", () => {
    const seen = snapshot(three, ["vm1 h1 4096", "vm2 h1 4096", "vm3 h2 4096", "vm4 h3 1024"]);
    const { plan: found, vms } = plan(seen, "migrate", { target: hostName("h3") });
    expect(vms).toHaveLength(1);
    expect(found.skipped.map(({ why, vms: count }) => [why, count])).toEqual([
      ["Already on h3", 1],
      ["Not enough free memory, or a rule forbids it, on h3", 2],
    ]);
  });

  it("take as long as the busiest host or the limit of the cluster requires", () => {
    const seen = snapshot(three, ["vm1 h1 1024", "vm2 h1 1024", "vm3 h1 1024", "vm4 h1 1024"]);
    const pace = { atOnce: 16, durationMs: () => 10_000, budgetOf: () => undefined };
    const lasts = (change: Partial<typeof pace>): number | undefined =>
      plan(seen, "migrate", { pace: { ...pace, ...change } }).plan.predictedMs;
    expect([lasts({}), lasts({ atOnce: 1 })]).toEqual([20_000, 40_000]);
    expect(plan(seen, "reboot", { pace }).plan.predictedMs).toBeUndefined();
  });

  it("of 20,000 VMs on 1,000 hosts are planned within 3 s of processor time", () => {
    const hosts = Array.from({ length: 1_000 }, (_, at) => host(`h${at}`, 131_072));
    const vms = Array.from({ length: 20_000 }, (_, at) => vm(`vm${at} h${at % 1_000} 4096`));
    const seen = snapshot(hosts, vms);
    const before = process.cpuUsage();
    const { vms: going } = plan(seen, "migrate");
    expect(process.cpuUsage(before).user).toBeLessThan(3_000_000);
    expect(going).toHaveLength(20_000);
  });
});
