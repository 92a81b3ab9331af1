/**
 * Creates, completes and deletes images. Works through libvirt, and as the user of QEMU where root has no access, as on
 * NFS with root_squash.
 */
import { known, preallocateFix, unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { CheckOutcome, DiskMovePlan, DiskPlace, HostName, ImageContents } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { DiskImageRef, HostStorage, World } from "@trunkline/ports";
import { roomAt } from "../facts/disks/place-room.ts";

/** A new image, as the plan of a migration or disk move describes it. */
export type PlannedImage = Pick<DiskMovePlan, "to" | "image" | "capacityBytes" | "offline">;

/** @throws host.failed, also if the file exists; host.unreachable. */
export async function createImage(
  world: World,
  host: HostName,
  { to, image = {}, capacityBytes }: PlannedImage,
  signal: AbortSignal,
): Promise<void> {
  const { path, thinPool } = to;
  if (thinPool !== undefined)
    return await storageOf(world, host).createThinVolume(path, thinPool, capacityBytes, signal);
  const { permissions, options, rawBytes } = image;
  const shape =
    rawBytes === undefined ? { format: to.format, capacityBytes } : { format: "raw", capacityBytes: rawBytes };
  const volume = { path, permissions, ...shape };
  const files = world.files(host);
  try {
    await world.hypervisor(host).createVolume(volume, signal);
  } catch (error) {
    const isDenied = error instanceof TrunklineError && /permission denied/i.test(error.message);
    if (!isDenied || files?.asQemuUser === undefined || path.startsWith("/dev/")) throw error;
    await files.asQemuUser.create(volume, signal);
  }
  if (options === undefined) return;
  try {
    await files?.formatImage(volume, options, signal);
  } catch (error) {
    // Callers take host.failed to mean that no file was created. Nothing has used this one yet.
    if (error instanceof TrunklineError && error.code === "host.failed") await removeImage(world, host, to, signal);
    throw error;
  }
}

/**
 * Reserves the room of a preallocated image. This follows the copy, because QEMU may free the empty parts of an image
 * while it writes to it.
 * @returns a warning if the image stays thin.
 */
export async function preallocateImage(
  world: World,
  host: HostName,
  { to: { path }, image }: Pick<PlannedImage, "to" | "image">,
  signal: AbortSignal,
): Promise<Required<CheckOutcome> | undefined> {
  const bytes = image?.preallocatedBytes;
  if (bytes === undefined) return undefined;
  const done = (await world.files(host)?.preallocate(path, bytes, signal)) ?? unknown(noShell);
  if (done.known) return undefined;
  const message = `${path} on ${host} is thin, unlike the old image, because its room could not be reserved: ${done.why}`;
  return { severity: "warn", message, fix: preallocateFix(host, path, bytes) };
}

/**
 * Opens the copy of a stopped VM's image in its format, and compares it with the old image. For a running VM, QEMU has
 * both images open, and refuses different sizes.
 * @throws host.failed if the VM could not start from the copy; host.unreachable.
 */
export async function requireWholeCopy(
  world: World,
  [source, target]: readonly [source: HostName, target: HostName],
  copy: PlannedImage & { readonly from: DiskImageRef },
  signal: AbortSignal,
): Promise<void> {
  const { from, to, offline, capacityBytes } = copy;
  const fail = (why: string): never => {
    throw new TrunklineError("host.failed", `the copy ${to.path} on ${target} is not usable: ${why}`);
  };
  const open = async (host: HostName, { path, format }: DiskImageRef): Promise<Known<ImageContents>> =>
    (await world.files(host)?.readImage(path, format, signal)) ?? unknown(noShell);
  const isWholeFile = offline?.method !== "convert";
  const [old, opened] = await Promise.all([isWholeFile ? open(source, from) : undefined, open(target, to)]);
  if (!opened.known && !isWholeFile) return fail(opened.why);
  const [needed] = opened.known ? (opened.value.dataFiles ?? []) : [];
  if (needed !== undefined) return fail(`it needs the file ${needed}, which was not copied`);
  if (!opened.known && (await world.files(target)?.canCopyImage({}, signal))?.known === true) return fail(opened.why);
  // Without root on both hosts, only libvirt can open the images.
  const listed = async (host: HostName, path: string): Promise<number | undefined> =>
    (await world.hypervisor(host).roomFor(path, signal))?.file?.capacityBytes;
  const [wanted, found] =
    opened.known && old?.known !== false
      ? [old?.value.capacityBytes ?? capacityBytes, opened.value.capacityBytes]
      : await Promise.all([listed(source, from.path), listed(target, to.path)]);
  if (wanted === undefined || found === undefined) return fail("its size is unknown");
  // QEMU counts whole sectors, and a device may be larger than the disk.
  const isFitting = found >= wanted && (to.kind === "block" || found - wanted < sectorBytes);
  if (!isFitting) fail(`its disk has ${found} instead of ${wanted} bytes`);
}

const sectorBytes = 512;

/**
 * The caller must have the proof of `readFileNeeds` that nothing needs the image.
 * @throws host.failed, also if the file may still exist; host.unreachable.
 */
export async function removeImage(
  world: World,
  host: HostName,
  { path, thinPool }: Pick<DiskPlace, "path" | "thinPool">,
  signal: AbortSignal,
): Promise<void> {
  if (thinPool !== undefined) return await storageOf(world, host).removeThinVolume(path, signal);
  await world.hypervisor(host).removeVolume(path, signal);
  if (path.startsWith("/dev/")) return;
  const remains = await isUnlistedFile(world, host, path, signal);
  if (!remains.known)
    throw new TrunklineError("host.failed", `it is unknown whether ${path} was deleted: ${remains.why}`, {
      hint: `Allow the user of the shell on ${host} to look into the folder, or to run sudo without a password.`,
    });
  if (remains.value) await world.files(host)?.asQemuUser?.remove(path, signal);
}

function storageOf(world: World, host: HostName): HostStorage {
  const storage = world.storage(host);
  if (storage === undefined) throw new TrunklineError("host.failed", noShell);
  return storage;
}

/** True if a copy may leave out the empty parts of a disk. A device that does not say so may have former content. */
export async function isZeroed(world: World, host: HostName, to: DiskPlace, signal: AbortSignal): Promise<boolean> {
  return to.thinPool === undefined ? to.kind === "file" : (await roomAt(world, host, to, signal))?.isZeroed === true;
}

/**
 * Call this for a file that its storage pool does not list: libvirt leaves out the files that root may not read. On a
 * host without a shell, the pool's list counts.
 */
export async function isUnlistedFile(
  world: World,
  host: HostName,
  path: string,
  signal: AbortSignal,
): Promise<Known<boolean>> {
  return (await world.files(host)?.asQemuUser?.exists(path, signal)) ?? known(false);
}
