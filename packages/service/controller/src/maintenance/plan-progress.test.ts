import { expect, it } from "vitest";
import { moveId, vmId } from "@trunkline/model";
import type { Snapshot, VmObservation } from "@trunkline/model";
import type { TransferProgress } from "@trunkline/ports";
import { planProgress } from "./plan-progress.ts";
import type { PlannedVm } from "./plan-progress.ts";

const [small, large] = [vmId("1".repeat(32)), vmId("2".repeat(32))];
const vms = [
  { id: small, memoryInUseMiB: null, memoryMiB: 1_000 },
  { id: large, memoryInUseMiB: 3_000, memoryMiB: 9_000 },
] as readonly Partial<VmObservation>[] as Snapshot["vms"];
const copying = (sent: number): TransferProgress => ({
  elapsedMs: 0,
  memoryTotalBytes: 100,
  memoryRemainingBytes: 50,
  memorySentBytes: sent,
  rateBps: undefined,
  round: 1,
  dirtyRateBps: undefined,
});
const progress = (planned: readonly PlannedVm[], sent: number, elapsedMs = 10_000) =>
  planProgress({ vms: planned, snapshot: { vms }, progressOf: () => copying(sent), elapsedMs });
const planned = [
  { vm: small, state: "moved", move: null },
  { vm: large, state: "open", move: moveId("1") },
] as const;

it("weights VMs by their used memory and estimates the remaining time", () => {
  expect(progress(planned, 33)).toEqual({ moved: 1, all: 2, ratio: expect.closeTo(0.4975), remainingMs: 10_101 });
});

it("does not go back when memory is copied again", () => {
  expect(progress(planned, 180).ratio).toBe(1);
});

it("gives no estimate at the start", () => {
  expect(progress(planned, 33, 1_000).remainingMs).toBeNull();
  expect(progress([{ vm: large, state: "open", move: moveId("1") }], 2).remainingMs).toBeNull();
});
