/** Restores a backup so that the controller does not act on what was true only when the backup was made. */
import { rmSync } from "node:fs";
import type { AlarmRecord } from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import { openStore } from "./sqlite/open-store.ts";
import { restoreStore } from "./sqlite/restore.ts";
import type { RestoreOptions } from "./sqlite/restore.ts";

/** Like `restoreStore`. The records are marked before the file gets its name, so a crash leaves no unmarked store. */
export async function restoreBackup({ from, to, clock }: RestoreOptions): ReturnType<typeof restoreStore> {
  const staged = `${to}.marking`;
  const remove = (): void => {
    for (const suffix of ["-wal", "-shm", ""]) rmSync(`${staged}${suffix}`, { force: true });
  };
  remove();
  try {
    await restoreStore({ from, to: staged, clock });
    // The present store may be damaged.
    const sent = await alarmsIn({ to, clock }).catch(() => []);
    const store = await openStore({ path: staged, clock });
    try {
      await markRestored(store, clock.timestamp());
      // Receivers know the alarms of the present store, and must learn when those end.
      for (const record of sent) await store.intents.putAlarm(record);
    } finally {
      await store.close();
    }
    return await restoreStore({ from: staged, to, clock });
  } finally {
    remove();
  }
}

/** Marks the state and the definition of each VM as unverified until its host reports them again. */
export async function markRestored({ definitions, intents }: Store, at: string): Promise<void> {
  await definitions.putLastSeen((await definitions.lastSeen()).map((vm) => ({ ...vm, isUnverified: true })));
  for (const { vm, host } of await definitions.list())
    await definitions.putDiskChange({
      vm,
      host,
      at,
      why: "the VM may have changed since the restored backup of the store",
    });
  // A host that was confirmed off at the time of the backup may run again.
  for (const record of await intents.hostRecords())
    if (record.failure !== undefined)
      await intents.putHostRecord({ ...record, failure: { ...record.failure, proof: null } });
}

async function alarmsIn({ to: path, clock }: Omit<RestoreOptions, "from">): Promise<readonly AlarmRecord[]> {
  const store = await openStore({ path, clock, readOnly: true });
  try {
    return await store.intents.alarms();
  } finally {
    await store.close();
  }
}
