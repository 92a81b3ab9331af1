/** All hosts with real sanlock and a watchdog lose the storage of their leases. The tests build on each other. */
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { Stopwatch } from "./testing/failing-hosts.fixture.ts";
import { guestHosts } from "./testing/guest-hosts.fixture.ts";
import { LeasedHosts, caseMs } from "./testing/leased-hosts.fixture.ts";

describe.skipIf(process.getuid?.() !== 0)("hosts with sanlock whose storage fails", { timeout: caseMs }, () => {
  const cluster = new LeasedHosts({ sectorBytes: 512 });

  test("ha prepare protects both hosts", async () => {
    await expect(cluster.prepare()).resolves.toBeUndefined();
  });

  test.each([60, 600])("an outage of all storage for %i s resets no host", async (outageS) => {
    const before = await cluster.lives();
    for (const host of guestHosts) cluster.hosts.setStorage(host, false);
    await sleep(outageS * 1_000);
    const during = await cluster.status();
    for (const host of guestHosts) cluster.hosts.setStorage(host, true);
    const since = new Stopwatch();
    // A watchdog that was missed in the outage fires within its 60 s.
    await Promise.all([
      sleep(90_000),
      cluster.allProtected().then(() => since.say("from the return of the storage until both hosts are protected")),
    ]);
    await cluster.allProtected();
    expect(during.protection?.map(({ leaseProblem }) => leaseProblem !== undefined)).toEqual([true, true]);
    expect(await cluster.lives()).toEqual(before);
  });
});
