/** Faults after which a migration, or the controller that waits for it, must still come to an end. */
import { known } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { Hypervisor, Transfer, World } from "@trunkline/ports";
import { oneSwitch, SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { expect, it } from "vitest";
import { Service } from "../index.ts";
import { plainHosts } from "../plain-hosts.fixture.ts";

const never = new AbortController().signal;
const hosts = ["h1", "h2"];

interface Faults {
  readonly hypervisor?: (inner: Hypervisor) => Partial<Hypervisor>;
  readonly transfer?: (inner: Transfer) => Partial<Transfer>;
  readonly isStorageSilent?: () => boolean;
}

const replacing = <Port extends object>(inner: Port, own: Partial<Port> = {}): Port =>
  new Proxy(inner, {
    get: (_, key) => {
      const value: unknown = Reflect.get(own, key) ?? Reflect.get(inner, key);
      return typeof value === "function" ? (value.bind(inner) as unknown) : value;
    },
  });

async function migration(clock: VirtualClock, faults: Faults) {
  const vms = [
    {
      name: "vm1",
      host: "h1",
      memoryMiB: 2048,
      dirtyRateBps: 1e8,
      workingSetMiB: 64,
      compressionRatio: 1,
      persistent: true,
    },
  ];
  const cluster = new SimulatedCluster({ hosts: plainHosts(hosts), ...oneSwitch(hosts, 1e9), vms, seed: 1, clock });
  const store = await openStore({ path: ":memory:", clock });
  const { world: inner } = cluster.connect("controller");
  const storageAnswers = async () => {
    if (faults.isStorageSilent?.() !== true) return known(true);
    await clock.sleep(10_000, never);
    return known(false);
  };
  const world = replacing<World>(inner, {
    hypervisor: (host) => replacing(inner.hypervisor(host), faults.hypervisor?.(inner.hypervisor(host))),
    files: (host) => {
      const files = inner.files(host);
      return host === "h2" ? files && { ...files, storageAnswers } : files;
    },
    openTransfer: async (...words) => {
      const transfer = await inner.openTransfer(...words);
      return replacing(transfer, faults.transfer?.(transfer));
    },
  });
  const start = async (): Promise<Service> => {
    const started = new Service({ world, store, as: "service", observeIntervalMs: 5_000, maxMoves: 1, log: silentLog });
    await started.start();
    return started;
  };
  const service = await start();
  const options = { driver: "client", mode: "auto", handover: false, priority: 0 } as const;
  const { id } = (await service.moves.request({ vm: "vm1", target: hostName("h2"), ...options }, "ann")).request;
  for (let polls = 0; polls < 600 && (await service.moves.find(id)).state.phase !== "copying"; polls += 1)
    await clock.sleep(100, never);
  const after = async (ms: number) => {
    await clock.sleep(ms, never);
    const { report } = (await store.journal.findMove(id)) ?? {};
    return { outcome: report?.outcome, code: report?.failure?.code, runsOn: cluster.runningOn("vm1") };
  };
  return { service, id, after, start };
}

async function inVirtualTime(play: (clock: VirtualClock) => Promise<Service>): Promise<void> {
  const clock = new VirtualClock();
  await clock.run(play(clock).then(async (service) => await service.stop(AbortSignal.abort())));
}

const stayed = { outcome: "cancelled", runsOn: ["h1"] };
const moved = { outcome: "completed", runsOn: ["h2"] };

it.each([
  ["for good", Infinity, { ...stayed, code: "move.storage-lost" }],
  ["at the start of the copy", 3_000, moved],
])("a target that loses its storage %s gets the VM only with its storage", async (_, outageMs, result) => {
  await inVirtualTime(async (clock) => {
    let isSilent = true;
    const { service, after } = await migration(clock, { isStorageSilent: () => isSilent });
    await after(Math.min(outageMs, 80_000));
    isSilent = false;
    expect(await after(45_000)).toMatchObject(result);
    return service;
  });
});

it("a last pass that hangs is given up, and the guest continues on the source", async () => {
  await inVirtualTime(async (clock) => {
    let isDropped = false;
    const { service, after } = await migration(clock, {
      hypervisor: () => ({ progress: async () => undefined }),
      transfer: (inner) => ({
        perform: async (signal) => {
          await inner.perform(signal);
          for (let second = 0; second < 600; second += 1) if (!isDropped) await clock.sleep(1_000, signal);
        },
        dropTarget: async () => {
          isDropped = true;
          await inner.dropTarget();
        },
      }),
    });
    expect(await after(100_000)).toMatchObject({ outcome: undefined, runsOn: [] });
    expect(await after(35_000)).toMatchObject({ ...stayed, code: "move.stalled" });
    return service;
  });
});

it("an abort that was lost is repeated", async () => {
  await inVirtualTime(async (clock) => {
    const errors = [new Error("no route to host")];
    const { service, id, after } = await migration(clock, {
      hypervisor: (inner) => ({
        abort: async (...words) => await (errors.length > 0 ? Promise.reject(errors.pop()) : inner.abort(...words)),
      }),
    });
    await after(4_000);
    await service.moves.cancel(id, "ann");
    expect([await after(60_000), errors]).toMatchObject([stayed, []]);
    return service;
  });
});

it("an unsettled migration is settled within a minute after both hosts answer, even after a long outage", async () => {
  await inVirtualTime(async (clock) => {
    let isSilent = false;
    const { service, after } = await migration(clock, {
      hypervisor: (inner) => ({
        domainState: async (...words) =>
          isSilent ? { kind: "unreachable", why: "timed out" } : await inner.domainState(...words),
      }),
    });
    await after(4_000);
    isSilent = true;
    expect(await after(1_400_000)).toMatchObject({ outcome: "unsettled" });
    isSilent = false;
    expect(await after(60_000)).toMatchObject(moved);
    return service;
  });
});

it("a controller stops although a migration cannot be cancelled, and the next one settles it", async () => {
  await inVirtualTime(async (clock) => {
    const { service, after, start } = await migration(clock, {
      transfer: () => ({ confirm: async (signal) => await clock.sleep(600_000, signal) }),
    });
    await after(60_000);
    const beganMs = clock.nowMs();
    await service.stop(AbortSignal.abort());
    expect(clock.nowMs() - beganMs).toBeLessThanOrEqual(25_000);
    const next = await start();
    expect(await after(30_000)).toMatchObject(moved);
    return next;
  });
});
