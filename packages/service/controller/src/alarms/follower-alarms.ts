/**
 * Reports the only alarm of a standby controller: that it has lost the database. Records are kept in memory, because
 * there is no store.
 */
import type { AlarmRecord } from "@trunkline/model";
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
  readonly sending: AlarmSending;
  readonly clock: Clock;
  readonly log: Pick<ServiceLog, "warn">;
}

export function followerAlarms({ problem, sending, clock, log }: FollowerAlarmOptions): FollowerAlarms {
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
    stop: async () => await watch.stop(),
    handOver: async (intents) => {
      for (const record of records.values()) await intents.putAlarm(record);
    },
  };
}
