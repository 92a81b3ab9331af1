import { known } from "@trunkline/migration";
import { hostName, vmId } from "@trunkline/model";
import type { MoveRequest, VmDescription } from "@trunkline/model";
import type { JournalDiskMove, World } from "@trunkline/ports";
import { expect, it } from "vitest";
import { inspectDisks } from "./local-disks.ts";

const never = new AbortController().signal;
const ids = ["1", "2", "3"].map((last) => vmId(`00000000-0000-4000-8000-00000000000${last}`));
const [web = ids[0], db = ids[1], app = ids[2]] = ids;

const describe = (name: string): VmDescription =>
  ({
    id: web,
    disks: [
      { target: "vda", device: "disk", isReadOnly: false, backing: { kind: "file", path: `/vms/${name}.qcow2` } },
      { target: "sda", device: "cdrom", isReadOnly: true, backing: { kind: "file", path: "/iso/debian.iso" } },
    ],
  }) as unknown as VmDescription;

/** Each disk has 100 of 900 bytes allocated. For the disk of db1, 30 bytes have arrived on h2. */
const world = {
  inventory: { hosts: [] },
  clock: { deadline: () => never },
  files: () => undefined,
  storage: () => ({
    fileSystemId: async () => known("65024"),
    fileSystemSpace: async () => known({ freeBytes: Infinity }),
  }),
  hypervisor: () => ({
    describeVm: async () => await Promise.resolve(describe("app1")),
    domainState: async () => await Promise.resolve({ kind: "present", power: "shutoff" }),
    diskSizes: async (_vm: string, disks: readonly string[]) =>
      await Promise.resolve(
        disks.map((target) => ({ target, capacityBytes: 900, allocatedBytes: 100, belowBytes: 0 })),
      ),
    roomFor: async (path: string) => {
      const room = { pool: "images", capacityBytes: 1_000, availableBytes: 550 };
      const file = { capacityBytes: 900, allocatedBytes: 30 };
      return await Promise.resolve(
        path.includes("db1") ? { ...room, hasFile: true, file } : { ...room, hasFile: false },
      );
    },
    imagesInUse: async () => await Promise.resolve([]),
  }),
} as unknown as World;

it("the disk check includes the space that other migrations and disk moves to the target still need, even if these are still being checked", async () => {
  const move = { source: hostName("h1"), target: hostName("h2"), copyStorage: "full" } as const;
  const disk = { target: "vda", path: "/vms/db1.qcow2", capacityBytes: 900, allocatedBytes: 100 };
  const alongside = [
    { ...move, vm: db, vmName: "db1", plan: { disks: [disk] } },
    { ...move, vm: app, vmName: "app1" },
    { ...move, vm: app, vmName: "elsewhere", target: hostName("h3") },
    { ...move, vm: app, vmName: "shared", copyStorage: undefined },
  ] as unknown as readonly MoveRequest[];
  const plan = { to: { kind: "file", path: "/vms/mail.qcow2" }, capacityBytes: 900, allocatedBytes: 200 };
  const diskMoves = ["h2", "h3"].map(
    (host) => ({ request: { host, vm: app, vmName: "mail", plan } }) as JournalDiskMove,
  );
  const records = { leftovers: async () => [], unfinishedMoves: async () => diskMoves };
  const summary = { id: describe("web1").id, host: move.source, power: "shutoff", persistent: true } as const;
  const question = { copy: "full", vm: describe("web1"), summary, target: move.target, alongside } as const;
  const { disks, arriving } = await inspectDisks(world, { ...question, records }, never);
  expect(disks).toMatchObject([
    { path: "/vms/web1.qcow2", room: { value: { fileSystem: "65024", availableBytes: 500 } } },
  ]);
  expect(arriving).toEqual([
    { vmName: "db1", path: "/vms/db1.qcow2", fileSystem: "65024", bytes: 70 },
    { vmName: "app1", path: "/vms/app1.qcow2", fileSystem: "65024", bytes: 100 },
    { vmName: "mail", path: "/vms/mail.qcow2", fileSystem: "65024", bytes: 200 },
  ]);
});
