import { expect, it } from "vitest";
import { TrunklineError, hostName, vmId } from "@trunkline/model";
import type { DiskUse, Snapshot } from "@trunkline/model";
import type { JournalDiskMove, World } from "@trunkline/ports";
import type { DiskMovePlane } from "../plane/disk-move-plane.ts";
import { StoragePlans } from "./storage-plans.ts";
import type { ViewedPool } from "./storage-view.ts";

const never = new AbortController().signal;
const host = hostName("h1");
const idOf = (number: number) => vmId(`00000000-0000-4000-8000-00000000000${number}`);
const pool = (name: string, freeBytes: number) =>
  ({
    id: `h1/${name}`,
    name,
    hosts: [host],
    path: `/${name}`,
    type: "dir",
    isActive: true,
    capacityBytes: 1_000,
    freeBytes,
    space: name,
    growthBytesPerDay: null,
  }) as unknown as ViewedPool;
const disk = (number: number, heldBytes: number) =>
  ({
    vm: idOf(number),
    vmName: `vm${number}`,
    host,
    target: "vda",
    device: "disk",
    pool: "h1/images",
    heldBytes,
    usedBy: [],
  }) as unknown as DiskUse;
const view = { pools: [pool("images", 50), pool("fast", 900)], disks: [disk(1, 110), disk(2, 120), disk(3, 130)] };

/** @param refused VM whose disk a check keeps in place. @param recent VM whose disk moved an hour ago. */
function plans({
  refused,
  recent,
  neededBytes,
}: { readonly refused?: number; readonly recent?: number; readonly neededBytes?: number } = {}) {
  const requested: string[] = [];
  const diskMoves = {
    preview: async ({ vm }: { readonly vm: string }) =>
      refused !== undefined && vm === idOf(refused)
        ? { outcome: "refused", failure: { code: "move.refused", message: "a backup is running" } }
        : { outcome: "ready", failure: null, room: { neededBytes } },
    request: async ({ vm, disk: target, to }: { readonly vm: string; readonly disk: string; readonly to: string }) => {
      if (vm === idOf(3)) throw new TrunklineError("vm.busy", "vm3 is being migrated");
      requested.push(`${vm.at(-1)} ${target} ${to}`);
      return { request: { id: `m${vm.at(-1)}` } };
    },
  } as unknown as DiskMovePlane;
  const moved = {
    request: { vm: idOf(recent ?? 9), disk: "vda" },
    state: { phase: "completed" },
    changedAt: "2026-01-01T23:00:00Z",
  };
  const of = new StoragePlans({
    world: { clock: { timestamp: () => "2026-01-02T00:00:00Z" } } as unknown as World,
    store: { disks: { summaries: async () => [moved as unknown as JournalDiskMove], leftovers: async () => [] } },
    snapshot: () =>
      ({ vms: [1, 2, 3].map((number) => ({ id: idOf(number), host, power: "running" })) }) as unknown as Snapshot,
    diskMoves,
    settings: { automation: "manual", fullRatio: 0.85, removeOld: false },
  });
  return { of, requested };
}

it("a balance replaces a disk that a check refuses to move, or that has moved within a day", async () => {
  const first = async (stage: Parameters<typeof plans>[0]) =>
    (await plans(stage).of.plan({ kind: "balance" }, view, never)).moves.map(
      ({ vmName, toName }) => `${vmName} ${toName}`,
    );
  expect(await first({})).toEqual(["vm1 fast"]);
  expect(await first({ refused: 1 })).toEqual(["vm2 fast"]);
  expect(await first({ recent: 1, refused: 2 })).toEqual(["vm3 fast"]);
});

it("a pool is drained by disk moves, and disks that cannot move are named with the reason", async () => {
  const { of, requested } = plans({ refused: 2 });
  const plan = await of.plan({ kind: "drain", host, pool: "images" }, view, never);
  expect(requested).toEqual([]);
  const done = await of.carryOut(plan, "ann", never);
  expect([requested, done.requested]).toEqual([["1 vda fast"], ["m1"]]);
  expect(done.stays.map(({ vmName, why }) => `${vmName}: ${why}`)).toEqual([
    "vm2: h1/fast: a backup is running",
    "vm3: vm3 is being migrated",
  ]);
  await expect(of.plan({ kind: "drain", host, pool: "none" }, view, never)).rejects.toMatchObject({
    code: "storage.unknown",
  });
});

it("a plan names a host that could not be read, unless it is in standby", async () => {
  const problemsWith = async (more: object) => {
    const unread = { ...view, pools: [], disks: [], silent: [{ host, why: "no answer", ...more }] };
    return (await plans().of.plan({ kind: "balance" }, unread, never)).problems;
  };
  expect(await problemsWith({})).toEqual([expect.stringContaining("h1, which could not be read: no answer")]);
  expect(await problemsWith({ isInStandby: true })).toEqual([]);
});

it("no plan moves a disk into a pool that cannot create its image", async () => {
  const pools = [pool("images", 50), { ...pool("fast", 900), type: "zfs" }];
  expect((await plans().of.plan({ kind: "balance" }, { ...view, pools }, never)).moves).toEqual([]);
});

it.each([
  [400, 2],
  [200, 3],
])("a drain adds up the %i bytes that the checks find for each copy", async (neededBytes, count) => {
  const { moves, stays } = await plans({ neededBytes }).of.plan({ kind: "drain", host, pool: "images" }, view, never);
  expect([moves.length, stays.length]).toEqual([count, 3 - count]);
});
