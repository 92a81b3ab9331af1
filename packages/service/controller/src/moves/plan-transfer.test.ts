/** When a move waits for the measurement of its dirty rate. The real service runs in virtual time. */
import { expect, it } from "vitest";
import { hostName } from "@trunkline/model";
import type { Inventory, MoveOptions, MoveRequest } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";
import { postCopyPolicyOf } from "./plan-transfer.ts";
import { defaultMoveOptions } from "./planned-verdict.ts";

const never = new AbortController().signal;
const names = ["h1", "h2"];

/** @returns the seconds from the request to the start, for a move to h2 and one back. 1 GiB takes about 9 s. */
async function waitsOf(
  memoryMiB: number,
  cpuRatio: number,
  writtenMiBps = 0.1,
  options: Partial<MoveOptions> = { allowPostCopy: true },
): Promise<readonly number[]> {
  const clock = new VirtualClock();
  const writes = { dirtyRateBps: writtenMiBps * 8 * 2 ** 20, workingSetMiB: writtenMiBps * 10 };
  const vms = [{ name: "web", host: "h1", memoryMiB, ...writes, vcpus: 1, cpuDemand: cpuRatio }];
  const cluster = new SimulatedCluster({ hosts: plainHosts(names), ...oneSwitch(names, 1e9), vms, seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const { world } = cluster.connect("controller");
  const service = new Service({ world, store, as: "service", observeIntervalMs: 2_000, maxMoves: 1, log: silentLog });
  const waits: number[] = [];
  const play = async (): Promise<void> => {
    await service.start();
    for (const target of names.toReversed()) {
      await clock.sleep(120_000, never);
      const spec = {
        ...defaultMoveOptions,
        ...options,
        transport: "plain" as const,
        vm: "web",
        target: hostName(target),
      };
      const { request } = await service.moves.request(spec, "ann");
      const askedMs = clock.nowMs();
      for (
        let measure = 0;
        measure < 200 && (await service.moves.find(request.id)).state.phase === "queued";
        measure += 1
      )
        await clock.sleep(100, never);
      waits.push(Math.floor((clock.nowMs() - askedMs) / 1_000));
    }
    await service.stop(AbortSignal.abort());
  };
  await clock.run(play());
  await store.close();
  return waits;
}

it("if post-copy is allowed, a quiet guest waits for one short measurement, and for none once a move has shown how much it writes", async () => {
  expect(await waitsOf(1_024, 0.1)).toEqual([1, 0]);
});

it("if post-copy is allowed, a quiet guest waits for the long measurement if the short one shows many writes", async () => {
  const [first] = await waitsOf(1_024, 0.1, 40);
  expect(first).toBeGreaterThan(2);
});

it.each([
  ["a busy guest", 1_024, 0.9],
  ["a long move", 6_144, 0.1],
])("if post-copy is allowed, %s always waits for the measurement", async (_, memoryMiB, cpuRatio) => {
  expect(Math.min(...(await waitsOf(memoryMiB, cpuRatio)))).toBeGreaterThan(2);
});

it("a busy guest starts at once if throttling ends every copy, and is measured first at a lower rate", async () => {
  expect(await waitsOf(1_024, 0.9, 40, {})).toEqual([0, 0]);
  expect(await waitsOf(1_024, 0.9, 1, { maxRateBps: 2e8 })).toEqual([1, 1]);
});

it("a guest that may write faster than its link waits for the long measurement", async () => {
  const [first] = await waitsOf(256, 0.9, 30, { maxRateBps: 2e8 });
  expect(first).toBeGreaterThan(2);
});

it.each([
  [{ driver: "client" }, "allowed"],
  [{ driver: "peer-to-peer" }, "asked"],
  [{ driver: "client", copyStorage: "full" }, "asked"],
])("hosts that allow post-copy give a move with %j the policy %s", (options, policy) => {
  const inventory = { hosts: names.map((name) => ({ name, migration: { postCopy: "allowed" } })) };
  const request = { source: "h1", target: "h2", ...options } as MoveRequest;
  expect(postCopyPolicyOf(inventory as unknown as Inventory, request)).toBe(policy);
});
