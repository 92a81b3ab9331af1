import { expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { Rule } from "@trunkline/model";
import { snapshotOf } from "../snapshot-of.ts";
import { compareRules } from "./compare-rules.ts";
import type { ImportedRule } from "./imported-rule.ts";

const takenAt = "2026-01-01T12:00:00.000Z";
const uuid = (number: number): string => `60000000-0000-0000-0000-00000000000${number}`;
const vm = (number: number, name: string) => ({
  key: uuid(number),
  id: "",
  name,
  cluster: "",
  host: "h1",
  power: "running" as const,
  vcpus: 1,
  memoryMiB: 1_024,
  memoryInUseMiB: null,
  cpuUsedRatio: null,
  networks: [],
  tags: [],
});
const host = { name: "h1", cluster: "", threads: 8, memoryMiB: 8_192, isInMaintenance: false };
const vms = [vm(1, "a"), vm(2, "b"), vm(3, "twice"), vm(4, "twice")];
const existing: Rule = {
  name: "pair",
  kind: "together",
  level: "must",
  vms: [
    { id: vmId(uuid(1)), name: "a" },
    { id: vmId(uuid(2)), name: "b" },
  ],
  hosts: [],
  isEnabled: true,
  createdAt: takenAt,
  createdBy: "somebody",
};
const cluster = { ...snapshotOf({ name: "", hosts: [host], vms, rules: [] }, takenAt), rules: [existing] };
const member = (name: string, key = name) => ({ key, name });
const imported = (change: Partial<ImportedRule>): ImportedRule => ({
  name: "new",
  kind: "apart",
  level: "must",
  vms: [member("a"), member("other name", uuid(2))],
  hosts: [],
  ...change,
});

it.each([
  [{}, "new", "a, b must run on separate hosts"],
  [{ kind: "together" }, "same", "a, b must share one host, as in rule pair"],
  [{ name: "pair" }, "different", "here: a, b must share one host; in the file: a, b must run on separate hosts"],
  [{ vms: [member("a"), member("c"), member("twice")] }, "not-possible", "not in this cluster: c, twice (several)"],
  [{ kind: "on", hosts: ["H1", "h2"] }, "not-possible", "not in this cluster: h2"],
] as const)("the rule with %j is %s", (change, state, text) => {
  expect(compareRules([imported(change)], cluster)).toMatchObject([{ state, text }]);
});

it("finds VMs by UUID before their name, and hosts in other case", () => {
  const [compared] = compareRules([imported({ kind: "on", hosts: ["H1"] })], cluster);
  expect(compared).toMatchObject({ rule: { vms: [{ name: "a" }, { name: "b" }], hosts: [hostName("h1")] } });
});
