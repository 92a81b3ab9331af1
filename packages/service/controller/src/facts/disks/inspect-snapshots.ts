import { renameOfImage } from "@trunkline/model";
import type { Renames } from "@trunkline/model";
import { known, unknown } from "@trunkline/migration";
import type { Known, SnapshotFacts } from "@trunkline/migration";
import { compareBackings } from "./disk-compare.ts";
import { nameOf } from "./disk-identity.ts";
import type { DiskAccess } from "./disk-proofs.ts";
import type { VmParts } from "../vm-parts.ts";

export async function inspectSnapshots(
  { current: vm, snapshots }: VmParts,
  ends: DiskAccess,
  signal: AbortSignal,
  renames?: Renames,
): Promise<Known<SnapshotFacts>> {
  if (!snapshots.known) return snapshots;
  const found = snapshots.value;
  const compared = new Set(
    vm.disks.flatMap(({ backing, backingChain = [] }) => [backing, ...backingChain].map(nameOf)),
  );
  const paths = new Set(found.flatMap(({ files }) => files).filter((path) => !compared.has(path)));
  const files = await Promise.all(
    [...paths].map(async (path) => ({ path, isShared: await isShared(ends, path, renames, signal) })),
  );
  return known({ found, files });
}

async function isShared(
  { source, target, pools }: DiskAccess,
  path: string,
  renames: Renames | undefined,
  signal: AbortSignal,
): Promise<Known<boolean>> {
  const own = { kind: "file", path } as const;
  const other = { ...own, path: renameOfImage(own, renames)?.path ?? path };
  const byFiles = await compareBackings([source, own], [target, other], true, signal);
  const found = (await pools?.improve(byFiles, [own, other], true, signal)) ?? byFiles;
  return found.kind === "unknown" ? unknown(found.why) : known(found.kind === "same");
}
