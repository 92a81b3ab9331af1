import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { demoCluster, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { never } from "../failover/failover.fixture.ts";
import { Service } from "../index.ts";

test("plans that measure busy guests for a slow host answer within a minute, and continue each other", async () => {
  const clock = new VirtualClock();
  const { world } = new SimulatedCluster({ ...demoCluster(1), seed: 1, clock }).connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, as: "service", observeIntervalMs: 5_000, maxMoves: 4, log: silentLog });
  const complete: boolean[] = [];
  const play = async (): Promise<void> => {
    await service.start();
    await service.hosts.add({ uri: "qemu+ssh://root@hedy/system", name: hostName("hedy") }, "ann");
    while (complete.length < 6 && complete.at(-1) !== true) {
      await clock.sleep(30_000, never);
      const beganMs = clock.nowMs();
      const plan = await service.balance.plan({ threshold: 3, maxMoves: 100, checksMs: 25_000 }, never);
      expect(clock.nowMs() - beganMs).toBeLessThan(60_000);
      expect(plan.score.after).toBeGreaterThan(plan.score.before);
      complete.push(plan.isIncomplete !== true);
    }
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  await store.close();
  expect([complete[0], complete.at(-1)]).toEqual([false, true]);
});
