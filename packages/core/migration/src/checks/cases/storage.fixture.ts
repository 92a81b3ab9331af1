/** Cases for the VM's disks. */
import type { StorageCopy } from "@trunkline/model";
import type { MoveFacts } from "../facts.ts";
import { disk, noNeeds, proof, vm } from "../facts.fixture.ts";
import { known, unknown } from "../known.ts";
import type { DiskProof, LocalDisk, ImageIdentity, ImageLayout, TargetImage } from "../storage/storage-facts.ts";
import type { CheckCase } from "./check-case.fixture.ts";

export const storageCases = (): readonly CheckCase[] => [
  ["disk-reachable", "the target opened it", {}, "pass"],
  [
    "disk-reachable",
    "the target could not open it",
    { disks: [proof(notCompared, { opens: known(false), why: "timed out" })] },
    "block",
  ],
  ["disk-access", "the target opened it", {}, "silent"],
  ["disk-access", "not tested", { disks: [proof(same, { opens: silent, why: "no shell" })] }, "unknown"],
  ["disk-reachable", "a network disk that may be another one", { disks: [proof(notCompared)] }, "block"],
  ["disk-reachable", "not read", { disks: [] }, "block"],
  ["disk-reachable", "an empty drive", { vm: vm({ disks: [disk({ backing: { kind: "empty" } })] }) }, "silent"],
  ["disk-reachable", "a shared file", file(same), "pass"],
  ["disk-reachable", "a shared file that only QEMU's user may open", file(same, { opens: silent }), "pass"],
  ["disk-reachable", "a shared file that is damaged", file(same, { opens: known(false), why: "no qcow2" }), "block"],
  ["disk-reachable", "a local file", file(absent), "block"],
  ["other-disk", "the target has a different file with the same name", file(different), "block"],
  ["other-disk", "a copy, which would lack new data", file(copy), "block"],
  ["other-disk", "a shared file", file(same), "silent"],
  ["disk-reachable", "a copy that is only read", { ...file(copy), vm: vm({ disks: [readOnly] }) }, "pass"],
  ["disk-reachable", "files not compared", file(notCompared), "block"],
  ["disk-reachable", "the same device", device(same), "pass"],
  ["other-disk", "a different device with the same name", device(different), "block"],
  ["disk-reachable", "a device with the same name, not compared", device(notCompared), "block"],
  ["drbd", "a DRBD device", device(different, "/dev/drbd0"), "block"],
  ["drbd", "another device", device(different), "silent"],
  ["disk-reachable", "a template that both hosts have", layered(same), "pass"],
  ["disk-reachable", "a template that was copied", layered(copy), "pass"],
  ["disk-reachable", "a template that only the source has", layered(absent), "block"],
  ["disk-reachable", "a different template with the same name", layered(different), "block"],
  ["disk-reachable", "a template whose presence is unknown", layered(notCompared), "block"],
  ["disk-reachable", "a disk that is copied", diskCopied(), "silent"],
  [
    "disk-reachable",
    "a disk that is fully copied, without its template",
    { ...diskCopied(), disks: onTemplate },
    "silent",
  ],
  [
    "disk-reachable",
    "an incremental copy without its template on the target",
    { ...diskCopied({}, "incremental"), disks: onTemplate },
    "block",
  ],
  ["disk-copy", "a disk that is copied", diskCopied(), "pass"],
  ["disk-copy", "a shared file", { ...diskCopied(), disks: [proof(same)] }, "silent"],
  ["disk-copy", "a file that may be shared", { ...diskCopied({ room: silent }), disks: [proof(notCompared)] }, "block"],
  ["disk-copy", "a file that may be shared, and exists in the target's pool", mayBeShared({ hasFile: true }), "block"],
  ["disk-copy", "a file that may be shared, and does not exist in the target's pool", mayBeShared({}), "pass"],
  ["disk-copy", "no storage pool", diskCopied({ room: known(null) }), "block"],
  ["disk-copy", "free space unknown", diskCopied({ room: silent }), "block"],
  ["disk-copy", "size unknown", diskCopied({ size: silent }), "block"],
  ["disk-copy", "a file that would be overwritten", { ...diskCopied(), disks: [proof(different)] }, "block"],
  ["disk-copy", "a file that was created after the comparison", diskCopied({ room: room({ hasFile: true }) }), "block"],
  [
    "disk-copy",
    "an incremental copy into an existing file",
    { ...diskCopied({}, "incremental"), disks: [proof(different)] },
    "pass",
  ],
  ["disk-copy", "an incremental copy without a file on the target", diskCopied({}, "incremental"), "block"],
  [
    "disk-copy",
    "an incremental copy into a file that may be the source's",
    mayBeShared({ hasFile: true }, "incremental"),
    "block",
  ],
  ["disk-copy", "less space than its data needs", diskCopied({ room: room({ availableBytes: gib - 1 }) }), "block"],
  ["disk-copy", "space only for its current data", diskCopied({ room: room({ availableBytes: gib }) }), "warn"],
  ["disk-copy", "two disks that fit separately, but not together", twoDisks(1.5 * gib), "block"],
  ["disk-copy", "two disks that fit together", twoDisks(8 * gib), "pass"],
  ["disk-copy", "two disks on separate file systems", twoDisks(4 * gib, "254:16"), "pass"],
  ["disk-copy", "another migration needs the space", withOtherMigration(3.5 * gib, "254:0"), "block"],
  ["disk-copy", "another migration fills another file system", withOtherMigration(3.5 * gib, "254:16"), "pass"],
  ["disk-copy", "another migration creates the same file", withOtherMigration(0, "254:0", path), "block"],
  ["disk-copy", "a logical volume that fits with its full size", diskCopied({ to: volume }), "pass"],
  [
    "disk-copy",
    "a logical volume that fits only with its data",
    diskCopied({ to: volume, room: room({ availableBytes: 2 * gib }) }),
    "block",
  ],
  [
    "disk-copy",
    "an inactive logical volume with the same name",
    diskCopied({ to: volume, room: room({ hasFile: true }) }),
    "block",
  ],
  ["disk-copy", "the VM's own unused file, whose room is enough", returning([]), "pass"],
  ["disk-copy", "the VM's own file, which has changed", returning(["the file was changed"]), "block"],
  ["disk-failover", "a disk that leaves shared storage", diskCopied({ leavesSharedStorage: true }), "warn"],
  ["disk-failover", "a disk that was local before", diskCopied(), "silent"],
  ["disk-checkpoints", "checkpoints, and a logical volume as the place", withCheckpoints(volume), "block"],
  ["disk-checkpoints", "checkpoints, and a qcow2 file", withCheckpoints({ ...to, format: "qcow2" }), "silent"],
  ["disk-shared", "no other VM uses it", diskCopied(), "silent"],
  ["disk-shared", "marked as shareable", { ...diskCopied(), vm: vm({ disks: [shareable] }) }, "block"],
  [
    "disk-shared",
    "marked as shareable, on storage that the target shares",
    { ...diskCopied(), vm: vm({ disks: [shareable] }), disks: [proof(same)] },
    "silent",
  ],
  [
    "disk-shared",
    "a stopped VM uses it, too",
    diskCopied({ users: { vms: [{ name: "db2", host: "h1" }], unasked: [] } }),
    "block",
  ],
  [
    "disk-shared",
    "a stopped VM uses it, and the copy is incremental",
    diskCopied({ users: { vms: [{ name: "db2", host: "h1" }], unasked: [] } }, "incremental"),
    "block",
  ],
  [
    "disk-shared",
    "a host that does not answer may use it",
    diskCopied({ users: { vms: [], unasked: noAnswer, mayBeShared: true } }),
    "block",
  ],
  [
    "disk-shared",
    "a host does not answer, but the file system is local to the source",
    diskCopied({ users: { vms: [], unasked: noAnswer, mayBeShared: false } }),
    "unknown",
  ],
  [
    "disk-shared",
    "the source does not list its VMs",
    diskCopied({ users: { vms: [], unasked: [{ host: "h1", why: "timed out" }] } }),
    "block",
  ],
  ["host-local-backing", "a CD image that only the source has", cdIs(absent), "block"],
  ["host-local-backing", "a different CD image with the same name", cdIs(different), "block"],
  ["host-local-backing", "a CD image that both hosts have", cdIs(same), "silent"],
  ["host-local-backing", "a CD image that was copied", cdIs(copy), "silent"],
  ["host-local-backing", "a CD image whose presence is unknown", cdIs(notCompared), "silent"],
  ["disk-access", "a CD image whose presence is unknown", cdIs(notCompared), "unknown"],
  ["host-local-backing", "a missing CD image that libvirt may omit", optionalCdIs(absent), "silent"],
  ["disk-reachable", "a missing CD image that libvirt may omit", optionalCdIs(absent), "warn"],
  ["host-local-backing", "a different CD image that libvirt would use", optionalCdIs(different), "block"],
  [
    "host-local-backing",
    "an empty CD drive",
    { vm: vm({ disks: [disk({ device: "cdrom", backing: { kind: "empty" } })] }) },
    "silent",
  ],
];

const silent = unknown("connection refused");
const noUsers = { vms: [], unasked: [] };
const noAnswer = [{ host: "h3", why: "connection refused" }];
const same: ImageIdentity = { kind: "same", by: "one inode of one NFS export" };
const copy: ImageIdentity = { kind: "copy", by: "as many bytes, one checksum" };
const different: ImageIdentity = { kind: "different", by: "another inode" };
const absent: ImageIdentity = { kind: "absent", by: "no such file" };
const notCompared: ImageIdentity = { kind: "unknown", why: "permission denied" };

const onTemplate = [proof(absent, { layers: ["/vm.img", "/template.img"].map((image) => ({ image, found: absent })) })];

const gib = 2 ** 30;
const path = "/var/lib/vm.img";
const to = { pool: "images", kind: "file", path, format: "raw" } as const;
const volume = { pool: "vg", kind: "block", path: "/dev/vg/vm", format: "raw" } as const;
const local = disk({ backing: { kind: "file", path } });
const shareable = disk({ backing: { kind: "file", path }, isShareable: true });
const readOnly = disk({ backing: { kind: "file", path }, isReadOnly: true });
const cd = disk({ target: "sda", device: "cdrom", backing: { kind: "file", path: "/iso/debian.iso" } });

function file(found: ImageIdentity, change: Partial<DiskProof> = {}): Partial<MoveFacts> {
  return { vm: vm({ disks: [local] }), disks: [proof(found, change)] };
}

function device(found: ImageIdentity, name = "/dev/vg0/x"): Partial<MoveFacts> {
  return { vm: vm({ disks: [disk({ backing: { kind: "block", path: name } })] }), disks: [proof(found)] };
}

function layered(found: ImageIdentity): Partial<MoveFacts> {
  const layers = [
    { image: path, found: same },
    { image: "/var/lib/template.qcow2", found },
  ];
  return file(same, { layers });
}

function cdIs(found: ImageIdentity): Partial<MoveFacts> {
  return { vm: vm({ disks: [cd] }), disks: [proof(found, { target: "sda" })] };
}

function optionalCdIs(found: ImageIdentity): Partial<MoveFacts> {
  const needs = { ...noNeeds, optionalMedia: [{ target: "sda", policy: "optional" } as const] };
  return { ...cdIs(found), vm: vm({ disks: [cd], needs }) };
}

function room(change: object = {}): LocalDisk["room"] {
  return known({ pool: "images", fileSystem: "254:0", availableBytes: 4 * gib, hasFile: false, ...change });
}

function mayBeShared(change: object, how: StorageCopy = "full"): Partial<MoveFacts> {
  return { ...diskCopied({ room: room(change) }, how), disks: [proof(notCompared)] };
}

/** Two disks that each hold 1 of 4 GiB. */
function twoDisks(availableBytes: number, fileSystem = "254:0"): Partial<MoveFacts> {
  const { storage } = diskCopied({ room: room({ availableBytes }) });
  const disks = (storage?.disks ?? []).flatMap((first) => [
    first,
    {
      ...first,
      target: "vdb",
      path: "/var/lib/data.img",
      to: { ...to, path: "/var/lib/data.img" },
      room: room({ availableBytes, fileSystem }),
    },
  ]);
  return {
    vm: vm({ disks: [local, { ...local, target: "vdb" }] }),
    disks: [proof(absent), proof(absent, { target: "vdb" })],
    storage: { copy: "full", arriving: [], disks },
  };
}

function returning(reasonsToKeep: readonly string[]): Partial<MoveFacts> {
  const leftover = { id: "left", bytes: 4 * gib, reasonsToKeep };
  return { ...diskCopied({ leftover, room: room({ hasFile: true, availableBytes: 0 }) }), disks: [proof(different)] };
}

function withCheckpoints(place: LocalDisk["to"]): Partial<MoveFacts> {
  return { ...diskCopied({ to: place }), vm: vm({ disks: [{ ...local, format: "qcow2" }], hasCheckpoints: true }) };
}

function withOtherMigration(bytes: number, fileSystem: string, other = "/var/lib/db1.img"): Partial<MoveFacts> {
  const change = diskCopied();
  const arriving = [{ vmName: "db1", path: other, fileSystem, bytes }];
  return { ...change, storage: { copy: "full", disks: change.storage?.disks ?? [], arriving } };
}

/** A file of 4 GiB that holds 1 GiB and does not exist on the target. */
export const layout = (change: Partial<ImageLayout> = {}): TargetImage["target"] =>
  known({
    format: "qcow2",
    capacityBytes: 4 * gib,
    backing: { path: "/vms/base", format: "qcow2" },
    dataFile: undefined,
    snapshots: [],
    extents: known([]),
    ...change,
  });

export const targetImage = (): TargetImage => ({
  needs: { ...noUsers, openedBy: known([]), cephSnapshots: [] },
  source: layout(),
  target: layout(),
  hasSameBacking: true,
  isLeftover: false,
  isLive: true,
});

export function diskCopied(change: Partial<LocalDisk> = {}, how: StorageCopy = "full"): Partial<MoveFacts> {
  const size = known({ capacityBytes: 4 * gib, allocatedBytes: gib });
  return {
    ...file(absent),
    storage: {
      copy: how,
      arriving: [],
      disks: [{ target: "vda", path, to, size, room: room(), users: noUsers, existing: targetImage(), ...change }],
    },
  };
}
