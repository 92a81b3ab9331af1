import { hostName } from "@trunkline/model";
import type { PastLoad } from "@trunkline/model";
import { expect, it } from "vitest";
import { host, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { withExpectedLoads } from "./expected-loads.ts";

const web = { ...vm("vm1 h1 1024"), cpuUsedRatio: 0.1 };
const db = vm("vm2 h2 1024");
const current = snapshot([host("h1", 8_192), host("h2", 8_192)], [web, db]);

function ratiosWith(past: Readonly<Record<"web" | "db", PastLoad>>) {
  const expected = withExpectedLoads(
    current,
    new Map([
      [web.id, past.web],
      [db.id, past.db],
    ]),
  );
  return { ratios: expected.snapshot.vms.map(({ cpuUsedRatio }) => cpuUsedRatio), rising: [...expected.rising] };
}

const daily = (before: number, next: number, usual: number | null): PastLoad => ({ before, next, of: "day", usual });
const steady = daily(0.5, 0.5, 0.5);

it("a VM counts with its next peak if it is as busy now as it was last time", () => {
  expect(ratiosWith({ web: daily(0.05, 0.9, 0.95), db: daily(0.5, 0.2, 0.2) })).toEqual({
    ratios: [0.9, 0.5],
    rising: [hostName("h1")],
  });
});

it("a VM whose load differs from last time counts with its current load", () => {
  expect(ratiosWith({ web: daily(0.6, 0.9, 0.9), db: daily(0.1, 1, 1) })).toEqual({ ratios: [0.1, 0.5], rising: [] });
});

it.each([
  ["counts only as far as other days confirm it", daily(0.1, 0.9, 0.6), 0.6],
  ["of yesterday alone does not count", daily(0.1, 0.9, 0.15), 0.1],
  ["does not count without other days", daily(0.1, 0.9, null), 0.1],
  ["of last week counts if it was high", { ...daily(0.1, 0.9, 0.1), of: "week" }, 0.9],
  ["of last week alone does not count if it was low", { ...daily(0.1, 0.4, 0.1), of: "week" }, 0.1],
] as const)("a peak %s", (_, past, expected) => {
  expect(ratiosWith({ web: past, db: steady }).ratios).toEqual([expected, 0.5]);
});
