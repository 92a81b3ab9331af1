/** Actions on many VMs and the history of their hosts, in virtual time and through the real service. */
import { expect, it } from "vitest";
import { silentLog } from "@trunkline/ports";
import type { Store } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName } from "@trunkline/model";
import type { BulkAction, BulkTask } from "@trunkline/model";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { Service } from "../index.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2", "h3"];
const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;

interface Stage {
  readonly cluster: SimulatedCluster;
  readonly clock: VirtualClock;
  readonly service: Service;
  readonly store: Store;
  /** Ends the controller and starts another one with the same store. */
  readonly restart: () => Promise<Service>;
  readonly run: (action: BulkAction, target?: string) => Promise<BulkTask>;
}

const vmCount = 40;

async function play(work: (stage: Stage) => Promise<void>): Promise<void> {
  const clock = new VirtualClock();
  const store: Store = await openStore({ path: ":memory:", clock });
  const migration = (at: number) => ({ address: `10.20.0.${at + 1}`, vlan: 20 });
  const cluster = new SimulatedCluster({
    hosts: hosts.map((name, at) => ({ name, memoryMiB: 65_536, cpuThreads: 64, migration: migration(at) })),
    ...oneSwitch(hosts, 10e9),
    vms: Array.from({ length: vmCount }, (_, at) => ({ name: `vm${at}`, host: "h1", memoryMiB: 512 })),
    seed: 1,
    clock,
  });
  const begin = async (): Promise<Service> => {
    const { world } = cluster.connect("controller");
    const service = new Service({ world, store, as: "service", observeIntervalMs: 1_000, maxMoves: 8, log: silentLog });
    await service.start();
    return service;
  };
  await clock.run(
    (async () => {
      let service = await begin();
      const run: Stage["run"] = async (action, target) => {
        const vms = service.cluster.snapshot().vms.map(({ name }) => name);
        const to = target === undefined ? {} : { target: hostName(target) };
        return await service.bulk.request({ action, vms, options, mayVanish: false, ...to }, "ann");
      };
      const restart = async (): Promise<Service> => {
        await service.stop(AbortSignal.abort());
        service = await begin();
        return service;
      };
      try {
        await work({ cluster, clock, service, store, restart, run });
      } finally {
        await service.stop(AbortSignal.abort());
      }
    })(),
  );
  expect(cluster.violations()).toEqual([]);
  await store.close();
}

async function ended({ clock }: Stage, service: Service, id: string): Promise<BulkTask> {
  for (;;) {
    const task = await service.bulk.find(id);
    if (task.state !== "running") return task;
    await clock.sleep(1_000, never);
  }
}

it("all VMs are powered off, and an action that has nothing to do ends at once", async () => {
  await play(async (stage) => {
    const { cluster, service, run } = stage;
    const { id } = await run("power-off");
    expect(await ended(stage, service, id)).toMatchObject({
      state: "completed",
      vms: vmCount,
      done: vmCount,
      failed: 0,
    });
    expect(cluster.runningOn("vm7")).toEqual([]);
    const again = await run("power-off");
    expect(await ended(stage, service, again.id)).toMatchObject({ state: "completed", vms: 0 });
    expect((await service.bulk.list(1)).map((task) => task.id)).toEqual([again.id]);
  });
});

it("a restarted controller continues the migrations, and each VM knows who moved it", async () => {
  await play(async (stage) => {
    const { cluster, clock, run, restart } = stage;
    const { id } = await run("migrate", "h2");
    await clock.sleep(5_000, never);
    const service = await restart();
    const task = await ended(stage, service, id);
    expect(task.done + task.failed).toBe(vmCount);
    expect(task.done).toBeGreaterThan(vmCount / 2);
    const last = cluster.vm(`vm${vmCount - 1}`);
    expect(cluster.runningOn(last.name)).toEqual(["h2"]);
    const { places } = await service.vms.placements(last.id);
    expect(places).toMatchObject([{ host: "h2", from: "h1", cause: "migration", by: "ann", origin: "operator" }]);
  });
});

it("after a crash, a migration of another user is not part of the task", async () => {
  await play(async (stage) => {
    const { clock, service, store, run, restart } = stage;
    const { id } = await run("migrate", "h2");
    await clock.sleep(1_000, never);
    const [[begun] = []] = await store.intents.runningBulkTasks();
    const [first] = begun?.open ?? [];
    if (begun === undefined || first === undefined) throw new TypeError("the task has not begun");
    await ended(stage, service, id);
    const { request } = await service.moves.request({ ...options, vm: first.vm, target: hostName("h3") }, "bob");
    await service.moves.cancel(request.id, "bob");
    // The controller crashed before it stored the results.
    await store.intents.putBulkTask(begun);
    expect((await ended(stage, await restart(), id)).failures.map(({ vm }) => vm)).not.toContain(first.vm);
  });
});

it("a cancelled task begins no further VM", async () => {
  await play(async (stage) => {
    const { clock, service, run } = stage;
    const { id } = await run("migrate", "h3");
    await clock.sleep(2_000, never);
    await service.bulk.cancel(id, "ann");
    const task = await ended(stage, service, id);
    expect(task.state).toBe("cancelled");
    expect(task.done + task.failed).toBeLessThan(vmCount);
    await expect(service.bulk.cancel(id, "ann")).rejects.toMatchObject({ code: "bulk.over" });
    await expect(service.bulk.find("nothing")).rejects.toMatchObject({ code: "bulk.unknown" });
  });
});

it("a VM knows who started it and since when it runs; a reboot counts as a new start", async () => {
  await play(async ({ cluster, clock, service }) => {
    const { id } = cluster.vm("vm1");
    const since = (): string | undefined => {
      const seen = service.cluster.snapshot().vms.find((vm) => vm.id === id);
      return seen === undefined ? undefined : service.vms.runningSince(seen);
    };
    await clock.sleep(5_000, never);
    // The VM ran long before Trunkline began.
    expect(Date.parse(since() ?? "")).toBeLessThan(Date.parse(clock.timestamp()) - 86_400_000);
    await service.vms.power(id, { action: "power-off" }, "ann", never);
    await clock.sleep(3_000, never);
    expect(since()).toBeUndefined();
    const { host } = await service.vms.power(id, { action: "start" }, "ann", never);
    await clock.sleep(3_000, never);
    const started = since();
    expect((await service.vms.placements(id)).places).toMatchObject([{ host, cause: "start", by: "ann" }]);
    await service.vms.power(id, { action: "reset" }, "ann", never);
    expect(since() ?? "").not.toBe(started);
    // Another program stops and starts the VM.
    await service.vms.power(id, { action: "power-off" }, "ann", never);
    await clock.sleep(300_000, never);
    cluster.startVm("vm1", host);
    await clock.sleep(5_000, never);
    const [latest] = (await service.vms.placements(id)).places;
    expect(latest).toMatchObject({ host, cause: "outside", by: null });
  });
});
