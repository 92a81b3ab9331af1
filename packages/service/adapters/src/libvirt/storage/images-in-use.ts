import { isDeepStrictEqual } from "node:util";
import {
  domByUuid,
  listDomainsFlags,
  parseDomain,
  parseStoragePool,
  remoteErrorCode,
  xmlFlags,
} from "@trunkline/libvirt";
import type { Connection, DiskSource, Dom, DomainDescription, DomainDisk } from "@trunkline/libvirt";
import { vmId } from "@trunkline/model";
import type { DiskBacking } from "@trunkline/model";
import type { VmImages } from "@trunkline/ports";
import { backingOf } from "./describe-disks.ts";
import { remoteCodeOf } from "../errors.ts";
import { variablesPathOf } from "../variables-path.ts";
import { sharedLimits } from "@trunkline/ports";

/**
 * Reads the running and the stored definition, because their images can differ.
 * @param fileName parse only VMs whose XML contains this name. Parsing is the most expensive part.
 */
export async function imagesInUse(
  connection: Connection,
  fileName: string | undefined,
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
      const [current, next] = xml.map((one) =>
        one !== undefined && mayName(one, fileName) ? parseDomain(one) : undefined,
      );
      const used = await imagesOf(
        connection,
        id === stoppedId ? { stored: current } : { running: current, stored: next },
        signal,
      );
      if (used.images.length > 0) found.push({ vm: vmId(uuid), name, ...used });
    }
  };
  await Promise.all(Array.from({ length: vmsAtOnce }, askOneByOne));
  return found;
}

/** VMs that are read in parallel. Each VM needs two calls, and libvirt serves five calls per connection at a time. */
const vmsAtOnce = 2;

/** libvirt's ID of every VM that does not run. */
const stoppedId = -1;

export async function imagesOf(
  connection: Connection,
  {
    running,
    stored,
  }: { readonly running?: DomainDescription | undefined; readonly stored: DomainDescription | undefined },
  signal: AbortSignal,
): Promise<Pick<VmImages, "images" | "closedImages">> {
  const domains = [running, stored].filter((domain) => domain !== undefined);
  const sources = domains.flatMap(({ disks }) => disks.flatMap(sourcesOf));
  const disks = await Promise.all(sources.map(async (source) => await locateSource(connection, source, signal)));
  const variables = domains
    .map(variablesPathOf)
    .flatMap((path) => (path === undefined ? [] : ({ kind: "file", path } as const)));
  const closedImages = await closedImagesOf(connection, stored?.disks ?? [], running?.disks ?? [], signal);
  return { images: [...disks, ...variables], ...(closedImages.length > 0 ? { closedImages } : {}) };
}

/** Also finds a volume whose pool is stopped or does not list it yet. A VM needs this file at its next start. */
async function locateSource(connection: Connection, source: DiskSource, signal: AbortSignal): Promise<DiskBacking> {
  const image = await resolveSource(connection, source, signal);
  if (image.kind !== "volume") return image;
  try {
    const { pool } = await connection.call("storagePoolLookupByName", { name: image.pool }, { signal });
    const { xml } = await connection.call("storagePoolGetXmlDesc", { pool, flags: 0 }, { signal });
    const { path } = parseStoragePool(xml);
    return path === undefined ? image : { kind: "file", path: `${path}/${image.volume}` };
  } catch (error) {
    if (!withoutVolume.has(remoteCodeOf(error))) throw error;
    return image;
  }
}

async function closedImagesOf(
  connection: Connection,
  stored: readonly DomainDisk[],
  open: readonly DomainDisk[],
  signal: AbortSignal,
): Promise<NonNullable<VmImages["closedImages"]>> {
  const closed = stored.filter(({ source }) => !open.some((disk) => isDeepStrictEqual(disk.source, source)));
  const images = closed.map(async ({ source, format = "raw" }) => {
    const image = format === "raw" ? undefined : await locateSource(connection, source, signal);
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
const mayName = (xml: string, fileName: string | undefined): boolean =>
  fileName === undefined || /[&<>'"]/.test(fileName) || xml.includes(fileName);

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
    // The pool is not active or has no such volume. Other errors prove nothing.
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
