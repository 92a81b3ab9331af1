/** Storage part of the simulated controller, with one pool, one disk and one file that a move left behind. */
import { TrunklineError, hostName, moveId, vmId } from "@trunkline/model";
import type { DiskUse, LeftoverStatus, StoragePlan, StoragePool } from "@trunkline/model";
import type { StoragePlane } from "../../controller/src/plane/storage-plane.ts";

const host = hostName("h1");
const vm = { vm: vmId("6f1d9d1e-1111-4222-8333-000000000000"), vmName: "vm-00000" };

const pool: StoragePool = {
  id: "h1/images",
  name: "images",
  type: "dir",
  path: "/vms",
  hosts: [host],
  isActive: true,
  capacityBytes: 100,
  freeBytes: 40,
  promisedBytes: 10,
  growthBytesPerDay: null,
  fullAt: null,
  sharesSpaceWith: [],
  diskCount: 1,
};
const disk: DiskUse = {
  ...vm,
  host,
  target: "vda",
  device: "disk",
  path: "/vms/new.qcow2",
  pool: pool.id,
  format: "qcow2",
  capacityBytes: 20,
  heldBytes: 10,
  snapshots: 0,
  checkpoints: null,
  usedBy: [],
};
const leftover: LeftoverStatus = {
  ...vm,
  id: "m1-vda",
  host,
  path: "/vms/old.qcow2",
  replacedBy: { host, path: "/vms/new.qcow2" },
  leftAt: "2026-03-01T12:00:00.000Z",
  bytes: 10,
  why: [],
};

const plan: StoragePlan = { moves: [], stays: [], problems: [], requested: [], removesOld: false };

export const storagePlaneFixture = (act: (action: string) => void): StoragePlane => ({
  pools: async () => ({ items: [pool], silent: [{ host: hostName("h2"), why: "no route to host" }] }),
  disks: async () => ({ items: [disk], silent: [] }),
  leftovers: async () => [leftover],
  removeLeftover: async (id, actor) => {
    if (id !== leftover.id) throw new TrunklineError("leftover.unknown", `no move left a file with the ID ${id}`);
    act(`delete ${leftover.path} ${actor}`);
  },
  plan: async () => plan,
  carryOut: async ({ kind }, actor) => {
    act(`${kind} storage ${actor}`);
    return { ...plan, requested: [moveId("m2")] };
  },
  watch: () => undefined,
  observed: () => ({ pools: [pool], stopped: [] }),
});
