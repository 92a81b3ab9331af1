/** Resource pools of a simulated cluster: admission, members, and restarts of the controller. */
import { afterEach, beforeEach, expect, it } from "vitest";
import { Service } from "../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import { hostName, messageOf } from "@trunkline/model";
import type { PoolStatus, ResourceClaim } from "@trunkline/model";
import type { Store } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";

let clock: VirtualClock;
let cluster: SimulatedCluster;
let store: Store;
let service: Service;

const start = async (): Promise<void> => {
  const { world } = cluster.connect("pooling");
  service = new Service({ world, store, as: "service", observeIntervalMs: 5_000, maxMoves: 4, log: silentLog });
  await clock.run(service.start());
};

/** Two hosts with 8 threads each. */
beforeEach(async () => {
  clock = new VirtualClock();
  const hosts = ["ada", "grace"].map((name) => ({ name, cpuThreads: 8, memoryMiB: 8_192 }));
  const vms = ["web", "db", "job"].map((name) => ({ name, host: "ada", memoryMiB: 512, vcpus: 4, cpuDemand: 2 }));
  const links = [{ a: { device: "ada", port: "up0" }, b: { device: "grace", port: "up0" }, rateBps: 1e9 }];
  cluster = new SimulatedCluster({ hosts, vms, links, seed: 1, clock });
  store = await openStore({ path: ":memory:", clock });
  await start();
});
afterEach(async () => {
  await clock.run(service.stop(AbortSignal.abort()));
  await store.close();
});

const never = new AbortController().signal;
const claim = (change: Partial<ResourceClaim> = {}): ResourceClaim => ({
  shares: "normal",
  reservation: 0,
  limit: null,
  ...change,
});
const reserving = (threads: number) => ({ cpu: claim({ reservation: threads }), memory: claim() });
const spec = (name: string, threads: number, parent: string | null = null) => ({
  ...reserving(threads),
  name,
  parent,
  isExpandable: true,
});
const codeOf = async (work: Promise<unknown>): Promise<string> => {
  try {
    await clock.run(work);
    return "done";
  } catch (error) {
    return `${String((error as { code?: string }).code)}: ${messageOf(error)}`;
  }
};
const pools = async (): Promise<readonly PoolStatus[]> => await clock.run(service.pools.list(never));
const members = async (): Promise<readonly string[]> =>
  (await pools()).map(({ pool }) => `${pool.name}: ${pool.vms.map(({ name }) => name).join(" ")}`);

it("a change of pools is refused if it is invalid or if the cluster cannot satisfy the reservations", async () => {
  expect(await codeOf(service.pools.set(spec("shop", 10), "ann", never))).toBe("done");
  expect(await codeOf(service.pools.set(spec("lab", 7), "ann", never))).toBe(
    "pool.not-admitted: the reservations need 17 threads, but the cluster has only 16",
  );
  expect(
    await codeOf(service.pools.set({ ...spec("lab", 4), cpu: claim({ reservation: 4, limit: 2 }) }, "ann", never)),
  ).toMatch(/^pool\.invalid: the limit of lab \(2 threads\) is lower/);
  expect(await codeOf(service.pools.set(spec("lab", 0, "nowhere"), "ann", never))).toMatch(/^pool\.unknown/);
  expect(await codeOf(service.pools.set(spec("inner", 2, "shop"), "ann", never))).toBe("done");
  expect(await codeOf(service.pools.set(spec("shop", 10, "inner"), "ann", never))).toBe(
    "pool.invalid: the pool shop cannot contain itself",
  );
  expect(await codeOf(service.pools.remove("shop", "ann"))).toMatch(
    /^pool\.invalid: the pool shop contains other pools: inner/,
  );
  expect(await codeOf(service.pools.assign("inner", ["web"], reserving(17), "ann", never))).toMatch(
    /^pool\.not-admitted/,
  );
  expect(await members()).toEqual(["inner: ", "shop: "]);
});

it("a VM is in one pool at a time, also after a restart of the controller", async () => {
  await clock.run(service.pools.set(spec("shop", 0), "ann", never));
  await clock.run(service.pools.set(spec("lab", 0), "ann", never));
  await clock.run(service.pools.assign("shop", ["web", "db", "web"], reserving(1), "ann", never));
  await clock.run(service.pools.assign("lab", ["db"], reserving(2), "ann", never));
  expect(await members()).toEqual(["lab: db", "shop: web"]);
  await clock.run(service.stop(AbortSignal.abort()));
  await start();
  expect(await members()).toEqual(["lab: db", "shop: web"]);
  expect((await pools()).map(({ cpu }) => cpu.reserved)).toEqual([2, 1]);
  expect(await codeOf(service.pools.release("lab", "web", "ann"))).toBe("vm.unknown: web is not in the pool lab");
  await clock.run(service.pools.release("lab", "db", "ann"));
  await clock.run(service.pools.remove("lab", "ann"));
  expect(await members()).toEqual(["shop: web"]);
});

it("a migration is blocked if the target cannot satisfy the CPU reservation of the VM, even if a person requests it", async () => {
  await clock.run(service.pools.set(spec("shop", 0), "ann", never));
  await clock.run(service.pools.assign("shop", ["web"], reserving(6), "ann", never));
  const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
  const reservationCheck = async (vm: string) => {
    const { checks } = await clock.run(service.moves.preview({ ...options, vm, target: hostName("grace") }, never));
    return checks.find(({ rule }) => rule === "cpu-reservation")?.severity;
  };
  expect(await reservationCheck("web")).toBe("pass");
  expect(await reservationCheck("job")).toBeUndefined();
  cluster.startVm("db", "grace");
  await clock.run(service.cluster.refresh(never));
  await clock.run(service.pools.assign("shop", ["db"], reserving(4), "ann", never));
  expect(await reservationCheck("web")).toBe("block");
});
