/** A controller stalls during the switch-over, and the hosts close its connections. The same process then settles the migration. */
import { expect, it } from "vitest";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { CallName } from "@trunkline/simulator";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];

it.each<readonly [CallName, "before" | "after"]>([
  ["perform", "after"],
  ["finish", "before"],
  ["finish", "after"],
  ["confirm", "before"],
  ["confirm", "after"],
])(
  "a controller that stalls at the call %s, %s the host has executed it, settles the migration",
  async (name, when) => {
    const clock = new VirtualClock();
    const cluster = new SimulatedCluster({
      hosts: plainHosts(hosts),
      ...oneSwitch(hosts, 1e9),
      vms: [{ name: "vm1", host: "h1", memoryMiB: 512, dirtyRateBps: 1e6, workingSetMiB: 1, persistent: true }],
      seed: 1,
      clock,
    });
    const store = await openStore({ path: ":memory:", clock });
    const { world } = cluster.connect("controller");
    const stall: { atMs?: number } = {};
    cluster.hooks.onCall = (call) => {
      if (stall.atMs !== undefined || call.name !== name || call.when !== when) return undefined;
      stall.atMs = clock.nowMs();
      // Both hosts close the connections of the silent client, and end its jobs.
      for (const host of cluster.hosts)
        for (const client of host.clients) {
          client.closeByHost("connection closed due to keepalive timeout");
          host.lose(client);
        }
      return "lose";
    };
    const play = async (): Promise<void> => {
      const service = new Service({
        world,
        store,
        as: "service",
        observeIntervalMs: 5_000,
        maxMoves: 1,
        log: silentLog,
      });
      await service.start();
      const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
      const { request } = await service.moves.request({ vm: "vm1", target: hostName("h2"), ...options }, "ann");
      while (stall.atMs === undefined) await clock.sleep(100, never);
      while ((await service.moves.find(request.id)).report === null) await clock.sleep(100, never);
      const { report } = await service.moves.find(request.id);
      expect(cluster.runningOn("vm1")).toEqual([report?.runsOn]);
      expect(clock.nowMs() - stall.atMs).toBeLessThan(20_000);
      await service.stop(AbortSignal.abort());
    };
    await clock.run(play());
    expect(cluster.violations()).toEqual([]);
    await store.close();
  },
);
