import { expect, it } from "vitest";
import type { HostObservation } from "@trunkline/model";
import { memoryOf, threadsOf } from "./cluster-memory.ts";

const host = (memoryMiB: number, memoryFreeMiB: number, maintenance: HostObservation["maintenance"] = "no") => ({
  figures: { memoryMiB, memoryFreeMiB, memoryAssignedMiB: memoryMiB - memoryFreeMiB } as HostObservation["figures"],
  maintenance,
  reach: { kind: "up" } as const,
});

it("adds up the memory of the hosts", () => {
  expect(memoryOf([host(400, 200), host(300, 200)])).toEqual({
    available: 2,
    allMiB: 700,
    usedMiB: 300,
    assignedMiB: 300,
    freeMiB: 400,
  });
});

it("ignores hosts in maintenance and unreachable hosts", () => {
  const silent = { ...host(400, 400), reach: { kind: "unreachable", since: "", why: "" } as const };
  expect(memoryOf([host(300, 100), host(300, 300, "in"), silent])).toMatchObject({
    available: 1,
    allMiB: 300,
    freeMiB: 100,
  });
});

it("adds up used threads; the sum is unknown if one host is unknown", () => {
  const busy = (cpuUsedRatio: number | null) => ({
    ...host(1, 1),
    figures: { cpuThreads: 8, cpuUsedRatio } as HostObservation["figures"],
  });
  expect(threadsOf([busy(0.5), busy(0.25)])).toEqual({ all: 16, used: 6 });
  expect(threadsOf([busy(0.5), busy(null)])).toEqual({ all: 16, used: null });
});

it("is zero without hosts", () => {
  expect(memoryOf([])).toEqual({
    available: 0,
    allMiB: 0,
    usedMiB: 0,
    assignedMiB: 0,
    freeMiB: 0,
  });
});

it("counts the memory that VMs may still use as not free", () => {
  const figures = { memoryMiB: 100, memoryFreeMiB: 60, memoryAssignedMiB: 90 } as HostObservation["figures"];
  expect(memoryOf([{ ...host(1, 1), figures }])).toMatchObject({ usedMiB: 40, assignedMiB: 90, freeMiB: 10 });
});
