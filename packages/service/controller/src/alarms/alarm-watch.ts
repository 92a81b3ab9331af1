import { TrunklineError, messageOf } from "@trunkline/model";
import type { Alarm, AlarmRecord, ClusterEvent } from "@trunkline/model";
import type { AlarmSender, Clock, Intents, ServiceLog } from "@trunkline/ports";
import {
  acknowledgedRecord,
  alarmEvents,
  heldForMs,
  notificationFor,
  recordAfterSending,
  recordsAfter,
} from "./alarm-changes.ts";
import type { AlarmTime } from "./alarm-changes.ts";
import type { AlarmList } from "./alarm-list.ts";
import type { StoreProblem } from "./find-alarms.ts";
import { repeat, sharedLimits, momentOf } from "@trunkline/ports";

/** Longest time between two checks in the cluster of a manager, so that a message follows a migration within a minute. */
const managedIntervalMs = 15_000;

export interface AlarmWatchOptions {
  readonly list: Pick<AlarmList, "list">;
  readonly store: Pick<Intents, "alarms" | "putAlarm" | "removeAlarm">;
  readonly clock: Clock;
  readonly log: Pick<ServiceLog, "warn">;
  readonly sending: AlarmSending | undefined;
  readonly storeProblem?: () => StoreProblem | undefined;
  readonly hasManagers?: () => boolean;
  readonly publish?: (events: readonly ClusterEvent[]) => void;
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
  /** The records at the last check, for a store that can no longer be read. */
  #checked: readonly AlarmRecord[] = [];
  /** Time of the first failure of each channel whose last notification failed. */
  readonly #failingSince = new Map<string, string>();
  #isStarted = false;
  #isDue = false;
  #intervalMs = 0;
  /** When each channel that has failed is tried again. A channel that hangs must not delay every check. */
  readonly #retryMs = new Map<string, number>();
  #holdEndsMs = 0;

  constructor(options: AlarmWatchOptions) {
    this.#options = options;
  }

  start({ intervalMs }: AlarmSending): void {
    this.#isStarted = true;
    this.#intervalMs = intervalMs;
    void this.#run(intervalMs);
  }

  /** Checks without waiting for the interval. Calls during a waiting check add nothing. */
  checkNow(): void {
    if (!this.#isStarted || this.#isDue || this.#abortController.signal.aborted) return;
    this.#isDue = true;
    this.#oneByOne(async () => {
      this.#isDue = false;
      await this.observe();
    }).catch((error: unknown) => this.#warn(error));
  }

  async stop(): Promise<void> {
    this.#abortController.abort();
    await this.#last;
  }

  async list(signal: AbortSignal): Promise<readonly Alarm[]> {
    const [seen, records] = await Promise.all([this.#current(signal), this.#stored()]);
    return recordsAfter(records, seen, this.#time()).flatMap(({ alarm, endedAt }) => (endedAt === null ? [alarm] : []));
  }

  /** @throws alarm.unknown */
  async acknowledge(id: string, by: string, comment: string, signal: AbortSignal): Promise<Alarm> {
    return await this.#oneByOne(async () => {
      const { store } = this.#options;
      const time = this.#time();
      const before = await store.alarms();
      const records = recordsAfter(before, await this.#current(signal), time);
      const record = records.find(({ alarm, endedAt }) => alarm.id === id && endedAt === null);
      if (record === undefined)
        throw new TrunklineError("alarm.unknown", `there is no active alarm ${id}`, {
          hint: "List them with: trunkline alarm list --json",
        });
      const acknowledged = acknowledgedRecord(record, { by, at: time.at, comment });
      await store.putAlarm(acknowledged);
      this.#publish(
        before.filter(({ alarm }) => alarm.id === id),
        [acknowledged],
      );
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
    const { clock } = this.#options;
    const { signal } = this.#abortController;
    const poll = async (): Promise<void> => await this.#oneByOne(async () => await this.observe());
    const onError = (error: unknown): void => this.#warn(error);
    const pauseMs = (): number =>
      Math.min(intervalMs, this.#options.hasManagers?.() === true ? managedIntervalMs : Infinity);
    await repeat(poll, { clock, signal, pauseMs, isLater: true, onError });
  }

  #warn(error: unknown): void {
    this.#options.log.warn(`could not check for alarms: ${messageOf(error)}`);
  }

  async observe(): Promise<void> {
    const { clock, sending, log } = this.#options;
    const { senders = [] } = sending ?? {};
    const written = await this.#stored();
    const time = this.#time();
    let records = recordsAfter(
      this.#unwritten ?? written,
      await this.#current(clock.deadline(sharedLimits.questionMs)),
      time,
    );
    this.#publish(this.#unwritten ?? written, records);
    for (const sender of senders) {
      const notification = notificationFor(sender, records, time);
      if (notification.raised.length + notification.ended.length === 0) continue;
      if (this.#failingSince.has(sender.name) && clock.nowMs() < (this.#retryMs.get(sender.name) ?? 0)) continue;
      this.#retryMs.set(sender.name, clock.nowMs() + this.#intervalMs);
      try {
        await this.#send(sender, notification);
        records = records.flatMap((record) => recordAfterSending(record, notification, sender.name) ?? []);
      } catch (error) {
        if (!this.#failingSince.has(sender.name)) this.#failingSince.set(sender.name, time.at);
        log.warn(`could not send alarms through ${sender.name}, trying again later: ${messageOf(error)}`);
      }
    }
    if (senders.length > 0) this.#checkAfter(heldForMs(records, time));
    [this.#checked, this.#unwritten] = [records, records];
    await this.#write(written, records);
    this.#unwritten = undefined;
  }

  #time(): AlarmTime {
    const { clock, sending } = this.#options;
    return { ...momentOf(clock), holdMs: sending?.holdMs ?? 0 };
  }

  /** The alarm about a failed store must not depend on that store. */
  async #stored(): Promise<readonly AlarmRecord[]> {
    try {
      return await this.#options.store.alarms();
    } catch (error) {
      if (this.#options.storeProblem?.() === undefined) throw error;
      return this.#checked;
    }
  }

  #checkAfter(ms: number): void {
    const { clock } = this.#options;
    const isCovered = this.#holdEndsMs > clock.nowMs() && this.#holdEndsMs <= clock.nowMs() + ms + 1;
    if (!this.#isStarted || ms === Infinity || isCovered) return;
    this.#holdEndsMs = clock.nowMs() + ms;
    clock.sleep(ms, this.#abortController.signal).then(
      () => this.checkNow(),
      () => undefined,
    );
  }

  channels(): readonly string[] {
    return this.#options.sending?.senders.map(({ name }) => name) ?? [];
  }

  async #current(signal: AbortSignal): Promise<readonly Alarm[]> {
    const channels = this.channels();
    for (const name of this.#failingSince.keys()) if (!channels.includes(name)) this.#failingSince.delete(name);
    const failed = [...this.#failingSince].map(([name, since]): Alarm => ({
      id: `notification-failed:${name}`,
      kind: "notification-failed",
      severity: "warning",
      title: `alarms could not be sent by ${name}`,
      // Every viewer reads alarms, and an error can quote the secret address of a webhook.
      why: "an administrator sees the reason with: trunkline alarm test",
      since,
    }));
    return [...(await this.#options.list.list(signal)), ...failed];
  }

  #publish(before: readonly AlarmRecord[], after: readonly AlarmRecord[]): void {
    const events = alarmEvents(before, after);
    if (events.length > 0) this.#options.publish?.(events);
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
    this.#failingSince.delete(sender.name);
    return undefined;
  }

  async #oneByOne<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#last.then(work, work);
    this.#last = turn.catch(() => undefined);
    return await turn;
  }
}
