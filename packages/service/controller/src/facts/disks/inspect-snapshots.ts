import { renameOfImage } from "@trunkline/model";
import type { Renames } from "@trunkline/model";
import { known, unknown } from "@trunkline/migration";
import type { Known, SnapshotFacts } from "@trunkline/migration";
import { noShell } from "@trunkline/ports";
import type { HostFiles } from "@trunkline/ports";
import { compareImages } from "./disk-compare.ts";
import { nameOf } from "./disk-identity.ts";
import { tryRead } from "../../concurrency/try-read.ts";
import type { VmParts } from "../vm-parts.ts";

type Ends = readonly [source: HostFiles | undefined, target: HostFiles | undefined];

export async function inspectSnapshots(
  { current: vm, snapshots }: VmParts,
  ends: Ends,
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
  [source, target]: Ends,
  path: string,
  renames: Renames | undefined,
  signal: AbortSignal,
): Promise<Known<boolean>> {
  if (source === undefined || target === undefined) return unknown(noShell);
  const targetPath = renameOfImage({ kind: "file", path }, renames)?.path ?? path;
  const found = await tryRead(compareImages([source, path], [target, targetPath], true, signal));
  if (!found.known) return found;
  return found.value.kind === "unknown" ? unknown(found.value.why) : known(found.value.kind === "same");
}
