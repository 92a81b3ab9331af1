import { expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import type { DeviceIds, ImageMount } from "@trunkline/model";
import { indexOfWriters, sharedDisks, sharedWith } from "./disk-writers.ts";
import type { Writer, WrittenDisk } from "./disk-writers.ts";

const writer = (number: number, host: string, disk: WrittenDisk): Writer => ({
  vm: vmId(`0000000${number}-0000-4000-8000-000000000000`),
  name: `vm${number}`,
  host: hostName(host),
  disks: [{ ...disk, image: disk.image && { ...disk.image, bootId: host } }],
});

const network = (protocol: string, name: string, ...servers: readonly string[]): WrittenDisk => {
  const hosts = servers.map((server) => {
    const [host = "", port] = server.split(":");
    return { name: host, port: port === undefined ? undefined : Number(port) };
  });
  return { backing: { kind: "network", protocol, name, hosts, hasSecret: false }, isShareable: false };
};
const file = (path: string, inode: string, mount: ImageMount): WrittenDisk => ({
  backing: { kind: "file", path },
  path,
  image: { place: { kind: "file", device: "1", inode, bytes: 1, mount } },
  isShareable: false,
});
const device = (path: string, number: string, ids: DeviceIds): WrittenDisk => ({
  backing: { kind: "block", path },
  path,
  image: { place: { kind: "device", number, ids } },
  isShareable: false,
});
const unseen = (path: string): WrittenDisk => ({
  backing: { kind: "block", path },
  path,
  image: { place: { kind: "unseen", why: "no shell" } },
  isShareable: false,
});

const [nfs, ext4, gfs2] = [{ type: "nfs", share: "10.0.0.9:/vms" }, { type: "ext4" }, { type: "gfs2" }];
const lun = { part: "", disks: ["naa.1"] };
const iqn = "iqn.2026-01.example:san";
const shareable = { ...network("nbd", "san", "10.0.0.9"), isShareable: true };

it.each<[string, WrittenDisk, WrittenDisk, "same" | "maybe" | "different"]>([
  ["one NFS file under two mount points", file("/a/x.img", "7", nfs), file("/b/y.img", "7", nfs), "same"],
  ["two NFS files", file("/a/x.img", "7", nfs), file("/a/y.img", "8", nfs), "different"],
  ["local files with one path and inode", file("/a/x.img", "7", ext4), file("/a/x.img", "7", ext4), "different"],
  ["one file on a cluster file system", file("/a/x.img", "7", gfs2), file("/a/x.img", "7", gfs2), "same"],
  ["a link on a cluster file system", file("/a/x.img", "7", gfs2), file("/a/link", "7", gfs2), "same"],
  ["equal inodes in two file systems", file("/a/x.img", "7", gfs2), file("/b/y.img", "7", nfs), "different"],
  ["a file on its NFS server", file("/export/x.img", "7", ext4), file("/a/x.img", "7", nfs), "maybe"],
  ["one LUN under two names", device("/dev/sdb", "8:16", lun), device("/dev/mapper/a", "253:0", lun), "same"],
  [
    "two LUNs under one name",
    device("/dev/sdb", "8:16", lun),
    device("/dev/sdb", "8:16", { part: "", disks: ["naa.2"] }),
    "different",
  ],
  [
    "logical volumes with one name in local volume groups",
    device("/dev/vg/a", "253:1", { part: "LVM-1", disks: [] }),
    device("/dev/vg/a", "253:1", { part: "LVM-2", disks: [] }),
    "different",
  ],
  ["one path on hosts without a shell", unseen("/dev/vg/a"), unseen("/dev/vg/a"), "maybe"],
  ["one NBD export", network("nbd", "san", "10.0.0.9"), network("nbd", "san", "10.0.0.9:10809"), "same"],
  ["NBD exports on two ports", network("nbd", "san", "nas:1"), network("nbd", "san", "nas:2"), "different"],
  ["NBD exports of two servers", network("nbd", "a", "10.0.0.8"), network("nbd", "a", "10.0.0.9"), "different"],
  ["an NBD server by name and address", network("nbd", "a", "nas"), network("nbd", "a", "10.0.0.9"), "maybe"],
  ["NBD servers of each host", network("nbd", "a", "localhost"), network("nbd", "a", "localhost"), "different"],
  ["one iSCSI LUN at two portals", network("iscsi", iqn, "10.0.0.8"), network("iscsi", `${iqn}/0`, "nas"), "same"],
  [
    "one iSCSI LUN in QEMU and in the kernel",
    network("iscsi", `${iqn}/1`, "nas"),
    unseen(`/dev/disk/by-path/ip-10.0.0.9:3260-iscsi-${iqn}-lun-1`),
    "same",
  ],
  ["two iSCSI LUNs", network("iscsi", `${iqn}/1`, "nas"), network("iscsi", `${iqn}/2`, "nas"), "different"],
  ["one RBD image", network("rbd", "vms/a", "m1:6789", "m2"), network("rbd", "vms/a", "m1:3300"), "same"],
  ["an RBD image by other monitors", network("rbd", "vms/a", "m1"), network("rbd", "vms/a", "m2"), "maybe"],
  ["a disk that both VMs may share", shareable, shareable, "different"],
  ["a disk that only one VM may share", shareable, { ...shareable, isShareable: false }, "same"],
])("the audit and a start agree on %s", (_, one, other, expected) => {
  const [first, second] = [writer(1, "h1", one), writer(2, "h2", other)];
  const proofs = { same: [true], maybe: [false], different: [] }[expected];
  expect(sharedDisks([first, second]).map(({ isProven }) => isProven)).toEqual(proofs);
  expect(sharedWith(indexOfWriters([first]), second).map(({ isProven }) => isProven)).toEqual(proofs);
});

it("finds a local file that two VMs of one host reach by different paths", () => {
  const writers = [writer(1, "h1", file("/a/x.img", "7", ext4)), writer(2, "h1", file("/link", "7", ext4))];
  expect(sharedDisks(writers)).toMatchObject([{ isProven: true }]);
});

it("reports three writers of one disk once", () => {
  const writers = [1, 2, 3].map((number) => writer(number, `h${number}`, network("nbd", "san", "nas")));
  expect(sharedDisks(writers).map((shared) => shared.writers.length)).toEqual([3]);
});
