/** Lets an evacuation start with the checks of the preview right before it. Each migration is checked again when it starts. */
import { isBlocked } from "@trunkline/model";
import type { Evacuation, HostName } from "@trunkline/model";
import { KnownVerdicts } from "@trunkline/scheduler";
import type { Clock } from "@trunkline/ports";

const limits = {
  /** Time between the preview and the request of one command. */
  freshMs: 5_000,
} as const;

export class PreviewedVerdicts {
  readonly #clock: Clock;
  #last: { readonly host: HostName; readonly atMs: number; readonly known: KnownVerdicts } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(host: HostName, known: KnownVerdicts): void {
    this.#last = { host, atMs: this.#clock.nowMs(), known };
  }

  /** Returns only plain migrations that passed, because the others depend on the options of the evacuation. */
  take({ host, isOptional }: Evacuation): KnownVerdicts {
    const [last, taken] = [this.#last, new KnownVerdicts()];
    this.#last = undefined;
    if (last?.host !== host || isOptional === true || this.#clock.nowMs() - last.atMs > limits.freshMs) return taken;
    for (const { vm, target, verdict } of last.known.all())
      if (
        !isBlocked(verdict.checks) &&
        (verdict.shutsDown ?? verdict.diskMoves ?? verdict.copiedDiskBytes) === undefined
      )
        taken.add(vm, target, verdict);
    return taken;
  }
}
