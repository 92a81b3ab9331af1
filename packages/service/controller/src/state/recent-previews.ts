/** Remembers the migrations that a dry run has shown, so that the action which follows makes the same ones. */
import type { HostName, VmId } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";

const limits = {
  /** Time in which a person reads a preview and accepts it. */
  previewMs: 600_000,
} as const;

export type PreviewedMoves = readonly { readonly vm: VmId; readonly target: HostName }[];

export class RecentPreviews {
  readonly #clock: Clock;
  readonly #shown = new Map<string, { readonly atMs: number; readonly moves: PreviewedMoves }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** @param subject identifies the preview, for example by the host to evacuate. */
  add(subject: string, moves: PreviewedMoves): void {
    this.#expire();
    this.#shown.set(subject, { atMs: this.#clock.nowMs(), moves: moves.map(({ vm, target }) => ({ vm, target })) });
  }

  get(subject: string): PreviewedMoves | undefined {
    this.#expire();
    return this.#shown.get(subject)?.moves;
  }

  take(subject: string): PreviewedMoves | undefined {
    const moves = this.get(subject);
    this.#shown.delete(subject);
    return moves;
  }

  #expire(): void {
    for (const [subject, { atMs }] of this.#shown)
      if (this.#clock.nowMs() - atMs > limits.previewMs) this.#shown.delete(subject);
  }
}
