/** The decisions of followers and leaders over time. The lease itself is tested on PostgreSQL in `store`. */
import { Writable } from "node:stream";
import { expect, it } from "vitest";
import { createLogger } from "@trunkline/config";
import { TrunklineError } from "@trunkline/model";
import { VirtualClock } from "@trunkline/simulator";
import type { Leader } from "@trunkline/store";
import type { Reach } from "./judge-lead.ts";
import { unfitToLead, waitForLead } from "./leader-election.ts";
import { LeaderWatch } from "./leader-watch.ts";

const [all, few] = [
  { up: 6, hosts: 6 },
  { up: 2, hosts: 6 },
];
const never = new AbortController().signal;
const other: Leader = {
  machine: "c2",
  pid: 7,
  command: "serve",
  since: "2026-01-01T00:00:00.000Z",
  url: "http://c2:8642",
  certificate: null,
};

interface Situation {
  leader: Leader | undefined;
  own: Reach;
  others: readonly Reach[];
  isDatabaseDown: boolean;
  /** Attempts to take the lease that another follower wins. */
  lostRaces: number;
}

function candidate(changes: Partial<Situation>) {
  const now: Situation = { leader: undefined, own: all, others: [], isDatabaseDown: false, lostRaces: 0, ...changes };
  const clock = new VirtualClock();
  const logger = createLogger({ clock, level: "info", stream: new Writable({ write: (_, __, done) => done() }) });
  const answer = async <T>(value: T): Promise<T> => {
    if (now.isDatabaseDown) throw new Error("connection refused");
    return value;
  };
  const database = {
    leader: async () => await answer(now.leader),
    introduce: async () => await answer(undefined),
    reportReach: async () => await answer(undefined),
    reachOfOthers: async () => await answer(now.others),
  };
  const takeOver = async (): Promise<number> => {
    now.lostRaces -= 1;
    if (now.lostRaces >= 0) throw new TrunklineError("store.locked", "another controller was faster");
    return clock.nowMs();
  };
  const watch = new LeaderWatch(database, clock, logger);
  const common = { reach: () => now.own, clock, logger };
  const key = { controller: "c1", publicKey: "key" };
  return {
    now,
    clock,
    watch,
    /** Resolves to the time at which the lease was taken. */
    follow: async (signal = never) =>
      await clock.run(waitForLead({ ...common, database, watch, key, takeOver }, signal)),
    lead: async (signal = never) =>
      await clock.run(unfitToLead({ ...common, othersReach: database.reachOfOthers }, signal)),
  };
}

it.each<[string, Partial<Situation>, Partial<Situation>]>([
  ["another controller leads", { leader: other }, { leader: undefined }],
  ["the database does not answer", { isDatabaseDown: true }, { isDatabaseDown: false }],
  ["another follower reaches clearly more hosts", { own: few, others: [all] }, { others: [] }],
])("a follower waits while %s, and then takes the lease", async (_, before, after) => {
  const { now, clock, follow } = candidate(before);
  clock.after(100_000, () => Object.assign(now, after));
  const takenMs = await follow();
  expect(takenMs).toBeGreaterThanOrEqual(100_000);
  expect(takenMs).toBeLessThan(110_000);
});

it("a follower that loses the race for the lease tries again", async () => {
  const { now, follow } = candidate({ lostRaces: 2 });
  expect(await follow()).toBeGreaterThan(0);
  expect(now.lostRaces).toBe(-1);
});

it("a follower knows the leader's address, and stops waiting when it is told to", async () => {
  const { clock, watch, follow } = candidate({ leader: other });
  expect(await follow(clock.deadline(5_000))).toBeUndefined();
  expect(watch.leader?.url).toBe(other.url);
});

it("a leader steps down if another controller reaches clearly more hosts, but not for a short outage", async () => {
  const { now, clock, lead } = candidate({ own: few, others: [all] });
  clock.after(10_000, () => (now.own = all));
  expect(await lead(clock.deadline(100_000))).toBeUndefined();
  now.own = few;
  expect(await lead()).toBe("4 of 6 hosts do not answer this controller, and another controller reaches 6 hosts");
});
