import { TrunklineError, messageOf } from "@trunkline/model";
import type { Alarm, AlarmRecord } from "@trunkline/model";
import type { AlarmSender, Clock, Intents, ServiceLog } from "@trunkline/ports";
import { acknowledgedRecord, notificationFor, recordAfterSending, recordsAfter } from "./alarm-changes.ts";
import type { AlarmList } from "./alarm-list.ts";
import { repeat, sharedLimits } from "@trunkline/ports";

/** Longest time between two checks in the cluster of a manager, so that a message follows a migration within a minute. */
const managedIntervalMs = 15_000;

export interface AlarmWatchOptions {
  readonly list: Pick<AlarmList, "list">;
  readonly store: Pick<Intents, "alarms" | "putAlarm" | "removeAlarm">;
  readonly clock: Clock;
  readonly log: Pick<ServiceLog, "warn">;
  readonly sending: AlarmSending | undefined;
  readonly hasManagers?: () => boolean;
}

export interface AlarmSending {
  readonly senders: readonly AlarmSender[];
  readonly intervalMs: number;
  /** Minimum duration of an alarm, and of its absence, before a message is sent. */
  readonly holdMs: number;
}

export class AlarmWatch {
  readonly #options: AlarmWatchOptions;
  readonly #abortController = new AbortController();
  /** Runs one check or acknowledgement at a time, because each one reads and then writes the records. */
  #last: Promise<unknown> = Promise.resolve();
  /** Alarm records that could not be stored. Prevents repeated messages about a failed store. */
  #unwritten: readonly AlarmRecord[] | undefined;

  constructor(options: AlarmWatchOptions) {
    this.#options = options;
  }

  start({ intervalMs }: AlarmSending): void {
    void this.#run(intervalMs);
  }

  async stop(): Promise<void> {
    this.#abortController.abort();
    await this.#last;
  }

  async list(signal: AbortSignal): Promise<readonly Alarm[]> {
    const { list, store } = this.#options;
    const [seen, records] = await Promise.all([list.list(signal), store.alarms()]);
    const known = new Map(records.map(({ alarm }) => [alarm.id, alarm.acknowledged]));
    return seen.map((alarm) => {
      const acknowledged = known.get(alarm.id);
      return acknowledged === undefined ? alarm : { ...alarm, acknowledged };
    });
  }

  /** @throws alarm.unknown */
  async acknowledge(id: string, by: string, comment: string, signal: AbortSignal): Promise<Alarm> {
    return await this.#oneByOne(async () => {
      const { store, clock } = this.#options;
      const at = clock.timestamp();
      const records = recordsAfter(await store.alarms(), await this.#options.list.list(signal), at);
      const record = records.find(({ alarm, endedAt }) => alarm.id === id && endedAt === null);
      if (record === undefined)
        throw new TrunklineError("alarm.unknown", `there is no active alarm ${id}`, {
          hint: "List them with: trunkline alarm list --json",
        });
      const acknowledged = acknowledgedRecord(record, { by, at, comment });
      await store.putAlarm(acknowledged);
      return acknowledged.alarm;
    });
  }

  async test(): Promise<readonly { readonly name: string; readonly problem: string | null }[]> {
    const alarm: Alarm = {
      id: "test",
      kind: "not-known",
      severity: "warning",
      title: "test alarm",
      why: "a user requested this test; nothing is wrong",
      since: null,
    };
    return await Promise.all(
      (this.#options.sending?.senders ?? []).map(async (sender) => {
        const problem = await this.#send(sender, { raised: [alarm], ended: [] }).catch(messageOf);
        return { name: sender.name, problem: problem ?? null };
      }),
    );
  }

  async #run(intervalMs: number): Promise<void> {
    const { clock, log } = this.#options;
    const { signal } = this.#abortController;
    const poll = async (): Promise<void> => await this.#oneByOne(async () => await this.observe());
    const onError = (error: unknown): void => log.warn(`could not check for alarms: ${messageOf(error)}`);
    const pauseMs = (): number =>
      Math.min(intervalMs, this.#options.hasManagers?.() === true ? managedIntervalMs : Infinity);
    await repeat(poll, { clock, signal, pauseMs, isLater: true, onError });
  }

  async observe(): Promise<void> {
    const { list, store, clock, sending, log } = this.#options;
    const { senders = [], holdMs = 0 } = sending ?? {};
    const written = await store.alarms();
    const at = clock.timestamp();
    let records = recordsAfter(
      this.#unwritten ?? written,
      await list.list(clock.deadline(sharedLimits.questionMs)),
      at,
    );
    for (const sender of senders) {
      const notification = notificationFor(sender, records, at, holdMs);
      if (notification.raised.length + notification.ended.length === 0) continue;
      try {
        await this.#send(sender, notification);
        records = records.flatMap((record) => recordAfterSending(record, notification, sender.name) ?? []);
      } catch (error) {
        log.warn(`could not send alarms through ${sender.name}, trying again later: ${messageOf(error)}`);
      }
    }
    this.#unwritten = records;
    await this.#write(written, records);
    this.#unwritten = undefined;
  }

  async #write(before: readonly AlarmRecord[], after: readonly AlarmRecord[]): Promise<void> {
    const { store } = this.#options;
    const known = new Map(before.map((record) => [record.alarm.id, JSON.stringify(record)]));
    for (const record of after) if (known.get(record.alarm.id) !== JSON.stringify(record)) await store.putAlarm(record);
    const ids = new Set(after.map(({ alarm }) => alarm.id));
    for (const { alarm } of before) if (!ids.has(alarm.id)) await store.removeAlarm(alarm.id);
  }

  async #send(sender: AlarmSender, notification: Parameters<AlarmSender["send"]>[0]): Promise<undefined> {
    const deadline = this.#options.clock.deadline(sharedLimits.alarmSendMs);
    await sender.send(notification, AbortSignal.any([deadline, this.#abortController.signal]));
    return undefined;
  }

  async #oneByOne<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#last.then(work, work);
    this.#last = turn.catch(() => undefined);
    return await turn;
  }
}
