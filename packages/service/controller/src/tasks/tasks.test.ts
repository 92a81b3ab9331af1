/** Tasks through the real service, in virtual time. The crash runs kill the controller at each of their records. */
import { expect, it } from "vitest";
import { hostName, isTaskOpen, vmId } from "@trunkline/model";
import type { TaskRecord } from "@trunkline/model";
import { silentLog, storeWith } from "@trunkline/ports";
import type { Store } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch, storeOfProcess } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import type { ServiceOptions } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const names = ["h1", "h2", "h3"];
const [h1, h2] = [hostName("h1"), hostName("h2")];
const vms = ["vm1", "vm2", "vm3", "vm4"];
const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
const dayMs = 86_400_000;

interface Scenario {
  readonly cluster: SimulatedCluster;
  readonly clock: VirtualClock;
  readonly store: Store;
  /** Kills the present controller, if there is one, and starts another one after a pause. */
  readonly start: (given?: Partial<ServiceOptions>, pauseMs?: number) => Promise<Service>;
  readonly ended: (service: Service, id: string) => Promise<TaskRecord>;
}

async function play(work: (scenario: Scenario) => Promise<void>): Promise<void> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names).map((host) => ({ ...host, updates: { packages: 2, installMs: 5_000 }, bootMs: 10_000 })),
    ...oneSwitch(names, 1e9),
    vms: vms.map((name) => ({ name, host: "h1", memoryMiB: 512, persistent: true })),
    seed: 1,
    clock,
  });
  let kill = (): void => undefined;
  const start: Scenario["start"] = async (given = {}, pauseMs = 0) => {
    kill();
    await clock.sleep(pauseMs, never);
    const process = cluster.connect(`controller-${clock.nowMs()}`);
    kill = () => process.kill();
    const fixed = { as: "service", observeIntervalMs: 10_000, maxMoves: 4, log: silentLog } as const;
    const own = storeOfProcess(given.store ?? store, process, {});
    const service = new Service({ ...fixed, ...given, world: process.world, store: own });
    await service.start();
    return service;
  };
  const ended: Scenario["ended"] = async ({ tasks }, id) => {
    for (let waited = 0; waited < 3_600 && isTaskOpen(await tasks.find(id)); waited += 1)
      await clock.sleep(1_000, never);
    return await tasks.find(id);
  };
  await clock.run(work({ cluster, clock, store, start, ended }).finally(() => kill()));
  expect(cluster.violations()).toEqual([]);
  await store.close();
}

/** Writes records as versions without tasks did: no task for a record, and no parent in a request. */
function withoutTasks(store: Store): Store {
  const replacing = <Port extends object>(port: Port, own: Partial<Port>): Port =>
    new Proxy(port, {
      get: (target, name) => {
        const found: unknown = Reflect.get(own, name) ?? Reflect.get(target, name);
        return typeof found === "function" ? (found.bind(target) as unknown) : found;
      },
    });
  const { intents, journal } = store;
  return storeWith(store, {
    journal: replacing(journal, {
      addMove: async (request, state) =>
        await journal.addMove({ ...request, asked: { ...request.asked, parent: undefined } }, state),
    }),
    intents: replacing(intents, {
      putBatch: async (batch) => await intents.putBatch(batch),
      addBulkTask: async (record, ids) => await intents.addBulkTask(record, ids),
      putBulkTask: async (record) => await intents.putBulkTask(record),
      putUpdateRun: async (run) => await intents.putUpdateRun(run),
      putHostRecord: async (record) =>
        await intents.putHostRecord({
          ...record,
          evacuation: record.evacuation && { ...record.evacuation, parent: undefined },
        }),
    }),
  });
}

const update = { hosts: [h1], options: { return: "home", reboot: "needed" } } as const;

const requests: Readonly<Record<string, (service: Service) => Promise<unknown>>> = {
  batch: async ({ batches }) =>
    await batches.request(
      { moves: vms.map((vm) => ({ vm, target: h2, after: [] })), onFailure: "continue", options },
      "ann",
      never,
    ),
  bulk: async ({ bulk }) => await bulk.request({ action: "migrate", vms, options, mayVanish: false }, "ann"),
  evacuation: async ({ hosts }) => await hosts.enterMaintenance(h1, "ann"),
  update: async ({ updates }) => await updates.begin(update, "ann"),
};

it.each(Object.entries(requests))(
  "an open %s of an earlier version is a task with children, and can be cancelled",
  async (kind, request) => {
    await play(async ({ cluster, clock, store, start, ended }) => {
      await request(await start({ store: withoutTasks(store) }));
      while ((await store.journal.unfinished()).length < vms.length) await clock.sleep(200, never);
      const service = await start({ maxMoves: 1 });
      const open = await service.tasks.open(100);
      const roots = open.filter(({ parent }) => parent === null);
      expect(roots).toMatchObject([{ kind, actor: "ann", state: "running" }]);
      const id = roots[0]?.id ?? "";
      const queued = open.filter(({ state }) => state === "queued");
      expect(queued.length).toBeGreaterThan(0);
      await service.tasks.cancel(id, "bob");
      expect(await ended(service, id)).toMatchObject({ state: "cancelled", cancelledBy: "bob" });
      for (const { object } of queued) expect(cluster.runningOn(object?.name ?? "")).toEqual(["h1"]);
      await expect(service.tasks.cancel(id, "bob")).rejects.toMatchObject({ code: "task.over" });
    });
  },
);

it("an update contains its evacuation and the return of the VMs, and all events name its user", async () => {
  await play(async ({ clock, store, start, ended }) => {
    const service = await start();
    const id = `update:${(await service.updates.begin(update, "ann")).id}`;
    while ((await service.tasks.children(id, 9)).length === 0) await clock.sleep(200, never);
    const [evacuation] = await service.tasks.children(id, 9);
    await expect(service.tasks.cancel(evacuation?.id ?? "", "bob")).rejects.toMatchObject({
      code: "task.not-cancellable",
      hint: expect.stringContaining(id) as string,
    });
    expect(await ended(service, id)).toMatchObject({ state: "completed", result: "1 of 1 host done" });
    const children = await service.tasks.children(id, 9);
    expect(children).toMatchObject([{ title: "Evacuate for update" }, { title: "Return VMs" }]);
    for (const child of children) expect(await service.tasks.children(child.id, 9)).toHaveLength(vms.length);
    const actors = (await store.events.since(0, 1_000)).flatMap(({ event }) => event.by ?? []);
    expect(new Set(actors)).toEqual(new Set(["ann"]));
  });
});

it("a command cancels a bulk task while no service runs, and the next service begins no further VM", async () => {
  await play(async ({ cluster, clock, store, start, ended }) => {
    const { id } = await (
      await start({ maxMoves: 1 })
    ).bulk.request({ action: "migrate", vms, options, mayVanish: false }, "ann");
    while ((await store.journal.unfinished()).length < vms.length) await clock.sleep(200, never);
    await (await start({ as: "command" })).tasks.cancel(id, "bob");
    expect(await ended(await start(), id)).toMatchObject({ state: "cancelled", cancelledBy: "bob" });
    expect(vms.filter((vm) => cluster.runningOn(vm).includes("h1")).length).toBeGreaterThanOrEqual(vms.length - 1);
  });
});

it("the service backs up the definitions of VMs without a server", async () => {
  await play(async ({ clock, store, start }) => {
    await start();
    await clock.sleep(120_000, never);
    expect((await store.definitions.list()).map(({ name }) => name)).toEqual(vms);
  });
});

it("history stays by default; the retention deletes it, except what maintenance and leftovers still need", async () => {
  await play(async ({ cluster, clock, store, start, ended }) => {
    const first = await start();
    const migrate = async (vm: string): Promise<string> => {
      const { id } = (await first.moves.request({ ...options, vm, target: h2 }, "ann")).request;
      await ended(first, id);
      return id;
    };
    const [plain, withLeftover] = [await migrate("vm1"), await migrate("vm2")];
    const file = { host: h1, path: "/vms/vm2.qcow2" };
    const owner = { vm: vmId(cluster.vm("vm2").id), vmName: "vm2", leftAt: clock.timestamp(), bytes: 1 };
    await store.disks.putLeftover({ ...file, ...owner, id: `${withLeftover}-vda`, replacedBy: { ...file, host: h2 } });
    await first.hosts.enterMaintenance(h1, "ann");
    // The definitions are read again after the migrations.
    await clock.sleep(600_000, never);
    const kept = async (): Promise<readonly string[]> => {
      await clock.sleep(5_000, never);
      return (await store.journal.listMoves(9)).map(({ request }) => request.vmName).toSorted();
    };
    await start({}, 3 * dayMs);
    expect(await kept()).toEqual(vms);
    await start({ retention: { taskDays: 4, auditDays: 0 } });
    expect(await kept()).toEqual(vms);
    const service = await start({ retention: { taskDays: 2, auditDays: 0 } });
    expect(await kept()).toEqual(["vm2", "vm3", "vm4"]);
    await expect(service.tasks.find(plain)).rejects.toMatchObject({ code: "task.unknown" });
  });
});
