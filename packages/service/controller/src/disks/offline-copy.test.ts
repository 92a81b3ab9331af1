/** Disk moves of a stopped VM. The simulator reports a VM that starts from an outdated or incomplete image. */
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { HostSpec, VmSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { DiskMoveReport, MoveId } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { Service } from "../index.ts";

const never = new AbortController().signal;
const requested = { vm: "web1", disk: "vda", to: "fast", pause: true, priority: 0 };
const [old, moved] = ["/srv/san/web1.qcow2", "/srv/fast/web1.qcow2"];

interface Played {
  readonly cluster: SimulatedCluster;
  readonly clock: VirtualClock;
  readonly service: Service;
  /** Resolves during the copy. */
  readonly begin: () => Promise<MoveId>;
  readonly reportOf: (id: MoveId) => Promise<DiskMoveReport>;
  /** Starts the VM with virsh, and returns its image. */
  readonly start: () => string | undefined;
}

async function withStoppedVm(
  play: (played: Played) => Promise<void>,
  { vm = {}, host = {} }: { readonly vm?: Partial<VmSpec>; readonly host?: Partial<HostSpec> } = {},
): Promise<void> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const disks = [{ target: "vda", capacityMiB: 20_000, heldMiB: 10_000 }];
  const cluster = new SimulatedCluster({
    hosts: ["h1", "h2"].map((name) => ({ name, memoryMiB: 4_096, cpuThreads: 4, pools: ["san", "fast"], ...host })),
    vms: [{ name: "web1", host: "h1", memoryMiB: 512, isStopped: true, disks, ...vm }],
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, as: "service", observeIntervalMs: 5_000, maxMoves: 1, log: silentLog });
  const begin = async (): Promise<MoveId> => {
    const { request } = await service.diskMoves.request(requested, "ann", never);
    await clock.sleep(10_000, never);
    expect((await service.diskMoves.find(request.id)).state.phase).toBe("copying");
    return request.id;
  };
  const reportOf = async (id: MoveId): Promise<DiskMoveReport> => {
    for (let seconds = 0; seconds < 300; seconds += 1) {
      const { report } = await service.diskMoves.find(id);
      if (report !== null) return report;
      await clock.sleep(1_000, never);
    }
    throw new Error("the disk move never ended");
  };
  const start = (): string | undefined =>
    cluster.tryStart("web1", "h1") ?? cluster.host("h1").copies.get(cluster.vm("web1").id)?.disks.get("vda")?.ref.path;
  const run = async (): Promise<void> => {
    await service.start();
    await play({ cluster, clock, service, begin, reportOf, start });
    await service.stop(AbortSignal.abort());
  };
  await clock.run(run());
  expect(cluster.violations()).toEqual([]);
  await store.close();
}

describe("the disk of a stopped VM", () => {
  it("moves without a start of the guest, and nobody can start the VM meanwhile", async () => {
    await withStoppedVm(async ({ cluster, service, begin, reportOf, start }) => {
      const id = await begin();
      expect(start()).toContain("lock");
      await expect(service.vms.power(cluster.vm("web1").id, { action: "start" }, "ann", never)).rejects.toMatchObject({
        code: "vm.busy",
      });
      await expect(service.diskMoves.limitRate(id, 1e6, "ann")).rejects.toThrow("cannot change");
      expect(await reportOf(id)).toMatchObject({ outcome: "completed", uses: moved, predicted: { pauseMs: 0 } });
      expect(cluster.historyOf("web1")).toEqual([]);
      expect(await service.storage.leftovers(never)).toMatchObject([{ path: old }]);
      expect(start()).toBe(moved);
    });
  });

  it("stays where it is after a cancellation, and the VM can start again", async () => {
    await withStoppedVm(async ({ cluster, service, begin, reportOf, start }) => {
      const id = await begin();
      await service.diskMoves.cancel(id, "ann");
      expect(await reportOf(id)).toMatchObject({ outcome: "cancelled", uses: old });
      expect([cluster.unusedImages(), start()]).toEqual([[], old]);
    });
  });

  it("stays where it is if its host restarts, and starts the VM, during the copy", async () => {
    await withStoppedVm(async ({ cluster, begin, reportOf, start }) => {
      const id = await begin();
      cluster.turnOff("h1");
      cluster.turnOn("h1");
      expect(start()).toBe(old);
      expect(await reportOf(id)).toMatchObject({ uses: old, failure: { message: "the VM was started" } });
      expect(cluster.unusedImages()).toEqual([]);
    });
  });

  it("is moved by a drain, and its old image can be deleted", async () => {
    await withStoppedVm(async ({ cluster, service, reportOf, start }) => {
      const plan = await service.storage.carryOut({ kind: "drain", host: hostName("h1"), pool: "san" }, "ann", never);
      expect([plan.requested.length, plan.stays]).toEqual([1, []]);
      for (const id of plan.requested) {
        await reportOf(id);
        await service.storage.removeLeftover(id, "ann", never);
      }
      expect([cluster.unusedImages(), start()]).toEqual([[], moved]);
    });
  });

  it("changes the free space of shared pools at once, and so does the deletion of its old image", async () => {
    await withStoppedVm(async ({ clock, service, begin, reportOf }) => {
      const free = async (isFresh: boolean) =>
        (await service.storage.pools(never, isFresh)).items.map(({ id, freeBytes }) => [id, freeBytes]);
      // The storage watch has read all hosts.
      await clock.sleep(20_000, never);
      const id = await begin();
      await reportOf(id);
      expect(await free(false)).toEqual(await free(true));
      await service.storage.removeLeftover(id, "ann", never);
      expect(await free(false)).toEqual(await free(true));
    });
  });

  it.each([
    ["snapshots that libvirt lists", { vm: { snapshots: 1 } }, {}, /^disk-snapshots: .*would attach the old image/],
    ["checkpoints in another format", { vm: { checkpoints: 1 } }, { format: "raw" }, /^disk-checkpoints: /],
    ["a second definition", { vm: { oldDefinitionsOn: ["h2"] } }, {}, /^disk-place: .*defined on h1 and h2/],
    ["a host without a shell", { host: { hasNoShell: true } }, {}, /^disk-snapshots: .*shell.*\ndisk-copy: .*shell/],
  ] as const)("is blocked by %s", async (_, cluster, options, block) => {
    await withStoppedVm(async ({ service }) => {
      const { checks } = await service.diskMoves.preview({ ...requested, ...options }, never);
      const blocks = checks.flatMap(({ severity, rule, message }) =>
        severity === "block" ? `${rule}: ${message}` : [],
      );
      expect(blocks.join("\n")).toMatch(new RegExp(`${block.source}.*$`));
    }, cluster);
  });
});
