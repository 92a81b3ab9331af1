import { expect, it } from "vitest";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;

it.each([
  ["service", 2],
  ["command", 0],
] as const)("a %s that connects to two hosts stores %i events", async (as, count) => {
  const clock = new VirtualClock();
  const cluster = new SimulatedCluster({ hosts: plainHosts(["h1", "h2"]), vms: [], seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, as, observeIntervalMs: 2_000, maxMoves: 1, log: silentLog });
  const play = async (): Promise<void> => {
    await service.start();
    await service.cluster.refresh(never);
    await clock.sleep(5_000, never);
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  const events = await store.events.since(0, 100);
  await store.close();
  expect(events.filter(({ event }) => event.kind === "host-reach")).toHaveLength(count);
});
