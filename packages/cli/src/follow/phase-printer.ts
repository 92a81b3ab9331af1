import type { ClusterEvent } from "@trunkline/model";
import { note } from "../output/print.ts";

export class PhasePrinter {
  readonly #phases = new Map<string, string>();

  /** Prints one line per phase, although a phase has several records. */
  print(event: ClusterEvent): void {
    if (event.kind !== "move" || this.#phases.get(event.move) === event.phase) return;
    this.#phases.set(event.move, event.phase);
    if (event.phase !== "queued") note(`  ${event.vmName}: ${event.phase}`);
  }
}
