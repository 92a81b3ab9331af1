/** Tests whether hosts share a folder: one host creates an empty file with a random name, the others look for it, and the first host removes it. */
import type { HostShell } from "@trunkline/ports";
import { isAbsent, runAllowed } from "./disk-look.ts";
import { sharedLimits } from "@trunkline/ports";

/** @param folder an absolute path, the same on both hosts. @returns undefined if neither host may write there, or the other may not read. */
export async function isOneFolder(
  hosts: readonly [HostShell, HostShell],
  folder: string,
  signal: AbortSignal,
): Promise<boolean | undefined> {
  const [one, other] = hosts;
  const find = async (writer: HostShell, reader: HostShell): Promise<boolean | undefined> =>
    (await findMarker(writer, [reader], folder, signal))?.readers[0]?.isFound;
  return (await find(one, other)) ?? (await find(other, one));
}

export interface MarkerSearch {
  readonly inode: string | undefined;
  readonly readers: readonly MarkerReading[];
}

export interface MarkerReading {
  /** Undefined if the host has no permission or does not answer. */
  readonly isFound: boolean | undefined;
  readonly inode?: string;
}

export async function findMarker(
  writer: HostShell,
  readers: readonly HostShell[],
  folder: string,
  signal: AbortSignal,
): Promise<MarkerSearch | undefined> {
  const options = { timeoutMs: sharedLimits.shellMs, signal };
  const { status, stdout } = await writer.run(["mktemp", "-p", folder, `${prefix}XXXXXXXXXX`], options);
  const path = stdout.trimEnd();
  const start = `${folder === "/" ? "" : folder}/${prefix}`;
  // Ensures that `rm` can remove only this file, whatever the host printed.
  if (status !== 0 || !path.startsWith(start) || !/^[\dA-Za-z]{10}$/.test(path.slice(start.length))) return undefined;
  try {
    const [own, ...found] = await Promise.all(
      [writer, ...readers].map(async (shell) => await searchMarker(shell, path, signal)),
    );
    return { inode: own?.inode, readers: found };
  } finally {
    // Removes the file even if the caller aborts.
    await writer.run(["rm", "-f", "--", path], { ...options, signal: new AbortController().signal });
  }
}

async function searchMarker(shell: HostShell, path: string, signal: AbortSignal): Promise<MarkerReading> {
  const options = { timeoutMs: sharedLimits.shellMs, signal };
  for (let tries = 0; tries < attempts; tries += 1) {
    if (tries > 0) await shell.run(["sleep", "1"], options);
    const found = await runAllowed(shell, ["stat", "-c", "%i", path], signal);
    if (found.status === 0) return { isFound: true, inode: found.stdout.trim() };
    if (!isAbsent(found)) return { isFound: undefined };
  }
  return { isFound: false };
}

const prefix = ".trunkline-";
/** Number of attempts, one per second: clients of a shared file system may need a moment to see a new file. */
const attempts = 3;
