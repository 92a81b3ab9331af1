/**
 * Copies the file of an image between two hosts, through this process. libvirt streams have no flow control, so the
 * source sends one part at a time.
 */
import { finished } from "node:stream/promises";
import { attribute, find, parseXml, textOf } from "@trunkline/libvirt";
import type { ProcedureResult } from "@trunkline/libvirt";
import type { PartTimes } from "@trunkline/migration";
import { TrunklineError } from "@trunkline/model";
import type { RelayedImage } from "@trunkline/ports";
import { systemClock } from "../../system/system-clock.ts";
import { hostError } from "../errors.ts";
import type { DefinitionEnd } from "../move-definition.ts";
import { refreshPool } from "./refresh-pool.ts";

const limits = {
  /** Less than a stream buffers. */
  partBytes: 2 * 2 ** 20,
} as const;

/** VIR_STORAGE_VOL_DOWNLOAD_SPARSE_STREAM: the source sends only the length of holes. */
const sparseStream = 1;

type Volume = ProcedureResult<"storageVolLookupByPath">["volume"];

/**
 * @returns the version of the old image before the copy.
 * @throws host.failed if the image needs other files; host.unreachable.
 */
export async function copyImage(
  source: DefinitionEnd,
  target: DefinitionEnd,
  order: RelayedImage,
  signal: AbortSignal,
): Promise<ImageVersion> {
  const { path, targetPath } = order;
  const before = await inspectImage(source, path, signal);
  if (before.hasBacking)
    throw new TrunklineError("host.failed", `${path} is layered on another image, so it cannot be copied alone`);
  const to = await inspectImage(target, targetPath, signal);
  await copyParts(source, before, target, to, order, signal);
  return before;
}

/** Times a read without data and one of a whole part, after a first read has opened TCP's window. */
export async function timeImageCopy(source: DefinitionEnd, path: string, signal: AbortSignal): Promise<PartTimes> {
  const { volume, fileBytes } = await inspectImage(source, path, signal);
  const timed = async (bytes: number): Promise<number> => {
    const beganMs = systemClock.nowMs();
    await read(source, volume, { offset: 0, bytes, flags: 0 }, signal);
    return systemClock.nowMs() - beganMs;
  };
  const { partBytes } = limits;
  const bytes = Math.min(partBytes, fileBytes);
  await timed(bytes);
  const dataMs = await timed(bytes);
  return { partBytes, dataMs, emptyMs: await timed(1) };
}

/** @throws host.failed if the image has another version; host.unreachable. */
export async function requireVersion(
  source: DefinitionEnd,
  path: string,
  before: ImageVersion,
  signal: AbortSignal,
): Promise<void> {
  const after = await inspectImage(source, path, signal);
  if (after.changedAt !== before.changedAt || after.fileBytes !== before.fileBytes)
    throw new TrunklineError("host.failed", `${path} on ${source.host} changed while it was copied`);
}

interface ImageVersion {
  readonly fileBytes: number;
  readonly changedAt: string;
}

interface ImageState extends ImageVersion {
  readonly volume: Volume;
  readonly hasBacking: boolean;
  readonly isRaw: boolean;
}

async function inspectImage(
  { host, connection }: DefinitionEnd,
  path: string,
  signal: AbortSignal,
): Promise<ImageState> {
  try {
    const folder = path.slice(0, Math.max(1, path.lastIndexOf("/")));
    const { pool } = await connection.call("storagePoolLookupByTargetPath", { path: folder }, { signal });
    await refreshPool(connection, pool, signal);
    const { volume } = await connection.call("storageVolLookupByPath", { path }, { signal });
    const xml = parseXml((await connection.call("storageVolGetXmlDesc", { volume, flags: 0 }, { signal })).xml);
    return {
      volume,
      fileBytes: Number(textOf(find(xml, "physical"))),
      changedAt: textOf(find(xml, "target", "timestamps", "mtime")) ?? "",
      hasBacking: find(xml, "backingStore") !== undefined,
      isRaw: attribute(find(xml, "target", "format"), "type") === "raw",
    };
  } catch (error) {
    throw hostError(host, `read the image ${path}`, error);
  }
}

/** Leaves out empty parts, except in the new file's own data at its beginning, and at its end, which sets its size. */
async function copyParts(
  source: DefinitionEnd,
  { volume, fileBytes }: ImageState,
  target: DefinitionEnd,
  to: ImageState,
  { rateBps = Infinity, onProgress }: RelayedImage,
  signal: AbortSignal,
): Promise<void> {
  const zeros = Buffer.alloc(limits.partBytes);
  // An empty image of any other format than raw may have metadata anywhere in its file.
  const ownBytes = Math.max(limits.partBytes, to.isRaw ? 0 : to.fileBytes);
  const isNeeded = (offset: number, part: Buffer): boolean =>
    offset < ownBytes || offset + part.length >= fileBytes || !part.equals(zeros.subarray(0, part.length));
  for (let offset = 0; offset < fileBytes; offset += limits.partBytes) {
    signal.throwIfAborted();
    onProgress(offset / fileBytes);
    const beganMs = systemClock.nowMs();
    const bytes = Math.min(limits.partBytes, fileBytes - offset);
    const part = await read(source, volume, { offset, bytes, flags: sparseStream }, signal);
    if (!isNeeded(offset, part)) continue;
    await write(target, to.volume, offset, part, signal);
    const earlyMs = beganMs + (8_000 * bytes) / rateBps - systemClock.nowMs();
    if (earlyMs > 0) await systemClock.sleep(earlyMs, signal);
  }
}

async function read(
  { host, connection }: DefinitionEnd,
  volume: Volume,
  { offset, bytes, flags }: { readonly offset: number; readonly bytes: number; readonly flags: number },
  signal: AbortSignal,
): Promise<Buffer> {
  try {
    const args = { volume, offset: BigInt(offset), bytes: BigInt(bytes), flags };
    const stream = await connection.openStream("storageVolDownload", args, { signal });
    const received: Buffer[] = [];
    stream.on("data", (piece: Buffer) => received.push(piece));
    await finished(stream, { writable: false, signal });
    stream.end();
    await finished(stream, { signal });
    const part = Buffer.concat(received);
    if (part.length === bytes) return part;
    throw new TrunklineError("host.failed", `${host} sent ${part.length} instead of ${bytes} bytes of ${volume.name}`);
  } catch (error) {
    throw hostError(host, `send the image ${volume.name}`, error);
  }
}

async function write(
  { host, connection }: DefinitionEnd,
  volume: Volume,
  offset: number,
  part: Buffer,
  signal: AbortSignal,
): Promise<void> {
  try {
    const args = { volume, offset: BigInt(offset), bytes: BigInt(part.length), flags: 0 };
    const stream = await connection.openStream("storageVolUpload", args, { signal });
    stream.resume();
    stream.end(part);
    await finished(stream, { signal });
  } catch (error) {
    throw hostError(host, `receive the image ${volume.name}`, error);
  }
}
