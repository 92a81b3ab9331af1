/** Disk moves by whole controllers in virtual time, on hosts whose disk copies follow a script. */
import { silentLog, storeWith } from "@trunkline/ports";
import type { DiskRecords } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { SimulatedProcess } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { MoveId } from "@trunkline/model";
import { describe, expect, it } from "vitest";
import { Service } from "../index.ts";
import type { DiskMoveSpec, DiskMoveView } from "../index.ts";
import { DiskScript } from "./copying-host.fixture.ts";

const never = new AbortController().signal;
const requested: DiskMoveSpec = { vm: "web1", disk: "vda", to: "fast", pause: true, priority: 0 };
const [old, moved] = ["/srv/san/web1.qcow2", "/srv/fast/web1.qcow2"];

class Controllers {
  readonly clock: VirtualClock;
  readonly disk: DiskScript;
  readonly cluster: SimulatedCluster;
  store: OpenStore;
  /** The current controller is killed after this number of stored states. */
  diesAfter = Infinity;
  #count = 0;

  constructor(clock: VirtualClock, store: OpenStore) {
    this.clock = clock;
    this.store = store;
    this.disk = new DiskScript(clock, old);
    const hosts = ["h1", "h2"].map((name) => ({ name, memoryMiB: 4096, cpuThreads: 4 }));
    this.cluster = new SimulatedCluster({ hosts, vms: [{ name: "web1", host: "h1", memoryMiB: 512 }], seed: 1, clock });
  }

  async begin(
    as: "service" | "command" = "service",
  ): Promise<{ readonly service: Service; readonly process: SimulatedProcess }> {
    this.#count += 1;
    const process = this.cluster.connect(`controller-${this.#count}`);
    const service = new Service({
      world: this.disk.worldOf(process.world),
      store: storeWith(this.store, { disks: this.#counted(process) }),
      as,
      observeIntervalMs: 10_000,
      maxMoves: 10,
      log: silentLog,
    });
    await service.start();
    return { service, process };
  }

  async endOf(service: Service, id: MoveId): Promise<DiskMoveView> {
    const untilMs = this.clock.nowMs() + 600_000;
    for (;;) {
      const move = await service.diskMoves.find(id);
      if (move.report !== null) return move;
      if (this.clock.nowMs() > untilMs) throw new Error(`the disk move never ended: ${JSON.stringify(move)}`);
      await this.clock.sleep(1_000, never);
    }
  }

  #counted(process: SimulatedProcess): DiskRecords {
    const { disks } = this.store;
    let writes = 0;
    return new Proxy(disks, {
      get: (target, name) => {
        if (name !== "putMove") {
          const own: unknown = Reflect.get(target, name);
          return typeof own === "function" ? (own.bind(target) as unknown) : own;
        }
        return async (move: DiskMoveView): Promise<void> => {
          await process.whileAlive(target.putMove(move));
          writes += 1;
          if (writes === this.diesAfter) process.kill();
          await process.whileAlive(Promise.resolve());
        };
      },
    });
  }
}

async function inVirtualTime(play: (controllers: Controllers) => Promise<void>): Promise<void> {
  const clock = new VirtualClock();
  const controllers = new Controllers(clock, await openStore({ path: ":memory:", clock }));
  await clock.run(play(controllers));
  await controllers.store.close();
}

describe("a disk move", () => {
  it("copies the disk, pauses the guest for the switch, and keeps the old image in the list of leftovers", async () => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      const { request } = await service.diskMoves.request(requested, "ada", never);
      const { report, steps } = await controllers.endOf(service, request.id);
      expect(report).toMatchObject({ outcome: "completed", uses: moved, failure: null });
      expect(report?.measured?.copyMs).toBeGreaterThanOrEqual(10_000);
      expect(steps.map(({ phase }) => phase)).toEqual([
        "preparing",
        "preparing",
        "copying",
        "switching",
        "proving",
        "proving",
        "completed",
      ]);
      const { calls, live, stored, isPaused } = controllers.disk;
      expect(calls).toEqual(["create-volume", "start-copy", "suspend", "switch", "resume"]);
      expect([live, stored, isPaused]).toEqual([moved, moved, false]);
      expect(await controllers.store.disks.leftovers()).toMatchObject([{ path: old, replacedBy: { path: moved } }]);
      await service.stop(AbortSignal.abort());
    });
  });

  it("is completed by the next controller, wherever the first one dies, or leaves the VM on its old disk", async () => {
    const outcomes = new Set<string>();
    for (let diesAfter = 1; diesAfter <= 8; diesAfter += 1)
      await inVirtualTime(async (controllers) => {
        controllers.diesAfter = diesAfter;
        const first = await controllers.begin();
        void first.service.diskMoves.request(requested, "ada", never);
        while (
          first.process.isAlive &&
          (await controllers.store.disks.pageMoves({ limit: 1, isOver: true })).length === 0
        )
          await controllers.clock.sleep(100, never);
        first.process.kill();
        controllers.diesAfter = Infinity;
        controllers.store = controllers.store.successor();
        const { service } = await controllers.begin();
        const [found] = await controllers.store.disks.pageMoves({ limit: 1 });
        const { report } = await controllers.endOf(service, found?.request.id as MoveId);
        outcomes.add(report?.outcome ?? "");
        const { live, stored, isPaused, isCopying, files } = controllers.disk;
        const path = report?.outcome === "completed" ? moved : old;
        expect({ diesAfter, live, stored, isPaused, isCopying }).toEqual({
          diesAfter,
          live: path,
          stored: path,
          isPaused: false,
          isCopying: false,
        });
        const known = [path, ...(await controllers.store.disks.leftovers()).map((one) => one.path)];
        expect([...files].filter((file) => !known.includes(file))).toEqual([]);
        await service.stop(AbortSignal.abort());
      });
    expect([...outcomes].toSorted()).toEqual(["completed", "failed"]);
  });

  it("does not leave a paused guest when its controller stops", async () => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      const stopped = new Promise<void>((resolve) => {
        controllers.disk.onCall = (name) => {
          if (name === "suspend") resolve(service.stop(AbortSignal.abort()));
        };
      });
      await service.diskMoves.request(requested, "ada", never);
      await stopped;
      expect(controllers.disk).toMatchObject({ isPaused: false, live: moved, stored: moved });
    });
  });

  it("is completed by the next command before that does anything else", async () => {
    await inVirtualTime(async (controllers) => {
      const { service, process } = await controllers.begin();
      controllers.disk.onCall = (name) => {
        if (name === "switch") process.kill();
      };
      const { request } = await service.diskMoves.request(requested, "ada", never);
      while (process.isAlive) await controllers.clock.sleep(1_000, never);
      expect(controllers.disk.isPaused).toBe(true);
      controllers.disk.onCall = () => undefined;
      controllers.store = controllers.store.successor();
      const next = await controllers.begin("command");
      expect(controllers.disk.isPaused).toBe(false);
      expect((await next.service.diskMoves.find(request.id)).report?.outcome).toBe("completed");
      await next.service.stop(AbortSignal.abort());
    });
  });

  it("does not delay other commands while its host cannot tell which image the VM uses", async () => {
    await inVirtualTime(async (controllers) => {
      const { service, process } = await controllers.begin();
      controllers.disk.onCall = (name) => {
        if (name !== "switch") return;
        controllers.disk.isLost = true;
        process.kill();
      };
      await service.diskMoves.request({ ...requested, pause: false }, "ada", never);
      while (process.isAlive) await controllers.clock.sleep(1_000, never);
      controllers.store = controllers.store.successor();
      const begunMs = controllers.clock.nowMs();
      const next = await controllers.begin("command");
      expect(controllers.clock.nowMs() - begunMs).toBeLessThan(10_000);
      await next.service.stop(AbortSignal.abort());
    });
  });

  it("can be cancelled during the copy, and leaves no file", async () => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      const { request } = await service.diskMoves.request(requested, "ada", never);
      await controllers.clock.sleep(4_000, never);
      await service.diskMoves.limitRate(request.id, 80e6, "ada");
      expect((await service.diskMoves.find(request.id)).maxRateBps).toBe(80e6);
      await service.diskMoves.cancel(request.id, "ada");
      const { report } = await controllers.endOf(service, request.id);
      expect(report).toMatchObject({ outcome: "cancelled", uses: old });
      expect(controllers.disk.calls).toContain("limit 80000000");
      expect([...controllers.disk.files]).toEqual([old]);
      await expect(service.diskMoves.cancel(request.id, "ada")).rejects.toMatchObject({ code: "move.too-late" });
      await service.stop(AbortSignal.abort());
    });
  });

  it("fails with the reason of the host, resumes the guest, and leaves no file", async () => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      controllers.disk.failing.set("switch", "the pool is on fire");
      const { request } = await service.diskMoves.request(requested, "ada", never);
      const { report } = await controllers.endOf(service, request.id);
      expect(report).toMatchObject({ outcome: "failed", uses: old });
      expect(report?.failure?.message).toContain("on fire");
      expect([controllers.disk.isPaused, ...controllers.disk.files]).toEqual([false, old]);
      await service.stop(AbortSignal.abort());
    });
  });

  it("is cancelled at its deadline", async () => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      const { request } = await service.diskMoves.request({ ...requested, deadlineMs: 3_000 }, "ada", never);
      const { report } = await controllers.endOf(service, request.id);
      expect(report).toMatchObject({ outcome: "failed", uses: old, failure: { code: "move.deadline" } });
      await service.stop(AbortSignal.abort());
    });
  });

  it("slows its copy down while the guest's flushes take too long", async () => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      const { request } = await service.diskMoves.request(requested, "ada", never);
      await controllers.clock.sleep(4_000, never);
      const limits = (): readonly string[] => controllers.disk.calls.filter((call) => call.startsWith("limit"));
      expect(limits()).toEqual([]);
      controllers.disk.flushMs = 40;
      await controllers.clock.sleep(2_500, never);
      expect(limits().length).toBeGreaterThan(0);
      expect((await controllers.endOf(service, request.id)).report?.outcome).toBe("completed");
      await service.stop(AbortSignal.abort());
    });
  });

  it.each([
    [true, "its QEMU process 4711 still runs"],
    [false, "it is unknown whether its QEMU process still runs: ps failed"],
  ])("waits while libvirt has lost the VM, but QEMU may still run (ps works: %s)", async (listsProcesses, why) => {
    await inVirtualTime(async (controllers) => {
      controllers.disk.listsProcesses = listsProcesses;
      const { service } = await controllers.begin();
      controllers.disk.onCall = (name) => {
        if (name === "switch") controllers.disk.isLost = true;
      };
      const { request } = await service.diskMoves.request(requested, "ada", never);
      await controllers.clock.sleep(20_000, never);
      expect((await service.diskMoves.find(request.id)).state).toMatchObject({
        phase: "unsettled",
        why: expect.stringContaining(why) as string,
      });
      await service.stop(AbortSignal.abort());
    });
  });

  it.each([
    ["has preallocated metadata", 1],
    ["is not measured in time", undefined],
  ])("needs the full size if the old image %s", async (_, mappedShare) => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      controllers.disk.mappedShare = mappedShare;
      const { room, predicted } = await service.diskMoves.preview(requested, never);
      expect([room?.neededBytes, predicted?.bytes]).toEqual([4 * 2 ** 30, 4 * 2 ** 30]);
      await service.stop(AbortSignal.abort());
    });
  });

  it.each([
    [true, "contains another file"],
    [false, "is unused: Permission denied"],
  ])("is blocked by a file that libvirt does not list (the shell sees it: %s)", async (seesFolders, why) => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      controllers.disk.unlistedFiles.add(moved);
      controllers.disk.seesFolders = seesFolders;
      const { checks } = await service.diskMoves.preview(requested, never);
      expect(checks.find(({ rule }) => rule === "disk-place")).toMatchObject({
        severity: "block",
        message: expect.stringContaining(why) as string,
      });
      await service.stop(AbortSignal.abort());
    });
  });

  it.each([
    [true, []],
    [false, [moved]],
  ])("keeps its new image in the list of leftovers unless it is proven deleted (%s)", async (seesFolders, listed) => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      const { disk, store } = controllers;
      disk.failing.set("create-volume", "Permission denied");
      disk.failing.set("start-copy", "the copy failed");
      disk.onCall = (name) => {
        if (name === "start-copy") disk.seesFolders = seesFolders;
      };
      const { request } = await service.diskMoves.request(requested, "ada", never);
      expect((await controllers.endOf(service, request.id)).report).toMatchObject({ outcome: "failed", uses: old });
      expect([...disk.unlistedFiles]).toEqual(listed);
      expect((await store.disks.leftovers()).map(({ path }) => path)).toEqual(listed);
      await service.stop(AbortSignal.abort());
    });
  });

  it("keeps its new image as a leftover if a program has it open", async () => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      const { disk, store } = controllers;
      disk.failing.set("start-copy", "the copy failed");
      disk.isLocked = true;
      await controllers.endOf(service, (await service.diskMoves.request(requested, "ada", never)).request.id);
      expect([...disk.files]).toEqual([old, moved]);
      expect(await store.disks.leftovers()).toMatchObject([{ path: moved }]);
      await service.stop(AbortSignal.abort());
    });
  });

  it("is cancelled before the storage pool is full, and leaves no file", async () => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      const { request } = await service.diskMoves.request(requested, "ada", never);
      await controllers.clock.sleep(3_000, never);
      controllers.disk.availableBytes = 2 ** 30;
      const { report } = await controllers.endOf(service, request.id);
      expect(report).toMatchObject({ outcome: "failed", uses: old });
      expect(report?.failure?.message).toContain("the storage pool fast on h1 has only 1.0 GiB left");
      expect([...controllers.disk.files]).toEqual([old]);
      await service.stop(AbortSignal.abort());
    });
  });

  it("and a migration of the same VM run one after the other", async () => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      const { request } = await service.diskMoves.request(requested, "ada", never);
      const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
      const migration = await service.moves.request({ vm: "web1", target: hostName("h2"), ...options }, "ada");
      await controllers.clock.sleep(2_000, never);
      expect(await service.moves.find(migration.request.id)).toMatchObject({
        state: { phase: "queued" },
        waitsFor: [{ kind: "vm", message: "a disk of web1 is being moved" }],
      });
      await expect(service.vms.power(request.vm, { action: "shutdown" }, "ada", never)).rejects.toMatchObject({
        code: "vm.busy",
      });
      await controllers.endOf(service, request.id);
      await controllers.clock.sleep(60_000, never);
      expect((await service.moves.find(migration.request.id)).state.phase).not.toBe("queued");
      await service.stop(AbortSignal.abort());
    });
  });

  it("is predicted from earlier ones, and refused for unknown disks and places", async () => {
    await inVirtualTime(async (controllers) => {
      const { service } = await controllers.begin();
      const { request } = await service.diskMoves.request(requested, "ada", never);
      const { report } = await controllers.endOf(service, request.id);
      const preview = await service.diskMoves.preview({ ...requested, to: "san" }, never);
      expect(preview).toMatchObject({
        outcome: "ready",
        from: { pool: "fast" },
        to: { path: "/srv/san/web1-2.qcow2" },
      });
      const errorMs = (preview.predicted?.totalMs ?? 0) - (report?.measured?.moveMs ?? 0);
      expect(Math.abs(errorMs)).toBeLessThanOrEqual(2_000);
      controllers.disk.files.add("/srv/san/web1-2.qcow2");
      controllers.disk.live = controllers.disk.stored = "/srv/fast/web1-2.qcow2";
      expect((await service.diskMoves.preview({ ...requested, to: "san" }, never)).to.path).toBe(
        "/srv/san/web1-3.qcow2",
      );
      controllers.disk.live = controllers.disk.stored = moved;
      await expect(service.diskMoves.preview({ ...requested, disk: "vdx" }, never)).rejects.toMatchObject({
        code: "disk.unknown",
        message: "web1 has no disk vdx. Its disks: vda",
      });
      await expect(service.diskMoves.preview({ ...requested, to: "tape" }, never)).rejects.toMatchObject({
        code: "disk.no-place",
      });
      expect((await service.diskMoves.preview(requested, never)).checks[0]).toMatchObject({
        rule: "disk-place",
        severity: "block",
      });
      await service.stop(AbortSignal.abort());
    });
  });
});
