import type { DiskMoveState } from "@trunkline/migration";
import { commandLine } from "@trunkline/model";
import type { BackedUpDisk, BackedUpVm, VmId } from "@trunkline/model";
import type { JournalDiskMove, Store } from "@trunkline/ports";
import { nameOf } from "../facts/disks/disk-identity.ts";

/**
 * Returns the stored definition of a VM. The journal of a disk move that has not ended shows whether the definition
 * contains the newest image. Thus a VM can start on another host while a disk of it is copied.
 */
export async function findDefinitionBackup(
  { definitions, disks }: Pick<Store, "definitions" | "disks">,
  vm: VmId,
): Promise<BackedUpVm | undefined> {
  const kept = await definitions.find(vm);
  if (kept?.disks === undefined) return kept;
  const moves = (await disks.unfinishedMoves()).filter(({ request }) => request.vm === vm);
  if (moves.length === 0) return kept;
  return { ...kept, disks: kept.disks.map((disk) => moves.reduce(judged, disk)) };
}

function judged(disk: BackedUpDisk, { request: { id, disk: target, plan }, state }: JournalDiskMove): BackedUpDisk {
  const newest = newestOf(state);
  if (disk.target !== target || newest === undefined) return disk;
  const [image] = disk.images;
  const path = image && (image.path ?? nameOf(image.backing));
  if (path === plan.from.path && (newest === "old" || newest === "equal")) return { ...disk, doubt: undefined };
  if (path === plan.to.path && newest === "new") return disk;
  const doubt = `a disk move has not ended, so either image of the disk ${target} may be the newest one (${commandLine`trunkline migration show ${id}`})`;
  return { ...disk, doubt };
}

/** Returns why a host must not start the VM from its own definition yet, or null. */
export async function whyDisksMoving(disks: Store["disks"], vm: VmId): Promise<string | null> {
  const open = (await disks.unfinishedMoves()).find(({ request, state }) => {
    const newest = newestOf(state);
    return request.vm === vm && (newest === "either" || newest === "new");
  });
  return open === undefined
    ? null
    : `a disk move has not ended, so the host may have an old definition (${commandLine`trunkline migration show ${open.request.id}`})`;
}

const newestOf = (state: DiskMoveState): "old" | "equal" | "either" | "new" | undefined =>
  "newest" in state ? state.newest : undefined;
