import { known } from "@trunkline/migration";
import type { DiskBacking, NetworkBacking, Snapshot } from "@trunkline/model";
import type { CephAccess, CephImageUse, World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { CephLocks } from "./ceph-locks.ts";
import { StallWatch } from "./stall-watch.ts";

const never = new AbortController().signal;
const vms = ["vms/a", "vms/b", "fast/c"].map((id) => ({ id, name: id, host: "h1", power: "running" }));
const imageOf = (name: string): NetworkBacking => ({
  kind: "network",
  protocol: "rbd",
  name,
  hosts: [],
  hasSecret: false,
});

it("names all disks of a pool that is silent twice, opens one image of each pool, and notices the recovery", async () => {
  let [nowMs, isStalled] = [0, true];
  const opened: string[] = [];
  const openCephImage = async ({ name }: NetworkBacking) => {
    opened.push(name);
    return known<CephAccess>(isStalled && name.startsWith("vms/") ? { kind: "silent", why: "" } : { kind: "opens" });
  };
  const world = { files: () => ({ openCephImage }), clock: { nowMs: () => nowMs } } as unknown as World;
  const watch = new StallWatch(world, (vm) => [{ target: "vda", backing: imageOf(vm) }]);
  const round = async (): Promise<readonly string[]> => {
    nowMs += 15_000;
    return (await watch.round({ vms } as unknown as Snapshot, never)).map(({ vmName }) => vmName);
  };
  expect(await round()).toEqual([]);
  expect(await round()).toEqual(["vms/a", "vms/b"]);
  expect(opened.toSorted()).toEqual(["fast/c", "vms/a", "vms/a"]);
  isStalled = false;
  expect(await round()).toEqual([]);
});

it.each<[DiskBacking, string, string]>([
  [{ kind: "file", path: "/nfs/a.qcow2" }, "/nfs/a.qcow2", "/nfs"],
  [{ kind: "block", path: "/dev/mapper/lun1" }, "/dev/mapper/lun1", "/dev/mapper/lun1"],
  [{ kind: "volume", pool: "san", volume: "unit:0:0:1" }, "iscsi://san:3260/iqn.a:b/1", "the storage pool san"],
  [
    { ...imageOf("iqn.a:b/2"), protocol: "iscsi", hosts: [{ name: "san" }] },
    "iscsi://san/iqn.a:b/2",
    "the iSCSI target iqn.a:b at san",
  ],
])("names the silent storage of %j", async (backing, silent, storage) => {
  const files = {
    storageAnswers: async (location: string) => known(location !== silent),
    volumePath: async () => known("ip-san:3260-iscsi-iqn.a:b-lun-1"),
  };
  const world = { files: () => files, clock: { nowMs: () => 0 } } as unknown as World;
  const other = { kind: "block", path: "/dev/mapper/lun2" } as const;
  const watch = new StallWatch(world, (vm) => [{ target: "vda", backing: vm.endsWith("/a") ? backing : other }]);
  const snapshot = { vms } as unknown as Snapshot;
  expect(await watch.round(snapshot, never)).toEqual([]);
  expect(await watch.round(snapshot, never)).toMatchObject([{ vmName: "vms/a", reason: "silent", storage }]);
});

it("reports a lock that stays with a failed host, although Ceph lists that host as a client at first", async () => {
  let nowMs = 0;
  let use: CephImageUse = { snapshots: [], watchers: ["failed", "new"], hasStaleLock: false };
  const cephImageUse = async () => known(use);
  const world = { files: () => ({ cephImageUse }), clock: { nowMs: () => nowMs } } as unknown as World;
  const locks = new CephLocks(world, (vm) => [{ target: "vda", backing: imageOf(vm) }]);
  const round = async (): Promise<readonly string[]> => {
    nowMs += 60_000;
    const found = await locks.round({ vms } as unknown as Snapshot, (vm) => vm.endsWith("/a"), never);
    return found.map(({ vmName }) => vmName);
  };
  expect(await round()).toEqual([]);
  use = { snapshots: [], watchers: ["new"], hasStaleLock: true };
  expect([await round(), await round()]).toEqual([[], ["vms/a"]]);
  use = { ...use, hasStaleLock: false };
  expect(await round()).toEqual([]);
});
