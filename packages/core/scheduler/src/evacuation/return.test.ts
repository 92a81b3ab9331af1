/** Tests which VMs can return to a host after its maintenance. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { EvacuatedVm, HostRecord, Rule, Snapshot } from "@trunkline/model";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { maintenanceHold } from "../host/record.ts";
import { returnableVms, withAwayVms } from "./return.ts";
import { at, host, snapshot } from "./snapshot.fixture.ts";

const h1 = hostName("h1");
const left = (number: number, target: string | null, state: EvacuatedVm["state"] = "moved"): EvacuatedVm => ({
  vm: vmNumber(number),
  name: `vm${number}`,
  state,
  target: target === null ? null : hostName(target),
  attempts: 0,
  move: null,
  why: null,
});
const inMaintenance = (...vms: readonly EvacuatedVm[]): HostRecord => ({
  host: h1,
  holds: [maintenanceHold(h1, "ann", at(0))],
  evacuation: { host: h1, requestedBy: "ann", requestedAt: at(0), state: "done", vms },
});
const cluster = (...vms: readonly string[]): Snapshot =>
  snapshot([host("h1", 8_192), host("h2", 8_192), host("h3", 8_192)], vms);
const namesAfter = (record: HostRecord, now: Snapshot, second = 60): readonly string[] =>
  returnableVms(withAwayVms(record, at(10)).away, now, at(second)).map(({ name }) => name);

it("returns the VMs that still run where maintenance put them", () => {
  const record = inMaintenance(left(1, "h2"), left(2, "h2"), left(3, "h3"), left(4, null, "stays"), left(5, "h3"));
  const now = cluster("vm1 h2 1024", "vm2 h3 1024", "vm3 h3 1024 shutoff", "vm4 h1 1024 shutoff", "vm5 h3 1024");
  expect(namesAfter(record, now)).toEqual(["vm1", "vm5"]);
});

it("forgets the VMs after a day", () => {
  const record = inMaintenance(left(1, "h2"));
  expect(namesAfter(record, cluster("vm1 h2 1024"), 80_000)).toEqual(["vm1"]);
  expect(namesAfter(record, cluster("vm1 h2 1024"), 90_000)).toEqual([]);
});

it("remembers VMs of the maintenance before, which have not returned yet", () => {
  const first = withAwayVms(inMaintenance(left(1, "h2")), at(10));
  const second = { ...inMaintenance(left(2, "h3")), away: first.away };
  expect(namesAfter(second, cluster("vm1 h2 1024", "vm2 h3 1024"))).toEqual(["vm2", "vm1"]);
});

it("does not break a required rule, but returns VMs together that must be together", () => {
  const rule = (name: string, kind: "apart" | "together", ...vms: readonly number[]): Rule => ({
    name,
    kind,
    level: "must",
    vms: vms.map((number) => ({ id: vmNumber(number), name: `vm${number}` })),
    hosts: [],
    isEnabled: true,
    createdBy: "ann",
    createdAt: at(0),
  });
  const record = inMaintenance(left(1, "h2"), left(2, "h2"), left(3, "h3"));
  const now = cluster("vm1 h2 1024", "vm2 h2 1024", "vm3 h3 1024", "vm4 h1 1024");
  const rules = [rule("pair", "together", 1, 2), rule("no-neighbours", "apart", 3, 4)];
  expect(namesAfter(record, { ...now, rules })).toEqual(["vm1", "vm2"]);
});

it("remembers nothing without an operator's maintenance", () => {
  const record = { ...inMaintenance(left(1, "h2")), holds: [] };
  expect(withAwayVms(record, at(10))).toBe(record);
});
