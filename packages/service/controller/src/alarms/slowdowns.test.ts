import { systemClock } from "@trunkline/adapters";
import { notChecked } from "@trunkline/model";
import type { Snapshot, VmId } from "@trunkline/model";
import { expect, it } from "vitest";
import { Slowdowns } from "./slowdowns.ts";

it.each([
  { cpuWaitRatio: 0.2, requests: 100, latencyMs: 1, first: "cpu-wait", disks: "good" },
  { cpuWaitRatio: 0.01, requests: 100, latencyMs: 50, first: "disk-latency", disks: "bad" },
  { cpuWaitRatio: 0.01, requests: 0, latencyMs: 0, first: "disk-latency", disks: "not-checked" },
])("$first comes first, and the disks are $disks", async ({ cpuWaitRatio, requests, latencyMs, first, disks }) => {
  const id = "vm" as VmId;
  const snapshot = { vms: [{ id, host: "h", power: "running", cpuWaitRatio }], hosts: [{ name: "h", figures: null }] };
  let done = 1_000;
  const diskWaits = async () => {
    done += requests;
    return { requests: done, waitedNs: done * latencyMs * 1e6 };
  };
  const slowdowns = new Slowdowns(
    { clock: { ...systemClock, sleep: async () => undefined }, hypervisor: () => ({ diskWaits }) },
    {
      cluster: { snapshot: () => snapshot as unknown as Snapshot },
      fabric: { health: async () => ({ verdict: notChecked("no switch"), findings: [], gaps: [] }) },
    },
  );
  const causes = await slowdowns.of(id, new AbortController().signal);
  expect(causes[0]?.cause).toBe(first);
  expect(Object.fromEntries(causes.map(({ cause, state }) => [cause, state]))).toMatchObject({
    "disk-latency": disks,
    detour: "not-checked",
  });
});
