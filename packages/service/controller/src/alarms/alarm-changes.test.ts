import { describe, expect, it } from "vitest";
import type { Alarm, AlarmRecord } from "@trunkline/model";
import { acknowledgedRecord, notificationFor, recordAfterSending, recordsAfter } from "./alarm-changes.ts";

const alarm = (id: string): Alarm => ({
  id,
  kind: "host-silent",
  severity: "critical",
  title: id,
  why: "-",
  since: null,
});
const at = (second: number): string => new Date(1_800_000_000_000 + second * 1_000).toISOString();
const mail = { name: "mail", wants: "changes" } as const;
const holdMs = 60_000;

/**
 * Updates the alarm records at the given seconds with the IDs of the current alarms. Mail accepts all news.
 * @returns the news after each update: `+a` for a new alarm, `-a` for an ended one.
 */
function play(updates: readonly (readonly [second: number, ids: readonly string[]])[]): readonly string[] {
  let records: readonly AlarmRecord[] = [];
  return updates.map(([second, ids]) => {
    records = recordsAfter(records, ids.map(alarm), at(second));
    const notification = notificationFor(mail, records, at(second), holdMs);
    records = records.flatMap((record) => recordAfterSending(record, notification, mail.name) ?? []);
    return [...notification.raised.map(({ id }) => `+${id}`), ...notification.ended.map(({ id }) => `-${id}`)].join(
      " ",
    );
  });
}

describe("an alarm", () => {
  it("is sent once after the hold time, and its end is also sent after the hold time", () => {
    const updates = play([
      [0, ["a"]],
      [60, ["a", "b"]],
      [120, ["a", "b"]],
      [180, ["b"]],
      [240, ["b"]],
      [300, ["b"]],
    ]);
    expect(updates).toEqual(["", "+a", "+b", "", "-a", ""]);
  });

  it("is not sent if it ends within the hold time, and not sent again if it returns within the hold time", () => {
    expect(
      play([
        [0, ["a"]],
        [30, []],
        [90, []],
      ]),
    ).toEqual(["", "", ""]);
    expect(
      play([
        [0, ["a"]],
        [60, ["a"]],
        [90, []],
        [120, ["a"]],
        [240, ["a"]],
      ]),
    ).toEqual(["", "+a", "", "", ""]);
  });

  it("is not sent after a person has acknowledged it, and stays acknowledged while it lasts", () => {
    const by = { by: "ann", at: at(1), comment: "a new fan is ordered" };
    const [first] = recordsAfter([], [alarm("a")], at(0));
    const records = recordsAfter(first === undefined ? [] : [acknowledgedRecord(first, by)], [alarm("a")], at(120));
    expect(notificationFor(mail, records, at(120), holdMs).raised).toEqual([]);
    expect(records[0]?.alarm.acknowledged).toEqual(by);
    // Alertmanager has its own silences. It treats an alarm as ended if the alarm is not sent again.
    expect(notificationFor({ name: "alertmanager", wants: "state" }, records, at(120), holdMs).raised).toHaveLength(1);
  });
});
