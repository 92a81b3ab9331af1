import { hostName } from "@trunkline/model";
import type { StreamSecurity } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { Service } from "../index.ts";
import { defaultMoveOptions } from "./planned-verdict.ts";

test("the cluster's setting applies at once, and a migration cannot weaken it", async () => {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const hosts = ["h1", "h2"].map((name) => ({ name, memoryMiB: 16_384, cpuThreads: 16 }));
  const switches = [
    { name: "sw", ports: hosts.map(({ name }) => ({ name, vlans: { kind: "trunk", trunks: "all" } }) as const) },
  ];
  const links = hosts.map(({ name }) => ({
    a: { device: name, port: "up0" },
    b: { device: "sw", port: name },
    rateBps: 1e10,
  }));
  const vms = [{ name: "web", host: "h1", memoryMiB: 256 }];
  const { world } = new SimulatedCluster({ hosts, vms, switches, links, seed: 1, clock }).connect("controller");
  const migration: { tls: StreamSecurity } = { tls: "off" };
  const service = new Service({
    world,
    store,
    migration,
    as: "service",
    observeIntervalMs: 10_000,
    maxMoves: 16,
    log: silentLog,
  });
  const reportOf = async (target: string): Promise<string> => {
    const { request } = await service.moves.request(
      { ...defaultMoveOptions, tls: "off", vm: "web", target: hostName(target) },
      "ann",
    );
    await clock.sleep(60_000, new AbortController().signal);
    return JSON.stringify((await service.moves.find(request.id)).report);
  };
  const play = async (): Promise<void> => {
    await service.start();
    try {
      expect(await reportOf("h2")).not.toContain("encrypted with TLS");
      migration.tls = "required";
      expect(await reportOf("h1")).toContain("encrypted with TLS");
    } finally {
      await service.stop(AbortSignal.abort());
    }
  };
  await clock.run(play());
  await store.close();
});
