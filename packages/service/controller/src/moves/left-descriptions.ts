/** Restores snapshots and checkpoints that a migration could not restore, for example because a host did not answer. */
import type { CarriedDescriptions, MoveId, MoveRequest, Snapshot } from "@trunkline/model";
import { msSince } from "@trunkline/ports";
import type { Journal, World } from "@trunkline/ports";
import { restoreCarried } from "./carried-descriptions.ts";
import { moveLimits } from "./limits.ts";
import type { MoveEvents } from "../state/move-events.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";

const limits = {
  againMs: 15_000,
  againDoublings: 6,
  /** Time after which the descriptions of a deleted VM are removed. */
  retentionMs: 30 * 86_400_000,
} as const;

interface LeftDescriptionsOptions {
  readonly world: World;
  readonly journal: Journal;
  readonly snapshot: () => Snapshot;
  readonly unfinished: UnfinishedMoves;
  readonly moveEvents: MoveEvents;
}

interface Left {
  readonly carried: Pick<CarriedDescriptions, "move" | "vm" | "vmName" | "readAt">;
  againAtMs: number;
  tries: number;
  isBusy: boolean;
}

export class LeftDescriptions {
  readonly #options: LeftDescriptionsOptions;
  readonly #left = new Map<MoveId, Left>();

  constructor(options: LeftDescriptionsOptions) {
    this.#options = options;
  }

  async adopt({ id: move, vm, vmName, source, checkpoints }: MoveRequest): Promise<void> {
    if (checkpoints === undefined) return;
    const { journal, world } = this.#options;
    const readAt = world.clock.timestamp();
    await journal.putCarried({ move, vm, vmName, source, readAt, snapshots: [], onSourceOnly: [], checkpoints });
  }

  /** Reads which descriptions were left. Call this after each migration. Never rejects. */
  async find(): Promise<void> {
    // A journal that cannot be read is read again after the next migration.
    const all = await this.#options.journal.carried().catch(() => undefined);
    if (all === undefined) return;
    const moving = this.#moving();
    const found = all.filter(({ vm }) => !moving.has(vm));
    const moves = new Set(found.map(({ move }) => move));
    for (const move of this.#left.keys()) if (!moves.has(move)) this.#left.delete(move);
    for (const { move, vm, vmName, readAt } of found)
      if (!this.#left.has(move))
        this.#left.set(move, { carried: { move, vm, vmName, readAt }, againAtMs: 0, tries: 0, isBusy: false });
  }

  hostCameBack(): void {
    for (const left of this.#left.values()) left.againAtMs = 0;
  }

  times(): readonly number[] {
    return [...this.#left.values()].filter(({ isBusy }) => !isBusy).map(({ againAtMs }) => againAtMs);
  }

  begin(): readonly Promise<void>[] {
    const nowMs = this.#options.world.clock.nowMs();
    const moving = this.#moving();
    return [...this.#left.values()]
      .filter(({ isBusy, againAtMs, carried }) => !isBusy && againAtMs <= nowMs && !moving.has(carried.vm))
      .map(async (left) => {
        left.isBusy = true;
        left.againAtMs = nowMs + limits.againMs * 2 ** Math.min(left.tries, limits.againDoublings);
        left.tries += 1;
        await this.#restore(left.carried).catch(() => undefined);
        left.isBusy = false;
        await this.find();
      });
  }

  async #restore({ move, vm, vmName, readAt }: Left["carried"]): Promise<void> {
    const { world, journal, snapshot, moveEvents } = this.#options;
    const { vms, hosts } = snapshot();
    const copies = vms.filter(({ id }) => id === vm);
    // A silent host may run the VM.
    if (copies.some(({ isLastSeen }) => isLastSeen)) return;
    const active = copies.filter(({ power }) => power !== "shutoff");
    const places = active.length > 0 ? active : copies;
    if (places.length > 0) {
      const found = places.map(({ host }) => world.hypervisor(host));
      const checks = await restoreCarried(journal, found, vm, world.clock.deadline(moveLimits.descriptionsMs));
      for (const { severity, message } of checks)
        if (severity === "pass") moveEvents.remark({ id: move, vmName }, message);
      return;
    }
    const isOld = msSince(world.clock, readAt) > limits.retentionMs;
    if (isOld && hosts.every(({ reach }) => reach.kind === "up")) await journal.removeCarried(move);
  }

  #moving(): ReadonlySet<string> {
    return new Set(this.#options.unfinished.admitted().map(({ vm }) => vm));
  }
}
