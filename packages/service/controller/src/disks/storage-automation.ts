import { messageOf } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";
import { repeat } from "@trunkline/ports";
import type { DiskRecords, ServiceLog, World } from "@trunkline/ports";
import type { StoragePlane } from "../plane/storage-plane.ts";
import type { StorageSettings } from "./storage-plans.ts";

const limits = {
  /** Free space changes slowly, and each plan reads all hosts. */
  storageBalanceMs: 900_000,
} as const;

export interface StorageAutomationOptions {
  readonly world: World;
  readonly store: { readonly disks: Pick<DiskRecords, "unfinishedMoves" | "leftovers" | "findMove"> };
  readonly snapshot: () => Snapshot;
  readonly settings: StorageSettings;
  readonly storage: Pick<StoragePlane, "carryOut" | "removeLeftover">;
  readonly log: ServiceLog;
}

/** Balances storage pools if the configuration allows this. Deletes only images that its own disk moves left behind. */
export class StorageAutomation {
  readonly #options: StorageAutomationOptions;

  constructor(options: StorageAutomationOptions) {
    this.#options = options;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { world, log } = this.#options;
    const onError = (error: unknown): void => log.warn(`could not balance the storage pools: ${messageOf(error)}`);
    const round = async (): Promise<void> => await this.round(signal);
    await repeat(round, { clock: world.clock, signal, pauseMs: limits.storageBalanceMs, isLater: true, onError });
  }

  async round(signal: AbortSignal): Promise<void> {
    const { store, snapshot, settings, storage, log } = this.#options;
    if (settings.automation !== "automatic" || snapshot().automation.paused) return;
    if ((await store.disks.unfinishedMoves()).length > 0) return;
    if (settings.removeOld) await this.#removeOld(signal);
    const { requested } = await storage.carryOut({ kind: "balance" }, actor, signal);
    if (requested.length > 0) log.info(`balancing storage pools with disk moves: ${requested.join(", ")}`);
  }

  async #removeOld(signal: AbortSignal): Promise<void> {
    const { store, storage, log } = this.#options;
    for (const { id, host, path } of await store.disks.leftovers()) {
      const move = await store.disks.findMove(id as Parameters<DiskRecords["findMove"]>[0]);
      if (move?.request.asked.by !== actor || move.state.phase !== "completed") continue;
      await storage.removeLeftover(id, actor, signal).catch((error: unknown) => {
        log.info(`${path} stays on ${host}: ${messageOf(error)}`);
      });
    }
  }
}

const actor = "storage balance";
