import type { ManagedDisk, ManagedHost, ManagedProcessor, ManagedVm } from "@trunkline/model";
import { hostName } from "@trunkline/model";
import { expect, test } from "vitest";
import { checkManagedDisks, copiedBytes } from "./disks.ts";
import { managedCpuChecks } from "./processor.ts";

const host = (name: string, parts: Partial<ManagedHost>) => ({ name, ...parts }) as ManagedHost;
const vmWith = (parts: Partial<ManagedVm>) => ({ name: "db", power: "running", ...parts }) as ManagedVm;
const epyc = { vendor: "AuthenticAMD", model: "EPYC 7543", flags: ["popcnt", "aes", "avx2", "vaes"] };

test.each<[string, Partial<ManagedProcessor> | undefined, string]>([
  ["host", {}, "pass"],
  ["host", { vendor: "GenuineIntel" }, "block"],
  ["host", { flags: ["popcnt", "aes", "vaes"] }, "block"],
  ["host", { flags: ["popcnt", "aes", "avx2"] }, "unknown"],
  ["host", { model: "EPYC 9354" }, "unknown"],
  ["host", undefined, "unknown"],
  ["x86-64-v2-AES", { vendor: "GenuineIntel", flags: ["popcnt", "aes"] }, "pass"],
  ["x86-64-v3", { flags: ["popcnt", "aes"] }, "block"],
  ["EPYC-Milan", { model: "EPYC 9354" }, "pass"],
  ["EPYC-Milan", { flags: [] }, "unknown"],
  ["kvm64", undefined, "pass"],
])("the CPU type %s on a target with %j: %s", (model, change, severity) => {
  const [source, target] = [host("a", { processor: epyc }), host("b", { processor: change && { ...epyc, ...change } })];
  expect(managedCpuChecks(vmWith({ cpu: { model, hasAddedFlags: false } }), source, target)).toMatchObject([
    { severity },
  ]);
});

const replicated = (isCurrent: boolean) => ({ replicas: [{ host: hostName("b"), isCurrent }] });

test.each<[Partial<ManagedVm>, Partial<ManagedDisk>, readonly string[], number]>([
  [{}, {}, [], 100],
  [{}, { bytes: 101 }, ["block disk-room"], 101],
  [{}, { bytes: undefined }, ["unknown disk-room"], 0],
  [{}, { storage: "hidden" }, ["unknown disk-access"], 0],
  [{}, { isLinkedClone: true }, ["block manager-check"], 100],
  [{ hasSnapshots: true }, {}, ["block manager-check"], 100],
  [{ hasSnapshots: true, ...replicated(true) }, { bytes: 101 }, [], 0],
  [replicated(false), {}, [], 100],
  [replicated(true), { isReplicable: false }, [], 100],
])("copies the disk of a VM with %j and %j", (parts, disk, problems, bytes) => {
  const storages = [{ name: "zfs", isShared: false, isAvailable: true, freeBytes: 100 }];
  const vm = vmWith({
    ...parts,
    disks: [{ name: "scsi0", storage: "zfs", bytes: 100, isReplicable: true, isLinkedClone: false, ...disk }],
  });
  const { checks, copies = [] } = checkManagedDisks({
    vm,
    source: host("a", { storages }),
    target: host("b", { storages }),
    isCopyRequested: true,
    arriving: [],
  });
  expect(checks.flatMap(({ severity, rule }) => (severity === "pass" ? [] : [`${severity} ${rule}`]))).toEqual(
    problems,
  );
  expect(copiedBytes(copies)).toBe(bytes);
});

test.each<[Partial<ManagedVm>, string, string]>([
  [{}, "fast", "pass disk-room"],
  [{}, "none", "block disk-place"],
  [{ isHaManaged: true }, "fast", "block disk-place"],
  [replicated(true), "fast", "block disk-place"],
])("copies the disk of a VM with %j to the storage %s: %s", (parts, targetStorage, result) => {
  const storage = { isShared: false, isAvailable: true, freeBytes: 100 };
  const { checks } = checkManagedDisks({
    vm: vmWith({
      ...parts,
      disks: [{ name: "scsi0", storage: "zfs", bytes: 100, isReplicable: true, isLinkedClone: false }],
    }),
    source: host("a", { storages: [{ ...storage, name: "zfs" }] }),
    target: host("b", { storages: [{ ...storage, name: "fast" }] }),
    isCopyRequested: true,
    targetStorage,
    arriving: [],
  });
  expect(checks.map(({ severity, rule }) => `${severity} ${rule}`)).toEqual([result]);
});
