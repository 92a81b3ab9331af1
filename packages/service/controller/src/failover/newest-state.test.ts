/** A VM restarts with its newest UEFI variables, TPM state and images, or it is held. Each fault has a healthy twin. */
import { describe, expect, it, vi } from "vitest";
import { unknown } from "@trunkline/migration";
import { assert, hostName, messageOf } from "@trunkline/model";
import type { FirmwareFiles, World } from "@trunkline/ports";
import type { SimulatedCluster } from "@trunkline/simulator";
import type { Service } from "../index.ts";
import { never, phasesOf, web1 } from "./failover.fixture.ts";
import type { Played } from "./failover.fixture.ts";

const h1 = hostName("h1");
const hostOf = () => ({ pools: ["san", "other"], localPools: ["local"] });
const withState = (statePool?: string) => ({ vms: [statePool === undefined ? web1 : { ...web1, statePool }], hostOf });
const failoverMs = 180_000;
const notHeld = "not held";

function write(cluster: SimulatedCluster, host: string, path: string, text: string): void {
  const { shared, spec } = cluster.host(host);
  shared.storage.writeState(spec, path, btoa(text));
}

function contentOnItsHost(cluster: SimulatedCluster, path: string): string {
  const [host] = cluster.runningOn("web1");
  assert(host !== undefined, "the VM runs");
  const { shared, spec } = cluster.host(host);
  return atob(shared.storage.find(spec, path)?.holds ?? "");
}

function changeFirmware(world: World, change: (host: string) => Partial<FirmwareFiles>): void {
  const firmwareOf = world.firmware.bind(world);
  vi.spyOn(world, "firmware").mockImplementation((host) => {
    const firmware = firmwareOf(host);
    return firmware && { ...firmware, ...change(host) };
  });
}

const whyHeld = (service: Service): string =>
  service.failover.status().vms.find(({ phase }) => phase === "held")?.why ?? notHeld;

async function failH1({ cluster, clock }: Played): Promise<void> {
  cluster.turnOff(h1);
  await clock.sleep(failoverMs, never);
}

const startError = async ({ service, cluster }: Played): Promise<string> =>
  await service.vms.power(cluster.vm("web1").id, { action: "start" }, "ann", never).then(() => "started", messageOf);

describe.each(["vars", "tpm"])("the state in web1.%s", (suffix) => {
  it("is copied within half a minute if it is local, and replaces an old file of the target", async () => {
    const path = `/srv/local/web1.${suffix}`;
    await phasesOf(async (played) => {
      const { cluster, clock, service } = played;
      for (const host of ["h2", "h3"]) write(cluster, host, path, "of an earlier run");
      expect((await service.hostPlans.failover(h1, never)).verdict?.state).toBe("good");
      write(cluster, h1, path, "newest");
      await clock.sleep(30_000, never);
      await failH1(played);
      expect(contentOnItsHost(cluster, path)).toBe("newest");
    }, withState("local"));
  });

  it("is used as it is if it is shared", async () => {
    const path = `/srv/san/web1.${suffix}`;
    await phasesOf(async (played) => {
      // The replaced file has another inode.
      played.cluster.removeImage(h1, path);
      write(played.cluster, h1, path, "newest");
      await failH1(played);
      expect(contentOnItsHost(played.cluster, path)).toBe("newest");
    }, withState("san"));
  });

  it("holds the VM while it is missing from the shared folder", async () => {
    const path = `/srv/san/web1.${suffix}`;
    await phasesOf(async (played) => {
      played.cluster.removeImage(h1, path);
      await failH1(played);
      expect(whyHeld(played.service)).toContain("but does not find the VM's");
      write(played.cluster, "h2", path, "newest");
      await played.clock.sleep(60_000, never);
      expect(contentOnItsHost(played.cluster, path)).toBe("newest");
    }, withState("san"));
  });
});

it.each([
  ["local", "the VM's TPM state is only on h1: Permission denied"],
  ["san", undefined],
])("TPM state in the pool %s that cannot be read gives plan, restart and start one answer", async (pool, why) => {
  const worldOf = (world: World): World => {
    changeFirmware(world, () => ({ readTpmState: async () => ({ kind: "failed", why: "Permission denied" }) }));
    return world;
  };
  await phasesOf(
    async (played) => {
      const plan = await played.service.hostPlans.failover(h1, never);
      expect(plan.verdict?.state).toBe(why === undefined ? "good" : "bad");
      await failH1(played);
      expect(played.cluster.runningOn("web1")).toHaveLength(Number(why === undefined));
      if (why === undefined) return;
      expect(JSON.stringify(plan)).toContain(why);
      expect(whyHeld(played.service)).toContain(why);
      expect(await startError(played)).toContain(`h1 is off, and the restart of web1 is held: ${why}`);
    },
    { ...withState(pool), worldOf },
  );
});

it.each([
  [20_000, true],
  [120_000, false],
])("after %i ms in which a change cannot be read, the earlier copy needs no consent: %s", async (ms, restarts) => {
  await phasesOf(async (played) => {
    changeFirmware(played.world, (host) =>
      host === h1 ? { readTpmState: async () => ({ kind: "failed", why: "Input/output error" }) } : {},
    );
    write(played.cluster, h1, "/srv/local/web1.tpm", "newest");
    await played.clock.sleep(ms, never);
    await failH1(played);
    expect(played.cluster.runningOn("web1")).toHaveLength(Number(restarts));
    expect(whyHeld(played.service)).toContain(restarts ? notHeld : "the copy of its TPM state may be outdated");
  }, withState("local"));
});

it("the verdict is not good while the poll of local state fails", async () => {
  await phasesOf(async ({ world, clock, service }) => {
    expect((await service.failover.checkedStatus()).verdict?.state).toBe("good");
    changeFirmware(world, (host) => (host === h1 ? { checksums: async () => unknown("timeout") } : {}));
    await clock.sleep(90_000, never);
    expect((await service.failover.checkedStatus()).verdict?.state).not.toBe("good");
  }, withState("local"));
});

it("no answer about the definition contains the TPM state", async () => {
  await phasesOf(async ({ cluster, service, store }) => {
    const { id } = cluster.vm("web1");
    const state = (await store.definitions.find(id))?.tpmState;
    assert(state !== undefined, "the state is stored");
    expect(JSON.stringify(await service.vms.definition(id))).not.toContain(state);
  }, withState("local"));
});

it.each([true, false])("a host that boots starts the VM only with its TPM state (present: %s)", async (isPresent) => {
  await phasesOf(async ({ cluster, clock, restartController }) => {
    const service = await restartController(async () => {
      cluster.turnOff(h1);
      if (!isPresent) cluster.removeImage(h1, "/srv/local/web1.tpm");
      cluster.turnOn(h1);
      await clock.sleep(600_000, never);
    });
    await clock.sleep(failoverMs, never);
    expect(cluster.runningOn("web1")).toEqual(isPresent ? [h1] : []);
    expect(whyHeld(service)).toContain(isPresent ? notHeld : "h1 does not find the VM's TPM state");
  }, withState("local"));
});

describe("a host that fails while no controller runs", () => {
  it.each([
    { pool: undefined, downMs: 5_000, doubt: undefined },
    { pool: "san", downMs: 5_000, doubt: undefined },
    { pool: "local", downMs: 5_000, doubt: "the copy of its TPM state may be outdated" },
    {
      pool: undefined,
      downMs: 600_000,
      doubt: "its disk vda may have a newer image than the one that was last written",
    },
  ])("with state in $pool, $downMs ms before the next one starts, needs consent for: $doubt", async (scene) => {
    await phasesOf(async ({ cluster, clock, restartController }) => {
      let service = await restartController(async () => {
        await clock.sleep(3_600_000, never);
        cluster.turnOff(h1);
        await clock.sleep(scene.downMs, never);
      });
      await clock.sleep(failoverMs, never);
      expect(cluster.runningOn("web1")).toHaveLength(Number(scene.doubt === undefined));
      if (scene.doubt === undefined) return;
      await service.failover.retry(["web1"], {}, "ann");
      service = await restartController();
      await clock.sleep(failoverMs, never);
      expect(whyHeld(service)).toContain(scene.doubt);
      expect(whyHeld(service)).toContain("run: trunkline failover retry web1 --accept-outdated");
      await service.failover.retry(["web*"], { acceptOutdated: true }, "ann");
      await clock.sleep(10_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(1);
    }, withState(scene.pool));
  });

  it("holds a VM whose overlay no other host can find, and starts it when the host is back", async () => {
    await phasesOf(
      async ({ cluster, clock, restartController }) => {
        const service = await restartController(async () => {
          cluster.snapshotDisk("web1", "/srv/own/web1.nightly");
          await clock.sleep(600_000, never);
          cluster.turnOff(h1);
        });
        await clock.sleep(failoverMs, never);
        expect(whyHeld(service)).toContain("its disk vda may have a newer image");
        cluster.turnOn(h1);
        await clock.sleep(600_000, never);
        expect(cluster.runningOn("web1")).toEqual([h1]);
      },
      { hostOf: (number) => ({ localPools: number === 1 ? ["own"] : [] }) },
    );
  });
});

it.each([true, false])("a host that fails with the leader needs no consent after a takeover: %s", async (takesOver) => {
  await phasesOf(async ({ cluster, clock, restartController }) => {
    await restartController(() => cluster.turnOff(h1), { takesOver });
    await clock.sleep(failoverMs, never);
    expect(cluster.runningOn("web1")).toHaveLength(Number(takesOver));
  }, withState("local"));
});

it("a failure that one controller has observed needs no consent under the next one", async () => {
  await phasesOf(
    async ({ cluster, clock, restartController }) => {
      cluster.turnOff(h1);
      await clock.sleep(failoverMs, never);
      const service = await restartController(async () => await clock.sleep(600_000, never));
      await clock.sleep(60_000, never);
      await service.failover.confirmOff(h1, "ann", false, never);
      await clock.sleep(10_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(1);
    },
    { ...withState("local"), automation: "manual" },
  );
});

it.each([
  [60_000, true],
  [600_000, false],
])("a host that runs without libvirt for %i ms before it fails counts as observed: %s", async (ms, restarts) => {
  await phasesOf(async (played) => {
    played.cluster.hangDaemon(h1);
    await played.clock.sleep(ms, never);
    await failH1(played);
    expect(played.cluster.runningOn("web1")).toHaveLength(Number(restarts));
  }, withState("local"));
});

it("a VM whose restart was cancelled starts by hand with its state, after the same consent", async () => {
  await phasesOf(async (played) => {
    const { cluster, clock, service } = played;
    cluster.hangDaemon(h1);
    await clock.sleep(600_000, never);
    expect(await startError(played)).toContain("may be running");
    await failH1(played);
    await service.failover.cancel("web1", "ann");
    expect(await startError(played)).toContain("--accept-outdated");
    await service.failover.retry(["web1"], { acceptOutdated: true }, "ann");
    expect(await startError(played)).toBe("started");
    expect(contentOnItsHost(cluster, "/srv/local/web1.tpm")).toBe("/srv/local/web1.tpm");
  }, withState("local"));
});
