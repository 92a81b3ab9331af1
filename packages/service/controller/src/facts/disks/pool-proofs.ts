/**
 * Compares images through libvirt's storage pools, for a login that cannot read the files. One host creates an empty
 * volume beside the image, and the other one looks for it.
 */
import { basename } from "node:path";
import { known, unknown } from "@trunkline/migration";
import type { ImageIdentity, Known } from "@trunkline/migration";
import { remembered } from "@trunkline/model";
import type { DiskBacking } from "@trunkline/model";
import type { Hypervisor, PoolFile, PoolFolder } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { folderOf } from "./identify-files.ts";

export class PoolProofs {
  readonly #source: Hypervisor;
  readonly #target: Hypervisor;
  /** Whether the hosts share a pair of folders. The disks of one VM need one marker for each folder. */
  readonly #shared = new Map<string, Promise<boolean>>();

  constructor(source: Hypervisor, target: Hypervisor) {
    this.#source = source;
    this.#target = target;
  }

  /**
   * Replaces an unknown result for two files or volumes. Never rejects.
   * @param isWritten false: another file may be a sufficient copy.
   */
  async improve(
    found: ImageIdentity,
    [own, other]: readonly [source: DiskBacking, target: DiskBacking],
    isWritten: boolean,
    signal: AbortSignal,
  ): Promise<ImageIdentity> {
    if (found.kind !== "unknown" || (own.kind !== "file" && own.kind !== "volume")) return found;
    const read = await tryRead(this.#compare(own, other, isWritten, signal));
    const result = read.known ? read.value : read;
    if (result.known) return result.value;
    return { kind: "unknown", why: `${found.why}; libvirt's storage pools give no proof either: ${result.why}` };
  }

  async #compare(
    own: DiskBacking,
    other: DiskBacking,
    isWritten: boolean,
    signal: AbortSignal,
  ): Promise<Known<ImageIdentity>> {
    const [source, target] = [this.#source, this.#target];
    const [from, to] = await Promise.all([pathIn(source, own, signal), pathIn(target, other, signal)]);
    if (from === undefined || to === undefined) return unknown("the image is not in a folder");
    if (basename(from) !== basename(to)) return unknown("the file has another name on the target");
    const name = basename(from);
    const compare = async (onSource: PoolFolder, onTarget: PoolFolder): Promise<Known<ImageIdentity>> => {
      const folders = JSON.stringify([folderOf(from), folderOf(to)]);
      const isShared = await remembered(this.#shared, folders, async () => await isOneFolder(onSource, onTarget));
      const [before, seen, after] = [await onSource.file(name), await onTarget.file(name), await onSource.file(name)];
      if (before === undefined || after === undefined) return unknown("the source's pool does not list the file");
      if (isShared) return sameFile(before, seen, after);
      if (seen === undefined) return known({ kind: "absent", by: "its storage pool has no such file" });
      if (!isWritten) return unknown("the hosts do not share the folder, and the contents were not compared");
      return known({ kind: "different", by: "a test volume of one host was not visible on the other" });
    };
    const withTarget = async (onSource: PoolFolder): Promise<Known<ImageIdentity>> =>
      await target.inFolder(folderOf(to), async (onTarget) => await compare(onSource, onTarget), signal);
    return await source.inFolder(folderOf(from), withTarget, signal);
  }
}

async function isOneFolder(source: PoolFolder, target: PoolFolder): Promise<boolean> {
  await source.refresh();
  return await source.withMarker(async (marker) => {
    await target.refresh();
    return (await target.file(marker)) !== undefined;
  });
}

/** A symbolic link in a shared folder may lead to another file on each host. Then the times of the last write differ. */
function sameFile(before: PoolFile, seen: PoolFile | undefined, after: PoolFile): Known<ImageIdentity> {
  const [first, middle, last] = [before.modifiedNs, seen?.modifiedNs, after.modifiedNs];
  if (first === undefined || middle === undefined || last === undefined)
    return unknown("both hosts share the folder, but only one of them finds the file");
  if (middle < first || middle > last)
    return unknown("both hosts share the folder, but see different times of the file");
  return known({ kind: "same", by: "a test volume of one host was visible on the other" });
}

const folderPools: ReadonlySet<string> = new Set(["dir", "fs", "netfs"]);

async function pathIn(host: Hypervisor, backing: DiskBacking, signal: AbortSignal): Promise<string | undefined> {
  if (backing.kind === "file") return backing.path;
  if (backing.kind !== "volume") return undefined;
  const pool = (await host.storagePools?.(signal, "none"))?.find(({ name }) => name === backing.pool);
  return pool?.path !== undefined && folderPools.has(pool.type) ? `${pool.path}/${backing.volume}` : undefined;
}
