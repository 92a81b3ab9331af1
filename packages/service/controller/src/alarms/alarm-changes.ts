/**
 * Finds new and ended alarms, and selects those to send. Pure. Both are sent only after a hold time, so that a short
 * restart of libvirt causes no message.
 */
import type { Acknowledgement, Alarm, AlarmRecord, ClusterEvent } from "@trunkline/model";
import type { AlarmNotification, AlarmSender } from "@trunkline/ports";

/** Drops a record if its alarm is over and was never sent. */
export function recordsAfter(
  before: readonly AlarmRecord[],
  seen: readonly Alarm[],
  at: string,
): readonly AlarmRecord[] {
  const known = new Map(before.map((record) => [record.alarm.id, record]));
  const standing = seen.map((alarm): AlarmRecord => {
    const record = known.get(alarm.id);
    if (record === undefined) return { alarm, raisedAt: at, endedAt: null, sentTo: [] };
    const { acknowledged } = record.alarm;
    return { ...record, alarm: acknowledged === undefined ? alarm : { ...alarm, acknowledged }, endedAt: null };
  });
  const ids = new Set(seen.map(({ id }) => id));
  const gone = before
    .filter(({ alarm, sentTo }) => !ids.has(alarm.id) && sentTo.length > 0)
    .map((record) => ({ ...record, endedAt: record.endedAt ?? at }));
  return [...standing, ...gone];
}

/** Returns the events of the history. They have no hold time, so the history also has alarms that nobody was told of. */
export function alarmEvents(before: readonly AlarmRecord[], after: readonly AlarmRecord[]): readonly ClusterEvent[] {
  const onlyIn = (some: readonly AlarmRecord[], others: readonly AlarmRecord[], change: "raised" | "ended") => {
    const active = new Set(others.filter(({ endedAt }) => endedAt === null).map(({ alarm }) => alarm.id));
    return some
      .filter(({ alarm, endedAt }) => endedAt === null && !active.has(alarm.id))
      .map(({ alarm, raisedAt }): ClusterEvent => ({ kind: "alarm", change, alarm, raisedAt }));
  };
  return [...onlyIn(before, after, "ended"), ...onlyIn(after, before, "raised")];
}

export function notificationFor(
  { name, wants }: Pick<AlarmSender, "name" | "wants">,
  records: readonly AlarmRecord[],
  at: string,
  holdMs: number,
): AlarmNotification {
  const since = (time: string): number => Date.parse(at) - Date.parse(time);
  const held = records.filter(({ alarm, raisedAt }) => isUrgent(alarm) || since(raisedAt) >= holdMs);
  const ended = held.filter(
    ({ endedAt, sentTo }) => endedAt !== null && since(endedAt) >= holdMs && sentTo.includes(name),
  );
  const standing = held.filter((record) => !ended.includes(record));
  const raised = standing.filter(
    ({ alarm, endedAt, sentTo }) =>
      wants === "state" || (endedAt === null && alarm.acknowledged === undefined && !sentTo.includes(name)),
  );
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
export const heldForMs = (records: readonly AlarmRecord[], at: string, holdMs: number): number =>
  records
    .map(({ raisedAt, endedAt }) => Date.parse(endedAt ?? raisedAt) + holdMs - Date.parse(at))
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
  return isIn(raised) && !record.sentTo.includes(name) ? { ...record, sentTo: [...record.sentTo, name] } : record;
}

export const acknowledgedRecord = (record: AlarmRecord, acknowledged: Acknowledgement): AlarmRecord => ({
  ...record,
  alarm: { ...record.alarm, acknowledged },
});
