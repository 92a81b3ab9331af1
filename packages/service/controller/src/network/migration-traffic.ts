/** Tells Trunkline's own migrations from the other traffic in the port counters. */
import { indexFabric, linkId, memoryShares, withTraffic } from "@trunkline/fabric";
import type { Fabric, Stream } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import type { MeasuredLoad, MoveRequest, NetworkLink } from "@trunkline/model";

const limits = {
  /** Time after its last bytes for which a migration is kept. Switches can be read minutes apart. */
  keptMs: 900_000,
  /** Minimum time between two kept samples of one migration. */
  sampleMs: 1_000,
  /** A full Ethernet frame has 1,514 bytes for 1,448 bytes of TCP data. */
  wireRatio: 1_514 / 1_448,
} as const;

interface Sample {
  readonly atMs: number;
  readonly bytes: number;
}

interface Copy extends Pick<Stream, "source" | "target"> {
  readonly samples: Sample[];
}

export class MigrationTraffic {
  readonly #copies = new Map<string, Copy>();

  /** @param sample all bytes since the start of the copy, which was `elapsedMs` before. */
  note({ id, source, target }: MoveRequest, sample: Sample, elapsedMs: number): void {
    const first = { atMs: sample.atMs - elapsedMs, bytes: 0 };
    const { samples } = remembered(this.#copies, id, () => ({ source, target, samples: [first] }));
    if (sample.atMs - (samples.at(-2)?.atMs ?? -Infinity) < limits.sampleMs) samples.pop();
    samples.push(sample);
  }

  /** Adds the rates of the migrations to the measured loads of the links. */
  addTo(links: readonly NetworkLink[], fabric: Fabric, nowMs: number): readonly NetworkLink[] {
    for (const [id, { samples }] of this.#copies)
      if (nowMs - (samples.at(-1)?.atMs ?? 0) > limits.keptMs) this.#copies.delete(id);
    if (this.#copies.size === 0) return links;
    const index = indexFabric(withTraffic(fabric));
    const crossings = [...this.#copies.values()].map((copy) => ({ ...copy, shares: memoryShares(index, copy) }));
    return links.map((link) => {
      const { measured, a, b } = link;
      if (measured?.since === undefined) return link;
      const [fromMs, toMs] = [Date.parse(measured.since), Date.parse(measured.measuredAt)];
      const ownBps = (from: string, allBps: MeasuredLoad["fromABps"]): number => {
        const bytes = crossings.reduce((sum, { samples, shares }) => {
          const share = shares(linkId(link), from);
          return share === 0 ? sum : sum + share * (bytesUntil(samples, toMs) - bytesUntil(samples, fromMs));
        }, 0);
        return Math.min(allBps ?? 0, Math.round((bytes * limits.wireRatio * 8_000) / Math.max(1, toMs - fromMs)));
      };
      const [fromA, fromB] = [ownBps(a.device, measured.fromABps), ownBps(b.device, measured.fromBBps)];
      const own = { ...(fromA > 0 && { migrationsFromABps: fromA }), ...(fromB > 0 && { migrationsFromBBps: fromB }) };
      return { ...link, measured: { ...measured, ...own } };
    });
  }
}

function bytesUntil(samples: readonly Sample[], atMs: number): number {
  const next = samples.findIndex((sample) => sample.atMs > atMs);
  const [before, after] = [samples.at(next < 0 ? -1 : next - 1), samples[next]];
  if (next === 0 || before === undefined) return 0;
  if (after === undefined) return before.bytes;
  return before.bytes + ((after.bytes - before.bytes) * (atMs - before.atMs)) / (after.atMs - before.atMs);
}
