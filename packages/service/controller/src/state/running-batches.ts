import type { Batch, BatchId, MoveId, MoveOrigin } from "@trunkline/model";
import type { Arrival } from "@trunkline/scheduler";

/** The unfinished batches of this process. The queue treats their moves differently from single ones. */
export class RunningBatches extends Map<BatchId, Batch> {
  isUnderWay(origin: MoveOrigin): boolean {
    return [...this.values()].some((batch) => batch.origin === origin);
  }

  owns(id: MoveId): boolean {
    return [...this.values()].some(({ steps }) => steps.some(({ move }) => move === id));
  }

  /** Returns the waiting and running moves of all batches. */
  planned(): readonly Arrival[] {
    const steps = [...this.values()].flatMap((batch) => batch.steps);
    return steps.flatMap(({ vm, target, state }) =>
      target === null || (state !== "waiting" && state !== "moving") ? [] : [{ vm, target, memoryMiB: 0 }],
    );
  }
}
