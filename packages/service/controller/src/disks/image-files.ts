/** Creates and deletes images through libvirt, and as the user of QEMU where root has no access, as on NFS with root_squash. */
import { known } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { DiskPlace, HostName } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { HostStorage, NewVolume, World } from "@trunkline/ports";
import { roomAt } from "../facts/disks/place-room.ts";

/** @throws host.failed, also if the file exists; host.unreachable. */
export async function createImage(
  world: World,
  host: HostName,
  image: NewVolume & Pick<DiskPlace, "thinPool">,
  signal: AbortSignal,
): Promise<void> {
  const { path, thinPool, capacityBytes } = image;
  if (thinPool !== undefined)
    return await storageOf(world, host).createThinVolume(path, thinPool, capacityBytes, signal);
  try {
    await world.hypervisor(host).createVolume(image, signal);
  } catch (error) {
    const files = world.files(host)?.asQemuUser;
    const isDenied = error instanceof TrunklineError && /permission denied/i.test(error.message);
    if (!isDenied || files === undefined || path.startsWith("/dev/")) throw error;
    await files.create(image, signal);
  }
}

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
