import { messageOf } from "@trunkline/model";
import type { HostName, VmId } from "@trunkline/model";
import type { ServiceLog, Store } from "@trunkline/ports";
import type { StoragePlane } from "../plane/storage-plane.ts";

export interface OldDisksOptions {
  readonly store: Store;
  readonly log: ServiceLog;
  readonly removeLeftover: StoragePlane["removeLeftover"];
}

/**
 * Deletes the files that these VMs left on a host when they were copied away, because they block the next copy to it. A
 * file stays unless it is proven that nothing needs it.
 */
export async function removeOldDisks(
  { store, removeLeftover, log }: OldDisksOptions,
  host: HostName,
  vms: readonly VmId[],
  actor: string,
  signal: AbortSignal,
): Promise<void> {
  for (const { id, vm, path, replacedBy, ...file } of await store.disks.leftovers()) {
    if (file.host !== host || replacedBy.host === host || !vms.includes(vm)) continue;
    await removeLeftover(id, actor, signal).catch((error: unknown) => {
      log.info(`${path} stays on ${host}: ${messageOf(error)}`, { vm, host });
    });
  }
}
