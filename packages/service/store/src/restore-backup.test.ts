import { expect, it } from "vitest";
import type { AlarmRecord, BackedUpVm, HostRecord, LastSeenVm } from "@trunkline/model";
import { restoreBackup } from "./restore-backup.ts";
import { openStore } from "./sqlite/open-store.ts";
import { frozenClock as clock, storeFolder } from "./sqlite/store.fixture.ts";

it("a restored store trusts no old state of a VM or host, and keeps the alarms that were sent since its backup", async () => {
  const folder = storeFolder();
  try {
    const before = await openStore({ path: folder.path, clock });
    await before.definitions.put([
      { vm: "a", name: "web", host: "kvm1", readAt: clock.timestamp(), xml: "", lacks: [] } as unknown as BackedUpVm,
    ]);
    await before.definitions.putLastSeen([{ id: "a" } as LastSeenVm]);
    await before.intents.putHostRecord({ host: "kvm1", failure: { proof: { by: "person" } } } as HostRecord);
    await before.backup(folder.file("copy"));
    await before.intents.putAlarm({ alarm: { id: "later" } } as AlarmRecord);
    await before.close();

    await restoreBackup({ from: folder.file("copy"), to: folder.path, clock });
    const after = await openStore({ path: folder.path, clock });
    expect(await after.definitions.lastSeen()).toEqual([{ id: "a", isUnverified: true }]);
    expect(await after.definitions.diskChanges()).toMatchObject([{ vm: "a" }]);
    expect(await after.intents.hostRecords()).toMatchObject([{ failure: { proof: null } }]);
    expect(await after.intents.alarms()).toEqual([{ alarm: { id: "later" } }]);
    await after.close();
  } finally {
    folder.remove();
  }
});
