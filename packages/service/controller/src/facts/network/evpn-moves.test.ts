/** An EVPN fabric that freezes a MAC address after five moves within 180 s. The real service runs in virtual time. */
import { Service } from "../../index.ts";
import { silentLog } from "@trunkline/ports";
import { openStore } from "@trunkline/store";
import type { BatchSpec } from "../../index.ts";
import { hostName } from "@trunkline/model";
import type { Batch, MoveReport } from "@trunkline/model";
import type { EvpnSwitch } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { expect, it } from "vitest";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];
const spec: ClusterSpec = {
  hosts: hosts.map((name, at) => ({
    name,
    memoryMiB: 4_096,
    cpuThreads: 8,
    migration: { address: `10.20.0.${at + 1}`, vlan: 20 },
  })),
  ...oneSwitch(hosts, 1e9),
  vms: [{ name: "vm1", host: "h1", memoryMiB: 512, dirtyRateBps: 1e6, workingSetMiB: 1 }],
};
const withinS = 180;
const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
const target = hostName("h2");

/** A leaf that has counted four moves of the VM. The first one was 100 s before the test. */
function leaf(clock: VirtualClock, freezeS: number): EvpnSwitch {
  const firstMs = clock.nowMs() - 100_000;
  return {
    name: "leaf1",
    lookUp: async (macs) => {
      await Promise.resolve();
      const firstAgoS = Math.round((clock.nowMs() - firstMs) / 1000);
      const recent = firstAgoS > withinS ? {} : { recent: { moves: 4, firstAgoS } };
      return {
        device: "leaf1",
        vteps: ["10.0.0.1"],
        macs: macs.map((mac) => ({
          mac,
          vni: 10,
          place: { kind: "local", port: "p1" },
          isDuplicate: false,
          ...recent,
        })),
        addresses: [],
        detection: { moves: 5, withinS, freezeS },
      };
    },
    routesTo: async () => await Promise.resolve([]),
    ask: async () => {
      await Promise.resolve();
    },
  };
}

async function inFabric(
  freezeS: number,
  play: (service: Service, clock: VirtualClock) => Promise<void>,
): Promise<void> {
  const clock = new VirtualClock();
  const store = await openStore({ path: ":memory:", clock });
  const { world } = new SimulatedCluster({ ...spec, seed: 1, clock }).connect("controller");
  const leaves = [leaf(clock, freezeS)];
  const service = new Service({
    world: { ...world, evpnSwitches: () => leaves },
    store,
    as: "service",
    observeIntervalMs: 10_000,
    maxMoves: 10,
    log: silentLog,
  });
  await clock.run(
    (async () => {
      await service.start();
      await play(service, clock);
      await service.stop(AbortSignal.abort());
    })(),
  );
  await store.close();
}

async function moved(service: Service, clock: VirtualClock): Promise<MoveReport> {
  const { id } = (await service.moves.request({ vm: "vm1", target, ...options }, "ann")).request;
  for (let seconds = 0; seconds < 600; seconds += 1) {
    const { report } = await service.moves.find(id);
    if (report !== null) return report;
    await clock.sleep(1_000, never);
  }
  throw new Error("the migration does not end");
}

const batchSpec: BatchSpec = { moves: [{ vm: "vm1", target, after: [] }], onFailure: "stop", options };

async function ended(service: Service, clock: VirtualClock, { id }: Batch, check: () => Promise<void>): Promise<Batch> {
  for (let seconds = 0; seconds < 600; seconds += 1) {
    const batch = await service.batches.find(id);
    if (batch.state !== "running") return batch;
    await check();
    await clock.sleep(1_000, never);
  }
  throw new Error("the batch does not end");
}

it("a single migration that would freeze the VM's address is refused with the time to wait, and a batch waits for this time", async () => {
  await inFabric(30, async (service, clock) => {
    const refused = await moved(service, clock);
    expect(refused.outcome).toBe("refused");
    expect(refused.checks.find(({ rule }) => rule === "evpn-moves")?.fix).toMatch(/^wait \d+ s$/);
    const beganMs = clock.nowMs();
    const reasons = new Set<string>();
    const batch = await ended(service, clock, await service.batches.request(batchSpec, "ann", never), async () => {
      for (const { waitsFor } of await service.moves.page({ limit: 5 }))
        for (const { subject, message } of waitsFor) reasons.add(`${subject}: ${message}`);
    });
    expect(batch.state).toBe("completed");
    expect(clock.nowMs() - beganMs).toBeGreaterThan(60_000);
    expect([...reasons]).toEqual([expect.stringMatching(/^vm1: the VM has moved 4 times within 180 s; at move 5, /)]);
  });
});

it("a migration continues with a warning if the fabric only reports frequent moves", async () => {
  await inFabric(0, async (service, clock) => {
    const report = await moved(service, clock);
    expect(report.outcome).toBe("completed");
    expect(report.checks.find(({ rule }) => rule === "evpn-moves")).toMatchObject({ severity: "warn" });
  });
});

it("a batch that waits because of frequent moves can be cancelled", async () => {
  await inFabric(30, async (service, clock) => {
    const batch = await service.batches.request(batchSpec, "ann", never);
    await clock.sleep(30_000, never);
    await service.batches.cancel(batch.id, "ann");
    const { state, steps } = await ended(service, clock, batch, async () => {
      await Promise.resolve();
    });
    expect([state, steps.map((step) => step.state)]).toEqual(["cancelled", ["called-off"]]);
  });
});
