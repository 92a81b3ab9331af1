/** How many migrations an evacuation runs at once, and with which settings. The real service runs in virtual time. */
import { expect, test, vi } from "vitest";
import { hostName, withMigrationSettings } from "@trunkline/model";
import type { HostMigrationSettings } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";

const never = new AbortController().signal;
const names = ["h1", "h2"];
const h1 = hostName("h1");
const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;

interface Given {
  readonly linkBps?: number;
  readonly cpuThreads?: number;
  readonly cpuDemand?: number;
  readonly migration?: HostMigrationSettings;
  readonly ofHost?: HostMigrationSettings;
  /** Delays the end of each migration. */
  readonly reportMs?: number;
}

async function evacuate({ linkBps = 10e9, cpuThreads = 32, cpuDemand = 0.01, migration, ofHost, reportMs = 0 }: Given) {
  const clock = new VirtualClock();
  const hosts = names.map((name, at) => ({
    name,
    memoryMiB: 16_384,
    cpuThreads,
    migration: { address: `10.20.0.${at + 1}`, rateBps: linkBps },
  }));
  const guest = { host: "h1", memoryMiB: 256, vcpus: 1, cpuDemand, dirtyRateBps: 1e6 };
  const vms = Array.from({ length: 9 }, (_, at) => ({ name: `vm${at}`, ...guest }));
  const { world } = new SimulatedCluster({ hosts, vms, ...oneSwitch(names, linkBps), seed: 1, clock }).connect("one");
  const store = await openStore({ path: ":memory:", clock });
  const addReport = store.journal.addReport.bind(store.journal);
  vi.spyOn(store.journal, "addReport").mockImplementation(async (id, report) => {
    await clock.sleep(reportMs, never);
    await addReport(id, report);
  });
  const fixed = { as: "service", observeIntervalMs: 5_000, maxMoves: 16, log: silentLog } as const;
  const service = new Service({ ...fixed, world, store, migration });
  const play = async () => {
    const [source] = world.inventory.hosts;
    if (source && ofHost) await world.attach(withMigrationSettings(source, ofHost));
    await service.start();
    await clock.sleep(20_000, never);
    const { waves } = await service.hosts.previewEvacuation(h1, never);
    const bulk = await service.bulk.preview({
      action: "migrate",
      vms: vms.map(({ name }) => name),
      options,
      mayVanish: false,
    });
    const [ofSource, ofTarget] = names.map((name) => vi.spyOn(world.hypervisor(hostName(name)), "facts"));
    await service.hosts.enterMaintenance(h1, "ann");
    let most = 0;
    for (let look = 0; look < 200; look += 1) {
      await clock.sleep(400, never);
      const open = await store.journal.unfinished();
      most = Math.max(most, open.filter(({ state }) => !["queued", "announcing"].includes(state.phase)).length);
    }
    const moves = await store.journal.pageMoves({ limit: 20 });
    expect(moves.map(({ state }) => state.phase)).toEqual(vms.map(() => "completed"));
    await service.stop(AbortSignal.abort());
    const readings = { source: ofSource?.mock.calls.length, target: ofTarget?.mock.calls.length ?? 0 };
    return { planned: waves[0]?.length, most, readings, bulk, plan: moves[0]?.request.plan };
  };
  const seen = await clock.run(play());
  await store.close();
  return seen;
}

test.each<[Given, number]>([
  [{}, 8],
  [{ linkBps: 1e9 }, 4],
  [{ linkBps: 5e8 }, 2],
  [{ cpuThreads: 2 }, 4],
  [{ cpuDemand: 0.9 }, 2],
  [{ migration: { concurrent: 3 } }, 3],
  [{ migration: { concurrent: 3 }, ofHost: { concurrent: 1 } }, 1],
])("with %j, plan and evacuation have %i migrations at once", async (given, count) => {
  expect(await evacuate(given)).toMatchObject({ planned: count, most: count });
});

test("an evacuation uses the settings of its hosts, and otherwise those of the cluster", async () => {
  const { plan } = await evacuate({
    migration: { connections: 4, maxDowntimeMs: 500 },
    ofHost: { maxDowntimeMs: 900 },
  });
  // The relay's buffers take the rest.
  expect(plan).toMatchObject({ connections: 4, maxDowntimeMs: 884 });
});

test("the source lists its VMs once, and the target before each migration", async () => {
  expect((await evacuate({})).readings).toEqual({ source: 1, target: 9 });
});

test("a migration that has waited for the result of an earlier one is checked again", async () => {
  expect((await evacuate({ reportMs: 10_000 })).readings.target).toBe(10);
});

test("the estimate for many VMs follows the setting of the cluster", async () => {
  const [one, three] = [
    await evacuate({ migration: { concurrent: 1 } }),
    await evacuate({ migration: { concurrent: 3 } }),
  ];
  expect((one.bulk.predictedMs ?? 0) / (three.bulk.predictedMs ?? 0)).toBeCloseTo(3);
});
