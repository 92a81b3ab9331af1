/** Creates and deletes images through libvirt, and as the user of QEMU where root has no access, as on NFS with root_squash. */
import { TrunklineError } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { NewVolume, World } from "@trunkline/ports";

/** @throws host.failed, also if the file exists; host.unreachable. */
export async function createImage(world: World, host: HostName, image: NewVolume, signal: AbortSignal): Promise<void> {
  try {
    await world.hypervisor(host).createVolume(image, signal);
  } catch (error) {
    const files = world.files(host)?.asQemuUser;
    const isDenied = error instanceof TrunklineError && /permission denied/i.test(error.message);
    if (!isDenied || files === undefined || image.path.startsWith("/dev/")) throw error;
    await files.create(image, signal);
  }
}

/** The caller must ensure that the image is not in use. @throws host.failed, host.unreachable. */
export async function removeImage(world: World, host: HostName, path: string, signal: AbortSignal): Promise<void> {
  await world.hypervisor(host).removeVolume(path, signal);
  if (!path.startsWith("/dev/") && (await isUnlistedFile(world, host, path, signal)))
    await world.files(host)?.asQemuUser?.remove(path, signal);
}

/** Call this for a file that its storage pool does not list: libvirt leaves out the files that root may not read. */
export async function isUnlistedFile(
  world: World,
  host: HostName,
  path: string,
  signal: AbortSignal,
): Promise<boolean> {
  const exists = await world.files(host)?.asQemuUser?.exists(path, signal);
  return exists?.known === true && exists.value;
}
