/** Load balancing of a simulated cluster in virtual time. It starts useful migrations, and then no others. */
import type { Batch } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { ServiceLog, Store, World } from "@trunkline/ports";
import { demoCluster, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { Service } from "../index.ts";
import type { BalanceSettings } from "../index.ts";

const minuteMs = 60_000;
const maxBatches = 100;
/** The time in which loads are observed, and three plans after it. */
const firstBatchMinutes = 7;
/** The time for which a VM does not return to a host that it has left. */
const returnMinutes = 18;
let clock: VirtualClock;
let store: Store;
let service: Service;
/** Number of times that the bridges of any switch were read. */
let switchReads: number;
/** Number of calls to hosts, and a function that runs at each call. */
let hostCalls: number;
let onHostCall: () => void;

const defaultSettings: BalanceSettings = {
  automation: "full",
  threshold: 4,
  intervalMs: minuteMs,
  watchMs: 3 * minuteMs,
  restMs: 3 * minuteMs,
  maxMoves: 10,
  shadowThreshold: 0,
};

beforeEach(async () => {
  await begin(defaultSettings, silentLog);
});

async function begin(balance: BalanceSettings, log: ServiceLog): Promise<void> {
  clock = new VirtualClock();
  const { hosts, ...rest } = demoCluster(1);
  // With fewer threads, some hosts are busy, and one of them cannot satisfy the demand of its VMs.
  const crowded = { ...rest, hosts: hosts.map((host) => ({ ...host, cpuThreads: 14 })) };
  const cluster = new SimulatedCluster({ ...crowded, seed: 1, clock });
  store = await openStore({ path: ":memory:", clock });
  const world = countingCalls(cluster.connect("balancing").world);
  service = new Service({
    world,
    store,
    as: "service",
    observeIntervalMs: 10_000,
    maxMoves: 4,
    balance,
    log,
  });
  await clock.run(service.start());
}

/** Returns the same world, but counts its calls. */
function countingCalls(world: World): World {
  [switchReads, hostCalls, onHostCall] = [0, 0, () => undefined];
  const hypervisor: World["hypervisor"] = (name) => {
    hostCalls += 1;
    onHostCall();
    return world.hypervisor(name);
  };
  const virtualSwitches: World["virtualSwitches"] = () =>
    world.virtualSwitches().map((device) => ({
      ...device,
      readBridges: async (signal) => {
        switchReads += 1;
        return await device.readBridges(signal);
      },
    }));
  const counted = { hypervisor, virtualSwitches };
  return new Proxy(world, {
    get: (target, name): unknown => Reflect.get(Object.hasOwn(counted, name) ? counted : target, name),
  });
}

async function end(): Promise<void> {
  await clock.run(service.stop(AbortSignal.abort()));
  await store.close();
}
afterEach(end);

const pass = async (minutes: number): Promise<void> => {
  await clock.run(clock.sleep(minutes * minuteMs, new AbortController().signal));
};
const batches = async (): Promise<readonly Batch[]> => (await store.intents.listBatches(maxBatches)).toReversed();
const scoreNow = async (): Promise<number> =>
  (await clock.run(service.balance.plan({ threshold: 4, maxMoves: 10 }, new AbortController().signal))).score.before;

it("a balance plan reads each switch once, however many migrations it checks", async () => {
  // The controller reads the network again after its first contact with the hosts.
  await pass(1);
  const [readsBefore, beganMs] = [switchReads, clock.nowMs()];
  const plan = await clock.run(service.balance.plan({ threshold: 5, maxMoves: 10 }, new AbortController().signal));
  expect(plan.moves.length).toBeGreaterThan(1);
  const { hosts, switches } = service.cluster.snapshot().inventory;
  expect(switchReads).toBeGreaterThan(readsBefore);
  // The controller itself reads the network four times a minute.
  const cycles = Math.ceil((clock.nowMs() - beganMs) / (minuteMs / 4));
  expect(switchReads - readsBefore).toBeLessThanOrEqual((1 + cycles) * (hosts.length + switches.length));
});

/** After this number of calls, the first migrations are being checked. */
const callsBeforeAbort = 15;

it("a balance plan sends no further calls to hosts after its request was cancelled", async () => {
  // The background work asks all hosts once after the start.
  await clock.run(clock.sleep(1_000, new AbortController().signal));
  hostCalls = 0;
  const gone = new AbortController();
  const plan = service.balance.plan({ threshold: 5, maxMoves: 10 }, gone.signal);
  onHostCall = () => {
    if (hostCalls === callsBeforeAbort) gone.abort();
  };
  await expect(clock.run(plan)).rejects.toThrow("aborted");
  await clock.run(clock.sleep(1, new AbortController().signal));
  // Calls that are already running may end. If the abort counted as an answer, the plan would call every other host.
  expect(hostCalls).toBeGreaterThanOrEqual(callsBeforeAbort);
  expect(hostCalls).toBeLessThan(5 * callsBeforeAbort);
});

describe("full automation", () => {
  it("observes the cluster first, then improves the score, and then starts no more migrations", async () => {
    await pass(2);
    expect(await batches()).toEqual([]);
    const before = await scoreNow();
    await pass(returnMinutes);
    const made = await batches();
    expect(made.length).toBeGreaterThan(0);
    expect(new Set(made.map(({ origin }) => origin))).toEqual(new Set(["drs"]));
    const steps = made.flatMap((batch) => batch.steps);
    // The last migrations of a batch may have lost their gain.
    const dropped = steps.filter(({ state }) => state !== "moved");
    expect(dropped.filter(({ state }) => state !== "called-off")).toEqual([]);
    expect(dropped.length).toBeLessThan(steps.length / 4);
    expect(await scoreNow()).toBeGreaterThan(before + 1);
    // No VM returned to a host while it was barred, and no batch follows when it may return.
    const moved = steps.filter(({ state }) => state === "moved");
    for (const vm of new Set(moved.map((step) => step.vm))) {
      const own = moved.filter((step) => step.vm === vm);
      expect(new Set(own.flatMap(({ source, target }) => [source, target])).size).toBe(own.length + 1);
      expect(own.length).toBeLessThanOrEqual(2);
    }
    await pass(returnMinutes);
    expect(await batches()).toHaveLength(made.length);
  });

  it("starts no migrations while automation is paused, and continues when it is resumed", async () => {
    await clock.run(service.automation.pause("an upgrade", "ada"));
    await pass(firstBatchMinutes);
    expect(await batches()).toEqual([]);
    await clock.run(service.automation.resume("ada"));
    await pass(2);
    expect((await batches()).length).toBeGreaterThan(0);
  });
});

describe("a balance threshold for comparison", () => {
  const logged: string[] = [];
  const log: ServiceLog = { info: (text) => logged.push(text), warn: (text) => logged.push(text) };
  const comparisons = (): readonly string[] => logged.filter((text) => text.includes("(comparison only)"));
  beforeEach(async () => {
    logged.length = 0;
    await end();
  });

  it("starts no migrations, but logs those that it would start", async () => {
    await begin({ ...defaultSettings, automation: "manual", shadowThreshold: 4 }, log);
    await pass(firstBatchMinutes);
    expect(await batches()).toEqual([]);
    expect(comparisons().length).toBeGreaterThan(0);
    for (const line of comparisons())
      expect(line).toMatch(
        /^threshold 4 \(comparison only\) would (also migrate \S+ from \S+ to \S+: |not migrate |start the same migrations)/,
      );
  });

  it("logs nothing if it equals the active threshold, and otherwise logs the migrations that it would not start", async () => {
    await begin({ ...defaultSettings, shadowThreshold: 4 }, log);
    await pass(firstBatchMinutes);
    expect((await batches()).length).toBeGreaterThan(0);
    expect(comparisons()).toEqual([]);
    await end();
    await begin({ ...defaultSettings, shadowThreshold: 1 }, log);
    await pass(firstBatchMinutes);
    const [batch] = await batches();
    const moved = logged.filter((text) => text.startsWith("balancing: ") && text.includes(" from "));
    expect(batch).toBeDefined();
    const unnamed = moved.filter((step) => {
      const moveText = /^balancing: (\S+ from \S+ to \S+):/.exec(step)?.[1] ?? step;
      return !comparisons().some((line) => line.endsWith(`would not migrate ${moveText}`));
    });
    expect(moved.length).toBeGreaterThan(0);
    expect(unnamed).toEqual([]);
  });
});
