/** Plans of load balancing in variants of the demo's cluster. */
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import { demoCluster, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, test } from "vitest";
import { never } from "../failover/failover.fixture.ts";
import { Service } from "../index.ts";

// The flows of the fabric document would keep all VMs away from the site of the spare host.
const { fabric, ...demo } = demoCluster(1);
const spare = { uri: "qemu+ssh://root@hedy/system", name: hostName("hedy") };
const withSpare = demo.hosts.map((host) => ({ ...host, isUnlisted: false }));

async function inCluster(
  change: Partial<ReturnType<typeof demoCluster>>,
  play: (service: Service, clock: VirtualClock) => Promise<void>,
): Promise<void> {
  const clock = new VirtualClock();
  const { world } = new SimulatedCluster({ ...demo, ...change, seed: 1, clock }).connect("controller");
  const store = await openStore({ path: ":memory:", clock });
  const service = new Service({ world, store, as: "service", observeIntervalMs: 5_000, maxMoves: 4, log: silentLog });
  const run = async (): Promise<void> => {
    await service.start();
    await play(service, clock);
    await service.stop(AbortSignal.abort());
  };
  await clock.run(run());
  await store.close();
}

test.each([
  ["uses an empty host whose VLANs are proven", true],
  ["keeps connected VMs away from a new host whose cables are unknown", false],
])("load balancing %s", async (_name, isDescribed) => {
  await inCluster(isDescribed ? { hosts: withSpare } : {}, async (service, clock) => {
    if (!isDescribed) await service.hosts.add(spare, "ann");
    await clock.sleep(30_000, never);
    const { moves } = await service.balance.plan({ threshold: 5, maxMoves: 100 }, never);
    expect(moves).not.toEqual([]);
    expect(moves.some(({ target }) => target === "hedy")).toBe(isDescribed);
  });
});

test("plans that measure busy guests for a slow host answer within a minute, and continue each other", async () => {
  // VMs without a VLAN may move to the new host, whose unknown link counts as slow.
  const vms = demo.vms?.map((vm) => ({ ...vm, nics: [{ vlans: [] }] })) ?? [];
  const complete: boolean[] = [];
  await inCluster({ vms, ...(fabric && { fabric }) }, async (service, clock) => {
    await service.hosts.add(spare, "ann");
    while (complete.length < 6 && complete.at(-1) !== true) {
      await clock.sleep(30_000, never);
      const beganMs = clock.nowMs();
      const plan = await service.balance.plan({ threshold: 3, maxMoves: 100, checksMs: 25_000 }, never);
      expect(clock.nowMs() - beganMs).toBeLessThan(60_000);
      expect(plan.score.after).toBeGreaterThan(plan.score.before);
      complete.push(plan.isIncomplete !== true);
    }
  });
  expect([complete[0], complete.at(-1)]).toEqual([false, true]);
});

test("a quick plan comes within 3 s, and its guests are measured in the background", async () => {
  const vms = demo.vms?.map((vm) => ({ ...vm, nics: [{ vlans: [] }] })) ?? [];
  // No port has a native VLAN, and a packet test needs ten seconds to prove that.
  const hosts = demo.hosts.map((host) => ({ ...host, hasNoCapture: true }));
  await inCluster({ hosts, vms, ...(fabric && { fabric }) }, async (service, clock) => {
    await service.hosts.add(spare, "ann");
    const complete: boolean[] = [];
    while (complete.length < 5 && complete.at(-1) !== true) {
      await clock.sleep(complete.length === 0 ? 30_000 : 60_000, never);
      const beganMs = clock.nowMs();
      const plan = await service.balance.plan({ threshold: 3, maxMoves: 100, isQuick: true }, never);
      expect(clock.nowMs() - beganMs).toBeLessThan(3_000);
      expect(plan.moves).not.toEqual([]);
      complete.push(plan.isIncomplete !== true);
    }
    expect([complete[0], complete.at(-1)]).toEqual([false, true]);
  });
});

test("load balancing saves traffic between the sites, but fills no host's memory for it", async () => {
  await inCluster({ ...(fabric && { fabric }) }, async (service, clock) => {
    await clock.sleep(30_000, never);
    const { hosts, moves } = await service.balance.plan({ threshold: 3, maxMoves: 100 }, never);
    expect(moves.some(({ effect }) => effect !== undefined)).toBe(true);
    expect(hosts.filter(({ before, after }) => after.memoryRatio > Math.max(before.memoryRatio, 0.85))).toEqual([]);
  });
});
