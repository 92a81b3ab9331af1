import { expect, it } from "vitest";
import { clustersOf, onNewHosts } from "@trunkline/importers";
import { Notes, readRvtools, rvtoolsSheets, sampleVms } from "@trunkline/importers/testing";
import type { Estate } from "@trunkline/importers";
import { planCluster, watcherPlan } from "./estate-plan.ts";
import type { ClusterPlan } from "./estate-plan.ts";

function estateOf(vms = sampleVms): Estate {
  const sheets = Object.entries(rvtoolsSheets(vms)).map(([name, rows]) => ({ file: "a.xlsx", name, rows }));
  const estate = readRvtools(sheets, new Notes());
  if (estate === undefined) throw new Error("no VMs");
  return estate;
}

const options = { threshold: 5, nightRatio: 0.5, takenAt: "2026-01-01T12:00:00.000Z" } as const;

function planOf(vms = sampleVms): ClusterPlan {
  const estate = estateOf(vms);
  const [cluster, ...others] = clustersOf(estate, []).clusters;
  expect(others).toEqual([]);
  if (cluster === undefined) throw new Error("no cluster");
  return planCluster(cluster, options);
}

it("balances the running VMs of an export, without templates and VMs that are off", () => {
  const { vms, balance, unplaced } = planOf();
  expect(vms).toEqual({ running: 7, paused: 0, off: 1, unknownLoad: 0 });
  expect(balance.hosts.map(({ before }) => Math.round(100 * before.cpuRatio))).toEqual([75, 3, 0]);
  expect(balance.moves.length).toBeGreaterThan(0);
  expect(balance.moves.every(({ source }) => source === "esx1")).toBe(true);
  expect(unplaced).toEqual([]);
});

it("names the networks of the VMs that would run on each host", () => {
  const { networks, balance } = planOf();
  const target = balance.moves[0]?.target;
  expect(networks.find(({ host }) => host === target)?.networks).toContainEqual({ name: "web", vlan: "10" });
  expect(networks.find(({ host }) => host === "esx2")?.networks).toContainEqual({ name: "databases", vlan: "20" });
});

it("lists a host that could sleep at night", () => {
  const { always, night } = planOf().standby;
  expect([always.length, night.length]).toEqual([0, 1]);
});

it("counts unknown loads as busy, and moves no VM for them", () => {
  const { vms, balance } = planOf(sampleVms.map((vm) => ({ ...vm, usedMHz: 0 })));
  expect(vms.unknownLoad).toBe(7);
  expect(balance.hosts[0]?.before.cpuRatio).toBe(1.5);
  expect(balance.moves).toEqual([]);
});

it("lists VMs without room if a host has more assigned memory than it has", () => {
  const large = { host: "esx1", vcpus: 2, memoryMiB: 200_000, usedMHz: 100 };
  const { unplaced } = planOf(["a", "b", "c", "d"].map((name) => ({ ...large, name })));
  expect(unplaced).toEqual([
    { name: expect.any(String) as string, memoryMiB: 200_000, why: "no host has enough memory left" },
  ]);
});

it("places all running VMs on new hosts", () => {
  const estate = estateOf();
  const [cluster] = onNewHosts(estate, [], { count: 2, threads: 32, memoryMiB: 49_152 }).clusters;
  if (cluster === undefined) throw new Error("no cluster");
  const { balance, unplaced, placement } = planCluster(cluster, options);
  expect(balance.hosts.map(({ vms }) => vms.before)).toEqual([2, 3]);
  expect(placement.map(({ host }) => host)).toEqual(["new-1", "new-1", "new-2", "new-2", "new-2"]);
  expect(placement).toContainEqual(expect.objectContaining({ name: "db-01", memoryMiB: 32_768 }));
  expect(unplaced.map(({ memoryMiB }) => memoryMiB)).toEqual([16_384, 16_384]);
});

it("exports the moves of a plan for Watcher", () => {
  const [cluster] = clustersOf(estateOf(), []).clusters;
  if (cluster === undefined) throw new Error("no cluster");
  const plan = planCluster(cluster, options);
  const { commands, left } = watcherPlan(cluster, plan, options.takenAt);
  expect(left).toEqual([]);
  expect(commands[0]).toContain(`"resource_id":"${plan.balance.moves[0]?.vm}"`);
});
