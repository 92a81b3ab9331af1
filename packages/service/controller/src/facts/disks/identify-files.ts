import type { ImageObservation } from "@trunkline/model";
import { noShell, unidentified } from "@trunkline/ports";
import type { HostFiles } from "@trunkline/ports";

/** Never rejects. */
export const identifyFiles = async (
  files: HostFiles | undefined,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<readonly ImageObservation[]> => (await files?.identify(paths, signal)) ?? unidentified(paths, noShell);

export const folderOf = (path: string): string => path.slice(0, Math.max(1, path.lastIndexOf("/")));
