/** The report of a migration is written after its last state. A fault in between must not leave it without a result. */
import { isOver } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { MoveId } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, storeOfProcess, VirtualClock } from "@trunkline/simulator";
import type { SimulatedProcess, VmSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import type { OpenStore } from "@trunkline/store";
import { expect, it, vi } from "vitest";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];
const live = {
  vm: "vm1",
  target: hostName("h2"),
  driver: "client",
  mode: "auto",
  handover: false,
  priority: 0,
} as const;

let clock: VirtualClock;
let cluster: SimulatedCluster;
let store: OpenStore;

async function inCluster(play: () => Promise<void>, vm: Partial<VmSpec> = {}): Promise<void> {
  clock = new VirtualClock();
  cluster = new SimulatedCluster({
    hosts: plainHosts(hosts).map((host) => ({ ...host, localPools: ["own"] })),
    ...oneSwitch(hosts, 1e9),
    vms: [{ name: "vm1", host: "h1", memoryMiB: 512, dirtyRateBps: 1e6, workingSetMiB: 1, persistent: true, ...vm }],
    seed: 1,
    clock,
  });
  store = await openStore({ path: ":memory:", clock });
  await clock.run(play());
  expect(cluster.violations()).toEqual([]);
  await store.close();
}

interface Controller {
  readonly service: Service;
  readonly process: SimulatedProcess;
}

/** A `doomed` controller dies as soon as it has stored the last state of a migration. */
async function started(name: "doomed" | "healthy"): Promise<Controller> {
  store = store.successor();
  const process = cluster.connect(name);
  const service = new Service({
    world: process.world,
    store: storeOfProcess(store, process, {
      append: (_id, _event, state) => {
        if (name === "doomed" && isOver(state)) process.kill();
      },
    }),
    as: "service",
    observeIntervalMs: 5_000,
    maxMoves: 2,
    log: silentLog,
  });
  await service.start();
  return { service, process };
}

async function until(isTrue: () => Promise<boolean> | boolean): Promise<void> {
  for (let second = 0; second < 900; second += 1) {
    if (await isTrue()) return;
    await clock.sleep(1_000, never);
  }
  throw new Error(`still not true: ${isTrue.toString()}`);
}

const outcomeOf = async (id: MoveId): Promise<string | undefined> =>
  (await store.journal.findMove(id))?.report?.outcome;

it("a migration whose result was unknown gets its result, although the controller that found it dies", async () => {
  const play = async (): Promise<void> => {
    const { service, process } = await started("doomed");
    cluster.hooks.onCall = ({ name, when }) => {
      if (name === "finish" && when === "after") cluster.killDaemon("h2");
      return name === "finish" && when === "after" ? "lose" : undefined;
    };
    const { id } = (await service.moves.request(live, "ann")).request;
    await until(async () => (await outcomeOf(id)) === "unsettled");
    cluster.startDaemon("h2");
    await until(() => !process.isAlive);

    const next = await started("healthy");
    expect((await next.service.moves.find(id)).report).toMatchObject({ outcome: "completed", runsOn: "h2" });
    await next.service.stop(AbortSignal.abort());
  };
  await inCluster(play);
});

it("a report that the store has refused is written later, without a restart", async () => {
  const play = async (): Promise<void> => {
    const { service } = await started("healthy");
    const addReport = vi.spyOn(store.journal, "addReport").mockRejectedValueOnce(new Error("disk I/O error"));
    const { id } = (await service.moves.request(live, "ann")).request;
    await until(async () => (await outcomeOf(id)) === "completed");
    expect(addReport).toHaveBeenCalledTimes(2);
    await service.stop(AbortSignal.abort());
  };
  await inCluster(play);
});

it("a refused migration whose report the store has refused leaves the queue, although its block has ended", async () => {
  const play = async (): Promise<void> => {
    const { service } = await started("healthy");
    vi.spyOn(store.journal, "addReport").mockImplementationOnce(() => {
      cluster.startDaemon("h2");
      throw new Error("disk I/O error");
    });
    cluster.killDaemon("h2");
    const { id } = (await service.moves.request(live, "ann")).request;
    await until(async () => (await outcomeOf(id)) !== undefined);
    expect([await outcomeOf(id), cluster.runningOn("vm1")]).toEqual(["refused", ["h1"]]);
    await service.stop(AbortSignal.abort());
  };
  await inCluster(play);
});

it("a controller starts while it removes the copy of a failed migration, and the VM waits for that", async () => {
  const play = async (): Promise<void> => {
    const { service, process } = await started("doomed");
    const copied = { ...live, copyStorage: "full" } as const;
    const { id } = (await service.moves.request(copied, "ann")).request;
    await until(async () => (await service.moves.find(id)).state.phase === "copying");
    cluster.killEmulator("h2", "vm1");
    await until(() => !process.isAlive);

    cluster.hooks.onCall = ({ name, when }) =>
      name === "remove-volume" && when === "before" ? { delayMs: 10_000 } : undefined;
    const next = await started("healthy");
    expect(await outcomeOf(id)).toBeUndefined();
    const again = (await next.service.moves.request(copied, "ann")).request.id;
    await clock.sleep(5_000, never);
    expect([await outcomeOf(id), (await next.service.moves.find(again)).state.phase]).toEqual([undefined, "queued"]);

    await until(async () => (await outcomeOf(again)) === "completed");
    const { report } = await next.service.moves.find(id);
    expect(report).toMatchObject({ outcome: "failed", runsOn: "h1" });
    expect(report?.evidence).toContainEqual(expect.objectContaining({ rule: "disk-copy", severity: "pass" }));
    await next.service.stop(AbortSignal.abort());
  };
  await inCluster(play, { disks: [{ target: "vda", pool: "own", capacityMiB: 2_048, heldMiB: 1_024 }] });
});
