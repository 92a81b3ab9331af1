/** Hosts fail while disks of their VMs are copied. The simulator reports a VM that starts from an outdated disk. */
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import type { MoveId } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { Service } from "../index.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2", "h3"];
const [old, moved] = ["/srv/san/web1.qcow2", "/srv/nfs/web1.qcow2"];

interface Played {
  readonly cluster: SimulatedCluster;
  readonly clock: VirtualClock;
  readonly service: Service;
  readonly move: MoveId;
  readonly usedDisk: () => string | undefined;
}

/** Starts to move the disk of web1, which takes about four minutes. */
async function duringMove(play: (played: Played) => Promise<void>, pause = true): Promise<void> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const cluster = new SimulatedCluster({
    hosts: hosts.map((name, at) => ({
      name,
      memoryMiB: 8_192,
      cpuThreads: 8,
      pools: ["san", "nfs"],
      migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
      power: [{ method: "ipmi", can: ["tell", "shut-down", "cut", "wake"] }],
    })),
    ...oneSwitch(hosts, 1e9),
    vms: [
      {
        name: "web1",
        host: "h1",
        memoryMiB: 1_024,
        persistent: true,
        pool: "san",
        disks: [{ target: "vda", capacityMiB: 60_000, heldMiB: 60_000 }],
      },
    ],
    seed: 1,
    clock,
  });
  const service = new Service({
    world: cluster.connect("controller").world,
    store,
    as: "service",
    observeIntervalMs: 5_000,
    maxMoves: 1,
    failover: { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] },
    log: silentLog,
  });
  const end = new AbortController();
  const run = async (): Promise<void> => {
    await service.start();
    // The controller trusts the power control of a host only after some minutes.
    await clock.sleep(400_000, never);
    const requested = { vm: "web1", disk: "vda", to: "nfs", pause, priority: 0 };
    const { request } = await service.diskMoves.request(requested, "ann", never);
    const usedDisk = (): string | undefined => {
      const [host] = cluster.runningOn("web1");
      return host === undefined ? undefined : cluster.host(host).copies.get(request.vm)?.disks.get("vda")?.ref.path;
    };
    await play({ cluster, clock, service, move: request.id, usedDisk });
    end.abort();
    await service.stop(AbortSignal.abort());
  };
  await clock.run(run());
  expect(cluster.violations()).toEqual([]);
  await store.close();
}

describe("if the host fails", () => {
  it("during the copy, the VM starts on another host from its old disk", async () => {
    await duringMove(async ({ cluster, clock, service, move, usedDisk }) => {
      await clock.sleep(60_000, never);
      const { request, state } = await service.diskMoves.find(move);
      expect(state.phase).toBe("copying");
      // The definition is read again during the copy.
      cluster.host("h1").emit({ kind: "changed", vm: request.vm });
      await clock.sleep(60_000, never);
      cluster.turnOff("h1");
      await clock.sleep(180_000, never);
      expect([cluster.runningOn("web1").length, usedDisk()]).toEqual([1, old]);
      cluster.turnOn("h1");
      await clock.sleep(300_000, never);
      expect((await service.diskMoves.find(move)).report).toMatchObject({ outcome: "failed", uses: old });
    });
  });

  it("right after the move, the VM starts on another host from its new disk", async () => {
    await duringMove(async ({ cluster, clock, service, move, usedDisk }) => {
      await clock.sleep(200_000, never);
      for (let polls = 0; polls < 2_000 && (await service.diskMoves.find(move)).report === null; polls += 1)
        await clock.sleep(50, never);
      expect((await service.diskMoves.find(move)).report).toMatchObject({ outcome: "completed", uses: moved });
      cluster.turnOff("h1");
      await clock.sleep(180_000, never);
      expect([cluster.runningOn("web1").length, usedDisk()]).toEqual([1, moved]);
    });
  });

  it("soon after QEMU has died at the switch, the definition keeps the new disk", async () => {
    await duringMove(async ({ cluster, clock, service, move }) => {
      await new Promise<void>((resolve) => {
        cluster.hooks.onCall = ({ name, when }) => {
          if (name !== "switch-disk" || when !== "after") return undefined;
          cluster.killEmulator("h1", "web1");
          resolve();
          return undefined;
        };
      });
      await clock.sleep(1_000, never);
      cluster.turnOff("h1");
      await clock.sleep(20_000, never);
      cluster.turnOn("h1");
      await clock.sleep(300_000, never);
      expect((await service.diskMoves.find(move)).report).toMatchObject({ outcome: "completed", uses: moved });
    });
  });

  it("at a switch without a pause, the VM stays off until a person chooses an image", async () => {
    await duringMove(async ({ cluster, clock, service, move, usedDisk }) => {
      await clock.sleep(245_000, never);
      while ((await service.diskMoves.find(move)).state.phase !== "switching") await clock.sleep(20, never);
      cluster.turnOff("h1");
      await clock.sleep(20_000, never);
      cluster.turnOn("h1");
      await clock.sleep(300_000, never);
      expect((await service.diskMoves.find(move)).state.phase).toBe("unsettled");
      expect(service.failover.status().vms).toMatchObject([{ phase: "lost", why: expect.stringContaining(move) }]);
      expect(usedDisk()).toBeUndefined();
    }, false);
  });
});
