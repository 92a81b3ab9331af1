/** A VM is held if the controller may have missed a change of its disks. Each case has a twin that restarts. */
import { expect, it, vi } from "vitest";
import { unknown } from "@trunkline/migration";
import type { MoveState } from "@trunkline/migration";
import { assert, hostName, moveId } from "@trunkline/model";
import type { BackedUpVm } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { NewerImageSearch } from "../definitions/newer-images.ts";
import { whyNotElsewhere } from "../definitions/start-from-backup.ts";
import { never, phasesOf } from "./failover.fixture.ts";
import { defaultMoveOptions } from "../moves/planned-verdict.ts";

const [h1, h2] = [hostName("h1"), hostName("h2")];

function closePool(world: World, closed: string): void {
  const filesOf = world.files.bind(world);
  vi.spyOn(world, "files").mockImplementation((host) => {
    const files = filesOf(host);
    return (
      files && {
        ...files,
        overlaysIn: async (folder, signal) =>
          folder === closed ? unknown("Permission denied") : await files.overlaysIn(folder, signal),
      }
    );
  });
}

it.each([
  ["/srv/other", false],
  ["/srv/local", true],
])("if the pool %s cannot be listed, both promise and restart are %s", async (closed, isProtected) => {
  await phasesOf(
    async ({ cluster, clock, service, world }) => {
      closePool(world, closed);
      expect((await service.hostPlans.failover(h1, never)).verdict?.state).toBe(isProtected ? "good" : "bad");
      if (!isProtected) cluster.snapshotDisk("web1", `${closed}/web1.nightly`);
      cluster.turnOff(h1);
      await clock.sleep(120_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(Number(isProtected));
    },
    { hostOf: () => ({ pools: ["san", "other"], localPools: ["local"] }) },
  );
});

/** libvirt lists the volumes that it found at the last refresh, but the simulator lists the current ones. */
function listVolumesOnlyAfterRefresh(world: World): void {
  const hypervisor = world.hypervisor(h1);
  const list = hypervisor.storagePools?.bind(hypervisor);
  assert(list !== undefined, "the simulator has storage pools");
  hypervisor.storagePools = async (signal, wanted) =>
    await list(signal, typeof wanted === "object" && wanted.isRefreshed === true ? wanted : "none");
}

it("finds a new overlay in a local pool that only libvirt may list", async () => {
  await phasesOf(
    async ({ cluster, service, store, world }) => {
      closePool(world, "/srv/local");
      listVolumesOnlyAfterRefresh(world);
      const kept = await store.definitions.find(cluster.vm("web1").id);
      assert(kept?.description !== undefined, "the definition is stored");
      const start = { host: h1, definition: kept.description, kept, snapshot: service.cluster.own() };
      expect(await new NewerImageSearch(world).whyOutdated(start, never)).toBeNull();
      cluster.snapshotDisk("web1", "/srv/local/nightly");
      expect(await new NewerImageSearch(world).whyOutdated(start, never)).toContain("/srv/local/nightly may have");
    },
    { hostOf: () => ({ pools: ["san"], localPools: ["local"] }) },
  );
});

it("finds an overlay in an unrefreshed pool by the definition of its host, if the VM was last seen elsewhere", async () => {
  await phasesOf(
    async ({ cluster, service, store, world }) => {
      closePool(world, "/srv/local");
      listVolumesOnlyAfterRefresh(world);
      const kept = await store.definitions.find(cluster.vm("web1").id);
      assert(kept?.description !== undefined, "the definition is stored");
      const seen = service.cluster.own();
      const snapshot = { ...seen, vms: seen.vms.map((vm) => ({ ...vm, power: "shutoff" as const })) };
      const start = { host: h1, definition: kept.description, kept: { ...kept, host: h2 }, snapshot };
      expect(await new NewerImageSearch(world).whyOutdated(start, never)).toBeNull();
      cluster.snapshotDisk("web1", "/srv/local/nightly");
      expect(await new NewerImageSearch(world).whyOutdated(start, never)).toContain(
        "h1 has a definition of the VM that may be newer",
      );
    },
    { hostOf: () => ({ pools: ["san"], localPools: ["local"] }) },
  );
});

/** The simulator has no backing chains, so the stored definition gets a network image below its disk. */
function withBackingImage(kept: BackedUpVm, protocol: string): BackedUpVm {
  const backing = {
    kind: "network",
    protocol,
    name: "vms/base",
    hosts: [{ name: "server" }],
    hasSecret: false,
  } as const;
  return { ...kept, disks: (kept.disks ?? []).map((disk) => ({ ...disk, images: [...disk.images, { backing }] })) };
}

it.each([
  ["rbd", false],
  ["https", true],
])("for an overlay above an %s image, both promise and restart are %s", async (protocol, isProtected) => {
  await phasesOf(async ({ cluster, clock, store, service }) => {
    const kept = await store.definitions.find(cluster.vm("web1").id);
    assert(kept !== undefined, "the definition is stored");
    await store.definitions.put([withBackingImage(kept, protocol)]);
    expect((await service.hostPlans.failover(h1, never)).verdict?.state).toBe(isProtected ? "good" : "bad");
    cluster.turnOff(h1);
    await clock.sleep(300_000, never);
    expect(cluster.runningOn("web1")).toHaveLength(Number(isProtected));
    cluster.turnOn(h1);
    await clock.sleep(300_000, never);
    expect(cluster.runningOn("web1").map((host) => host !== h1)).toEqual([isProtected]);
  });
});

const failure = { code: "host.failed", message: "no" } as const;
const completed = { phase: "completed", alarm: null, note: null } as const;

it.each<[MoveState, boolean, boolean]>([
  [completed, true, true],
  [{ phase: "failed", runsOn: "unknown", failure, alarm: null }, true, true],
  [{ phase: "failed", runsOn: "source", failure, alarm: null }, true, false],
  [{ phase: "cancelled" }, true, false],
  [{ phase: "refused", failure }, false, false],
  [completed, false, false],
])("a migration that ended as %j (begun: %s) explains the VM on its target: %s", async (state, hasBegun, explains) => {
  await phasesOf(async ({ cluster, store, world }) => {
    const kept = await store.definitions.find(cluster.vm("web1").id);
    assert(kept !== undefined, "the definition is stored");
    const id = moveId("2a4831a6-3ad6-407c-9757-5d7b4df44b6c");
    await store.journal.addMove(
      {
        id,
        vm: kept.vm,
        vmName: kept.name,
        source: h1,
        target: h2,
        sourceUri: "qemu:///system",
        targetUri: "qemu:///system",
        driver: "client",
        memoryMiB: 256,
        isPersistent: true,
        handover: false,
        asked: { by: "ann", origin: "operator", priority: 0, outlivesProcess: true },
      },
      { phase: "queued", driver: "client" },
    );
    await store.journal.append(id, { kind: hasBegun ? "start" : "already-there" }, state);
    expect((await whyNotElsewhere({ store, world }, kept, h2)) ?? "allowed").toContain(
      explains ? "allowed" : "last read on h1",
    );
  });
});

it("the old image on shared storage is not started after a migration has copied it to another folder", async () => {
  await phasesOf(
    async ({ cluster, clock, service, store, world }) => {
      const { id } = cluster.vm("web1");
      const before = await store.definitions.find(id);
      assert(before !== undefined, "the definition is stored");
      await service.moves.request({ ...defaultMoveOptions, vm: id, target: h2, storage: [{ to: "other" }] }, "ann");
      expect(await whyNotElsewhere({ store, world }, before, h1)).toBeNull();
      await clock.sleep(300_000, never);
      expect(await whyNotElsewhere({ store, world }, before, h1)).toContain(
        "was copied to /srv/other/web1.qcow2 on h2",
      );
      cluster.turnOff(h2);
      await clock.sleep(120_000, never);
      expect(cluster.runningOn("web1")).toHaveLength(1);
      expect(cluster.vm("web1").disks.get("vda")?.path).toBe("/srv/other/web1.qcow2");
    },
    { hostOf: () => ({ pools: ["san", "other"] }) },
  );
});
