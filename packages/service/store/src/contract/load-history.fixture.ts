import { expect, it } from "vitest";
import { hostName, loadGrains, vmId } from "@trunkline/model";
import type { VmId } from "@trunkline/model";
import type { LoadAverage } from "@trunkline/ports";
import { eachWithStore } from "./database.fixture.ts";
import type { NewDatabase } from "./database.fixture.ts";

const host = hostName("h1");
const dayMs = 86_400_000;
const hourMs = 3_600_000;
const { slotMs } = loadGrains.day;
const load = (cpuRatio: number | null): LoadAverage => ({
  of: { host },
  cpuRatio,
  memoryRatio: 0.5,
  rxBps: 2e6,
  txBps: 0,
});

export function loadHistorySuite(create: NewDatabase): void {
  const opened = eachWithStore(create);

  it("keeps averages of 15 minutes for a day, of two hours for a week, and of eight hours for a month", async () => {
    const { loads } = opened.store;
    // The CPU load over forty days increases by 10 % per day, and starts again at 10 % every ten days. Before the last
    // two days, one value is enough for each average of two hours.
    for (let at = 0; at < 40 * dayMs; at += slotMs)
      if (at >= 38 * dayMs || (at + slotMs) % loadGrains.week.slotMs === 0)
        await loads.add(at, [load(((Math.floor(at / dayMs) % 10) + 1) / 10)]);
    const nowMs = 40 * dayMs - 1;
    const [day, week, month] = await Promise.all(
      (["day", "week", "month"] as const).map(async (span) => await loads.of({ host }, span, nowMs)),
    );
    expect([day?.length, week?.length, month?.length]).toEqual([97, 85, 94]);
    expect(day?.at(-1)).toEqual({
      at: "1970-02-09T23:45:00.000Z",
      cpuRatio: 1,
      memoryRatio: 0.5,
      rxBps: 2e6,
      txBps: 0,
      cpuWaitRatio: null,
      diskLatencyMs: null,
    });
    expect(week?.at(-1)).toMatchObject({ at: "1970-02-09T22:00:00.000Z", cpuRatio: 1 });
    expect(week?.[0]).toMatchObject({ at: "1970-02-02T22:00:00.000Z", cpuRatio: 0.3 });
    expect(month?.[0]).toMatchObject({ at: "1970-01-09T16:00:00.000Z", cpuRatio: 0.9 });
  });

  it("knows the load of VMs at the same time yesterday, last week and on the days in between", async () => {
    const { loads } = opened.store;
    const [web, db] = [vmId("1".padStart(32, "0")), vmId("2".padStart(32, "0"))];
    const add = async (atMs: number, vm: VmId, cpuRatio: number): Promise<void> =>
      await loads.add(atMs, [{ ...load(cpuRatio), of: { vm } }]);
    const nowMs = 8 * dayMs + 7 * hourMs;
    // Last week: busy from eight o'clock. Yesterday: quiet.
    for (let at = dayMs + 6 * hourMs; at < dayMs + 10 * hourMs; at += slotMs)
      await add(at, web, at < dayMs + 8 * hourMs ? 0.1 : 0.9);
    // Three and two days ago: busy from ten o'clock.
    for (const [day, cpuRatio] of [
      [5, 0.4],
      [6, 0.6],
    ] as const)
      for (let at = day * dayMs + 8 * hourMs; at < day * dayMs + 12 * hourMs; at += slotMs)
        await add(at, db, at < day * dayMs + 10 * hourMs ? 0.2 : cpuRatio);
    for (let at = nowMs - dayMs; at < nowMs - dayMs + 2 * hourMs; at += slotMs) {
      await loads.add(at, [
        { ...load(0.1), of: { vm: web } },
        { ...load(at < nowMs - dayMs + hourMs ? 0.2 : 0.6), of: { vm: db } },
      ]);
    }
    expect(await loads.lastTime(nowMs, hourMs)).toEqual(
      new Map([
        [web, { before: 0.1, next: 0.9, of: "week", usual: null }],
        [db, { before: 0.2, next: 0.6, of: "day", usual: 0.5 }],
      ]),
    );
  });

  it("returns yesterday's peak if the long slots of last week flatten it", async () => {
    const { loads } = opened.store;
    const vm = vmId("1".repeat(32));
    for (const day of [1, 7])
      for (let hours = 6; hours < 10; hours += slotMs / hourMs)
        await loads.add(day * dayMs + hours * hourMs, [{ ...load(hours < 7 ? 0.1 : 0.9), of: { vm } }]);
    const found = await loads.lastTime(8 * dayMs + 6.5 * hourMs, hourMs);
    expect(found.get(vm)).toMatchObject({ before: 0.1, next: 0.9, of: "day" });
  });

  it("keeps the peak of a link with the part of its migrations in every span, also across a restart", async () => {
    const { loads } = opened.store;
    const link = { link: "h1/up0--sw/p1" };
    const slot = (peakBps: number, atPeakBps: number, bytes: number): LoadAverage => ({
      ...load(null),
      of: link,
      txBps: 1e9,
      peak: { cpuRatio: null, memoryRatio: null, rxBps: 2e6, txBps: peakBps },
      migrated: { rxBps: { bytes: 0, atPeakBps: 0 }, txBps: { bytes, atPeakBps } },
    });
    await loads.add(0, [slot(390e9, 300e9, 5e12)]);
    await loads.add(0, [slot(2e9, 1e9, 1e9)]);
    // The migrations are faster here, but the link is less full. No controller runs at the end of the longer slots.
    await loads.add(slotMs, [slot(380e9, 370e9, 1e9)]);
    const peak = { txBps: 1e9, peak: { txBps: 390e9 } };
    expect(await loads.of(link, "day", hourMs)).toMatchObject([
      { ...peak, migrated: { txBps: { bytes: 5_001e9, atPeakBps: 300e9 } } },
      { peak: { txBps: 380e9 } },
    ]);
    for (const span of ["week", "month"] as const)
      expect(await loads.of(link, span, dayMs)).toMatchObject([
        { ...peak, migrated: { txBps: { bytes: 5_002e9, atPeakBps: 300e9 } } },
      ]);
  });

  it("keeps the CPU wait and the disk latency of a VM with their peaks", async () => {
    const of = { vm: vmId("1".repeat(32)) };
    const waits = (cpuWaitRatio: number, diskLatencyMs: number) => ({ ...load(0.5), of, cpuWaitRatio, diskLatencyMs });
    await opened.store.loads.add(0, [{ ...waits(0.1, 2), peak: waits(0.5, 80) }]);
    await opened.store.loads.add(slotMs, [{ ...waits(0.3, 4), peak: waits(0.4, 9) }]);
    expect(await opened.store.loads.of(of, "month", hourMs)).toMatchObject([
      { cpuWaitRatio: 0.2, diskLatencyMs: 3, peak: { cpuWaitRatio: 0.5, diskLatencyMs: 80 } },
    ]);
  });

  it("omits unknown values, and returns nothing for an unknown host", async () => {
    await opened.store.loads.add(0, [load(null)]);
    expect(await opened.store.loads.of({ host }, "day", slotMs)).toMatchObject([{ cpuRatio: null, memoryRatio: 0.5 }]);
    expect(await opened.store.loads.of({ host: hostName("h2") }, "day", slotMs)).toEqual([]);
  });
}
