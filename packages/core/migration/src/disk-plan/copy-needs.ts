/** Sums up what the copies of one VM take on the target, for plans of several VMs. */
import type { DiskPlace } from "@trunkline/model";
import type { MoveFacts } from "../checks/facts.ts";
import { copiedDisks, neededBytesOf } from "../checks/storage/disk-copy.ts";
import type { DiskRoom } from "../checks/storage/storage-facts.ts";

/** The copies in one file system, volume group or Ceph pool. `availableBytes` excludes the copies that have begun. */
export interface CopyNeeds extends Pick<DiskRoom, "pool" | "fileSystem" | "availableBytes"> {
  readonly places: readonly DiskPlace[];
  readonly bytes: number;
}

/** Leaves out disks of unknown size or room, which the check `disk-copy` blocks. */
export function copyNeedsOf(facts: MoveFacts): readonly CopyNeeds[] {
  const copies = copiedDisks(facts).flatMap(({ to, image, size, room, leftover }) =>
    size.known && room.known && room.value !== null
      ? [{ ...room.value, to, bytes: neededBytesOf({ to, image }, size.value) - (leftover?.bytes ?? 0) }]
      : [],
  );
  return [...Map.groupBy(copies, ({ fileSystem }) => fileSystem)].flatMap(([fileSystem, all]) => {
    const arriving = (facts.storage?.arriving ?? []).filter((disk) => disk.fileSystem === fileSystem);
    return all.slice(0, 1).map(({ pool, availableBytes }) => ({
      pool,
      fileSystem,
      availableBytes: Math.max(0, availableBytes - bytesOf(arriving)),
      places: all.map(({ to }) => to),
      bytes: Math.max(0, bytesOf(all)),
    }));
  });
}

const bytesOf = (disks: readonly { readonly bytes: number }[]): number =>
  disks.reduce((sum, { bytes }) => sum + bytes, 0);
