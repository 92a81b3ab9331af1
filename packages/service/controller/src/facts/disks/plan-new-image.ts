/** Reads an old image and its new place, and plans the copy, for disk moves and migrations. */
import {
  describeNewImage,
  folderOf,
  known,
  namesOnTarget,
  needsFolderTrial,
  offlineCopyOf,
  unknown,
} from "@trunkline/migration";
import type { CopySize, DescribedImage, ImageFile, Known, NewImageFacts, TargetAccount } from "@trunkline/migration";
import type { DiskPlace, HostName, ImageContents, OfflineCopy } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { DiskImageRef, DiskSize, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { measureCopy } from "./copy-size.ts";

const limits = {
  /** Keeps the command that describes the files of a VMDK short. */
  describedFiles: 200,
} as const;

export interface NewImageQuestion {
  readonly vmName: string;
  readonly disk: string;
  readonly source: HostName;
  readonly target: HostName;
  readonly from: DiskImageRef;
  readonly to: DiskPlace;
  readonly slice: OfflineCopy["slice"];
  readonly isLive: boolean;
  /** The copy leaves out the backing files, and writes into an image that exists. */
  readonly isIncremental?: boolean;
  readonly reported: DiskSize;
}

export async function planNewImage(
  world: World,
  question: NewImageQuestion,
  signal: AbortSignal,
): Promise<DescribedImage & { readonly size: CopySize }> {
  const { source, target, from, to, slice, isLive, isIncremental = false, reported } = question;
  const files = world.files(source);
  const hasHeader = from.format !== "raw" && from.kind !== "network";
  const contents = hasHeader
    ? ((await files?.readImage(from.path, from.format, signal)) ?? unknown(noShell))
    : undefined;
  // Without QEMU, libvirt misreads the size of some formats, such as that of a VMDK descriptor.
  const inHeader = !isLive && contents?.known === true ? contents.value.capacityBytes : undefined;
  const sizes = { ...reported, capacityBytes: inHeader ?? reported.capacityBytes };
  const method = offlineCopyOf({ ...question, contents })?.method ?? (isIncremental ? "mirror-top" : "mirror");
  const getsNewFile = from.kind === "file" && to.kind === "file" && !isIncremental;
  const [size, file] = await Promise.all([
    measureCopy(files, { from, slice, method, reported: sizes }, signal),
    getsNewFile ? readFile(world, question, contents, signal) : undefined,
  ]);
  const old = { ...question, contents, file, capacityBytes: size.capacityBytes };
  const [accounts, trial] = await Promise.all([
    file?.known === true && source !== target ? readAccounts(world, question, file.value, signal) : undefined,
    !isIncremental && needsFolderTrial(old)
      ? (world.files(target)?.tryFolder(folderOf(to.path), to.format, signal) ?? unknown(noShell))
      : undefined,
  ]);
  return { ...describeNewImage({ ...old, accounts, trial }), size };
}

/** Asks libvirt if the login may not look into the folder. */
async function readFile(
  world: World,
  { source, from: { path } }: NewImageQuestion,
  contents: Known<ImageContents> | undefined,
  signal: AbortSignal,
): Promise<Known<ImageFile>> {
  const others = contents?.known === true && contents.value.backingChain.length === 0 ? contents.value.dataFiles : [];
  const paths = [path, ...(others ?? [])].slice(0, limits.describedFiles);
  const described = (await world.files(source)?.describeFiles(paths, signal)) ?? unknown(noShell);
  if (described.known) {
    const [own] = described.value;
    const allocatedBytes = described.value.reduce((sum, file) => sum + file.allocatedBytes, 0);
    return own === undefined ? unknown("the host described no file") : known({ ...own, allocatedBytes });
  }
  const volume = await tryRead((async () => await world.hypervisor(source).describeVolume?.(path, signal))());
  return volume.known && volume.value !== undefined ? known(volume.value) : described;
}

async function readAccounts(
  world: World,
  { source, target }: NewImageQuestion,
  { userId, groupId }: ImageFile,
  signal: AbortSignal,
): Promise<NewImageFacts["accounts"]> {
  const onTarget = async (kind: "user" | "group", id: number): Promise<Known<TargetAccount>> => {
    if (id === 0) return known({ name: "root", id });
    const find = async (host: HostName, keys: readonly string[]) =>
      (await world.files(host)?.findAccount(kind, keys, signal)) ?? unknown(noShell);
    const own = await find(source, [String(id)]);
    if (!own.known) return own;
    const name = own.value?.name;
    const found = await find(target, name === undefined ? [String(id)] : namesOnTarget(name));
    if (!found.known) return found;
    if (name !== undefined) return known({ name, id: found.value?.id ?? null });
    // An ID without a name, as in a VM's own <seclabel>, is kept unless the target has given it to an account.
    return found.value === null
      ? known({ name: String(id), id })
      : unknown(`${id} is the ${kind} ${found.value.name} on ${target}`);
  };
  const [user, group] = await Promise.all([onTarget("user", userId), onTarget("group", groupId)]);
  return { user, group };
}
