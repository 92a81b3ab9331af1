import { commandLine, countText, renamedVm } from "@trunkline/model";
import type { CheckOutcome, CheckResult, DiskCopy } from "@trunkline/model";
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
    const { target, path, targetPath, size } = disk;
    const { kind } = foundOnTarget(facts, target);
    // A full copy creates its file. An incremental copy needs an image that exists.
    const mayWrite =
      facts.storage?.copy === "full"
        ? kind === "absent"
        : (kind === "different" || kind === "copy") && whyNotWritable(disk.existing).length === 0;
    if (!size.known || !mayWrite || whyShared(facts, disk)?.severity === "block") return [];
    const format = facts.vm.disks.find((one) => one.target === target)?.format;
    return [
      {
        target,
        path,
        ...(targetPath === undefined ? {} : { targetPath }),
        ...size.value,
        format,
        ...(kind === "absent" ? { isNewOnTarget: true } : {}),
      },
    ];
  });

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
  const isUncertain = mayBeShared === true || unasked.some(({ host }) => host === source);
  const hosts = [...new Set(unasked.map(({ host }) => host))].join(", ");
  return isUncertain
    ? block(message, `try again when libvirt on ${hosts} answers`)
    : { severity: "unknown", message, fix: `on ${hosts}: virsh domblklist VM, for each VM of virsh list --all` };
}

export function disksCopied(facts: MoveFacts): readonly CheckResult[] {
  return copiedDisks(facts)
    .filter((disk) => whyShared(facts, disk)?.severity !== "block")
    .map((disk) => ({
      rule: "disk-copy",
      subject: `${facts.vm.name}/${disk.target}`,
      ...verdictOn(facts, disk),
    }));
}

const block = (message: string, fix: string): CheckOutcome => ({ severity: "block", message, fix });

function verdictOn(facts: MoveFacts, disk: LocalDisk): CheckOutcome {
  const { target, source, vm } = facts;
  const { targetPath: path = disk.path, size, room } = disk;
  const found = foundOnTarget(facts, disk.target);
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
  return (
    placeFor(facts, disk, found, room.value) ?? withHoles(facts, disk, roomIn(facts, disk.path, size.value, room.value))
  );
}

/** Smaller holes are the normal slack of a qcow2 image. */
const notableHoleBytes = 256 * 2 ** 20;

function withHoles({ vm, source }: MoveFacts, { holeBytes = 0 }: LocalDisk, verdict: CheckOutcome): CheckOutcome {
  if (holeBytes < notableHoleBytes) return verdict;
  return {
    severity: verdict.severity === "block" ? "block" : "warn",
    message: `${verdict.message}. The copy takes ${gib(holeBytes)} more than the file on ${source}, because QEMU also copies the empty clusters of an image with preallocated metadata`,
    fix: verdict.fix ?? `to keep the image thin, move ${vm.name} while it is off`,
  };
}

/** A full copy of a running VM's disk needs a new image, which libvirt creates without encryption. */
export function encryptedDisksCopied(facts: MoveFacts): readonly CheckResult[] {
  const { vm, storage } = facts;
  if (storage?.copy !== "full") return [];
  return copiedDisks(facts)
    .filter(({ target }) => vm.disks.some((disk) => disk.target === target && disk.isEncrypted === true))
    .map(({ target, path }) => ({
      rule: "disk-encrypted",
      subject: `${vm.name}/${target}`,
      ...block(
        `${path} is encrypted, and cannot be copied while ${vm.name} runs`,
        `shut ${vm.name} down, and migrate it with --allow-offline --copy-storage full, which copies the encrypted file`,
      ),
    }));
}

/** Blocks a full copy into a file that exists, and an incremental copy without a fitting image that nothing needs. */
function placeFor(
  { target, storage }: MoveFacts,
  { path: sourcePath, targetPath: path = sourcePath, existing }: LocalDisk,
  found: ImageIdentity,
  { hasFile }: DiskRoom,
): CheckOutcome | undefined {
  const isThere = found.kind !== "absent" || hasFile;
  if (storage?.copy === "full" && isThere)
    return block(
      `${target} already has another file ${path}, which the copy would overwrite`,
      `if an earlier move left this file, trunkline disk leftovers lists it, and deletes it with --remove. Otherwise find out who needs it, or choose another target; on ${target}: ${commandLine`qemu-img info -U ${path}`}`,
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

type Size = Extract<LocalDisk["size"], { known: true }>["value"];

/**
 * All disks for one file system must fit together: the disks of this VM, and the rest of those that other moves copy
 * there.
 */
function roomIn(
  facts: MoveFacts,
  path: string,
  size: Size,
  { pool, fileSystem, availableBytes }: DiskRoom,
): CheckOutcome {
  const { target, source, storage } = facts;
  const others = copiedDisks(facts).flatMap((disk) => {
    const isThere = disk.path !== path && disk.room.known && disk.room.value?.fileSystem === fileSystem;
    return isThere && disk.size.known ? [disk.size.value] : [];
  });
  const arriving = (storage?.arriving ?? []).filter((disk) => disk.fileSystem === fileSystem);
  const arrivingBytes = sumOf(arriving, ({ bytes }) => bytes);
  const neededBytes = sumOf([size, ...others], ({ allocatedBytes }) => allocatedBytes) + arrivingBytes;
  const fullBytes = sumOf([size, ...others], ({ capacityBytes }) => capacityBytes) + arrivingBytes;
  const usage = `${gib(size.allocatedBytes)} of its ${gib(size.capacityBytes)}`;
  const companions = [
    ...(others.length === 0 ? [] : [`${countText(others.length, "other disk")} of ${facts.vm.name}`]),
    ...new Set(arriving.map(({ vmName }) => `the disks of ${vmName}`)),
  ];
  const together =
    companions.length === 0 ? "" : `; together with ${companions.join(" and ")}, ${gib(neededBytes)} are needed`;
  if (availableBytes < neededBytes)
    return block(
      `${path} uses ${usage}${together}, but the pool ${pool} on ${target} has only ${gib(availableBytes)} free`,
      `free space on ${target}: ${commandLine`virsh vol-list ${pool} --details`}`,
    );
  const message = `${path} (${usage}) is copied into the pool ${pool} on ${target}`;
  if (availableBytes < fullBytes)
    return { severity: "warn", message: `${message}, which is too small if the disk fills up` };
  return { severity: "pass", message: `${message}; the file on ${source} stays where it is` };
}

const sumOf = <T>(items: readonly T[], value: (item: T) => number): number =>
  items.reduce((sum, item) => sum + value(item), 0);

/**
 * Returns commands that show whether both hosts use the same image. On a shared file system, equal inodes mean the same
 * file. The commands only read.
 */
export const howToCompare = (path: string): string =>
  `on both hosts: ${commandLine`findmnt -T ${folderOf(path)}`}; ${commandLine`stat -Lc ${"%i %s"} ${path}`}`;

const folderOf = (path: string): string => path.slice(0, Math.max(1, path.lastIndexOf("/")));
const gib = (bytes: number): string => `${(bytes / 2 ** 30).toFixed(2)} GiB`;
