import { commandLine, countText, defined, listText, renameOfImage, renamedVm, sizeText } from "@trunkline/model";
import type { CheckOutcome, CheckResult, DiskCopy, Renames } from "@trunkline/model";
import { failoverEnds } from "../../disk-plan/failover.ts";
import { folderOf } from "../../disk-plan/place.ts";
import { judgeRoom, withSizeDoubt } from "../../disk-plan/room.ts";
import type { CopySize } from "../../disk-plan/size.ts";
import type { MoveFacts } from "../facts.ts";
import type { DiskRoom, LocalDisk, ImageIdentity } from "./storage-facts.ts";
import { whyNotWritable } from "./target-image.ts";

export function foundOnTarget({ disks, storage }: Pick<MoveFacts, "disks" | "storage">, target: string): ImageIdentity {
  const found = disks.find((proof) => proof.target === target)?.layers[0]?.found;
  if (found !== undefined && found.kind !== "unknown") return found;
  // Ask the storage pool too: libvirt may read its folder even if Trunkline's user may not.
  const room = storage?.disks.find((disk) => disk.target === target)?.room;
  if (room?.known === true && room.value !== null && !room.value.hasFile)
    return { kind: "absent", by: `its storage pool ${room.value.pool} has no such file` };
  return found ?? { kind: "unknown", why: "it was not read" };
}

export const copiedDisks = (facts: MoveFacts): readonly LocalDisk[] =>
  (facts.storage?.disks ?? []).filter(({ target }) => foundOnTarget(facts, target).kind !== "same");

/**
 * The disks that the move copies. Accepted blocks do not change this: a disk that other VMs may use is never copied,
 * and a file on the target that may be the source's own is never overwritten.
 */
export const diskCopiesOf = (facts: MoveFacts): readonly DiskCopy[] =>
  copiedDisks(facts).flatMap((disk): readonly DiskCopy[] => {
    const { target, path, to, size, offline, image, sourceFile } = disk;
    const { kind } = foundOnTarget(facts, target);
    const isOther = kind === "different" || kind === "copy";
    const isFull = facts.storage?.copy === "full";
    const replaces = isOther && isReplaced(disk) ? disk.leftover?.id : undefined;
    // A full copy creates its file. An incremental copy needs an image that exists.
    const isNew = isFull && (kind === "absent" || replaces !== undefined);
    const mayWrite = isFull ? isNew : isOther && whyNotWritable(disk.existing).length === 0;
    if (!size.known || !mayWrite || whyShared(facts, disk)?.severity === "block") return [];
    const { capacityBytes, allocatedBytes } = size.value;
    const format = facts.vm.disks.find((one) => one.target === target)?.format;
    const targetPath = to.path === path ? undefined : to.path;
    const optional = defined({ targetPath, image, offline, sourceFile, replaces, isNewOnTarget: isNew || undefined });
    return [{ target, path, capacityBytes, allocatedBytes, format, to, ...optional }];
  });

const isReplaced = ({ leftover }: LocalDisk): boolean => leftover?.reasonsToKeep.length === 0;

/** False for an incremental copy, and for a file that is copied byte for byte. */
const getsNewImage = ({ storage }: MoveFacts, { offline }: LocalDisk): boolean =>
  storage?.copy === "full" && offline?.method !== "file";

/** Returns all changes of the VM's definitions: the other names, and how each copy differs from its old image. */
export function renamesWithCopies(facts: MoveFacts): Renames | undefined {
  const { vm, renames } = facts;
  const changed = copiedDisks(facts).flatMap((disk): Renames["images"] => {
    const { target, to, slice, size, room } = disk;
    const own = vm.disks.find((one) => one.target === target);
    if (own === undefined || !size.known || !getsNewImage(facts, disk)) return [];
    const { capacityBytes } = size.value;
    const extentBytes = room.known ? room.value?.extentBytes : undefined;
    // QEMU copies only between equal sizes, and the guest must not see the former content of the rest.
    const isLarger = to.kind === "block" && (extentBytes === undefined || capacityBytes % extentBytes !== 0);
    const contents = facts.images?.get(target);
    const hasDataFiles = contents?.known === true && contents.value.dataFiles !== undefined;
    const isPlain = !isLarger && slice === undefined && (own.backingChain ?? []).length === 0 && !hasDataFiles;
    const renamed = renameOfImage(own.backing, renames);
    if (renamed === undefined && isPlain && to.format === own.format) return [];
    const copy = { format: to.format, ...(isLarger ? { sliceBytes: capacityBytes } : {}) };
    return [{ ...(renamed ?? { from: own.backing, to: own.backing, path: to.path }), copy }];
  });
  if (changed.length === 0) return renames;
  const others = (renames?.images ?? []).filter(({ path }) => changed.every((copy) => copy.path !== path));
  const aliases = (renames?.images ?? []).flatMap((image) => {
    const copied = changed.find(({ path, from }) => path === image.path && from !== image.from);
    return copied === undefined ? [] : [{ ...image, copy: copied.copy }];
  });
  return { networks: renames?.networks ?? [], images: [...changed, ...aliases, ...others] };
}

/**
 * Checks that no copied disk is shared with other VMs. After a copy, each VM would write to its own disk and miss the
 * writes of the others.
 */
export function disksNotShared(facts: MoveFacts): readonly CheckResult[] {
  return copiedDisks(facts).flatMap((disk): readonly CheckResult[] => {
    const verdict = whyShared(facts, disk);
    return verdict === undefined
      ? []
      : [{ rule: "disk-shared", subject: `${facts.vm.name}/${disk.target}`, ...verdict }];
  });
}

function whyShared(
  { vm, source, target }: MoveFacts,
  { target: name, path, users }: LocalDisk,
): CheckOutcome | undefined {
  const fix = `put ${path} on storage that ${target} shares, then migrate ${vm.name} without --copy-storage`;
  if (vm.disks.some((disk) => disk.target === name && disk.isShareable === true))
    return block(
      `${name} is marked as shareable: other VMs may write to ${path}, and the copy would miss their changes`,
      fix,
    );
  const { vms, unasked, mayBeShared } = users;
  if (vms.length > 0) {
    const others = vms.map((other) => `${other.name} on ${other.host}`).join(", ");
    return block(`${path} is also a disk of ${others}: a copy would give each VM a separate disk`, fix);
  }
  if (unasked.length === 0) return undefined;
  const message = `it is unknown whether another VM uses ${path}. ${unasked.map(({ host, why }) => `${host}: ${why}`).join("; ")}`;
  const isUncertain = mayBeShared !== false || unasked.some(({ host }) => host === source);
  const hosts = [...new Set(unasked.map(({ host }) => host))].join(", ");
  return isUncertain
    ? block(message, `try again when libvirt on ${hosts} answers`)
    : { severity: "unknown", message, fix: `on ${hosts}: virsh domblklist VM, for each VM of virsh list --all` };
}

export function disksCopied(facts: MoveFacts): readonly CheckResult[] {
  return copiedDisks(facts)
    .filter((disk) => whyShared(facts, disk)?.severity !== "block")
    .flatMap((disk): readonly CheckResult[] => [
      { rule: "disk-copy", subject: `${facts.vm.name}/${disk.target}`, ...verdictOn(facts, disk) },
      ...(disk.imageChecks ?? []),
      ...(disk.leavesSharedStorage === true ? [failoverEnds(facts.vm.name, disk.target, facts.target)] : []),
    ]);
}

const block = (message: string, fix: string): CheckOutcome => ({ severity: "block", message, fix });

function verdictOn(facts: MoveFacts, disk: LocalDisk): CheckOutcome {
  const { target, source, vm } = facts;
  const { to, size, room } = disk;
  const { path } = to;
  const found = foundOnTarget(facts, disk.target);
  if (to.kind === "block" && room.known && room.value?.hasFile === true)
    return block(
      `${target} already has another logical volume ${path}, which the copy would overwrite`,
      `find out who needs it, or choose another place with --storage; on ${target}: ${commandLine`lvs ${path}`}`,
    );
  if (found.kind === "unknown")
    return block(
      `it is unknown whether ${path} on ${target} is the file that ${vm.name} is using: ${found.why}. The copy would overwrite it`,
      howToCompare(path),
    );
  if (!size.known)
    return block(
      `${source} does not report the size of ${disk.path}: ${size.why}`,
      `on ${source}: ${commandLine`virsh domblkinfo ${vm.name} ${disk.target}`}`,
    );
  if (!room.known)
    return block(`${target} does not report its free space for ${path}: ${room.why}`, `on ${target}: virsh pool-list`);
  const folder = folderOf(path);
  if (room.value === null)
    return block(
      `${target} has no running storage pool for ${folder}, so libvirt cannot create ${path} there`,
      `on ${target}: ${commandLine`virsh pool-define-as NAME dir --target ${folder}`} && virsh pool-start NAME; or choose one of its pools with --storage`,
    );
  const { backing } = renamedVm(vm, facts.renames).disks.find((one) => one.target === disk.target) ?? {};
  if (backing?.kind === "volume" && backing.pool !== room.value.pool)
    return block(
      `${disk.target} is a volume of the storage pool ${backing.pool}, but on ${target} its folder ${folder} belongs to the pool ${room.value.pool}`,
      `give the pool the same name and folder on both hosts; on ${target}: virsh pool-list`,
    );
  const fits = withSizeDoubt(roomIn(facts, disk, size.value, room.value), size.value.doubt);
  return placeFor(facts, disk, found, room.value) ?? withHoles(facts, size.value, fits);
}

/** Smaller holes are the normal slack of a qcow2 image. */
const notableHoleBytes = 256 * 2 ** 20;

function withHoles({ vm, source }: MoveFacts, { holeBytes = 0 }: CopySize, verdict: CheckOutcome): CheckOutcome {
  if (holeBytes < notableHoleBytes) return verdict;
  return {
    severity: verdict.severity === "block" ? "block" : "warn",
    message: `${verdict.message}. The copy takes ${sizeText(holeBytes)} more than the file on ${source}, because QEMU also copies the empty clusters of an image with preallocated metadata`,
    fix: verdict.fix ?? `to keep the image thin, move ${vm.name} while it is off`,
  };
}

/** A new image has no encryption, and QEMU carries checkpoints only from qcow2 to qcow2, and only while the VM runs. */
export function lostInNewImages(facts: MoveFacts): readonly CheckResult[] {
  const { vm } = facts;
  const keepFile = `migrate ${vm.name} while it is off, with --allow-offline and into a folder, which copies the whole file`;
  return copiedDisks(facts)
    .filter((disk) => getsNewImage(facts, disk))
    .flatMap(({ target, path, to, offline }): readonly CheckResult[] => {
      const own = vm.disks.find((disk) => disk.target === target);
      const subject = `${vm.name}/${target}`;
      if (own?.isEncrypted === true)
        return [
          { rule: "disk-encrypted", subject, ...block(`${path} is encrypted, and its copy would not be`, keepFile) },
        ];
      if (vm.hasCheckpoints !== true || own?.format === "raw" || (to.format !== "raw" && offline === undefined))
        return [];
      const message = `${to.path} cannot get the changes since the checkpoints of ${vm.name}, so the next backup must be a full one`;
      const fix = "choose a folder with --storage, or accept this check and make a full backup afterwards";
      return [{ rule: "disk-checkpoints", subject, ...block(message, fix) }];
    });
}

/**
 * Blocks a full copy into a file that exists or that another copy creates, and an incremental copy without a fitting
 * image that nothing needs.
 */
function placeFor(
  { vm, target, storage }: MoveFacts,
  disk: LocalDisk,
  found: ImageIdentity,
  { hasFile }: DiskRoom,
): CheckOutcome | undefined {
  const { to, existing, leftover } = disk;
  const { path } = to;
  const rival = storage?.arriving.find((other) => other.path === path);
  if (rival !== undefined)
    return block(
      `a disk of ${rival.vmName} is being copied to the same path ${path} on ${target}`,
      "choose another place with --storage",
    );
  const isThere = found.kind !== "absent" || hasFile;
  if (storage?.copy === "full" && isThere && !(isReplaced(disk) && found.kind !== "absent"))
    return block(
      leftover === undefined || isReplaced(disk)
        ? `${target} already has another file ${path}, which the copy would overwrite`
        : `${target} still has the file ${path} that ${vm.name} left there, and the copy must not replace it: ${leftover.reasonsToKeep.join("; ")}`,
      `find out who needs it, or choose another place with --storage; on ${target}: ${commandLine`qemu-img info -U ${path}`}`,
    );
  if (storage?.copy !== "incremental") return undefined;
  if (found.kind === "absent")
    return block(
      `${target} has no ${path}: an incremental copy needs an existing image with the same backing file`,
      "create an empty image with the same backing file there, or use --copy-storage full",
    );
  const reasons = whyNotWritable(existing);
  if (reasons.length === 0) return undefined;
  return block(
    `the copy must not write into ${path} on ${target}: ${reasons.join("; ")}`,
    `an incremental copy needs an empty, unused image with the same format, size and backing file. If an earlier move left this file, trunkline disk leftovers lists it; on ${target}: ${commandLine`qemu-img info -U ${path}`}`,
  );
}

/** Returns the room that a copy takes at first. A logical volume or preallocated file counts with its full size. */
export const neededBytesOf = ({ to, image }: Pick<LocalDisk, "to" | "image">, size: CopySize): number =>
  to.kind === "block" ? size.capacityBytes : Math.max(size.allocatedBytes, image?.preallocatedBytes ?? 0);

/**
 * All disks for one file system must fit together: the disks of this VM, and the rest of those that other moves copy
 * there.
 */
function roomIn(facts: MoveFacts, disk: LocalDisk, size: CopySize, room: DiskRoom): CheckOutcome {
  const { vm, target, storage } = facts;
  const others = copiedDisks(facts).flatMap((other) => {
    const isThere = other !== disk && other.room.known && other.room.value?.fileSystem === room.fileSystem;
    return isThere && other.size.known ? [{ ...other, size: other.size.value }] : [];
  });
  const arriving = (storage?.arriving ?? []).filter(({ fileSystem }) => fileSystem === room.fileSystem);
  const freedBytes = sumOf([disk, ...others], ({ leftover }) => leftover?.bytes ?? 0);
  const takenBytes = sumOf(others, (other) => neededBytesOf(other, other.size)) + sumOf(arriving, ({ bytes }) => bytes);
  const outcome = judgeRoom(target, room.pool, {
    neededBytes: neededBytesOf(disk, size),
    fullBytes: size.capacityBytes,
    availableBytes: Math.max(0, room.availableBytes + freedBytes - takenBytes),
    promisedBytes: sumOf(others, (other) => Math.max(0, other.size.capacityBytes - neededBytesOf(other, other.size))),
  });
  const companions = [
    ...(others.length === 0 ? [] : [`${countText(others.length, "other disk")} of ${vm.name}`]),
    ...new Set(arriving.map(({ vmName }) => `the disks of ${vmName}`)),
  ];
  const action = outcome.severity === "block" ? "does not fit on" : "is copied to";
  const beside = companions.length === 0 ? "" : ` beside ${listText(companions)}`;
  const replaced = isReplaced(disk) ? `. The unused file that ${vm.name} left there is deleted first` : "";
  return { ...outcome, message: `${disk.path} ${action} ${target}${beside}: ${outcome.message}${replaced}` };
}

const sumOf = <T>(items: readonly T[], value: (item: T) => number): number =>
  items.reduce((sum, item) => sum + value(item), 0);

/**
 * Returns commands that show whether both hosts use the same image. On a shared file system, equal inodes mean the same
 * file. The commands only read.
 */
export const howToCompare = (path: string): string =>
  `on both hosts: ${commandLine`findmnt -T ${folderOf(path)}`}; ${commandLine`stat -Lc ${"%i %s"} ${path}`}`;
