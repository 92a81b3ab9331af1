import { expect, it } from "vitest";
import { silentLog } from "@trunkline/ports";
import type { AlarmSender } from "@trunkline/ports";
import { VirtualClock } from "@trunkline/simulator";
import type { StoreProblem } from "./find-alarms.ts";
import { followerAlarms } from "./follower-alarms.ts";

const never = new AbortController().signal;

it.each(["fails", "hangs"])("a follower notifies the receivers that it last read if the database %s", async (fault) => {
  const clock = new VirtualClock();
  const notified: string[] = [];
  const receiver = (name: string): AlarmSender => ({
    name,
    wants: "changes",
    send: async () => void notified.push(name),
  });
  const database: { senders: readonly AlarmSender[]; problem?: StoreProblem } = { senders: [receiver("old")] };
  const readSending = async () => {
    if (database.problem === undefined) return { senders: database.senders, intervalMs: 5_000, holdMs: 0 };
    if (fault === "hangs") await clock.sleep(3_600_000, never);
    throw new Error("no answer");
  };
  const play = async () => {
    const alarms = await followerAlarms({ problem: () => database.problem, readSending, clock, log: silentLog });
    database.senders = [receiver("new")];
    await clock.sleep(6_000, never);
    database.problem = { machine: "second", why: "no answer", since: clock.timestamp() };
    await clock.sleep(20_000, never);
    await alarms.stop();
  };
  await clock.run(play());
  expect(notified).toEqual(["new"]);
});
