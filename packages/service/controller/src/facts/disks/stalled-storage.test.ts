import { known, unknown } from "@trunkline/migration";
import { hostName, vmId } from "@trunkline/model";
import type { DiskBacking, VmDisk } from "@trunkline/model";
import type { HostFiles, World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { readDiskSizes, storageAnswers, storageOf } from "./stalled-storage.ts";

const never = new AbortController().signal;
const file: DiskBacking = { kind: "file", path: "/nfs/web.qcow2" };
const rbd: DiskBacking = { kind: "network", protocol: "rbd", name: "vms/web", hosts: [], hasSecret: false };
const lun: DiskBacking = { kind: "volume", pool: "san", volume: "unit:0:0:1" };
const [inImage, inQemu] = [100, 200];

/** Returns the capacity of the first disk, which shows who was asked. */
async function capacityOf(backings: readonly DiskBacking[], own: object = {}, isOptional = false) {
  const files = {
    volumePath: async () => known("ip-san:3260-iscsi-iqn.a:b-lun-1"),
    imageSize: async () => known({ capacityBytes: inImage }),
    openCephImage: async () => known({ kind: "opens", capacityBytes: inImage }),
    storageAnswers: async () => known(true),
    ...own,
  };
  const hypervisor = {
    domainState: async () => ({ kind: "present", power: "running" }),
    diskSizes: async () => [{ capacityBytes: inQemu }],
  };
  const world = { files: () => files, hypervisor: () => hypervisor } as unknown as World;
  const disks = backings.map((backing, at): VmDisk => ({
    target: `vd${at}`,
    device: "disk",
    backing,
    format: "raw",
    isReadOnly: false,
  }));
  const vm = { id: vmId("6f1d9d1e-1111-4222-8333-abcdefabcdef"), name: "web", disks };
  const sizes = await readDiskSizes(world, { host: hostName("h1"), vm, targets: ["vd0"], isOptional }, never);
  return sizes?.[0]?.capacityBytes;
}

it.each([[[file, rbd]], [[file, lun]], [[rbd]], [[lun]]])(
  "does not ask the QEMU of a VM with the disks %j",
  async (disks) => {
    expect([await capacityOf(disks), await capacityOf(disks, {}, true)]).toEqual([inImage, undefined]);
  },
);

it("asks QEMU only if the storage of all disks has answered", async () => {
  expect(await capacityOf([file])).toBe(inQemu);
  await expect(capacityOf([file], { storageAnswers: async () => known(false) })).rejects.toThrow("no answer");
  const unreadable = { imageSize: async () => unknown("qemu-img is missing") };
  expect(await capacityOf([file, rbd], unreadable)).toBe(inQemu);
  const stalled = { ...unreadable, openCephImage: async () => known({ kind: "silent", why: "" }) };
  await expect(capacityOf([file, rbd], stalled)).rejects.toThrow("no answer");
});

it("shows no size if the storage cannot be tested, but an empty drive needs no test", async () => {
  const untested = { storageAnswers: async () => unknown("Permission denied") };
  expect(await capacityOf([file], untested, true)).toBeUndefined();
  expect(await capacityOf([file, { kind: "empty" }], {}, true)).toBe(inQemu);
});

it.each([
  ["nbd", "fd00::9", "nbd://[fd00::9]:10809"],
  ["nbd", "/run/disk.sock", "nbd+unix:/run/disk.sock"],
  ["gluster", "nas", '"volume":"vms","path":"web","server":[{"type":"inet","host":"nas","port":"24007"}]'],
])("tests the storage of a disk with the protocol %s at %s", async (protocol, name, location) => {
  const disk = { ...rbd, protocol, hosts: [{ name }] };
  const files: Partial<HostFiles> = { storageAnswers: async (asked) => known(!asked.includes(location)) };
  expect(storageOf(disk)).toContain(name);
  expect(await storageAnswers(files as HostFiles, disk, never)).toEqual(known(false));
});
