import type { MoveRequest } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { DiskRecords, World } from "@trunkline/ports";
import { identifyFiles } from "../facts/disks/identify-files.ts";
import { placeOfCephImage } from "../facts/disks/network-disks.ts";
import type { LeftFile } from "../state/move-observer.ts";

/**
 * Stores a file that a VM does not use any more, with its identity. If the VM has returned to a file that it had left,
 * or leaves a file again, the earlier record is removed. Doing this twice changes nothing.
 */
export async function noteLeftover(
  world: World,
  records: Pick<DiskRecords, "leftovers" | "putLeftover" | "removeLeftover">,
  { asCopied, ...file }: LeftFile,
): Promise<void> {
  const { host, path, vm, replacedBy, ceph } = file;
  const signal = world.clock.deadline(sharedLimits.questionMs);
  const [seen] =
    ceph === undefined
      ? await identifyFiles(world.files(host), [path], signal)
      : [{ place: await placeOfCephImage(world.files(host), ceph, signal) }];
  const image = seen?.place.kind === "file" ? { ...seen, place: { ...seen.place, ...asCopied } } : seen;
  const leftovers = await records.leftovers();
  // The file may still be the one of the earlier record, which then decides.
  if (file.doubt !== undefined && leftovers.some((earlier) => earlier.host === host && earlier.path === path)) return;
  for (const earlier of leftovers) {
    if (earlier.vm !== vm || earlier.id === file.id) continue;
    if ([replacedBy, file].some((one) => earlier.host === one.host && earlier.path === one.path))
      await records.removeLeftover(earlier.id);
    else if (earlier.replacedBy.host === host && earlier.replacedBy.path === path)
      await records.putLeftover({ ...earlier, replacedBy });
  }
  await records.putLeftover({ ...file, image, leftAt: world.clock.timestamp() });
}

export const filesLeftBy = ({ id, vm, vmName, source, target, plan }: MoveRequest): readonly LeftFile[] =>
  (plan?.disks ?? []).map(({ target: disk, path, targetPath = path, format, allocatedBytes, sourceFile }) => ({
    id: `${id}-${disk}`,
    host: source,
    path,
    vm,
    vmName,
    replacedBy: { host: target, path: targetPath },
    format,
    bytes: allocatedBytes,
    asCopied: sourceFile,
  }));
