/** Hanging guests are reset if the configuration monitors their VMs. The real service runs in virtual time. */
import { expect, it } from "vitest";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";

const never = new AbortController().signal;

it("a hanging guest is reset once, and only if its VM is monitored", async () => {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const names = ["web1", "web2", "db1"];
  const cluster = new SimulatedCluster({
    hosts: [{ name: "h1", memoryMiB: 8_192, cpuThreads: 8 }],
    vms: names.map((name) => ({ name, host: "h1", memoryMiB: 1_024 })),
    seed: 1,
    clock,
  });
  const resets: string[] = [];
  cluster.hooks.onCall = ({ name, vm, when }) => {
    if (name === "reset-vm" && when === "before") resets.push(names.find((one) => cluster.vm(one).id === vm) ?? "?");
    return undefined;
  };
  const service = new Service({
    world: cluster.connect("controller").world,
    store,
    as: "service",
    observeIntervalMs: 5_000,
    maxMoves: 1,
    failover: { automation: "off", firstVms: [], startAfter: [], monitoredVms: ["web*"] },
    log: silentLog,
  });
  const play = async (): Promise<void> => {
    await service.start();
    await clock.sleep(60_000, never);
    for (const name of ["web1", "db1"]) cluster.hangGuest("h1", name);
    await clock.sleep(20_000, never);
    expect(resets).toEqual([]);
    await clock.sleep(600_000, never);
    expect(resets).toEqual(["web1"]);
    const events = await store.events.since(0, 1_000);
    expect(events.flatMap(({ event }) => (event.kind === "guest-reset" ? [event.vmName] : []))).toEqual(["web1"]);
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  expect(cluster.violations()).toEqual([]);
  await store.close();
});
