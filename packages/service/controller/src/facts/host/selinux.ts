import { dirname } from "node:path/posix";
import { known, selinuxBooleanFor, unknown } from "@trunkline/migration";
import type { Known, SelinuxDenial } from "@trunkline/migration";
import type { DiskBacking, HostName } from "@trunkline/model";
import type { HostFiles, World } from "@trunkline/ports";
import { pathOf } from "../disks/disk-identity.ts";

/**
 * Finds the images that SELinux forbids QEMU to open on a host. A host without SELinux runs one command.
 * @returns undefined if the host has no shell, or if no image can be a file.
 */
export async function readSelinuxDenials(
  world: Pick<World, "files" | "system">,
  host: HostName,
  backings: readonly DiskBacking[],
  signal: AbortSignal,
): Promise<Known<readonly SelinuxDenial[]> | undefined> {
  const images = backings.filter(({ kind }) => kind === "file" || kind === "volume");
  const [files, system] = [world.files(host), world.system(host)];
  if (images.length === 0 || files === undefined || system === undefined) return undefined;
  const disabled = await system.disabledSelinuxBooleans(signal);
  if (!disabled.known) return disabled;
  if (disabled.value.length === 0) return known([]);
  const found = await Promise.all(images.map(async (image) => await denialsOf(files, image, disabled.value, signal)));
  const denials = found.flatMap((one) => (one.known ? one.value : []));
  return denials.length > 0 ? known(denials) : (found.find((one) => !one.known) ?? known([]));
}

async function denialsOf(
  files: HostFiles,
  image: DiskBacking,
  disabled: readonly string[],
  signal: AbortSignal,
): Promise<Known<readonly SelinuxDenial[]>> {
  const path = await pathOf(files, image, signal);
  if (typeof path !== "string") return path?.place.kind === "unseen" ? unknown(path.place.why) : known([]);
  const placeOf = async (name: string) => (await files.identify([name], signal))[0]?.place;
  const own = await placeOf(path);
  // A migration that copies the disk creates the image in this folder.
  const place = own?.kind === "absent" ? await placeOf(dirname(path)) : own;
  if (place?.kind === "unseen") return unknown(place.why);
  if (place?.kind !== "file") return known([]);
  const fileSystem = place.mount?.type;
  if (fileSystem === undefined) return unknown(`the file system of ${path} could not be read`);
  const boolean = selinuxBooleanFor(fileSystem);
  return known(boolean !== undefined && disabled.includes(boolean) ? [{ path, fileSystem, boolean }] : []);
}
