/** Reads the image on the target into which an incremental copy would write. */
import { unknown } from "@trunkline/migration";
import type { ImageLayout, Known, TargetImage } from "@trunkline/migration";
import type { DiskLeftover, HostName, VmDisk, VmId } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { HostFiles, World } from "@trunkline/ports";
import { nameOf } from "./disk-identity.ts";
import { isUnchangedFile } from "./disk-place.ts";
import { readFileNeeds } from "./disk-users.ts";
import type { ImageSurvey } from "./host-images.ts";
import { identifyFiles } from "./identify-files.ts";

export interface TargetImageQuestion {
  readonly vm: VmId;
  readonly disk: Pick<VmDisk, "format" | "backingChain">;
  readonly path: string;
  /** Default: the same as on the source. */
  readonly targetPath?: string | undefined;
  readonly source: HostName;
  readonly target: HostName;
  readonly isLive: boolean;
  readonly leftovers: readonly DiskLeftover[];
  readonly survey: ImageSurvey;
}

/** @returns undefined if the target has no such file. */
export async function readTargetImage(
  world: World,
  { vm, disk, path, targetPath = path, source, target, isLive, leftovers, survey }: TargetImageQuestion,
  signal: AbortSignal,
): Promise<TargetImage | undefined> {
  const files = world.files(target);
  const [seen] = await identifyFiles(files, [targetPath], signal);
  if (seen?.place.kind === "absent") return undefined;
  const leftover = leftovers.find(
    (file) => file.vm === vm && file.host === target && isUnchangedFile(file.image?.place, seen?.place),
  );
  const [needs, own = unknown(noShell), existing = unknown(noShell)] = await Promise.all([
    readFileNeeds(world, { host: target, path: targetPath, writtenFor: vm }, signal, survey),
    world.files(source)?.imageLayout(path, disk.format, signal),
    // The guest may have written any header to a raw leftover.
    files?.imageLayout(targetPath, leftover?.format, signal),
  ]);
  // A definition may name another backing file than the header of the image.
  const [named] = disk.backingChain ?? [];
  const needed = named !== undefined && "path" in named ? nameOf(named) : backingOf(own);
  const hasSameBacking = await isOneFile(files, needed, backingOf(existing), signal);
  return { needs, source: own, target: existing, hasSameBacking, isLeftover: leftover !== undefined, isLive };
}

const backingOf = (image: Known<ImageLayout>): string | undefined =>
  image.known ? image.value.backing?.path : undefined;

async function isOneFile(
  files: HostFiles | undefined,
  one: string | undefined,
  other: string | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  if (one === other) return true;
  if (one?.startsWith("/") !== true || other?.startsWith("/") !== true) return false;
  const inodes = await files?.inodes([one, other], signal);
  return inodes?.known === true && inodes.value.has(one) && inodes.value.get(one)?.id === inodes.value.get(other)?.id;
}
