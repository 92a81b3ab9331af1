import { messageOf } from "@trunkline/model";
import type { Snapshot } from "@trunkline/model";
import type { Clock, LoadHistory, ServiceLog } from "@trunkline/ports";
import { LoadAverages } from "./load-averages.ts";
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
  const averages = new LoadAverages(history, (error) => {
    log.warn(`could not store the load history of the last 15 minutes: ${messageOf(error)}`);
  });
  const sample = (): Snapshot => {
    const snapshot = cluster.snapshot();
    void averages.add(snapshot);
    return snapshot;
  };
  await loads.watch(clock, sample, signal);
}
