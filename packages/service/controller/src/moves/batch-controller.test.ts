/**
 * Batches on simulated hosts in virtual time: two full hosts swap VMs, a migration fails, and the controller is killed
 * after each write.
 */
import { describe, expect, it } from "vitest";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import type { BatchSpec } from "../index.ts";
import type { OpenStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { Batch, BatchId } from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { ClusterSpec, SimulatedProcess } from "@trunkline/simulator";

const never = new AbortController().signal;
const hosts = ["h1", "h2", "h3"];
/** Shortens the copies in the test that repeats a batch for each of its writes. */
const fastLinkBps = 10e9;

/** h1 and h2 have room for one large VM each, and h3 has room for one in addition to its own VM. */
const spec: Pick<ClusterSpec, "hosts" | "vms"> = {
  hosts: hosts.map((name, at) => ({
    name,
    memoryMiB: 1536,
    cpuThreads: 8,
    migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
  })),
  vms: [
    { name: "vm1", host: "h1", memoryMiB: 1024, dirtyRateBps: 50e6, workingSetMiB: 16, persistent: true },
    { name: "vm2", host: "h2", memoryMiB: 1024, dirtyRateBps: 50e6, workingSetMiB: 16, persistent: true },
    { name: "vm3", host: "h3", memoryMiB: 256, dirtyRateBps: 50e6, workingSetMiB: 16, persistent: true },
  ],
};

const moveSpec = (change: Partial<BatchSpec> = {}): BatchSpec => ({
  moves: [
    { vm: "vm1", target: hostName("h2"), after: [] },
    { vm: "vm2", target: hostName("h1"), after: [] },
    { vm: "vm3", target: hostName("h1"), after: ["vm1"] },
  ],
  onFailure: "stop",
  options: { driver: "client", mode: "auto", handover: false, priority: 0 },
  ...change,
});

/** A cluster and its controllers. Each controller starts after the previous one was stopped or killed. */
class Controllers {
  readonly clock: VirtualClock;
  readonly cluster: SimulatedCluster;
  /** Number of records that the current controller has written. */
  writes = 0;
  /** The current controller is killed after this number of writes. */
  diesAfter = Infinity;
  maxMoves = 100;
  store: OpenStore;
  #count = 0;

  constructor(clock: VirtualClock, store: OpenStore, rateBps: number) {
    this.clock = clock;
    this.cluster = new SimulatedCluster({ ...spec, ...oneSwitch(hosts, rateBps), seed: 1, clock });
    this.store = store;
  }

  async begin(): Promise<{ readonly service: Service; readonly process: SimulatedProcess }> {
    this.#count += 1;
    this.writes = 0;
    const process = this.cluster.connect(`controller-${this.#count}`);
    const service = new Service({
      world: process.world,
      store: this.#counted(process),
      as: "service",
      observeIntervalMs: 10_000,
      maxMoves: this.maxMoves,
      log: silentLog,
    });
    await service.start();
    return { service, process };
  }

  async endOf(id: BatchId): Promise<Batch> {
    const untilMs = this.clock.nowMs() + 1_800_000;
    for (;;) {
      const batch = await this.store.intents.findBatch(id);
      if (batch !== undefined && batch.state !== "running") return batch;
      if (this.clock.nowMs() > untilMs) throw new Error(`the batch never ended: ${JSON.stringify(batch)}`);
      await this.clock.sleep(1_000, never);
    }
  }

  #counted(process: SimulatedProcess): Store {
    const { store } = this;
    const { journal, intents } = store;
    const counted = async (work: () => Promise<void>): Promise<void> => {
      await process.whileAlive(work());
      this.writes += 1;
      if (this.writes === this.diesAfter) process.kill();
      await process.whileAlive(Promise.resolve());
    };
    const put = intents.putBatch.bind(intents);
    const add = journal.addMove.bind(journal);
    const append = journal.append.bind(journal);
    return proxied(store, {
      intents: proxied(intents, {
        putBatch: async (batch, change) => await counted(async () => await put(batch, change)),
      }),
      journal: proxied(journal, {
        addMove: async (request, state) => await counted(async () => await add(request, state)),
        append: async (id, event, state) => await counted(async () => await append(id, event, state)),
      }),
    });
  }
}

/** The same object with some members replaced. */
function proxied<T extends object>(original: T, changes: Partial<T>): T {
  return new Proxy(original, {
    get(target, name) {
      const own: unknown = Reflect.get(name in changes ? changes : target, name);
      return typeof own === "function" ? (own.bind(name in changes ? changes : target) as unknown) : own;
    },
  });
}

async function inVirtualTime(play: (controllers: Controllers) => Promise<void>, rateBps = 1e9): Promise<void> {
  const clock = new VirtualClock();
  const controllers = new Controllers(clock, await openStore({ path: ":memory:", clock }), rateBps);
  await clock.run(play(controllers));
  await controllers.store.close();
}

const linesOf = ({ steps }: Batch): readonly string[] =>
  steps.map(({ name, source, target, state }) => `${name} ${source}>${target} ${state}`);

const begun = async (
  controllers: Controllers,
  requested: BatchSpec,
): Promise<{ readonly service: Service; readonly id: BatchId }> => {
  const { service } = await controllers.begin();
  const { id } = await service.batches.request(requested, "ada", never);
  return { service, id };
};

describe("a batch on simulated hosts", () => {
  it("swaps two VMs between full hosts, and then migrates a third VM", async () => {
    await inVirtualTime(async (controllers) => {
      const { service, id } = await begun(controllers, moveSpec());
      const beganMs = controllers.clock.nowMs();
      const batch = await controllers.endOf(id);
      expect(batch.state).toBe("completed");
      expect(linesOf(batch)).toEqual(["vm1 h1>h3 moved", "vm2 h2>h1 moved", "vm1 h3>h2 moved", "vm3 h3>h1 moved"]);
      expect(["vm1", "vm2", "vm3"].map((vm) => controllers.cluster.runningOn(vm))).toEqual([["h2"], ["h1"], ["h1"]]);
      expect(controllers.cluster.violations()).toEqual([]);
      // The prediction does not include the checks before and after each copy.
      const tookMs = controllers.clock.nowMs() - beganMs;
      expect(tookMs).toBeGreaterThan(batch.predictedMs * 0.5);
      expect(tookMs).toBeLessThan(batch.predictedMs * 2);
      await service.stop(AbortSignal.abort());
    });
  });

  it("stops when a migration fails, or continues with the others if requested", async () => {
    for (const [onFailure, last] of [
      ["stop", "called-off"],
      ["continue", "moved"],
    ] as const)
      await inVirtualTime(async (controllers) => {
        const moves = [
          { vm: "vm1", target: hostName("h3"), after: [] },
          { vm: "vm3", target: hostName("h1"), after: ["vm1"] },
          { vm: "vm2", target: hostName("h1"), after: [] },
        ];
        const vm1Id = controllers.cluster.vms.find(({ name }) => name === "vm1")?.id;
        controllers.cluster.hooks.onCall = ({ name, when, vm }) =>
          name === "perform" && when === "before" && vm === vm1Id ? { refuse: "the copy broke" } : undefined;
        const { service, id } = await begun(controllers, moveSpec({ moves, onFailure }));
        const batch = await controllers.endOf(id);
        expect(batch.state).toBe("failed");
        // vm2 has room on h1 only after vm1 has left. If the batch continues, the memory check of vm2 fails.
        expect(linesOf(batch)).toEqual([
          "vm1 h1>h3 failed",
          `vm2 h2>h1 ${last === "moved" ? "failed" : "called-off"}`,
          "vm3 h3>h1 called-off",
        ]);
        expect(batch.steps[1]?.why).toContain(onFailure === "stop" ? "not started, because of vm1" : "MiB");
        expect(batch.steps[2]?.why).toContain(onFailure === "stop" ? "not started, because of vm1" : "depends on vm1");
        await service.stop(AbortSignal.abort());
      });
  });

  it("cancels a queued migration before it can take the slot of the failed one", async () => {
    await inVirtualTime(async (controllers) => {
      controllers.maxMoves = 1;
      const moves = [
        { vm: "vm1", target: hostName("h3"), after: [] },
        { vm: "vm3", target: hostName("h2"), after: [] },
      ];
      let copies = 0;
      controllers.cluster.hooks.onCall = ({ name, when }) => {
        if (name !== "perform" || when !== "before") return undefined;
        copies += 1;
        return copies === 1 ? { refuse: "the copy broke" } : undefined;
      };
      const { service, id } = await begun(controllers, moveSpec({ moves }));
      const { steps } = await controllers.endOf(id);
      expect(steps.map(({ state }) => state).toSorted()).toEqual(["called-off", "failed"]);
      expect(copies).toBe(1);
      await service.stop(AbortSignal.abort());
    });
  });

  it("is refused as a whole before it starts if one of its VMs cannot be migrated", async () => {
    await inVirtualTime(async (controllers) => {
      const moves = [
        { vm: "vm1", target: hostName("h2"), after: [] },
        { vm: "vm3", target: hostName("h1"), after: [] },
      ];
      const { service } = await controllers.begin();
      await expect(service.batches.request(moveSpec({ moves }), "ada", never)).rejects.toMatchObject({
        code: "batch.refused",
        message: expect.stringContaining("vm1 needs 1024 MiB on h2") as string,
      });
      expect(await service.batches.list(10)).toEqual([]);
      expect(await service.moves.page({ limit: 10 })).toEqual([]);
      const { id } = await service.batches.request(moveSpec({ moves, onFailure: "continue" }), "ada", never);
      expect(linesOf(await controllers.endOf(id))).toEqual(["vm3 h3>h1 moved", "vm1 h1>h2 failed"]);
      await service.stop(AbortSignal.abort());
    });
  });

  it("is cancelled as a whole: VMs stay on their source during the copy, and waiting migrations never start", async () => {
    await inVirtualTime(async (controllers) => {
      const { service, id } = await begun(controllers, moveSpec());
      await controllers.clock.sleep(3_000, never);
      const off = await service.batches.cancel(id, "bob");
      expect(off.calledOff).toEqual({ kind: "cancel", why: "the batch was cancelled by bob", by: "bob" });
      const batch = await controllers.endOf(id);
      expect(batch.state).toBe("cancelled");
      expect(new Set(batch.steps.map(({ state }) => state))).toEqual(new Set(["called-off"]));
      expect(["vm1", "vm2", "vm3"].map((vm) => controllers.cluster.runningOn(vm))).toEqual([["h1"], ["h2"], ["h3"]]);
      await expect(service.batches.cancel(id, "bob")).rejects.toMatchObject({ code: "batch.over" });
      await service.stop(AbortSignal.abort());
    });
  });

  it("continues after the controller was killed at any write: it ends with correct results, and runs no step twice", async () => {
    const outcomes = new Map<string, number>();
    let deaths = 0;
    for (let diesAfter = 2; ; diesAfter += 1) {
      let hasDied = false;
      await inVirtualTime(async (controllers) => {
        controllers.diesAfter = diesAfter;
        const first = await controllers.begin();
        const { id } = await first.service.batches.request(moveSpec(), "ada", never);
        while (first.process.isAlive && (await controllers.store.intents.findBatch(id))?.state === "running")
          await controllers.clock.sleep(500, never);
        hasDied = !first.process.isAlive;
        controllers.diesAfter = Infinity;
        let last = first.service;
        if (hasDied) {
          await controllers.clock.sleep(3_000, never);
          controllers.store = controllers.store.successor();
          last = (await controllers.begin()).service;
        }
        const batch = await controllers.endOf(id);
        outcomes.set(batch.state, (outcomes.get(batch.state) ?? 0) + 1);
        const moves = await controllers.store.journal.listMoves(100);
        const requested = batch.steps.flatMap(({ move }) => move ?? []);
        expect(moves.map(({ request }) => request.id).toSorted()).toEqual([...requested].toSorted());
        for (const step of batch.steps) {
          const outcome = moves.find(({ request }) => request.id === step.move)?.report?.outcome;
          expect(outcome === "completed").toBe(step.state === "moved");
        }
        const places = new Map(spec.vms.map(({ name, host }) => [name, host]));
        for (const { name, target, state } of batch.steps)
          if (state === "moved" && target !== null) places.set(name, target);
        for (const [name, host] of places) expect(controllers.cluster.runningOn(name)).toEqual([host]);
        expect(controllers.cluster.violations()).toEqual([]);
        await last.stop(AbortSignal.abort());
      }, fastLinkBps);
      if (!hasDied) break;
      deaths += 1;
    }
    expect(deaths).toBeGreaterThan(20);
    // After a kill between two migrations, the batch continues. After a kill during a copy, the migration fails and the batch stops.
    expect(outcomes.get("completed")).toBeGreaterThan(4);
    expect(outcomes.get("failed")).toBeGreaterThan(4);
  });
});
