import type { ImagePlace } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { deviceIds } from "../../../../adapters/src/host/files/identify-files.ts";
import { compare } from "./disk-place.ts";

const row = (type: string, wwn = "", partition = "") => `TYPE="${type}" WWN="${wwn}" PARTUUID="${partition}"\n`;
const uuid = (text: string) => `/sys/dev/block/253:3/dm/uuid:${text}\n`;
const lun = row("disk", "0x6001405aa");
const volume = uuid("LVM-aaaabbbb");

describe("a block device with the same path on two hosts", () => {
  const device = (tree: string, own = ""): ImagePlace => {
    const ids = deviceIds(tree, own);
    return { kind: "device", number: "253:3", ids };
  };
  const found = (one: ImagePlace, other: ImagePlace): string | undefined =>
    compare({ bootId: "a", place: one }, { bootId: "b", place: other })?.kind;
  const ceph = (image: string) =>
    ["cluster_fsid:0c2e", "pool_id:3", `image_id:${image}`]
      .map((line) => `/sys/dev/block/252:0/device/${line}\n`)
      .join("");

  it.each([
    ["is the same if both are one LUN", device(lun), device(lun), "same"],
    [
      "is the same if one host reaches the LUN over several paths",
      device(row("mpath") + lun + lun, uuid("mpath-36001405aa")),
      device(lun),
      "same",
    ],
    ["is different if they are two LUNs", device(lun), device(row("disk", "0x6001405bb")), "different"],
    [
      "is the same if both are one LVM volume on one LUN",
      device(row("lvm") + lun, volume),
      device(row("lvm") + lun, volume),
      "same",
    ],
    [
      "is different if they are two volumes of one volume group",
      device(row("lvm") + lun, volume),
      device(row("lvm") + lun, uuid("LVM-aaaacccc")),
      "different",
    ],
    [
      "is different if they are two partitions of one LUN",
      device(row("part", "", "1") + lun),
      device(row("part", "", "2") + lun),
      "different",
    ],
    [
      "is unknown for LVM volumes of cloned machines, whose local disks have no ID",
      device(row("lvm") + row("disk"), volume),
      device(row("lvm") + row("disk"), volume),
      "unknown",
    ],
    [
      "is unknown for a replicated device on two disks",
      device(row("disk") + lun),
      device(row("disk") + row("disk", "0x6001405bb")),
      "unknown",
    ],
    ["is unknown for software RAID", device(row("raid1") + lun), device(row("raid1") + lun), "unknown"],
    ["is the same if both map one Ceph image", device("", ceph("1f")), device("", ceph("1f")), "same"],
    ["is different if they map two Ceph images", device("", ceph("1f")), device("", ceph("20")), "different"],
    ["is unknown if lsblk reports nothing", device(""), device(lun), "unknown"],
  ])("%s", (_, one, other, kind) => {
    expect(found(one, other)).toBe(kind);
  });
});

it("does not call equal inodes different files while the hosts may share a kernel", () => {
  const place = { kind: "file", inode: "12", device: "2049", mount: { type: "ext4" } } as ImagePlace;
  const kindWith = (bootId: string | undefined) => compare({ bootId: "a", place }, { bootId, place })?.kind;
  expect(["a", "b", undefined].map(kindWith)).toEqual(["same", "different", undefined]);
});
