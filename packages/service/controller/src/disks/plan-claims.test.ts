/** Two VMs have a local disk of 600 MiB each. Every plan runs with room for one of them, and with room for both. */
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { SimulatedCluster, VirtualClock, oneSwitch } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { Service } from "../index.ts";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const names = ["h1", "h2"];
const [h1, h2] = [hostName("h1"), hostName("h2")];
const never = new AbortController().signal;
const vms = ["vm1", "vm2"];

interface Stage {
  readonly poolMiB: Readonly<Record<string, number>>;
  readonly sharedPools: readonly string[];
  /** The size of a third disk that stays in the pool `ssd` of h2. */
  readonly takenMiB?: number;
}

/** @returns the result of `play`, and the hosts of both VMs afterwards. */
async function after<Result>(
  { poolMiB, sharedPools, takenMiB = 1 }: Stage,
  play: (service: Service) => Promise<Result>,
) {
  const clock = new VirtualClock();
  const vmOf = (name: string, host: string, sizeMiB: number) => {
    const disks = [{ target: "vda", capacityMiB: sizeMiB, heldMiB: sizeMiB }];
    return { name, host, memoryMiB: 1_024, persistent: true, pool: "ssd", disks };
  };
  const cluster = new SimulatedCluster({
    hosts: plainHosts(names).map((host) => ({ ...host, pools: sharedPools, localPools: ["ssd", "fast"] })),
    ...oneSwitch(names, 1e9),
    vms: [...vms.map((name) => vmOf(name, h1, 600)), vmOf("resident", h2, takenMiB)],
    poolBytes: Object.fromEntries(Object.entries(poolMiB).map(([pool, size]) => [pool, size * 2 ** 20])),
    seed: 1,
    clock,
  });
  const { world } = cluster.connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, observeIntervalMs: 10_000, maxMoves: 4, log: silentLog, as: "service" });
  const run = async (): Promise<Result> => {
    await service.start();
    const result = await play(service);
    await clock.sleep(300_000, never);
    const moves = await store.journal.pageMoves({ limit: 100 });
    const diskMoves = await store.disks.pageMoves({ limit: 100 });
    expect([...moves, ...diskMoves].filter(({ state }) => state.phase !== "completed")).toEqual([]);
    await service.stop(AbortSignal.abort());
    return result;
  };
  const result = await clock.run(run());
  await store.close();
  return { result, hosts: vms.flatMap((name) => cluster.runningOn(name)) };
}

async function evacuate({ hosts }: Service): Promise<readonly string[]> {
  const { waves, blocked } = await hosts.previewEvacuation(h1, never);
  await hosts.enterMaintenance(h1, "ann");
  const ways = waves.flat().map(({ diskMoves }) => (diskMoves === undefined ? "copy" : "shared pool"));
  return [...ways.toSorted(), ...blocked.map(({ candidates }) => candidates[0]?.checks[0]?.rule ?? "")];
}

test.each([
  [3_000, ["copy", "disk-room"], [h2, h1]],
  [2_000, ["copy", "copy"], [h2, h2]],
])("an evacuation adds up the copies into a pool of 4,200 MiB with %i MiB in use", async (takenMiB, result, hosts) => {
  expect(await after({ poolMiB: { ssd: 4_200 }, sharedPools: [], takenMiB }, evacuate)).toEqual({ result, hosts });
});

test.each([
  [1_000, ["copy", "shared pool"]],
  [2_000, ["shared pool", "shared pool"]],
])("an evacuation adds up its disk moves into a shared pool of %i MiB, and copies the rest", async (san, result) => {
  expect(await after({ poolMiB: { san }, sharedPools: ["san"] }, evacuate)).toEqual({ result, hosts: [h2, h2] });
});

test.each([
  [1_000, h2, 1],
  [1_000, undefined, 1],
  [2_000, h2, 0],
  [2_000, undefined, 0],
])("a batch adds up the copies into a pool of %i MiB with the target %s", async (fast, target, blockedCount) => {
  const moves = vms.map((vm) => ({ vm, target, after: [] }));
  const options = { ...defaultMoveOptions, copyStorage: "full", storage: [{ to: "fast" }] } as const;
  const { result, hosts } = await after({ poolMiB: { fast }, sharedPools: [] }, async ({ batches }) => {
    const spec = { moves, options, onFailure: "continue" } as const;
    const { blocked } = await batches.preview(spec, never);
    await batches.request(spec, "ann", never);
    return blocked.map(({ why }) => why);
  });
  expect(result).toEqual(
    vms.slice(0, blockedCount).map(() => expect.stringContaining("after all planned copies") as string),
  );
  expect(hosts.filter((host) => host === h1)).toHaveLength(blockedCount);
});
