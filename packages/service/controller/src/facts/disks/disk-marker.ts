/** Tests whether hosts share a folder: one host creates an empty file with a random name, the others look for it, and the first host removes it. */
import type { HostFiles, MarkerReading } from "@trunkline/ports";

/** @param folder an absolute path, the same on both hosts. @returns undefined if neither host may write there, or the other may not read. */
export async function isOneFolder(
  hosts: readonly [HostFiles, HostFiles],
  folder: string,
  signal: AbortSignal,
): Promise<boolean | undefined> {
  const [one, other] = hosts;
  const find = async (writer: HostFiles, reader: HostFiles): Promise<boolean | undefined> =>
    (await findMarker(writer, [reader], folder, signal))?.readers[0]?.isFound;
  return (await find(one, other)) ?? (await find(other, one));
}

export interface MarkerSearch {
  readonly inode: string | undefined;
  readonly readers: readonly MarkerReading[];
}

export async function findMarker(
  writer: HostFiles,
  readers: readonly HostFiles[],
  folder: string,
  signal: AbortSignal,
): Promise<MarkerSearch | undefined> {
  const path = await writer.createMarker(folder, signal);
  if (path === undefined) return undefined;
  try {
    const [own, ...found] = await Promise.all(
      [writer, ...readers].map(async (files) => await files.findMarker(path, signal)),
    );
    return { inode: own?.inode, readers: found };
  } finally {
    await writer.removeMarker(path);
  }
}
