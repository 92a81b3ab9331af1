/**
 * Finds new and ended alarms, and selects those to send. Pure. Both are sent only after a hold time, so that a short
 * restart of libvirt causes no message.
 */
import type { Acknowledgement, Alarm, AlarmRecord, ClusterEvent, Moment } from "@trunkline/model";
import type { AlarmNotification, AlarmSender } from "@trunkline/ports";

export interface AlarmTime extends Moment {
  readonly holdMs: number;
}

/** Drops a record if its alarm is over and was never sent. */
export function recordsAfter(
  before: readonly AlarmRecord[],
  seen: readonly Alarm[],
  time: AlarmTime,
): readonly AlarmRecord[] {
  const { at } = time;
  const known = new Map(before.map((record) => [record.alarm.id, record]));
  const standing = seen.map((alarm): AlarmRecord => {
    const record = known.get(alarm.id);
    if (record === undefined) return { alarm, raisedAt: at, endedAt: null, sentTo: [] };
    // The record of an ended alarm stays until every receiver has got the end, which may be never.
    const isBack = record.endedAt !== null && isHeldOut(record.endedAt, time);
    if (isBack) return { alarm, raisedAt: at, endedAt: null, sentTo: record.sentTo, resendTo: record.sentTo };
    if (isWorseOrAgain(record.alarm, alarm)) return renewed(record, alarm, time);
    const { acknowledged } = record.alarm;
    return { ...record, alarm: acknowledged === undefined ? alarm : { ...alarm, acknowledged }, endedAt: null };
  });
  const ids = new Set(seen.map(({ id }) => id));
  const gone = before
    .filter(({ alarm, sentTo }) => !ids.has(alarm.id) && sentTo.length > 0)
    .map((record) => ({ ...record, endedAt: record.endedAt ?? at }));
  return [...standing, ...gone];
}

/** True if the alarm has got worse, or has happened again. */
function isWorseOrAgain(before: Alarm, now: Alarm): boolean {
  const isWorse = before.severity === "warning" && now.severity === "critical";
  const isAgain =
    before.occurrence !== undefined && now.occurrence !== undefined && before.occurrence !== now.occurrence;
  return isWorse || isAgain;
}

/** Drops the acknowledgement. The condition has lasted, so its hold time does not begin again. */
function renewed(record: AlarmRecord, alarm: Alarm, time: AlarmTime): AlarmRecord {
  const { raisedAt, sentTo } = record;
  return isDue(record, time)
    ? { alarm, raisedAt: time.at, endedAt: null, sentTo, resendTo: sentTo }
    : { alarm, raisedAt, endedAt: null, sentTo };
}

const isHeldOut = (since: string, { at, timeline, holdMs }: AlarmTime): boolean =>
  timeline.msBetween(since, at) >= holdMs;

const isDue = ({ alarm, raisedAt, resendTo }: AlarmRecord, time: AlarmTime): boolean =>
  isUrgent(alarm) || resendTo !== undefined || isHeldOut(raisedAt, time);

/** Returns the events of the history. They have no hold time, so the history also has alarms that nobody was told of. */
export function alarmEvents(before: readonly AlarmRecord[], after: readonly AlarmRecord[]): readonly ClusterEvent[] {
  const activeIn = (records: readonly AlarmRecord[]) =>
    new Map(records.flatMap((record) => (record.endedAt === null ? [[record.alarm.id, record] as const] : [])));
  const [earlier, current] = [activeIn(before), activeIn(after)];
  const ended = [...earlier.values()].filter(({ alarm }) => !current.has(alarm.id));
  const raised = [...current.values()].filter(({ alarm }) => {
    const known = earlier.get(alarm.id);
    return known === undefined || isWorseOrAgain(known.alarm, alarm);
  });
  return [
    ...ended.map(({ alarm, raisedAt }): ClusterEvent => ({ kind: "alarm", change: "ended", alarm, raisedAt })),
    ...raised.map(({ alarm, raisedAt }): ClusterEvent => ({ kind: "alarm", change: "raised", alarm, raisedAt })),
  ];
}

export function notificationFor(
  { name, wants }: Pick<AlarmSender, "name" | "wants">,
  records: readonly AlarmRecord[],
  time: AlarmTime,
): AlarmNotification {
  const held = records.filter((record) => isDue(record, time));
  const ended = held.filter(
    ({ endedAt, sentTo }) => endedAt !== null && isHeldOut(endedAt, time) && sentTo.includes(name),
  );
  const standing = held.filter((record) => !ended.includes(record));
  const raised = standing.filter(({ alarm, endedAt, sentTo, resendTo = [] }) => {
    const isUnknown = !sentTo.includes(name) || resendTo.includes(name);
    return wants === "state" || (endedAt === null && alarm.acknowledged === undefined && isUnknown);
  });
  return { raised: raised.map(({ alarm }) => alarm), ended: ended.map(({ alarm }) => alarm) };
}

/** Two writers destroy data with every second. */
const urgentKinds: ReadonlySet<Alarm["kind"]> = new Set([
  "vm-runs-twice",
  "disk-two-writers",
  "vm-ran-twice",
  "vm-crashed",
]);

/** A failover is no passing fault. Migrations that Trunkline did not start have no report that shows their damage. */
const isUrgent = ({ kind, move, failedHost }: Alarm): boolean =>
  urgentKinds.has(kind) ||
  failedHost !== undefined ||
  ((kind === "vm-cut-off" || kind === "trombone") && move === undefined);

/** Returns the time until the next hold time ends. Infinity: nothing is held. */
export const heldForMs = (records: readonly AlarmRecord[], { at, timeline, holdMs }: AlarmTime): number =>
  records
    .map(({ raisedAt, endedAt }) => holdMs - timeline.msBetween(endedAt ?? raisedAt, at))
    .reduce((least, ms) => (ms > 0 ? Math.min(least, ms) : least), Infinity);

export function recordAfterSending(
  record: AlarmRecord,
  { raised, ended }: AlarmNotification,
  name: string,
): AlarmRecord | null {
  const isIn = (alarms: readonly Alarm[]): boolean => alarms.some(({ id }) => id === record.alarm.id);
  if (isIn(ended)) {
    const sentTo = record.sentTo.filter((one) => one !== name);
    return sentTo.length === 0 ? null : { ...record, sentTo };
  }
  if (!isIn(raised)) return record;
  const sentTo = record.sentTo.includes(name) ? record.sentTo : [...record.sentTo, name];
  return { ...record, sentTo, ...(record.resendTo && { resendTo: record.resendTo.filter((one) => one !== name) }) };
}

export const acknowledgedRecord = (record: AlarmRecord, acknowledged: Acknowledgement): AlarmRecord => ({
  ...record,
  alarm: { ...record.alarm, acknowledged },
});
