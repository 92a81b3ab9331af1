/** Reads the facts for `planImages`. Asks LVM only if a disk may be copied from or to a logical volume. */
import { known, planImages, unknown } from "@trunkline/migration";
import type { ImageFacts, PlannedImages, RequestedNames } from "@trunkline/migration";
import { namesOfHost } from "@trunkline/model";
import type { DiskBacking, HostName, VmDescription } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { DiskRecords, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";
import { nameOf, pathOf } from "./disk-identity.ts";

export interface ImageQuestion {
  readonly vm: VmDescription;
  readonly source: HostName;
  readonly target: HostName;
  readonly requested?: RequestedNames | undefined;
  readonly records?: Pick<DiskRecords, "leftovers"> | undefined;
  /** The images of the stored definition and of snapshots. */
  readonly others?: readonly DiskBacking[];
  /** Returns the path of a volume on the source. Default: asks the source. */
  readonly locate?: ((volume: DiskBacking) => string | undefined) | undefined;
}

export const readImagePlaces = async (
  world: World,
  question: ImageQuestion,
  signal: AbortSignal,
): Promise<PlannedImages> => planImages(await readImageFacts(world, question, signal));

export async function readImageFacts(world: World, question: ImageQuestion, signal: AbortSignal): Promise<ImageFacts> {
  const { vm, source, target, requested = {}, records, others = [], locate } = question;
  const own = vm.disks.flatMap(({ backing, backingChain = [] }) => [backing, ...backingChain]);
  const named = [...new Map([...others, ...own].map((image) => [nameOf(image), image])).values()];
  const located = named.map(async (image) => {
    const isStored = image.kind === "volume" && locate !== undefined;
    if (image.kind === "network") return [];
    const path = isStored ? locate(image) : await pathOf(world.files(source), image, signal);
    return typeof path === "string" ? [{ image, path }] : [];
  });
  const images = (await Promise.all(located)).flat();
  const isFull = requested.copyStorage === "full";
  const copiesDevice = isFull && images.some(({ path }) => path.startsWith("/dev/"));
  const needsPools = requested.storage !== undefined || copiesDevice || named.some(({ kind }) => kind === "volume");
  const listed = needsPools ? world.hypervisor(target).storagePools?.(signal, "none") : undefined;
  const pools = listed === undefined ? known([]) : await tryRead(listed);
  const facts = {
    vm,
    target,
    requested,
    sourceNames: namesOfHost(world.inventory, source),
    targetNames: namesOfHost(world.inventory, target),
    images,
    pools,
  };
  const hasGroups = isFull && pools.known && pools.value.some(({ type }) => type === "logical");
  if (!copiesDevice && !hasGroups) return facts;
  const groupsOn = async (host: HostName) => (await world.storage(host)?.volumeGroups(signal)) ?? unknown(noShell);
  const [from, to, leftovers = []] = await Promise.all([groupsOn(source), groupsOn(target), records?.leftovers()]);
  return {
    ...facts,
    groups: { source: from, target: to },
    leftovers: leftovers.filter((file) => file.vm === vm.id && file.host === target).map(({ path }) => path),
  };
}
