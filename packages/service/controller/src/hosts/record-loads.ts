import { messageOf } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";
import type { Clock, LoadHistory, ServiceLog } from "@trunkline/ports";
import type { ClosedSlot } from "./load-averages.ts";
import type { LoadRecord } from "./load-record.ts";

export interface LoadRecording {
  readonly clock: Clock;
  readonly cluster: { snapshot(): Snapshot };
  readonly loads: LoadRecord;
  readonly history: LoadHistory;
  readonly log: ServiceLog;
}

/** Records loads for charts and alarms: the last hour in memory, older loads in the store with decreasing resolution. */
export async function recordLoads(
  { clock, cluster, loads, history, log }: LoadRecording,
  signal: AbortSignal,
): Promise<void> {
  const store = async (slot: ClosedSlot | undefined): Promise<void> => {
    try {
      if (slot !== undefined) await history.add(slot.startMs, slot.loads);
    } catch (error) {
      log.warn(`could not store the load history of the last 15 minutes: ${messageOf(error)}`);
    }
  };
  const sample = (): Snapshot => {
    const snapshot = cluster.snapshot();
    void loads.averages.add(snapshot, clock.timestamp()).then(store);
    return snapshot;
  };
  await loads.watch(clock, sample, signal);
}

/** Stores the part of the current slot that has passed, so that a restart of the controller loses no peak. */
export async function storeOpenSlot({
  clock,
  loads,
  history,
}: Pick<LoadRecording, "clock" | "loads" | "history">): Promise<void> {
  const slot = loads.averages.close(clock.timestamp(), true);
  // A controller often stops because it has lost its store.
  if (slot !== undefined) await history.add(slot.startMs, slot.loads).catch(() => undefined);
}
