import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test, vi } from "vitest";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";
import { defaultMoveOptions } from "./planned-verdict.ts";

const never = new AbortController().signal;

test.each([
  [0, "pass"],
  [18_000, "pass"],
  [600_000, "unknown"],
])("a dirty rate that comes %i ms late gives the result %s", async (lateMs, severity) => {
  const clock = new VirtualClock();
  const names = ["h1", "h2"];
  const vms = [{ name: "db", host: "h1", memoryMiB: 4_096 }];
  const cluster = new SimulatedCluster({ hosts: plainHosts(names), ...oneSwitch(names, 1e9), vms, seed: 1, clock });
  const { world } = cluster.connect("controller");
  const source = world.hypervisor(hostName("h1"));
  const measure = source.measureDirtyRate.bind(source);
  vi.spyOn(source, "measureDirtyRate").mockImplementation(async (vm, overMs, signal) => {
    await clock.sleep(lateMs, signal);
    return await measure(vm, overMs, signal);
  });
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, observeIntervalMs: 10_000, maxMoves: 1, log: silentLog, as: "service" });
  const preview = async () => {
    await service.start();
    const { checks } = await service.moves.preview({ ...defaultMoveOptions, vm: "db", target: hostName("h2") }, never);
    await service.stop(AbortSignal.abort());
    return checks.find(({ rule }) => rule === "convergence");
  };
  expect(await clock.run(preview())).toMatchObject({ severity });
  await store.close();
});
