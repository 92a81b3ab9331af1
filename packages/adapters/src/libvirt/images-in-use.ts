import { isDeepStrictEqual } from "node:util";
import { domByUuid, listDomainsFlags, parseDomain, remoteErrorCode, xmlFlags } from "@trunkline/libvirt";
import type { Connection, DiskSource, Dom, DomainDisk } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import type { DiskBacking } from "@trunkline/model";
import type { VmImages } from "@trunkline/ports";
import { backingOf } from "./describe-disks.ts";
import { remoteCodeOf } from "./errors.ts";
import { sharedLimits } from "@trunkline/ports";

/**
 * Reads the running and the stored definition, because their images can differ.
 * @param fileNames parse only VMs whose XML contains one of these names. Parsing is the most expensive part.
 */
export async function imagesInUse(
  connection: Connection,
  fileNames: readonly string[] | undefined,
  signal: AbortSignal,
): Promise<readonly VmImages[]> {
  const list = async (flags: number): Promise<readonly Dom[]> =>
    (await connection.call("connectListAllDomains", { needResults: 1, flags }, { signal })).domains;
  const [all, persistent] = await Promise.all([list(0), list(listDomainsFlags.persistent)]);
  const stored = new Set(persistent.map(({ uuid }) => uuid));
  const waiting = all.values();
  const found: VmImages[] = [];
  const askOneByOne = async (): Promise<void> => {
    for (const { uuid, name, id } of waiting) {
      const asked = [0, ...(stored.has(uuid) ? [xmlFlags.inactive] : [])];
      const xml = await Promise.all(asked.map(async (flags) => await xmlOf(connection, uuid, flags, signal)));
      const [current = [], next = []] = xml.map((one) =>
        one !== undefined && mayName(one, fileNames) ? parseDomain(one).disks : [],
      );
      const images = [...current, ...next].flatMap(sourcesOf);
      const resolved = await Promise.all(images.map(async (image) => await resolveSource(connection, image, signal)));
      const closedImages = await closedImagesOf(connection, next, id === stoppedId ? [] : current, signal);
      if (resolved.length > 0)
        found.push({ vm: vmId(uuid), name, images: resolved, ...(closedImages.length > 0 ? { closedImages } : {}) });
    }
  };
  await Promise.all(Array.from({ length: vmsAtOnce }, askOneByOne));
  return found;
}

/** VMs that are read in parallel. Each VM needs two calls, and libvirt serves five calls per connection at a time. */
const vmsAtOnce = 2;

/** libvirt's ID of every VM that does not run. */
const stoppedId = -1;

async function closedImagesOf(
  connection: Connection,
  stored: readonly DomainDisk[],
  open: readonly DomainDisk[],
  signal: AbortSignal,
): Promise<NonNullable<VmImages["closedImages"]>> {
  const closed = stored.filter(({ source }) => !open.some((disk) => isDeepStrictEqual(disk.source, source)));
  const images = closed.map(async ({ source, format = "raw" }) => {
    const image = format === "raw" ? undefined : await resolveSource(connection, source, signal);
    return image?.kind === "file" || image?.kind === "block" ? [{ path: image.path, format }] : [];
  });
  return (await Promise.all(images)).flat();
}

export async function xmlOf(
  connection: Connection,
  uuid: string,
  flags: number,
  signal: AbortSignal,
): Promise<string | undefined> {
  try {
    // libvirt 11.0 to 11.4 describe an incoming VM only after its arrival.
    const options = { signal, timeoutMs: sharedLimits.hostAnswerMs };
    return (await connection.call("domainGetXmlDesc", { dom: domByUuid(uuid), flags }, options)).xml;
  } catch (error) {
    if (remoteCodeOf(error) === remoteErrorCode.noDomain) return undefined;
    throw error;
  }
}

/** Always true for names with characters that XML escapes, because a text search cannot find them. */
export const mayName = (xml: string, fileNames: readonly string[] | undefined): boolean =>
  fileNames === undefined || fileNames.some((name) => /[&<>'"]/.test(name) || xml.includes(name));

const sourcesOf = ({ source, backingChain, mirror }: DomainDisk): readonly DiskSource[] => [
  source,
  ...backingChain,
  ...(mirror === undefined ? [] : [mirror.source]),
];

export async function resolveSource(
  connection: Connection,
  source: DiskSource,
  signal: AbortSignal,
): Promise<DiskBacking> {
  if (source.kind !== "volume") return backingOf(source);
  try {
    const { pool } = await connection.call("storagePoolLookupByName", { name: source.pool }, { signal });
    const { volume } = await connection.call("storageVolLookupByName", { pool, name: source.volume }, { signal });
    const { path } = await connection.call("storageVolGetPath", { volume }, { signal });
    return { kind: "file", path };
  } catch (error) {
    // The pool is not active or has no such volume, so the image is not in use. Other errors prove nothing.
    if (!withoutVolume.has(remoteCodeOf(error))) throw error;
    return backingOf(source);
  }
}

const withoutVolume: ReadonlySet<number | undefined> = new Set([
  remoteErrorCode.noStoragePool,
  remoteErrorCode.noStorageVolume,
  remoteErrorCode.operationInvalid,
  // The host has no storage driver.
  remoteErrorCode.noSupport,
]);
