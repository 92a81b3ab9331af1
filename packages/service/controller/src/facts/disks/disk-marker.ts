/** Tests whether hosts share a folder: one host creates an empty file with a random name, the others look for it, and the first host removes it. */
import type { HostFiles, MarkerReading } from "@trunkline/ports";

type HostFolder = readonly [files: HostFiles, folder: string];

/** @returns undefined if neither host may write there, or the other may not read. */
export async function isOneFolder(
  one: HostFolder,
  other: HostFolder,
  signal: AbortSignal,
): Promise<boolean | undefined> {
  const find = async (writer: HostFolder, reader: HostFolder): Promise<boolean | undefined> =>
    (await findMarker(writer, [reader], signal))?.readers[0]?.isFound;
  return (await find(one, other)) ?? (await find(other, one));
}

export interface MarkerSearch {
  readonly inode: string | undefined;
  readonly readers: readonly MarkerReading[];
}

export async function findMarker(
  [writer, folder]: HostFolder,
  readers: readonly HostFolder[],
  signal: AbortSignal,
): Promise<MarkerSearch | undefined> {
  const path = await writer.createMarker(folder, signal);
  if (path === undefined) return undefined;
  try {
    const [own, ...found] = await Promise.all([
      writer.findMarker(path, signal),
      ...readers.map(async ([files, named]) => await files.findMarker(named + path.slice(folder.length), signal)),
    ]);
    return { inode: own.inode, readers: found };
  } finally {
    await writer.removeMarker(path);
  }
}
