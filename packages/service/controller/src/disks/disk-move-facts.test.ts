import { known } from "@trunkline/migration";
import type { ArrivingDisk } from "@trunkline/migration";
import type { VmObservation } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { gatherDiskFacts } from "./disk-move-facts.ts";
import type { DiskMoveTarget } from "./disk-move-plan.ts";

const never = new AbortController().signal;
const from = { kind: "file", path: "/vms/web.raw" };

async function factsOf(to: object, { isLocked = false, arriving = [] as readonly ArrivingDisk[] } = {}) {
  const world = {
    inventory: { hosts: [] },
    clock: { deadline: () => never },
    files: () => ({
      identify: async () => [],
      inodes: async () => known(new Map()),
      isLocked: async () => known(isLocked),
    }),
    storage: () => ({
      signatures: async () => known([]),
      deviceBytes: async () => known(1_000),
      fileSystemId: async () => known("fast"),
      fileSystemSpace: async () => known({ freeBytes: Infinity }),
    }),
    hypervisor: () => ({
      describeVm: async () => ({ disks: [{ target: "vda", format: "raw", backing: from }], snapshotCount: 0 }),
      storedDefinition: async () => undefined,
      imageUsers: async () => [],
      imagesInUse: async () => [],
      roomFor: async () => ({ capacityBytes: 0, availableBytes: 500, hasFile: false }),
    }),
  } as unknown as World;
  const target = {
    plan: { from, to },
    isGivenDevice: "kind" in to && to.kind === "block",
    pools: [{ name: "fast", capacityBytes: 0, volumes: [] }],
  } as unknown as DiskMoveTarget;
  return await gatherDiskFacts(
    world,
    { host: "h1" } as VmObservation,
    "vda",
    target,
    { alsoDefinedOn: [], arriving },
    never,
  );
}

it("a block device without a signature is free only if nothing needs it", async () => {
  const device = { kind: "block", path: "/dev/sdb", pool: null };
  expect((await factsOf(device)).content).toEqual(known(null));
  expect((await factsOf(device, { isLocked: true })).content).toMatchObject({ why: "a program has the file open" });
});

it("other copies to the same file system reduce the room for a disk move", async () => {
  const arriving = ["fast", "slow"].map((fileSystem) => ({ vmName: "db", path: "", fileSystem, bytes: 200 }));
  const { room } = await factsOf({ kind: "file", path: "/fast/web.raw", pool: "fast" }, { arriving });
  expect(room).toMatchObject({ value: { availableBytes: 300 } });
});
