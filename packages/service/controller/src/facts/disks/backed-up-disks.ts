/** Checks whether a host sees the disks of a VM's stored definition, even if the VM's own host does not answer. */
import { basename } from "node:path";
import type { DiskProof, LayerProof, ImageIdentity } from "@trunkline/migration";
import { assert, renamedDisk, renamedImage } from "@trunkline/model";
import type {
  FolderProof,
  HostName,
  ImageObservation,
  BackedUpDisk,
  BackedUpImage,
  BackedUpState,
  BackedUpVm,
  Renames,
  VmDisk,
} from "@trunkline/model";
import type { Definitions, HostFiles, World } from "@trunkline/ports";
import { nameOf, pathOf } from "./disk-identity.ts";
import { folderOf, identifyFiles } from "./identify-files.ts";
import { compare, openedDifferently } from "./disk-place.ts";
import { openedBy, withRecordedChain } from "./disk-proofs.ts";

export interface BackupDiskQuestion {
  readonly world: Pick<World, "files">;
  readonly definitions: Pick<Definitions, "diskChanges" | "folderProofs">;
}

/** Returns one proof for each disk, like `tryDisk`. Disks that changed after the definition was read are unknown. Never rejects because of a host. */
export async function proveBackedUpDisks(
  { world, definitions }: BackupDiskQuestion,
  vm: BackedUpVm,
  target: HostName,
  signal: AbortSignal,
  renames?: Renames,
): Promise<readonly DiskProof[]> {
  const [changes, proofs] = await Promise.all([definitions.diskChanges(), definitions.folderProofs()]);
  const change = changes.find((one) => one.vm === vm.vm);
  const files = world.files(target);
  return await Promise.all(
    (vm.description?.disks ?? []).map(async (disk): Promise<DiskProof> => {
      const kept = vm.disks?.find((one) => one.target === disk.target);
      const uncertainty = change?.why ?? kept?.doubt;
      const [opened, layers] = await Promise.all([
        openedBy(files, renamedDisk(disk, renames), signal),
        layersOn(files, { vm, target, disk, kept, proofs, renames }, signal).then(
          async (found) => await withRecordedChain(files, { disk, renames }, found, signal),
        ),
      ]);
      const [own, ...below] = layers;
      return {
        target: disk.target,
        ...opened,
        layers:
          own === undefined || uncertainty === undefined
            ? layers
            : [{ ...own, found: { kind: "unknown", why: uncertainty } }, ...below],
      };
    }),
  );
}

interface BackedUpLayers {
  readonly vm: BackedUpVm;
  readonly target: HostName;
  readonly disk: VmDisk;
  readonly kept: BackedUpDisk | undefined;
  readonly renames: Renames | undefined;
  readonly proofs: readonly FolderProof[];
}

async function layersOn(
  files: HostFiles | undefined,
  { vm, target, disk, kept, proofs, renames }: BackedUpLayers,
  signal: AbortSignal,
): Promise<readonly LayerProof[]> {
  if (kept === undefined)
    return [
      {
        image: nameOf(disk.backing),
        found: { kind: "unknown", why: `the disk has not been identified on ${vm.host} yet` },
      },
    ];
  return await Promise.all(
    kept.images.map(async (image): Promise<LayerProof> => ({
      image: nameOf(renamedImage(image.backing, renames)),
      found: await foundOn(files, { image, proofs, renames, hosts: [vm.host, target] }, signal),
    })),
  );
}

interface ImageQuestion {
  readonly image: BackedUpImage;
  readonly renames: Renames | undefined;
  readonly hosts: readonly [source: HostName, target: HostName];
  readonly proofs: readonly FolderProof[];
}

async function foundOn(
  files: HostFiles | undefined,
  { image, hosts, proofs, renames }: ImageQuestion,
  signal: AbortSignal,
): Promise<ImageIdentity> {
  const { backing, path } = image;
  const [source, target] = hosts;
  if (backing.kind === "empty") return { kind: "same", by: "" };
  if (source === target) return await foundOnOwnHost(files, image, signal);
  const place = await pathOf(files, renamedImage(backing, renames), signal);
  if (place === undefined) return { kind: "same", by: "" };
  if (typeof place !== "string") {
    if (place.place.kind === "absent") return place.place;
    const why = `the disk has not been identified on ${source} yet`;
    return compare(image.image ?? { place: { kind: "unseen", why } }, place) ?? openedDifferently;
  }
  const [file, folder] = await identifyFiles(files, [place, folderOf(place)], signal);
  if (file === undefined || folder === undefined) return { kind: "unknown", why: `${target} was not queried` };
  const isSameName = path !== undefined && basename(path) === basename(place);
  const proof = isSameName ? provenFolder(proofs, [source, path], [target, place]) : undefined;
  return compareWithBackup(image, { file, folder }, proof, source);
}

/** Compares the UEFI variables or the TPM state of a stored definition, and their folder, with those of another host. */
export async function findBackedUpState(
  files: HostFiles | undefined,
  kept: BackedUpState,
  { hosts: [source, target], proofs }: Pick<ImageQuestion, "hosts" | "proofs">,
  signal: AbortSignal,
): Promise<Readonly<Record<"file" | "folder", ImageIdentity>>> {
  const { path } = kept;
  const [file, folder] = await identifyFiles(files, [path, folderOf(path)], signal);
  assert(file !== undefined && folder !== undefined, "each path has an observation");
  const proof = provenFolder(proofs, [source, path], [target, path]);
  return {
    file: compareWithBackup(kept, { file, folder }, proof, source),
    folder: compareWithBackup({ ...kept, image: kept.folder }, { file: folder, folder }, proof, source),
  };
}

type PathOnHost = readonly [host: HostName, path: string];

function provenFolder(
  proofs: readonly FolderProof[],
  source: PathOnHost,
  target: PathOnHost,
): ProvenFolder | undefined {
  const proof = proofs.find((one) => covers(one, ...source) && covers(one, ...target));
  const folderOn = ([name]: PathOnHost): ImageObservation | undefined =>
    proof?.hosts.find(({ host }) => host === name)?.observation;
  return proof && { ...proof, source: folderOn(source), target: folderOn(target) };
}

/** A host that was installed again may have another file at the path, or none. */
async function foundOnOwnHost(
  files: HostFiles | undefined,
  { path, image }: BackedUpImage,
  signal: AbortSignal,
): Promise<ImageIdentity> {
  const before = image?.place;
  const [now] = path === undefined || before?.kind !== "file" ? [] : await identifyFiles(files, [path], signal);
  if (now?.place.kind === "absent") return now.place;
  return before?.kind === "file" && now?.place.kind === "file" && now.place.inode !== before.inode
    ? { kind: "different", by: "the inode differs from the file that the VM used" }
    : { kind: "same", by: "" };
}

const covers = (proof: FolderProof, name: HostName, path: string): boolean =>
  proof.hosts.some(({ host, folder = proof.folder }) => host === name && folder === folderOf(path));

interface ProvenFolder extends Pick<FolderProof, "provenAt" | "hasEqualInodes"> {
  readonly source: ImageObservation | undefined;
  readonly target: ImageObservation | undefined;
}

/**
 * @param image as reported by the VM's host. @param current as reported by the target.
 * @param proof the last test which showed that both hosts share the folder.
 */
function compareWithBackup(
  { image, folder }: Pick<BackedUpImage, "image" | "folder">,
  current: { readonly file: ImageObservation; readonly folder: ImageObservation },
  proof: ProvenFolder | undefined,
  source: HostName,
): ImageIdentity {
  if (image === undefined) return { kind: "unknown", why: `the disk has not been identified on ${source} yet` };
  const found = compare(image, current.file);
  if (found?.kind === "absent")
    // A client of a shared file system may cache for a while that a new file was absent.
    return folder !== undefined && compare(folder, current.folder)?.kind === "same"
      ? { kind: "unknown", why: "the host has the folder, but not the file" }
      : found;
  if (found !== undefined) return found;
  const [kept, now] = [image.place, current.file.place];
  const hasOneInode = kept.kind === "file" && now.kind === "file" && kept.inode === now.inode;
  const share = kept.kind === "file" ? kept.mount?.share : undefined;
  const other: ImageIdentity = { kind: "different", by: `the inode differs from the file that ${source} used` };
  // The share is the same, but the inode differs.
  if (share !== undefined && now.kind === "file" && now.mount?.share === share) return other;
  const inconclusiveCodes = "the hosts may share the file system, which can only be tested while both hosts answer";
  if (proof === undefined || folder === undefined) return { kind: "unknown", why: inconclusiveCodes };
  if (!isSameMount(proof.source, folder) || !isSameMount(proof.target, current.folder))
    return { kind: "unknown", why: `${inconclusiveCodes}, and the folder was mounted again since the last test` };
  if (proof.hasEqualInodes && !hasOneInode) return other;
  return { kind: "same", by: `the last test at ${proof.provenAt} showed that both hosts share the folder` };
}

/** Detects a changed mount: without its mount, a path leads to another file system. */
export function isSameMount(before: ImageObservation | undefined, now: ImageObservation): boolean {
  if (before?.place.kind !== "file" || now.place.kind !== "file") return false;
  const [one, other] = [before.place, now.place];
  return (
    one.inode === other.inode &&
    one.mount !== undefined &&
    one.mount.type === other.mount?.type &&
    one.mount.source === other.mount.source
  );
}
