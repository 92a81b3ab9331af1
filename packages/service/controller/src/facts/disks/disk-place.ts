import type { ImageIdentity } from "@trunkline/migration";
import type { ImageObservation, ImagePlace, VmDisk } from "@trunkline/model";

/** True if the guest may write to the disk. A wrong file would then roll the VM back or damage another VM. */
export const isWrittenTo = ({ device, isReadOnly }: Pick<VmDisk, "device" | "isReadOnly">): boolean =>
  (device === "disk" || device === "lun") && !isReadOnly;

/** @returns undefined if only a test file can give the answer (disk-marker.ts). */
export function compare(source: ImageObservation, target: ImageObservation): ImageIdentity | undefined {
  const [there, here] = [source.place, target.place];
  if (here.kind === "absent") return here;
  if (here.kind === "unseen") return { kind: "unknown", why: here.why };
  if (there.kind === "unseen") return { kind: "unknown", why: there.why };
  if (there.kind === "absent") return { kind: "unknown", why: `the source does not find the disk either: ${there.by}` };
  if (there.kind === "network" && here.kind === "network") return compareOnNetwork(there, here);
  if (there.kind === "network" || here.kind === "network") return openedDifferently;
  if (there.kind !== here.kind)
    return { kind: "different", by: "the path is a file on one host and a block device on the other" };
  const isOneKernel = source.bootId !== undefined && source.bootId === target.bootId;
  if (there.kind === "device") return compareDevices(there, here as typeof there, isOneKernel);
  const file = here as typeof there;
  const mayBeOneKernel = source.bootId === undefined || target.bootId === undefined;
  const found = compareFiles(there, file, isOneKernel);
  // Hosts on one kernel can share a local file system.
  const mayBeOneFile = mayBeOneKernel && there.inode === file.inode && there.device === file.device;
  return found?.kind === "different" && mayBeOneFile ? undefined : found;
}

type FilePlace = Extract<ImagePlace, { kind: "file" }>;
type DevicePlace = Extract<ImagePlace, { kind: "device" }>;
type NetworkPlace = Extract<ImagePlace, { kind: "network" }>;

export const openedDifferently: ImageIdentity = {
  kind: "unknown",
  why: "one host opens the disk over the network, the other by a path",
};

function compareOnNetwork(source: NetworkPlace, target: NetworkPlace): ImageIdentity {
  if (source.id !== target.id)
    return { kind: "different", by: `${target.id} on the target, ${source.id} on the source` };
  // One storage system may have several addresses.
  if (source.server !== target.server)
    return { kind: "unknown", why: `the target connects to ${target.server}, the source to ${source.server}` };
  return { kind: "same", by: target.server === undefined ? target.id : `${target.id} at ${target.server}` };
}

function compareFiles(there: FilePlace, here: FilePlace, isOneKernel: boolean): ImageIdentity | undefined {
  const isOneInode = there.inode === here.inode;
  if (isOneKernel)
    return isOneInode && there.device === here.device
      ? { kind: "same", by: `both hosts run on one kernel and use inode ${here.inode}` }
      : {
          kind: "different",
          by: `inode ${here.inode} of device ${here.device} on the target, inode ${there.inode} of device ${there.device} on the source`,
        };
  const [from, to] = [there.mount, here.mount];
  if (from === undefined || to === undefined) return undefined;
  // Inodes of local file systems may be equal by chance, because both count from the same number.
  if (localTypes.has(from.type) && localTypes.has(to.type))
    return { kind: "different", by: `the path is on a local file system of each host (${to.type})` };
  const isOneShare = from.share !== undefined && from.share === to.share;
  return isOneShare && isOneInode ? { kind: "same", by: `${to.share ?? ""}, inode ${here.inode}` } : undefined;
}

/** File systems used by one host at a time. If a host exports one, the other host sees a different type. */
const localTypes = new Set([
  "ext2",
  "ext3",
  "ext4",
  "ext2/ext3",
  "xfs",
  "btrfs",
  "zfs",
  "f2fs",
  "jfs",
  "reiserfs",
  "bcachefs",
  "tmpfs",
]);

export const isLocalType = (type: string): boolean => localTypes.has(type);

function compareDevices(there: DevicePlace, here: DevicePlace, isOneKernel: boolean): ImageIdentity {
  if (isOneKernel)
    return there.number === here.number
      ? { kind: "same", by: `both hosts run on one kernel and use device ${here.number}` }
      : { kind: "different", by: `device ${here.number} on the target, device ${there.number} on the source` };
  const [from, to] = [there.ids, here.ids];
  if (from === undefined || to === undefined || from.disks.length === 0 || to.disks.length === 0)
    return { kind: "unknown", why: "the disk has no world wide name (WWN) that identifies it" };
  const disks = to.disks.join(", ");
  if (from.disks.join() === to.disks.join())
    return from.part === to.part
      ? { kind: "same", by: `WWN ${disks}` }
      : { kind: "different", by: `a different partition of the disk ${disks}` };
  if (to.disks.some((wwn) => from.disks.includes(wwn)))
    return { kind: "unknown", why: "the hosts have only some of the disk's devices in common" };
  return { kind: "different", by: `WWN ${disks} on the target, ${from.disks.join(", ")} on the source` };
}

/** True if nothing has changed or replaced a file between two observations of one host. */
export const isUnchangedFile = (before: ImagePlace | undefined, now: ImagePlace | undefined): boolean =>
  before?.kind === "file" &&
  now?.kind === "file" &&
  now.inode === before.inode &&
  now.bytes === before.bytes &&
  now.modifiedS === before.modifiedS &&
  now.mount?.source === before.mount?.source;
