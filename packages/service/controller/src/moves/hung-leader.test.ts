/** A controller hangs during a migration, but its connections to the hosts stay open. Another controller becomes the leader. */
import { expect, it } from "vitest";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { MoveId } from "@trunkline/model";
import { oneSwitch, SimulatedCluster, storeOfProcess, VirtualClock } from "@trunkline/simulator";
import type { SimulatedProcess } from "@trunkline/simulator";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2", "h3"];

it("a new leader starts migrations at once, but waits for the migration that the hung leader has not released", async () => {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({
    hosts: plainHosts(hosts),
    ...oneSwitch(hosts, 1e9),
    vms: ["held", "free"].map((name) => ({ name, host: "h1", memoryMiB: 1_024, dirtyRateBps: 1e6, workingSetMiB: 1 })),
    seed: 1,
    clock,
  });
  const begin = async (store: OpenStore, process: SimulatedProcess): Promise<Service> => {
    const service = new Service({
      world: process.world,
      store: storeOfProcess(store, process, {}),
      as: "service",
      observeIntervalMs: 5_000,
      takesOver: true,
      maxMoves: 4,
      log: silentLog,
    });
    await service.start();
    return service;
  };
  const move = async (service: Service, vm: string): Promise<MoveId> => {
    const spec = { vm, target: hostName("h2"), driver: "client", mode: "auto", handover: false, priority: 0 } as const;
    return (await service.moves.request(spec, "ann")).request.id;
  };
  const outcomeOf = async (service: Service, id: MoveId): Promise<string | undefined> => {
    for (let seconds = 0; seconds < 600; seconds += 1) {
      const { report } = await service.moves.find(id);
      if (report !== null && report.outcome !== "unsettled") return report.outcome;
      await clock.sleep(1_000, never);
    }
    return undefined;
  };
  let store = await openStore({ path: ":memory:", clock });
  const play = async (): Promise<void> => {
    const hung = cluster.connect("hung");
    const former = await begin(store, hung);
    const held = await move(former, "held");
    while ((await former.moves.find(held)).progress === null) await clock.sleep(100, never);
    // The hung controller sends and receives nothing, but its connections stay open.
    cluster.hooks.onCall = ({ process }) => (process === hung.name ? "lose" : undefined);
    store = store.successor();

    const next = await begin(store, cluster.connect("next"));
    expect((await next.moves.find(held)).report).toBeNull();
    expect(next.moves.unfinished.admitted().map(({ vmName }) => vmName)).toEqual(["held"]);
    expect(await outcomeOf(next, await move(next, "free"))).toBe("completed");
    expect(next.moves.unfinished.admitted().map(({ vmName }) => vmName)).toEqual(["held"]);
    expect(cluster.copiesOf("held").length).toBe(2);

    hung.kill();
    expect(await outcomeOf(next, held)).toBeDefined();
    expect(cluster.runningOn("held").length).toBe(1);
    await next.stop(AbortSignal.abort());
  };
  await clock.run(play());
  expect(cluster.violations()).toEqual([]);
  await store.close();
});
