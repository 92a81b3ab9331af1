/**
 * Plans disk moves between storage pools, and requests them. Pure functions choose disks and pools. The checks of disk
 * moves then decide on each one, and a refused one makes room for another choice.
 */
import { setMaxListeners } from "node:events";
import { takesNewImages } from "@trunkline/migration";
import { TrunklineError, messageOf } from "@trunkline/model";
import type {
  DiskLeftover,
  DiskUse,
  MoveId,
  SilentHost,
  Snapshot,
  StayingDisk,
  StorageMove,
  StoragePlan,
} from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import type { DiskRecords, World } from "@trunkline/ports";
import { placeKey, planStorageBalance, planStorageDrain } from "@trunkline/scheduler";
import type { PlannedDisk, SpaceThresholds, StorageDraft, StorageState } from "@trunkline/scheduler";
import type { DiskMovePlane } from "../plane/disk-move-plane.ts";
import type { StorageView } from "./storage-view.ts";
import type { StorageSpec } from "../plane/storage-plane.ts";
import { controllerLimits } from "../limits.ts";

const limits = {
  /** A balance moves no disk twice within this time. */
  diskCooldownMs: 86_400_000,
  /** Each preview asks all hosts. Later disk moves are checked only when they start. */
  previews: 40,
  previewsAtOnce: 4,
  /** A pool is relieved if it would be full within this number of days. */
  fullDays: 7,
} as const;

export interface StorageSettings {
  readonly automation: "manual" | "automatic";
  readonly fullRatio: number;
  readonly removeOld: boolean;
}

export interface StoragePlansOptions {
  readonly world: World;
  readonly store: { readonly disks: Pick<DiskRecords, "summaries" | "leftovers"> };
  readonly snapshot: () => Snapshot;
  readonly diskMoves: Pick<DiskMovePlane, "preview" | "request">;
  readonly settings: StorageSettings;
}

export class StoragePlans {
  readonly #options: StoragePlansOptions;

  constructor(options: StoragePlansOptions) {
    this.#options = options;
  }

  /** @throws storage.unknown. */
  async plan(
    spec: StorageSpec,
    view: StorageView & { readonly silent?: readonly SilentHost[] },
    signal: AbortSignal,
  ): Promise<StoragePlan> {
    const { store, settings, snapshot } = this.#options;
    const [resting, leftovers] = await Promise.all([
      spec.kind === "balance" ? this.#movedToday() : new Set<string>(),
      store.disks.leftovers(),
    ]);
    // A stopped VM cannot start during its copy, which only a person may cause.
    const stopped = spec.kind === "balance" ? snapshot().vms.filter(({ power }) => power === "shutoff") : [];
    const fixedVms = new Set(stopped.map(({ id, host }) => `${id} ${host}`));
    const state = stateOf(view, { fixedVms, resting, leftovers });
    const draftOf = spec.kind === "balance" ? balanceWith(settings) : drainOf(spec, view);
    const draft = await this.#judged(draftOf, state, signal);
    const unread = (view.silent ?? [])
      .filter(({ isInStandby }) => isInStandby !== true)
      .map(({ host, why }) => `the plan leaves out the pools and disks of ${host}, which could not be read: ${why}`);
    return {
      ...draft,
      problems: [...draft.problems, ...unread],
      requested: [],
      removesOld: settings.automation === "automatic" && settings.removeOld,
    };
  }

  async carryOut(plan: StoragePlan, actor: string, signal: AbortSignal, parent?: string): Promise<StoragePlan> {
    const requested: MoveId[] = [];
    const moves: StorageMove[] = [];
    const stays: StayingDisk[] = [];
    for (const move of plan.moves) {
      const { vm, vmName, host, target, toName } = move;
      try {
        const spec = { vm, disk: target, to: toName, pause: true, priority: 0, parent };
        requested.push((await this.#options.diskMoves.request(spec, actor, signal)).request.id);
        moves.push(move);
      } catch (error) {
        if (!(error instanceof TrunklineError) || error.code === "store.failed") throw error;
        stays.push({ vm, vmName, host, target, why: error.message });
      }
    }
    return { ...plan, moves, requested, stays: [...plan.stays, ...stays] };
  }

  async #judged(
    draftOf: (state: StorageState) => StorageDraft,
    state: StorageState,
    signal: AbortSignal,
  ): Promise<StorageDraft> {
    setMaxListeners(controllerLimits.concurrentQuestions, signal);
    const refused = new Map<string, string>();
    const accepted = new Map<string, number>();
    for (;;) {
      const draft = draftOf({ ...state, refused, neededBytes: accepted });
      const open = draft.moves.filter((move) => !accepted.has(placeKey(move, move.to)));
      const asked = open.slice(0, Math.min(limits.previewsAtOnce, limits.previews - accepted.size - refused.size));
      if (asked.length === 0) return draft;
      const answers = await Promise.all(asked.map(async (move) => [move, await this.#check(move, signal)] as const));
      for (const [move, answer] of answers)
        if ("why" in answer) refused.set(placeKey(move, move.to), answer.why);
        else accepted.set(placeKey(move, move.to), answer.neededBytes);
    }
  }

  async #check(
    { vm, target, toName, bytes }: StorageMove,
    signal: AbortSignal,
  ): Promise<{ readonly neededBytes: number } | { readonly why: string }> {
    try {
      const spec = { vm, disk: target, to: toName, pause: true, priority: 0 };
      const { outcome, failure, room } = await this.#options.diskMoves.preview(spec, signal);
      if (outcome === "ready") return { neededBytes: room?.neededBytes ?? bytes };
      return { why: failure?.message ?? "a check blocks the disk move" };
    } catch (error) {
      signal.throwIfAborted();
      return { why: messageOf(error) };
    }
  }

  async #movedToday(): Promise<ReadonlySet<string>> {
    const { store, world } = this.#options;
    const moves = await store.disks.summaries();
    const recent = moves.filter(
      ({ state, changedAt }) => state.phase !== "refused" && msSince(world.clock, changedAt) <= limits.diskCooldownMs,
    );
    return new Set(recent.map(({ request }) => `${request.vm} ${request.disk}`));
  }
}

const balanceWith =
  ({ fullRatio }: StorageSettings) =>
  (state: StorageState): StorageDraft => {
    const thresholds: SpaceThresholds = { fullRatio, fullDays: limits.fullDays };
    return planStorageBalance(state, thresholds);
  };

function drainOf({ host, pool }: Extract<StorageSpec, { kind: "drain" }>, { pools }: StorageView) {
  const found = pools.find(({ name, hosts, isActive }) => isActive && name === pool && hosts.includes(host));
  if (found === undefined) throw new TrunklineError("storage.unknown", `${host} has no active storage pool ${pool}`);
  return (state: StorageState): StorageDraft => planStorageDrain(state, found.id);
}

interface StateFacts {
  /** VMs whose disks stay, as `VM HOST`. */
  readonly fixedVms: ReadonlySet<string>;
  readonly resting: ReadonlySet<string>;
  readonly leftovers: readonly DiskLeftover[];
}

function stateOf({ pools, disks }: StorageView, { resting, leftovers, fixedVms }: StateFacts): StorageState {
  const active = pools.filter(({ isActive }) => isActive);
  const spaceOf = ({ host, path }: DiskLeftover): string | undefined =>
    active.find(({ hosts, path: folder }) => hosts.includes(host) && folder !== null && path.startsWith(`${folder}/`))
      ?.space;
  const spaces = new Map(
    active.flatMap(({ space, capacityBytes, freeBytes, growthBytesPerDay }) => {
      if (capacityBytes === null || freeBytes === null) return [];
      const leftoverBytes = leftovers
        .filter((file) => spaceOf(file) === space)
        .reduce((sum, { bytes }) => sum + bytes, 0);
      return [
        [space, { id: space, capacityBytes, freeBytes, leftoverBytes, growthBytesPerDay: growthBytesPerDay ?? 0 }],
      ];
    }),
  );
  return {
    spaces: [...spaces.values()],
    pools: active.map(({ id, name, hosts, space, type }) => ({
      id,
      name,
      hosts,
      space,
      takesDisks: takesNewImages(type),
    })),
    disks: disks.flatMap((disk): readonly PlannedDisk[] => {
      const { vm, vmName, host, target, pool, heldBytes } = disk;
      if (pool === null) return [];
      const fixedBecause = fixedVms.has(`${vm} ${host}`)
        ? "the VM is off, and could not start during the copy"
        : whyFixed(disk, resting.has(`${vm} ${target}`));
      return [{ vm, vmName, host, target, pool, heldBytes: heldBytes ?? 0, fixedBecause }];
    }),
    refused: new Map(),
  };
}

function whyFixed({ device, heldBytes, usedBy }: DiskUse, isInCooldown: boolean): string | undefined {
  if (device !== "disk" && device !== "lun")
    return `the guest only reads this ${device}. Insert another medium instead`;
  if (usedBy.length > 0) return `the image is also used by ${usedBy.map(({ vmName }) => vmName).join(", ")}`;
  if (heldBytes === null) return "the host does not report the size of the image";
  return isInCooldown ? "the disk was moved within the last day" : undefined;
}
