/** Records which images a running VM uses, and which are therefore outdated. Pure. */
import type { ImagesOfRun, VmDescription, VmDisk } from "@trunkline/model";
import { nameOf } from "../facts/disks/disk-identity.ts";
import { isWrittenTo } from "../facts/disks/disk-place.ts";

const limits = {
  /** Number of outdated images to remember. Each nightly snapshot can add one for each disk. */
  olderImages: 256,
} as const;

export const writtenDisks = ({ disks }: VmDescription): readonly VmDisk[] =>
  disks.filter((disk) => isWrittenTo(disk) && disk.backing.kind !== "empty");

/** @param definitions the stored definitions of the VM on all hosts. */
export function imagesOfRun(
  running: VmDescription,
  definitions: readonly VmDescription[],
  before: ImagesOfRun | undefined,
): ImagesOfRun {
  const inUse = Object.fromEntries(writtenDisks(running).map(({ target, backing }) => [target, backing]));
  const defined = definitions.flatMap(writtenDisks).map(({ backing }) => nameOf(backing));
  const older = new Set([...defined, ...namesIn(before)]);
  for (const backing of Object.values(inUse)) older.delete(nameOf(backing));
  return { inUse, older: [...older].slice(0, limits.olderImages) };
}

export const namesIn = (run: ImagesOfRun | undefined): readonly string[] =>
  run === undefined ? [] : [...Object.values(run.inUse).map(nameOf), ...run.older];
