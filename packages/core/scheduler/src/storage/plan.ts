/** Plans disk moves between storage pools. Each step has room for the old and the new file, because old files stay. */
import { countText, sizeText } from "@trunkline/model";
import type { HostName, StayingDisk, StorageMove, StoragePlan, VmId } from "@trunkline/model";

const limits = {
  /** Part of a file system that disk moves leave free. */
  reserveRatio: 0.05,
  /** Minimum difference between the old and the new pool, so that disks do not move back and forth. */
  differenceRatio: 0.05,
  /** Reasons that a plan gives for a pool that stays too full. */
  reasons: 4,
} as const;

/** A file system or volume group. Its pools share the free space. */
export interface StorageSpace {
  readonly id: string;
  readonly capacityBytes: number;
  readonly freeBytes: number;
  /** Files that earlier moves left behind. Deleting them frees this space without further moves. */
  readonly leftoverBytes: number;
  readonly growthBytesPerDay: number;
}

export interface PlannedPool {
  /** False if disks can only leave the pool. Default: true. */
  readonly takesDisks?: boolean;
  readonly id: string;
  readonly name: string;
  readonly hosts: readonly HostName[];
  readonly space: string;
}

export interface PlannedDisk {
  readonly vm: VmId;
  readonly vmName: string;
  readonly host: HostName;
  readonly target: string;
  readonly pool: string;
  readonly heldBytes: number;
  /** Reason why the disk must stay. Absent: the disk can move. */
  readonly fixedBecause?: string;
}

export interface StorageState {
  readonly spaces: readonly StorageSpace[];
  readonly pools: readonly PlannedPool[];
  readonly disks: readonly PlannedDisk[];
  /** Reasons against disk moves, by `placeKey`. */
  readonly refused: ReadonlyMap<string, string>;
  /** The room that checked disk moves need, by `placeKey`. A copy also has the data of the image's backing files. */
  readonly neededBytes?: ReadonlyMap<string, number>;
}

export interface SpaceThresholds {
  readonly fullRatio: number;
  readonly fullDays: number;
}

export type StorageDraft = Omit<StoragePlan, "removesOld" | "requested">;

export const placeKey = ({ vm, target }: Pick<PlannedDisk, "vm" | "target">, pool: string): string =>
  JSON.stringify([vm, target, pool]);

/** Relieves pools that are too full or will be soon. Moves as few bytes as possible. */
export function planStorageBalance(state: StorageState, { fullRatio, fullDays }: SpaceThresholds): StorageDraft {
  const rooms = new Rooms(state);
  const moves: StorageMove[] = [];
  const problems: string[] = [];
  const byFill = state.spaces.toSorted((one, other) => usedRatio(other) - usedRatio(one) || order(one.id, other.id));
  for (const space of byFill) {
    const { capacityBytes, freeBytes, growthBytesPerDay, leftoverBytes } = space;
    const names = state.pools.filter((pool) => pool.space === space.id).map(({ id }) => id);
    let excess = Math.max(
      capacityBytes * (1 - fullRatio) - freeBytes,
      growthBytesPerDay > 0 ? growthBytesPerDay * fullDays - freeBytes : 0,
    );
    if (excess <= 0) continue;
    if (leftoverBytes > 0)
      problems.push(
        `${names.join(", ")}: earlier moves left ${sizeText(leftoverBytes)} behind. Delete unused files with: trunkline disk leftovers`,
      );
    excess -= leftoverBytes;
    const belowRatio = Math.min(fullRatio, usedRatio(space) - limits.differenceRatio);
    const left = new Set(
      rooms.disksOn(space.id).filter(({ fixedBecause, heldBytes }) => fixedBecause === undefined && heldBytes > 0),
    );
    while (excess > 0) {
      const places = [...left].flatMap((disk) => {
        const pool = rooms.placeFor(disk, belowRatio, fullDays);
        return pool === undefined ? [] : [{ disk, pool }];
      });
      const next = cheapest(places, excess);
      if (next === undefined) break;
      left.delete(next.disk);
      excess -= next.disk.heldBytes;
      moves.push(rooms.move(next.disk, next.pool));
    }
    if (excess > 0) {
      const staying = rooms.disksOn(space.id).filter((disk) => disk.fixedBecause !== undefined || left.has(disk));
      const problem = `${names.join(", ")}: ${sizeText(excess)} more should move to other storage pools, but no disk there can move`;
      problems.push([problem, ...whyStaying(staying, rooms)].join(". "));
    }
  }
  return { moves, stays: [], problems };
}

/** Names the largest disk of each reason. */
function whyStaying(disks: readonly PlannedDisk[], rooms: Rooms): readonly string[] {
  const largest = new Map<string | undefined, PlannedDisk>();
  for (const disk of disks.toSorted(largestFirst))
    if (!largest.has(disk.fixedBecause)) largest.set(disk.fixedBecause, disk);
  return [...largest.values()]
    .slice(0, limits.reasons)
    .map((disk) => `Disk ${disk.target} of ${disk.vmName}: ${disk.fixedBecause ?? rooms.whyNowhere(disk)}`);
}

export function planStorageDrain(state: StorageState, pool: string): StorageDraft {
  const rooms = new Rooms(state);
  const moves: StorageMove[] = [];
  const stays: StayingDisk[] = [];
  const bySize = state.disks.filter((disk) => disk.pool === pool).toSorted(largestFirst);
  for (const disk of bySize) {
    const place = disk.fixedBecause === undefined ? rooms.placeFor(disk, 1, 0) : undefined;
    if (place !== undefined) moves.push(rooms.move(disk, place));
    else {
      const { vm, vmName, host, target } = disk;
      stays.push({ vm, vmName, host, target, why: disk.fixedBecause ?? rooms.whyNowhere(disk) });
    }
  }
  return { moves, stays, problems: [] };
}

class Rooms {
  readonly #state: StorageState;
  readonly #spaces: ReadonlyMap<string, StorageSpace>;
  readonly #pools: ReadonlyMap<string, PlannedPool>;
  /** Free space after the planned moves. Their old files still take space. */
  readonly #free: Map<string, number>;

  constructor(state: StorageState) {
    this.#state = state;
    this.#spaces = new Map(state.spaces.map((space) => [space.id, space]));
    this.#pools = new Map(state.pools.map((pool) => [pool.id, pool]));
    this.#free = new Map(state.spaces.map(({ id, freeBytes }) => [id, freeBytes]));
  }

  disksOn(space: string): readonly PlannedDisk[] {
    return this.#state.disks.filter(({ pool }) => this.#pools.get(pool)?.space === space);
  }

  /** Returns the emptiest pool of the VM's host that has room. */
  placeFor(disk: PlannedDisk, belowRatio: number, days: number): PlannedPool | undefined {
    const places = this.#others(disk).flatMap((pool) => {
      const space = this.#spaces.get(pool.space);
      if (space === undefined || this.#state.refused.has(placeKey(disk, pool.id))) return [];
      const { capacityBytes, growthBytesPerDay } = space;
      const free = (this.#free.get(space.id) ?? 0) - this.#neededBytes(disk, pool.id);
      const ratio = 1 - free / Math.max(1, capacityBytes);
      const isTooFull =
        free < capacityBytes * limits.reserveRatio || ratio >= belowRatio || free < growthBytesPerDay * days;
      return isTooFull ? [] : [{ pool, ratio }];
    });
    return places.toSorted((one, other) => one.ratio - other.ratio || order(one.pool.id, other.pool.id))[0]?.pool;
  }

  whyNowhere(disk: PlannedDisk): string {
    const others = this.#others(disk);
    if (others.length === 0) return `${disk.host} has no other storage pool`;
    const refusals = others.flatMap((pool) => {
      const why = this.#state.refused.get(placeKey(disk, pool.id));
      return why === undefined ? [] : [`${pool.id}: ${why}`];
    });
    return refusals.length > 0
      ? refusals.join("; ")
      : `${countText(others.length, "other storage pool")} of ${disk.host} without room for ${sizeText(Math.max(...others.map(({ id }) => this.#neededBytes(disk, id))))}`;
  }

  move(disk: PlannedDisk, { id, space, name }: PlannedPool): StorageMove {
    const { vm, vmName, host, target, pool, heldBytes } = disk;
    this.#free.set(space, (this.#free.get(space) ?? 0) - this.#neededBytes(disk, id));
    return { vm, vmName, host, target, from: pool, to: id, toName: name, bytes: heldBytes };
  }

  #neededBytes(disk: PlannedDisk, pool: string): number {
    return this.#state.neededBytes?.get(placeKey(disk, pool)) ?? disk.heldBytes;
  }

  #others({ host, pool }: PlannedDisk): readonly PlannedPool[] {
    const own = this.#pools.get(pool)?.space;
    return this.#state.pools.filter(
      ({ hosts, space, takesDisks = true }) => takesDisks && space !== own && hosts.includes(host),
    );
  }
}

interface Place {
  readonly disk: PlannedDisk;
  readonly pool: PlannedPool;
}

/** Returns the smallest disk that is sufficient, otherwise the largest. */
function cheapest(places: readonly Place[], neededBytes: number): Place | undefined {
  const bySize = places.toSorted(
    (one, other) =>
      one.disk.heldBytes - other.disk.heldBytes || order(placeKey(one.disk, ""), placeKey(other.disk, "")),
  );
  return bySize.find(({ disk }) => disk.heldBytes >= neededBytes) ?? bySize.at(-1);
}

const largestFirst = (one: PlannedDisk, other: PlannedDisk): number =>
  other.heldBytes - one.heldBytes || order(placeKey(one, ""), placeKey(other, ""));
const usedRatio = ({ capacityBytes, freeBytes }: StorageSpace): number => 1 - freeBytes / Math.max(1, capacityBytes);
const order = (one: string, other: string): number => (one < other ? -1 : Number(one > other));
