/** Measures the lasting effect of migrations with the port counters, and adds it to their reports. */
import { linkId } from "@trunkline/fabric";
import { messageOf, isBefore } from "@trunkline/model";
import type { LinkEffect, MoveId, MoveReport, NetworkLink, Moment } from "@trunkline/model";
import type { Journal, ServiceLog } from "@trunkline/ports";

/** Readings of the network after which an effect stays unmeasured: half an hour. */
const maxReadings = 120;

export interface EffectWatchOptions {
  readonly journal: Pick<Journal, "addEffect">;
  readonly isMigrating: () => boolean;
  readonly now: () => Moment;
  readonly log: Pick<ServiceLog, "warn">;
}

/** The load of a link in a time without migrations. */
interface QuietLoad {
  readonly bps: number;
  /** Number of migrations that had ended before. */
  readonly ended: number;
}

interface Pending {
  readonly effect: LinkEffect;
  readonly before: QuietLoad;
  readonly ended: number;
  readings: number;
}

export class EffectWatch {
  readonly #options: EffectWatchOptions;
  readonly #pending = new Map<MoveId, Pending>();
  #links = new Map<string, QuietLoad | undefined>();
  #ended = 0;
  #lastEnd: Moment | undefined;

  constructor(options: EffectWatchOptions) {
    this.#options = options;
  }

  note({ moveId, outcome, network }: MoveReport): void {
    if (outcome === "refused") return;
    this.#lastEnd = this.#options.now();
    if (outcome !== "completed") return;
    this.#ended += 1;
    const effect = network?.effect;
    const before = effect && this.#quietLoad(effect);
    if (effect !== undefined && before !== undefined)
      this.#pending.set(moveId, { effect, before, ended: this.#ended, readings: 0 });
  }

  async observe(links: readonly NetworkLink[]): Promise<void> {
    const isMigrating = this.#options.isMigrating();
    this.#links = new Map(
      links.flatMap((link) => {
        const { fromABps = null, fromBBps = null, since } = link.measured ?? {};
        if (fromABps === null || fromBBps === null) return [];
        const end = this.#lastEnd;
        const isAfterEnd = end === undefined || (since !== undefined && !isBefore(end.timeline, since, end.at));
        const isQuiet = !isMigrating && isAfterEnd;
        return [
          [linkId(link), isQuiet ? { bps: fromABps + fromBBps, ended: this.#ended } : this.#links.get(linkId(link))],
        ];
      }),
    );
    for (const [id, pending] of this.#pending) {
      const { effect, before, ended } = pending;
      const after = this.#quietLoad(effect);
      const isMeasured = after !== undefined && after.ended >= ended;
      pending.readings += 1;
      if (isMeasured || pending.readings >= maxReadings) this.#pending.delete(id);
      if (isMeasured)
        await this.#record(id, {
          ...effect,
          measuredBps: after.bps - before.bps,
          otherMigrations: after.ended - before.ended - 1,
        });
    }
  }

  #quietLoad({ links }: LinkEffect): QuietLoad | undefined {
    const loads = links.flatMap((link) => this.#links.get(link) ?? []);
    if (loads.length < links.length) return undefined;
    return { bps: loads.reduce((sum, { bps }) => sum + bps, 0), ended: Math.min(...loads.map(({ ended }) => ended)) };
  }

  async #record(id: MoveId, effect: LinkEffect): Promise<void> {
    const { journal, log } = this.#options;
    try {
      await journal.addEffect(id, effect);
    } catch (error) {
      log.warn(`could not store the measured effect of migration ${id}: ${messageOf(error)}`);
    }
  }
}
