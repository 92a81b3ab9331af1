/**
 * Reports the only alarm of a standby controller: that it has lost the database. Records are kept in memory, because
 * there is no store.
 */
import type { AlarmRecord } from "@trunkline/model";
import { repeat } from "@trunkline/ports";
import type { Clock, Intents, ServiceLog } from "@trunkline/ports";
import { AlarmWatch } from "./alarm-watch.ts";
import type { AlarmSending } from "./alarm-watch.ts";
import { storeAlarms } from "./find-alarms.ts";
import type { StoreProblem } from "./find-alarms.ts";

export interface FollowerAlarms {
  stop(): Promise<void>;
  /** Hands the records to the store of a controller that takes over, so that the end of the alarm is reported. */
  handOver(intents: Pick<Intents, "putAlarm">): Promise<void>;
}

export interface FollowerAlarmOptions {
  readonly problem: () => StoreProblem | undefined;
  /** Reads the receivers, some of which are in the database. The last result applies while the database is lost. */
  readonly readSending: () => Promise<AlarmSending>;
  readonly clock: Clock;
  readonly log: Pick<ServiceLog, "warn">;
}

export async function followerAlarms({
  problem,
  readSending,
  clock,
  log,
}: FollowerAlarmOptions): Promise<FollowerAlarms> {
  const sending = { ...(await readSending()) };
  const stopping = new AbortController();
  // A separate loop, because a query that hangs must not delay the alarm. The alarm itself reports failed queries.
  void repeat(async () => Object.assign(sending, await readSending()), {
    clock,
    signal: stopping.signal,
    pauseMs: sending.intervalMs,
    isLater: true,
    onError: () => undefined,
  });
  const records = new Map<string, AlarmRecord>();
  const watch = new AlarmWatch({
    list: { list: async () => storeAlarms(problem()) },
    store: {
      alarms: async () => [...records.values()],
      putAlarm: async (record) => void records.set(record.alarm.id, record),
      removeAlarm: async (id) => void records.delete(id),
    },
    clock,
    log,
    sending,
  });
  watch.start(sending);
  return {
    stop: async () => {
      stopping.abort();
      await watch.stop();
    },
    handOver: async (intents) => {
      for (const record of records.values()) await intents.putAlarm(record);
    },
  };
}
