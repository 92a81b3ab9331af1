import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, it } from "vitest";
import { Service } from "../index.ts";

const never = new AbortController().signal;

it("a disk move keeps both images while libvirt has lost the VM, and ends after QEMU has ended", async () => {
  const clock = new VirtualClock();
  const hosts = [{ name: "h1", memoryMiB: 4096, cpuThreads: 4, pools: ["san", "fast"] }];
  const vms = [{ name: "web1", host: "h1", memoryMiB: 512, persistent: true }];
  const cluster = new SimulatedCluster({ hosts, vms, seed: 1, clock });
  cluster.hooks.onCall = ({ name, when }) => {
    if (name === "switch-disk" && when === "before") cluster.loseEmulator("h1", "web1");
    return undefined;
  };
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, as: "service", observeIntervalMs: 10_000, maxMoves: 2, log: silentLog });
  const { shared, spec } = cluster.host("h1");
  const images = (): readonly string[] =>
    ["/srv/san/web1.qcow2", "/srv/fast/web1.qcow2"].filter((path) => shared.storage.find(spec, path) !== undefined);
  await clock.run(
    (async () => {
      await service.start();
      const move = { vm: "web1", disk: "vda", to: "fast", pause: true, priority: 0 };
      const { request } = await service.diskMoves.request(move, "ada", never);
      await clock.sleep(120_000, never);
      cluster.startDaemon("h1");
      await clock.sleep(120_000, never);
      const pid = cluster.host("h1").processOf(request.vm)?.pid;
      expect((await service.diskMoves.find(request.id)).state).toMatchObject({
        phase: "unsettled",
        why: expect.stringContaining(`its QEMU process ${pid} still runs`) as string,
      });
      expect(images()).toHaveLength(2);

      cluster.killEmulator("h1", "web1");
      await clock.sleep(120_000, never);
      expect((await service.diskMoves.find(request.id)).report?.outcome).toBe("failed");
      await service.stop(AbortSignal.abort());
    })(),
  );
  expect(cluster.violations()).toEqual([]);
  await store.close();
});
