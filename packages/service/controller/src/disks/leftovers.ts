/**
 * Lists and deletes files that moves left behind. An operator may ask for the deletion, and so may automatic storage
 * balancing for the images of its own disk moves, and a migration for the file that its copy replaces. Invariant: a file
 * is deleted only if `reasonsToKeep` finds no reason.
 */
import { setMaxListeners } from "node:events";
import { dirname } from "node:path";
import { TrunklineError, remembered } from "@trunkline/model";
import type { DiskLeftover, HostName, LeftoverStatus, Snapshot, VmId } from "@trunkline/model";
import type { DiskRecords, ServiceLog, World } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import { compareImages } from "../facts/disks/disk-compare.ts";
import { neededImages } from "../facts/disks/host-images.ts";
import { identifyFiles } from "../facts/disks/identify-files.ts";
import { placeOfCephImage } from "../facts/disks/network-disks.ts";
import { reasonsToKeep } from "../facts/disks/reasons-to-keep.ts";
import type { LeftoverQuestion } from "../facts/disks/reasons-to-keep.ts";
import { removeImage } from "./image-files.ts";
import { controllerLimits } from "../limits.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { untilSilent } from "../knowledge/silent-hosts.ts";

export interface LeftoversOptions {
  readonly world: InformedWorld;
  readonly store: { readonly disks: Pick<DiskRecords, "leftovers" | "removeLeftover"> };
  readonly snapshot: () => Snapshot;
  /** True while a migration or disk move of the VM is queued or running. */
  readonly isMoving: (vm: VmId) => boolean;
  readonly log: ServiceLog;
}

export class Leftovers {
  readonly #options: LeftoversOptions;
  readonly #removed = new Set<string>();

  constructor(options: LeftoversOptions) {
    this.#options = options;
  }

  async list(signal: AbortSignal): Promise<readonly LeftoverStatus[]> {
    const { store, snapshot } = this.#options;
    const world = untilSilent(this.#options.world);
    setMaxListeners(controllerLimits.concurrentQuestions, signal);
    const leftovers = await store.disks.leftovers();
    const question = { world, vms: snapshot().vms, survey: neededImages(world) };
    const foldersOf = poolFolders(world, signal);
    const statuses = leftovers.map(async (leftover) => {
      const why = this.#whyMoving(leftover) ?? (await reasonsToKeep(question, leftover, signal));
      const lacksPool = why.length === 0 && (await hostToDelete(world, leftover, foldersOf, signal)) === undefined;
      return statusOf(leftover, lacksPool ? [withoutPool(leftover)] : why);
    });
    return (await Promise.all(statuses)).toSorted((one, other) => (one.leftAt < other.leftAt ? -1 : 1));
  }

  /** Returns the host that had the file. */
  async remove(id: string, actor: string, signal: AbortSignal): Promise<HostName> {
    const { world, store, snapshot, log } = this.#options;
    const leftover = (await store.disks.leftovers()).find((one) => one.id === id);
    if (leftover === undefined) throw new TrunklineError("leftover.unknown", `no move left a file with the ID ${id}`);
    const { host, path, vm, vmName } = leftover;
    if (this.#removed.has(id))
      throw new TrunklineError("leftover.needed", `${path} on ${host} is already being deleted`);
    this.#removed.add(id);
    try {
      if (await this.#isGone(leftover, signal)) {
        log.info(`${actor} removes ${path} on ${host} from the list: the file no longer exists`, { vm, host });
        await store.disks.removeLeftover(id);
        return host;
      }
      const moving = this.#whyMoving(leftover);
      if (moving !== undefined) throw needed(leftover, moving);
      await deleteUnneeded({ world, vms: snapshot().vms, readsFiles: true }, leftover, signal, () =>
        log.info(`${actor} deletes ${path} on ${host}, a former disk of ${vmName}`, { vm, host }),
      );
      await store.disks.removeLeftover(id);
      return host;
    } finally {
      this.#removed.delete(id);
    }
  }

  /**
   * True if the file no longer exists: an operator has deleted it, or the answer to an earlier deletion was lost. A
   * missing file in a stopped pool proves nothing.
   */
  async #isGone({ host, path, ceph }: DiskLeftover, signal: AbortSignal): Promise<boolean> {
    const { world } = this.#options;
    if (ceph !== undefined) return (await placeOfCephImage(world.files(host), ceph, signal)).kind === "absent";
    const [seen] = await identifyFiles(world.files(host), [path], signal);
    return seen?.place.kind === "absent" && (await world.hypervisor(host).roomFor(path, signal)) !== undefined;
  }

  #whyMoving({ vm, vmName }: DiskLeftover): readonly string[] | undefined {
    return this.#options.isMoving(vm) ? [`${vmName} is being moved`] : undefined;
  }
}

/**
 * Deletes the file that a VM has left at the place of a new copy of its disk. The proof of the checks is repeated.
 * @throws leftover.needed, host.failed, host.unreachable, store.failed.
 */
export async function replaceLeftover(
  { world, store, snapshot }: Pick<LeftoversOptions, "store" | "snapshot"> & { readonly world: World },
  id: string,
  announce: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const leftover = (await store.disks.leftovers()).find((one) => one.id === id);
  if (leftover === undefined) return;
  const { host, path, vmName } = leftover;
  await deleteUnneeded({ world, vms: snapshot().vms, isReplaced: true }, leftover, signal, () =>
    announce(`deleting ${path} on ${host}, the unused former disk of ${vmName}`),
  );
  await store.disks.removeLeftover(id);
}

async function deleteUnneeded(
  question: Omit<LeftoverQuestion, "survey">,
  leftover: DiskLeftover,
  signal: AbortSignal,
  announce: () => void,
): Promise<void> {
  const { world } = question;
  const { host, ceph } = leftover;
  const reasons = await reasonsToKeep({ ...question, survey: neededImages(world) }, leftover, signal);
  if (reasons.length > 0) throw needed(leftover, reasons);
  const deleter = await hostToDelete(world, leftover, poolFolders(world, signal), signal);
  if (deleter === undefined) throw needed(leftover, [withoutPool(leftover)]);
  announce();
  await (ceph === undefined
    ? removeImage(world, deleter, leftover, signal)
    : world.files(host)?.removeCephImage(ceph, signal));
}

const needed = ({ host, path }: DiskLeftover, reasons: readonly string[]): TrunklineError =>
  new TrunklineError("leftover.needed", `${path} on ${host} was not deleted: ${reasons.join("; ")}`, {
    details: { reasons },
  });

type FoldersOf = (host: HostName) => Promise<readonly (string | undefined)[]>;

/** Asks each host once for the folders of its active storage pools. A silent host has none. */
function poolFolders(world: World, signal: AbortSignal): FoldersOf {
  const answers = new Map<HostName, ReturnType<FoldersOf>>();
  const ask: FoldersOf = async (host) => {
    const pools = await tryRead((async () => await world.hypervisor(host).storagePools?.(signal, "none"))());
    return pools.known ? (pools.value ?? []).filter(({ isActive }) => isActive).map(({ path }) => path) : [];
  };
  return async (host) => await remembered(answers, host, async () => await ask(host));
}

/** libvirt deletes only files of a storage pool. Any host that provably shares the file may have this pool. */
async function hostToDelete(
  world: World,
  { host, path, ceph }: DiskLeftover,
  foldersOf: FoldersOf,
  signal: AbortSignal,
): Promise<HostName | undefined> {
  const hasPool = async (name: HostName): Promise<boolean> => (await foldersOf(name)).includes(dirname(path));
  if (ceph !== undefined || (await hasPool(host))) return host;
  const own = world.files(host);
  for (const { name } of world.inventory.hosts) {
    const other = world.files(name);
    if (own === undefined || other === undefined || !(await hasPool(name))) continue;
    if ((await compareImages([own, path], [other, path], true, signal)).kind === "same") return name;
  }
  return undefined;
}

const withoutPool = ({ host, path }: DiskLeftover): string =>
  `no active storage pool contains the file. Start one for ${dirname(path)} on ${host}, or delete the file by hand`;

const statusOf = (leftover: DiskLeftover, why: readonly string[]): LeftoverStatus => ({
  id: leftover.id,
  host: leftover.host,
  path: leftover.path,
  vm: leftover.vm,
  vmName: leftover.vmName,
  replacedBy: leftover.replacedBy,
  leftAt: leftover.leftAt,
  bytes: leftover.bytes,
  why,
});
