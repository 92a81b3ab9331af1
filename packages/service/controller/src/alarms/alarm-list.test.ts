/** The real service runs in virtual time. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];

it("raises a critical alarm while the result of a migration is unknown", async () => {
  const clock = new VirtualClock();
  const vms = [{ name: "web", host: "h1", memoryMiB: 1_024, dirtyRateBps: 1e6, workingSetMiB: 1 }];
  const cluster = new SimulatedCluster({ hosts: plainHosts(hosts), ...oneSwitch(hosts, 1e9), vms, seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, as: "service", observeIntervalMs: 5_000, maxMoves: 1, log: silentLog });
  const play = async (): Promise<readonly string[]> => {
    await service.start();
    const { request } = await service.moves.request(
      { ...defaultMoveOptions, vm: "web", target: hostName("h2") },
      "ann",
    );
    for (let step = 0; step < 600 && (await service.moves.find(request.id)).progress === null; step += 1)
      await clock.sleep(100, never);
    cluster.hooks.onCall = () => "lose";
    await clock.sleep(30 * 60_000, never);
    const alarms = await service.alarms.list(never);
    await service.stop(AbortSignal.abort());
    return alarms.filter(({ kind }) => kind === "move-failed").map(({ severity, title }) => `${severity}: ${title}`);
  };
  expect(await clock.run(play())).toEqual(["critical: the result of the migration of web is unknown"]);
  await store.close();
});
