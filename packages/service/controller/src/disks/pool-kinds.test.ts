/** Storage pools and disks that are not plain files in a folder. */
import { known } from "@trunkline/migration";
import { TrunklineError, hostName } from "@trunkline/model";
import type { VmObservation } from "@trunkline/model";
import type { DiskImageRef, World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { roomAt } from "../facts/disks/place-room.ts";
import { planDiskMove } from "./disk-move-plan.ts";
import { poolsOn } from "./inspect-pools.ts";

const never = new AbortController().signal;
const host = hostName("h1");
const file: DiskImageRef = { kind: "file", path: "/vms/web1.qcow2", format: "qcow2" };

function worldWith(pool: object, live = file): World {
  const common = { name: "new", path: "/dev/new", isActive: true, capacityBytes: 900, availableBytes: 0, volumes: [] };
  const hypervisor = {
    startDiskCopy: async () => undefined,
    describeVm: async () => ({ disks: [] }),
    diskPlaces: async () => ({ live }),
    diskSizes: async () => [{ target: "vda", capacityBytes: 64, allocatedBytes: 0, belowBytes: 0 }],
    storagePools: async () => [{ ...common, ...pool }],
    roomFor: async () => ({ pool: "new", capacityBytes: 900, availableBytes: 200, hasFile: false }),
  };
  const storage = {
    fileSystemId: async () => known("1"),
    fileSystemSpace: async () => known({ capacityBytes: 900, freeBytes: 65 }),
  };
  return { hypervisor: () => hypervisor, files: () => undefined, storage: () => storage } as unknown as World;
}

const planIn = async (world: World) =>
  (await planDiskMove(world, { vm: { name: "web1", host } as VmObservation, disk: "vda", to: "new" }, never)).plan;

it.each(["zfs", "disk", "iscsi", "scsi", "mpath"])("a disk move into a %s pool is refused", async (type) => {
  await expect(planIn(worldWith({ type }))).rejects.toMatchObject({
    code: "disk.no-place",
    message: expect.stringContaining("not supported"),
  });
});

it.each<DiskImageRef>([
  { kind: "file", path: "ip-192.0.2.1:3260-iscsi-iqn.2026-01.org.example:san-lun-1", format: "raw" },
  { kind: "block", path: "/dev/vg/web1", format: "raw" },
])("a copy of the raw device $path needs its full size", async (live) => {
  expect((await planIn(worldWith({ type: "dir" }, live))).allocatedBytes).toBe(64);
});

it.each([{ type: "iscsi-direct" }, { type: "iscsi" }, { type: "mpath" }, { type: "rbd", isSpaceUnknown: true }])(
  "the pool %o does not count as full",
  async (pool) => {
    expect(await poolsOn(worldWith(pool), host, never)).toMatchObject([{ freeBytes: undefined }]);
  },
);

it("blocks that are reserved for root are no room for an image, and neither is the reserve", async () => {
  const room = await roomAt(worldWith({}), host, { ...file, pool: "new" }, never);
  expect(room).toMatchObject({ freeBytes: 65, availableBytes: 20 });
});

it("a host that stops answering while a disk move is planned is reported as unreachable", async () => {
  const world = worldWith({ type: "dir" });
  const diskSizes = async () => await Promise.reject(new TrunklineError("host.unreachable", "no answer"));
  Object.assign(world.hypervisor(host), { diskSizes });
  await expect(planIn(world)).rejects.toMatchObject({ code: "host.unreachable" });
});
