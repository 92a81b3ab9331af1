import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hostName, vmId } from "@trunkline/model";
import { placeKey, planStorageBalance, planStorageDrain } from "./plan.ts";
import type { PlannedDisk, StorageDraft, StorageState } from "./plan.ts";

const gib = 2 ** 30;
const [h1, h2] = [hostName("h1"), hostName("h2")];
const thresholds = { fullRatio: 0.85, fullDays: 7 };

const space = (id: string, freeGib: number, growthGib = 0) => ({
  id,
  capacityBytes: 1_000 * gib,
  freeBytes: freeGib * gib,
  leftoverBytes: 0,
  growthBytesPerDay: growthGib * gib,
});
const pool = (id: string, on = id, host = h1) => ({ id: `h1/${id}`, name: id, hosts: [host], space: on });
const disk = (number: number, heldGib: number, change: Partial<PlannedDisk> = {}): PlannedDisk => ({
  vm: vmId(`00000000-0000-4000-8000-${String(number).padStart(12, "0")}`),
  vmName: `vm${number}`,
  host: h1,
  target: "vda",
  pool: "h1/images",
  heldBytes: heldGib * gib,
  ...change,
});
const state = (change: Partial<StorageState> = {}): StorageState => ({
  spaces: [space("images", 50), space("fast", 800)],
  pools: [pool("images"), pool("fast")],
  disks: [],
  refused: new Map(),
  ...change,
});
const movesOf = ({ moves }: StorageDraft): readonly string[] =>
  moves.map(({ vmName, from, toName }) => `${vmName} ${from} ${toName}`);

describe("storage balance", () => {
  it("moves the smallest disk that brings a pool below its threshold", () => {
    const disks = [disk(1, 90), disk(2, 110), disk(3, 300)];
    const plan = planStorageBalance(state({ disks }), thresholds);
    expect(movesOf(plan)).toEqual(["vm2 h1/images fast"]);
    expect(plan.problems).toEqual([]);
  });

  it("also relieves a pool that will be full within the configured days", () => {
    const disks = [disk(1, 60)];
    const spaces = [space("images", 300, 50), space("fast", 800)];
    expect(movesOf(planStorageBalance(state({ disks, spaces }), thresholds))).toEqual(["vm1 h1/images fast"]);
    expect(
      movesOf(planStorageBalance(state({ disks, spaces: [space("images", 300, 40), space("fast", 800)] }), thresholds)),
    ).toEqual([]);
  });

  it("moves nothing to a pool on the same file system, of another host, or without room, and reports this", () => {
    const disks = [disk(1, 200)];
    for (const change of [
      { pools: [pool("images"), pool("fast", "images")] },
      { pools: [pool("images"), pool("fast", "fast", h2)] },
      { spaces: [space("images", 50), space("fast", 240)] },
    ]) {
      const plan = planStorageBalance(state({ disks, ...change }), thresholds);
      expect([plan.moves, plan.problems.length]).toEqual([[], 1]);
      expect(plan.problems[0]).toMatch(/^h1\/images/);
    }
  });

  it("does not fill a pool up to the threshold, at which it would need a balance itself", () => {
    const disks = [disk(1, 110)];
    const planWith = (freeGib: number) =>
      planStorageBalance(state({ disks, spaces: [space("images", 50), space("fast", freeGib)] }), thresholds);
    expect(movesOf(planWith(260))).toEqual([]);
    expect(movesOf(planWith(261))).toEqual(["vm1 h1/images fast"]);
  });

  it("says why the disks of a full pool stay, once for each reason", () => {
    const off = { fixedBecause: "the VM is off" };
    const disks = [disk(1, 20, off), disk(2, 30, off), disk(3, 790), disk(4, 780)];
    expect(planStorageBalance(state({ disks }), thresholds).problems).toEqual([
      "h1/images: 100.0 GiB more should move to other storage pools, but no disk there can move. " +
        "Disk vda of vm3: 1 other storage pool of h1 without room for 790.0 GiB. Disk vda of vm2: the VM is off",
    ]);
  });

  it("moves nothing if deleting the files of earlier moves is sufficient", () => {
    const spaces = [{ ...space("images", 50), leftoverBytes: 101 * gib }, space("fast", 800)];
    const plan = planStorageBalance(state({ disks: [disk(1, 200)], spaces }), thresholds);
    expect(plan.moves).toEqual([]);
    expect(plan.problems).toEqual([expect.stringContaining("trunkline disk leftovers")]);
  });

  it("leaves disks that must stay, and chooses another disk if a check refuses the first one", () => {
    const disks = [disk(1, 110, { fixedBecause: "moved today" }), disk(2, 120), disk(3, 130)];
    expect(movesOf(planStorageBalance(state({ disks }), thresholds))).toEqual(["vm2 h1/images fast"]);
    const refused = new Map([[placeKey(disk(2, 120), "h1/fast"), "it is shareable"]]);
    expect(movesOf(planStorageBalance(state({ disks, refused }), thresholds))).toEqual(["vm3 h1/images fast"]);
  });

  it("never fills a pool above the threshold, even though old files stay, and plans nothing after its own moves", async () => {
    const spaces = fc.tuple(
      fc.integer({ min: 0, max: 1_000 }),
      fc.integer({ min: 0, max: 1_000 }),
      fc.integer({ min: 0, max: 1_000 }),
    );
    const sizes = fc.array(fc.tuple(fc.integer({ min: 1, max: 300 }), fc.nat(2)), { maxLength: 12 });
    const names = ["a", "b", "c"];
    const sum = (moves: readonly { readonly bytes: number }[]): number =>
      moves.reduce((all, { bytes }) => all + bytes, 0);
    const wrong: unknown[] = [];
    for (const [free, found] of await fc.sample(fc.tuple(spaces, sizes), { numRuns: 300 })) {
      const disks = found.map(([size, at], index) => disk(index, size, { pool: `h1/${names[at]}` }));
      const before = state({
        spaces: names.map((name, at) => space(name, free[at] ?? 0)),
        pools: names.map((name) => pool(name)),
        disks,
      });
      const { moves, problems } = planStorageBalance(before, thresholds);
      const arrived = (name: string): number => sum(moves.filter(({ toName }) => toName === name));
      const left = (name: string): number => sum(moves.filter(({ from }) => from === `h1/${name}`));
      const isOverfilled = before.spaces.some(
        ({ id, freeBytes, capacityBytes }) => arrived(id) > 0 && freeBytes - arrived(id) < capacityBytes * 0.15 - 1,
      );
      const after = {
        ...before,
        spaces: before.spaces.map((one) => ({ ...one, freeBytes: one.freeBytes - arrived(one.id) + left(one.id) })),
        disks: disks.map((one) => {
          const move = moves.find(({ vm }) => vm === one.vm);
          return move === undefined ? one : { ...one, pool: move.to };
        }),
      };
      const isRestless = problems.length === 0 && planStorageBalance(after, thresholds).moves.length > 0;
      if (isOverfilled || isRestless) wrong.push([free, found]);
    }
    expect(wrong).toEqual([]);
  });
});

describe("storage drain", () => {
  it("moves all disks of the pool, the largest first, each to the emptiest pool with room", () => {
    const disks = [disk(1, 10), disk(2, 400), disk(3, 5, { pool: "h1/fast" })];
    const spaces = [space("images", 50), space("fast", 600), space("slow", 500)];
    const pools = [pool("images"), pool("fast"), pool("slow")];
    const plan = planStorageDrain(state({ disks, spaces, pools }), "h1/images");
    expect(movesOf(plan)).toEqual(["vm2 h1/images fast", "vm1 h1/images slow"]);
  });

  it("names the disks that stay, and the reason", () => {
    const disks = [disk(1, 10, { fixedBecause: "the VM is off" }), disk(2, 900), disk(3, 10, { host: h2 }), disk(4, 1)];
    const refused = new Map([[placeKey(disk(4, 1), "h1/fast"), "a backup is running"]]);
    const { moves, stays } = planStorageDrain(state({ disks, refused }), "h1/images");
    expect(moves).toEqual([]);
    expect(stays.map(({ vmName, why }) => `${vmName}: ${why}`)).toEqual([
      "vm2: 1 other storage pool of h1 without room for 900.0 GiB",
      "vm1: the VM is off",
      "vm3: h2 has no other storage pool",
      "vm4: h1/fast: a backup is running",
    ]);
  });
});
