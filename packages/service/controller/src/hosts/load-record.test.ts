import { hostName } from "@trunkline/model";
import type { Snapshot, VmObservation } from "@trunkline/model";
import { expect, test } from "vitest";
import { snapshotOf } from "../snapshots.fixture.ts";
import { LoadRecord } from "./load-record.ts";
import { hostLimits } from "./limits.ts";

const figures = {
  hostname: "h1",
  hostUuid: "u",
  arch: "x86_64",
  libvirtVersion: { major: 10, minor: 0, patch: 0 },
  hypervisorVersion: { major: 8, minor: 2, patch: 0 },
  cpuThreads: 8,
  cpuUsedRatio: 0.25,
  memoryMiB: 1_000,
  memoryFreeMiB: 400,
};

function withFigures(snapshot: Snapshot): Snapshot {
  const [first, ...others] = snapshot.hosts;
  return first === undefined ? snapshot : { ...snapshot, hosts: [{ ...first, figures }, ...others] };
}

test("a load sample contains the load of the host and the traffic of its VMs, and null for unknown values", () => {
  const record = new LoadRecord();
  record.add(withFigures(snapshotOf(2, 6)));
  const [sample] = record.of(hostName("h1"));
  expect(sample).toMatchObject({ cpuRatio: 0.25, memoryRatio: 0.6, rxBps: 3_000, txBps: 6_000 });
  expect(record.of(hostName("h2"))).toMatchObject([{ cpuRatio: null, memoryRatio: null, rxBps: null }]);
});

test("the load history of a VM begins with its first known sample, uses the running copy, and has no values while its host is silent", () => {
  const record = new LoadRecord();
  const [observed] = snapshotOf(1, 4).vms.slice(-1);
  if (observed === undefined) throw new Error("no VM");
  const add = (...vms: readonly VmObservation[]) => record.add({ ...snapshotOf(1, 0), vms });
  const unknown = { cpuRatio: null, memoryRatio: null, rxBps: null, txBps: null };
  const known = { rxBps: 1_000, txBps: 2_000 };
  add();
  add(observed);
  add({ ...observed, power: "paused" }, observed);
  add(observed, { ...observed, power: "paused" });
  add({ ...observed, isLastSeen: true });
  expect(record.vms.of(observed.id)).toMatchObject([known, known, known, unknown]);
  for (let count = 0; count < hostLimits.vmLoadSamples; count += 1) add({ ...observed, rxBps: count });
  const samples = record.vms.of(observed.id);
  expect(samples.map(({ rxBps }) => rxBps)).toEqual(
    Array.from({ length: hostLimits.vmLoadSamples }, (_, index) => index),
  );
  add();
  expect(record.vms.of(observed.id)).toEqual([]);
});

test("a VM that appears after another one was removed does not inherit its load history", () => {
  const record = new LoadRecord();
  const [one, other] = snapshotOf(1, 4).vms.map((vm) => ({ ...vm, power: "running" as const }));
  if (one === undefined || other === undefined) throw new Error("no VMs");
  const add = (...vms: readonly VmObservation[]) => record.add({ ...snapshotOf(1, 0), vms });
  add({ ...one, rxBps: 7 });
  add();
  add({ ...other, rxBps: 8 });
  add({ ...other, rxBps: 9 }, { ...one, rxBps: 10 });
  expect(record.vms.of(other.id).map(({ rxBps }) => rxBps)).toEqual([8, 9]);
  expect(record.vms.of(one.id).map(({ rxBps }) => rxBps)).toEqual([10]);
});

test("the load history of a host has a limited length, and is removed with its host", () => {
  const record = new LoadRecord();
  for (let count = 0; count < hostLimits.loadSamples + 5; count += 1) record.add(snapshotOf(2, 0));
  expect(record.of(hostName("h2"))).toHaveLength(hostLimits.loadSamples);
  record.add(snapshotOf(1, 0));
  expect(record.of(hostName("h2"))).toEqual([]);
});
