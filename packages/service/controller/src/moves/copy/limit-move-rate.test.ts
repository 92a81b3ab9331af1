/** Changes the rate limits of a waiting and a running migration. The real service runs in virtual time. */
import { expect, it } from "vitest";
import { Service } from "../../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { MoveId, MoveReport } from "@trunkline/model";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];
const spec: ClusterSpec = {
  hosts: hosts.map((name, at) => ({
    name,
    memoryMiB: 8_192,
    cpuThreads: 8,
    migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
  })),
  ...oneSwitch(hosts, 1e9),
  vms: ["vm1", "vm2"].map((name) => ({
    name,
    host: "h1",
    memoryMiB: 1_024,
    dirtyRateBps: 1e6,
    workingSetMiB: 1,
    compressionRatio: 1,
  })),
};

it("a changed rate limit applies to the remaining memory of a running migration, and to a waiting one", async () => {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const cluster = new SimulatedCluster({ ...spec, seed: 1, clock });
  const { world } = cluster.connect("controller");
  const service = new Service({
    world,
    store,
    as: "service",
    observeIntervalMs: 10_000,
    maxMoves: 1,
    log: silentLog,
  });
  const ask = async (vm: string): Promise<MoveId> => {
    const moveSpec = {
      vm,
      target: hostName("h2"),
      driver: "client",
      mode: "auto",
      handover: false,
      priority: 0,
    } as const;
    return (await service.moves.request(moveSpec, "ann")).request.id;
  };
  const reportOf = async (id: MoveId): Promise<MoveReport> => {
    for (let seconds = 0; seconds < 3_600; seconds += 1) {
      const { report } = await service.moves.find(id);
      if (report !== null) return report;
      await clock.sleep(1_000, never);
    }
    throw new Error("the migration does not end");
  };
  const play = async (): Promise<void> => {
    await service.start();
    const [copying, waiting] = [await ask("vm1"), await ask("vm2")];
    while ((await service.moves.find(copying)).progress === null) await clock.sleep(100, never);
    expect((await service.moves.find(copying)).maxRateBps).toBeNull();
    // 1 GiB takes 9 s at the full rate of the link, and 86 s at a tenth of this rate.
    expect((await service.moves.limitRate(copying, 1e8, "ann")).maxRateBps).toBe(1e8);
    expect((await service.moves.limitRate(waiting, 5e8, "ann")).request.maxRateBps).toBe(5e8);
    const first = await reportOf(copying);
    expect(first.outcome).toBe("completed");
    expect(first.measured?.moveMs).toBeGreaterThan(60_000);
    const second = await reportOf(waiting);
    expect(second.measured?.moveMs).toBeGreaterThan(15_000);
    expect(second.measured?.moveMs).toBeLessThan(30_000);
    // The slowed migration does not count as the rate of the link.
    expect(second.predicted?.totalMs).toBeLessThan(30_000);
    await expect(service.moves.limitRate(copying, 1e9, "ann")).rejects.toMatchObject({ code: "move.too-late" });
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  await store.close();
});
