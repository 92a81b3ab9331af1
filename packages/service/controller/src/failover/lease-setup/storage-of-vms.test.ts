import { expect, it } from "vitest";
import type { BackedUpVm, ImagePlace } from "@trunkline/model";
import { otherStorageText } from "./storage-of-vms.ts";

const file = (type: string, share?: string): ImagePlace => ({
  kind: "file",
  device: "1",
  inode: "2",
  bytes: 0,
  mount: share === undefined ? { type } : { type, share },
});
const places = {
  nas: file("nfs4", "NFS 10.0.0.1:/vms"),
  "another export": file("nfs4", "NFS 10.0.0.1:/leases"),
  "another nas": file("nfs4", "NFS 10.0.0.2:/vms"),
  lun: { kind: "device", number: "8:0" },
  rbd: { kind: "device", number: "252:0", ids: { part: "", disks: ["Ceph 1"] } },
  gfs2: file("gfs2"),
  cephfs: file("ceph"),
  local: file("ext4"),
  unseen: { kind: "unseen", why: "Permission denied" },
} as const satisfies Record<string, ImagePlace>;
type Name = keyof typeof places;

function vmOn(name: Name): BackedUpVm {
  const backing = { kind: "file", path: "/web" };
  return {
    description: { disks: [{ target: "vda", device: "disk", isReadOnly: false, backing }] },
    disks: [{ target: "vda", images: [{ backing, image: { place: places[name] } }] }],
  } as unknown as BackedUpVm;
}

it.each<[Name, readonly Name[], boolean]>([
  ["another nas", ["nas", "local"], true],
  ["nas", ["lun"], true],
  ["lun", ["rbd"], true],
  ["another export", ["nas"], false],
  ["nas", ["lun", "nas"], false],
  ["lun", ["gfs2"], false],
  ["cephfs", ["rbd"], false],
  ["nas", ["lun", "unseen"], false],
  ["unseen", ["lun"], false],
  ["nas", ["local"], false],
])("leases on %s beside VMs on %j are on other storage: %s", (leases, vms, isOther) => {
  expect(otherStorageText("/leases", places[leases], vms.map(vmOn)) !== undefined).toBe(isOther);
});
