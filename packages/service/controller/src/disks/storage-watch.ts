/** Watches the free space of all storage pools, and VMs that a full, failed or silent disk has stopped. */
import { messageOf } from "@trunkline/model";
import type { Snapshot, SpaceHistory, StoragePool, VmId } from "@trunkline/model";
import { repeat } from "@trunkline/ports";
import type { Definitions, LoadHistory, ServiceLog, World } from "@trunkline/ports";
import { CephLocks } from "./ceph-locks.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import { DiskPauses } from "./disk-pauses.ts";
import type { KnownStorage } from "./known-storage.ts";
import { StallWatch } from "./stall-watch.ts";
import type { DisksOf } from "./stall-watch.ts";
import type { StoppedByDisk } from "../plane/storage-plane.ts";
import { viewStorage } from "./storage-view.ts";
import type { HostPool } from "./inspect-pools.ts";

const limits = {
  storageRoundMs: 15_000,
  /** Interval between searches of the snapshot for paused VMs. A migration soon removes the reason of a pause. */
  pausesRoundMs: 2_000,
  spaceSampleMs: 2 * 3_600_000,
  /** Number of stored samples of used space, which cover one week. */
  spaceSamples: 85,
} as const;

export interface StorageWatchOptions {
  readonly world: World;
  readonly known: Pick<KnownStorage, "poll">;
  readonly store: {
    readonly loads: Pick<LoadHistory, "spaces" | "putSpace">;
    readonly definitions: Pick<Definitions, "folderProofs">;
  };
  readonly intents: Pick<CurrentIntents, "diskPauses">;
  readonly snapshot: () => Snapshot;
  readonly disksOf: DisksOf;
  /** True if a failover has started the VM, and its failed host has not returned. */
  readonly isRestarted: (vm: VmId) => boolean;
  readonly log: Pick<ServiceLog, "warn">;
}

export class StorageWatch {
  readonly #options: StorageWatchOptions;
  readonly #pauses: DiskPauses;
  readonly #stalls: StallWatch;
  readonly #locks: CephLocks;
  #pools: readonly StoragePool[] = [];
  #stopped: readonly StoppedByDisk[] = [];
  #read: readonly HostPool[] = [];

  constructor(options: StorageWatchOptions) {
    this.#options = options;
    this.#pauses = new DiskPauses(options.world, options.intents.diskPauses);
    this.#stalls = new StallWatch(options.world, options.disksOf);
    this.#locks = new CephLocks(options.world, options.disksOf);
  }

  get observed(): { readonly pools: readonly StoragePool[]; readonly stopped: readonly StoppedByDisk[] } {
    return { pools: this.#pools, stopped: [...this.#pauses.current, ...this.#stopped] };
  }

  async run(signal: AbortSignal): Promise<void> {
    const { world, log, snapshot } = this.#options;
    const onError = (error: unknown): void => log.warn(`could not read the storage pools: ${messageOf(error)}`);
    const round = async (): Promise<void> => await this.round(signal);
    await Promise.all([
      repeat(round, { clock: world.clock, signal, pauseMs: limits.storageRoundMs, isLater: true, onError }),
      repeat(async () => await this.#pauses.round(snapshot(), signal), {
        clock: world.clock,
        signal,
        pauseMs: limits.pausesRoundMs,
        isLater: true,
        onError: (error) => log.warn(`could not record the VMs that a disk has paused: ${messageOf(error)}`),
      }),
    ]);
  }

  async round(signal: AbortSignal): Promise<void> {
    const { world, snapshot } = this.#options;
    const found = await Promise.all([
      this.#stalls.round(snapshot(), signal),
      this.#locks.round(snapshot(), this.#options.isRestarted, signal),
    ]);
    this.#stopped = found.flat();
    const { pools } = await this.#options.known.poll(signal);
    if (pools.length === this.#read.length && pools.every((pool, at) => pool === this.#read[at])) return;
    const at = world.clock.timestamp();
    const { loads, definitions } = this.#options.store;
    const [before, proofs] = await Promise.all([loads.spaces(), definitions.folderProofs()]);
    const view = viewStorage({ pools, disks: new Map(), proofs, histories: before, nowMs: Date.parse(at) });
    this.#read = pools;
    this.#pools = view.pools;
    await this.#addSamples(view.pools, before, at);
  }

  /** Pools on the same file system have one history, under the ID of the first pool that was observed. */
  async #addSamples(pools: readonly StoragePool[], before: readonly SpaceHistory[], at: string): Promise<void> {
    const done = new Set<string>();
    for (const { id, sharesSpaceWith, capacityBytes, freeBytes } of pools) {
      if (capacityBytes === null || freeBytes === null || done.has(id)) continue;
      const ids = [id, ...sharesSpaceWith];
      for (const each of ids) done.add(each);
      const { space, samples } = before.find((history) => ids.includes(history.space)) ?? { space: id, samples: [] };
      const last = samples.at(-1);
      if (last !== undefined && Date.parse(at) - Date.parse(last.at) < limits.spaceSampleMs) continue;
      const sample = { at, usedBytes: capacityBytes - freeBytes };
      await this.#options.store.loads.putSpace({ space, samples: [...samples, sample].slice(-limits.spaceSamples) });
    }
  }
}
