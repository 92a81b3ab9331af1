import { expect, it } from "vitest";
import { hostName, migratedBytesOf, taskId } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service, linkHistory, loadsIn, rankedLinks, taskCurves } from "../index.ts";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];
const [minuteMs, hourMs] = [60_000, 3_600_000];
const backupBps = 300e6;

async function withCluster(play: (stage: Awaited<ReturnType<typeof newStage>>) => Promise<void>): Promise<void> {
  const stage = await newStage();
  await stage.clock.run(play(stage));
  await stage.store.close();
}

async function newStage() {
  const clock = new VirtualClock();
  const vms = [{ name: "web", host: "h1", memoryMiB: 1_024, dirtyRateBps: 1e6, workingSetMiB: 1, cpuDemand: 0.5 }];
  const network = oneSwitch(hosts, 1e9);
  const links = network.links?.map((link) => ({ ...link, capacityBps: 1e9 }));
  const cluster = new SimulatedCluster({ hosts: plainHosts(hosts), ...network, links, vms, seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  let lives = 0;
  const start = async () => {
    const { world } = cluster.connect(`controller ${(lives += 1)}`);
    const plane = new Service({ world, store, as: "service", observeIntervalMs: 15_000, maxMoves: 1, log: silentLog });
    await plane.start();
    await clock.sleep(minuteMs, never);
    return { plane, store, clock };
  };
  return { clock, cluster, store, start };
}

const near = (wanted: number) => ({
  asymmetricMatch: (value: number) => Math.abs(value - wanted) <= 0.05 * wanted,
  toString: () => `about ${wanted}`,
});

it("the peak of a short migration stays in every span and in the migration's chart, also after a restart", async () => {
  await withCluster(async ({ clock, cluster, start }) => {
    using _ = cluster.startBackup("h1", backupBps);
    const first = await start();
    const { request } = await first.plane.moves.request(
      { ...defaultMoveOptions, vm: "web", target: hostName("h2") },
      "ann",
    );
    await clock.sleep(2 * minuteMs, never);
    const sentBytes = (await first.plane.moves.find(request.id)).report?.measured?.bytesSent ?? Number.NaN;
    const peak = { port: "h1/up0", peakBps: near(960e6), migrationsBps: near(660e6), migratedBytes: near(sentBytes) };
    for (const span of ["hour", "month"] as const) expect((await rankedLinks(first, span))[0]).toMatchObject(peak);
    await first.plane.stop(never);

    const second = await start();
    for (const span of ["day", "week", "month"] as const) {
      expect((await rankedLinks(second, span))[0]).toMatchObject(peak);
      const { items, migrations } = await linkHistory(second, { port: "h1/up0", span });
      expect(items[0]?.forwardBps).toBeLessThan(450e6);
      expect(migrations).toMatchObject([{ vm: "web" }]);
    }
    const [curve] = await taskCurves(second, taskId("move", request.id));
    expect(curve).toMatchObject({ from: "h1", capacityBps: 1e9 });
    expect(migratedBytesOf(curve?.points ?? [])).toEqual(near(sentBytes));
    expect(curve?.points.at(-1)).toMatchObject({ otherBps: near(backupBps), migrationsBps: 0 });
    await second.plane.stop(never);
  });
});

it("a time without a controller is a gap in the load and in the energy", async () => {
  await withCluster(async ({ clock, start }) => {
    const first = await start();
    await clock.sleep(17 * minuteMs, never);
    await first.plane.stop(never);
    await clock.sleep(hourMs, never);
    const second = await start();
    await clock.sleep(2 * minuteMs, never);
    const loads = await loadsIn(second, { host: hostName("h1") }, "day");
    expect(loads.map(({ cpuRatio }) => cpuRatio !== null)).toEqual([true, true, false, false, false, true]);
    expect(Math.floor((second.plane.power.energy().gapMs ?? 0) / hourMs)).toBe(1);
    await second.plane.stop(never);
  });
});

it("an idle controller reads no stored migration again", async () => {
  await withCluster(async ({ clock, store, start }) => {
    const { plane } = await start();
    await plane.moves.request({ ...defaultMoveOptions, vm: "web", target: hostName("h2") }, "ann");
    await clock.sleep(2 * minuteMs, never);
    await plane.alarms.list(never);
    const all = store.access.all.bind(store.access);
    const reports: unknown[] = [];
    store.access.all = async (query) => {
      const rows = await all(query);
      reports.push(...rows.filter((row) => typeof row === "object" && row !== null && "report" in row));
      return rows;
    };
    await clock.sleep(10 * minuteMs, never);
    await Promise.all([
      plane.alarms.list(never),
      plane.balance.plan({ maxMoves: 1 }, never),
      plane.hosts.planPower(never),
    ]);
    expect(reports).toEqual([]);
    await plane.stop(never);
  });
});
