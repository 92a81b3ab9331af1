import { describe, expect, it } from "vitest";
import { calendar } from "@trunkline/model";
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
const time = (second: number) => ({ at: at(second), timeline: calendar, holdMs: 60_000 });

/**
 * Updates the alarm records at the given seconds with the IDs of the current alarms. Mail accepts all news.
 * @returns the news after each update: `+a` for a new alarm, `-a` for an ended one.
 */
function play(updates: readonly (readonly [second: number, ids: readonly string[]])[]): readonly string[] {
  let records: readonly AlarmRecord[] = [];
  return updates.map(([second, ids]) => {
    records = recordsAfter(records, ids.map(alarm), time(second));
    const notification = notificationFor(mail, records, time(second));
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
    const [first] = recordsAfter([], [alarm("a")], time(0));
    const records = recordsAfter(first === undefined ? [] : [acknowledgedRecord(first, by)], [alarm("a")], time(120));
    expect(notificationFor(mail, records, time(120)).raised).toEqual([]);
    expect(records[0]?.alarm.acknowledged).toEqual(by);
    // Alertmanager has its own silences. It treats an alarm as ended if the alarm is not sent again.
    expect(notificationFor({ name: "alertmanager", wants: "state" }, records, time(120)).raised).toHaveLength(1);
  });
});

describe("an acknowledged alarm that was sent", () => {
  const acknowledged = { by: "ann", at: at(70), comment: "" };
  const first: Alarm = { ...alarm("a"), severity: "warning", occurrence: "1" };
  const sent: AlarmRecord = { alarm: { ...first, acknowledged }, raisedAt: at(0), endedAt: null, sentTo: ["mail"] };

  it.each([
    ["turns critical", sent, { severity: "critical" }, true],
    ["happens again", sent, { occurrence: "2" }, true],
    ["returns after the hold time", { ...sent, endedAt: at(100) }, {}, true],
    ["returns within the hold time", { ...sent, endedAt: at(190) }, {}, false],
    ["only changes its text", sent, { why: "other", since: at(9) }, false],
    ["turns into a warning", { ...sent, alarm: { ...sent.alarm, severity: "critical" } }, {}, false],
  ] as const)("and %s", (_, before, change, isSentAgain) => {
    const records = recordsAfter([before], [{ ...first, ...change }], time(200));
    const notification = notificationFor(mail, records, time(200));
    expect(notification.raised).toHaveLength(Number(isSentAgain));
    expect(records[0]?.alarm.acknowledged).toEqual(isSentAgain ? undefined : acknowledged);
    const after = records.flatMap((record) => recordAfterSending(record, notification, mail.name) ?? []);
    expect(notificationFor(mail, after, time(300)).raised).toEqual([]);
  });

  it("has its end sent, also if the message about a second occurrence has failed", () => {
    const again = recordsAfter([sent], [{ ...first, occurrence: "2" }], time(200));
    expect(notificationFor(mail, recordsAfter(again, [], time(210)), time(270)).ended).toHaveLength(1);
  });
});
