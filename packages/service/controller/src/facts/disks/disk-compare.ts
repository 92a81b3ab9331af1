import { basename } from "node:path";
import type { ImageIdentity } from "@trunkline/migration";
import { messageOf } from "@trunkline/model";
import type { DiskBacking, ImageObservation, ImagePlace } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { HostFiles } from "@trunkline/ports";
import { folderOf } from "./identify-files.ts";
import { isOneFolder } from "./disk-marker.ts";
import { pathOf } from "./disk-identity.ts";
import { compare, isLocalType, openedDifferently } from "./disk-place.ts";

type PlaceOf = readonly [files: HostFiles, path: string];

type BackingOn = readonly [files: HostFiles | undefined, backing: DiskBacking];

/** Compares the images that two hosts open for the disks of their definitions. Never rejects. */
export async function compareBackings(
  [source, own]: BackingOn,
  [target, other]: BackingOn,
  isWritten: boolean,
  signal: AbortSignal,
): Promise<ImageIdentity> {
  try {
    const [from, to] = await Promise.all([pathOf(source, own, signal), pathOf(target, other, signal)]);
    if (from === undefined || to === undefined)
      return addressOf(own) === addressOf(other)
        ? { kind: "same", by: "" }
        : { kind: "unknown", why: "the definitions name different addresses" };
    if (typeof from === "string" && typeof to === "string")
      return source === undefined || target === undefined
        ? { kind: "unknown", why: noShell }
        : await compareImages([source, from], [target, to], isWritten, signal);
    if (typeof from !== "string" && typeof to !== "string") return compare(from, to) ?? openedDifferently;
    if (typeof to !== "string" && to.place.kind === "absent") return to.place;
    for (const one of [to, from])
      if (typeof one !== "string" && one.place.kind === "unseen") return { kind: "unknown", why: one.place.why };
    return openedDifferently;
  } catch (error) {
    return { kind: "unknown", why: messageOf(error) };
  }
}

const addressOf = (backing: DiskBacking): string =>
  JSON.stringify(backing.kind === "network" ? [backing.protocol, backing.name, backing.hosts] : backing);

/** @param isWritten false: a copy with the same content is sufficient. */
export async function compareImages(
  source: PlaceOf,
  target: PlaceOf,
  isWritten: boolean,
  signal: AbortSignal,
): Promise<ImageIdentity> {
  const onBoth = async (choose: (path: string) => string): Promise<readonly (ImageObservation | undefined)[]> =>
    await Promise.all([source, target].map(async ([files, path]) => (await files.identify([choose(path)], signal))[0]));
  const [there, here] = await onBoth((path) => path);
  if (there === undefined || here === undefined) return { kind: "unknown", why: "the host was not queried" };
  const compared = compare(there, here) ?? (await byMarker(source, target, there.place, here.place, signal));
  const isLocal = there.place.kind === "file" && isLocalType(there.place.mount?.type ?? "");
  const isMissing = compared.kind === "absent" || compared.kind === "different";
  const found = isLocal && isMissing ? { ...compared, isLocal } : compared;
  const [thereFolder, hereFolder] = found.kind === "absent" ? await onBoth(folderOf) : [];
  if (thereFolder !== undefined && hereFolder !== undefined)
    // A client of a shared file system may cache for a while that a new file was absent.
    return compare(thereFolder, hereFolder)?.kind === "same" && there.place.kind !== "absent"
      ? { kind: "unknown", why: "both hosts share the folder, but only one of them finds the file" }
      : found;
  if (found.kind !== "different" || isWritten) return found;
  return await compareContent(source, target, there.place, here.place, signal);
}

async function byMarker(
  [source, path]: PlaceOf,
  [target, pathThere]: PlaceOf,
  there: ImagePlace,
  here: ImagePlace,
  signal: AbortSignal,
): Promise<ImageIdentity> {
  const uncertainty = (why: string): ImageIdentity => ({ kind: "unknown", why });
  if (basename(path) !== basename(pathThere)) return uncertainty("the path differs between the hosts");
  const links = await Promise.all([source.isSymlink(path, signal), target.isSymlink(pathThere, signal)]);
  if (links.some((isLink) => isLink !== false)) return uncertainty("the path is a symbolic link");
  const isOne = await isOneFolder([source, folderOf(path)], [target, folderOf(pathThere)], signal);
  if (isOne === undefined) return uncertainty("the hosts may share the folder, but a test file could not be written");
  if (isOne) return { kind: "same", by: "a test file of one host was visible on the other" };
  const isOneInode = there.kind === "file" && here.kind === "file" && there.inode === here.inode;
  return isOneInode
    ? uncertainty("the inodes are equal, but a test file of one host was not visible on the other")
    : { kind: "different", by: "a test file of one host was not visible on the other" };
}

async function compareContent(
  source: PlaceOf,
  target: PlaceOf,
  there: ImagePlace,
  here: ImagePlace,
  signal: AbortSignal,
): Promise<ImageIdentity> {
  if (there.kind !== "file" || here.kind !== "file") return { kind: "unknown", why: "the contents were not compared" };
  if (there.bytes !== here.bytes)
    return {
      kind: "different",
      by: `the file has ${here.bytes} bytes on the target and ${there.bytes} bytes on the source`,
    };
  const [one, other] = await Promise.all(
    [source, target].map(async ([files, path]) => await files.checksum(path, "brief", signal)),
  );
  if (one === undefined || other === undefined)
    return { kind: "unknown", why: "the files have the same size, but comparing their contents took too long" };
  return one === other
    ? { kind: "copy", by: "a different file with the same content" }
    : { kind: "different", by: "the files have the same size but different contents" };
}
