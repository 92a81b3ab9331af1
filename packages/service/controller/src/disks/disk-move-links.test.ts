import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, it } from "vitest";
import { Service } from "../index.ts";

const never = new AbortController().signal;
const rateBps = 80 * 2 ** 20;

it("a disk move on network storage takes a slot and a rate from the budget of its link", async () => {
  const clock = new VirtualClock();
  const { links = [], switches } = oneSwitch(["h1", "h2"], 1e9);
  const cluster = new SimulatedCluster({
    hosts: ["h1", "h2"].map((name) => ({ name, memoryMiB: 4_096, cpuThreads: 4, pools: ["san", "fast"] })),
    switches,
    links: links.map((link) => ({ ...link, moveBudget: { moves: 1, rateBps } })),
    vms: ["db", "web"].map((name) => ({ name, host: "h1", memoryMiB: 512 })),
    seed: 1,
    clock,
  });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, as: "service", observeIntervalMs: 10_000, maxMoves: 10, log: silentLog });
  const play = async (): Promise<void> => {
    await service.start();
    const request = { vm: "db", disk: "vda", to: "fast", pause: true, priority: 0 };
    const { id } = (await service.diskMoves.request(request, "ada", never)).request;
    const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
    const migration = await service.moves.request({ vm: "web", target: hostName("h2"), ...options }, "ada");
    await clock.sleep(60_000, never);
    expect(await service.diskMoves.find(id)).toMatchObject({ state: { phase: "copying" }, maxRateBps: rateBps });
    expect((await service.moves.find(migration.request.id)).waitsFor).toMatchObject([{ kind: "link" }]);
    expect((await service.diskMoves.limitRate(id, 2 * rateBps, "ada")).maxRateBps).toBe(rateBps);
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  await store.close();
});
