/** Checks before a migration whether the fabric would treat the VM's address as a duplicate. */
import { expect, it } from "vitest";
import { moveLimit } from "./move-limit.ts";
import type { DuplicateDetection, EvpnMac } from "./tables.ts";

const mac = "52:54:00:00:00:01";

function checksOf(detection: DuplicateDetection | null | undefined, change: Partial<EvpnMac>): readonly string[] {
  const known: EvpnMac = {
    mac,
    vni: 10,
    place: { kind: "local", port: "p1" },
    sequence: 9,
    isDuplicate: false,
    ...change,
  };
  const evpnTable = {
    device: "a",
    vteps: [],
    macs: [known],
    addresses: [],
    detection,
  };
  return moveLimit({ tables: [evpnTable], routes: [] }, mac, "web1").map(
    ({ severity, message, fix }) => `${severity}: ${message} | ${fix}`,
  );
}

const detection = { moves: 5, withinS: 180, freezeS: 0 } as const;
const fourMoves = { recent: { moves: 4, firstAgoS: 100 } };

it("moveLimit returns nothing below the limit or without duplicate detection", () => {
  expect(checksOf(detection, { recent: { moves: 3, firstAgoS: 100 } })).toEqual([]);
  expect(checksOf(detection, {})).toEqual([]);
  expect(checksOf(null, fourMoves)).toEqual([]);
  expect(checksOf(undefined, fourMoves)).toEqual([]);
});

it("moveLimit warns if the next move reaches the limit, and blocks the migration if the fabric then freezes the address", () => {
  expect(checksOf(detection, fourMoves)).toEqual([
    "warn: the VM has moved 4 times within 180 s; at move 5, the fabric reports a duplicate address | wait 80 s",
  ]);
  expect(checksOf({ ...detection, freezeS: 30 }, fourMoves)).toEqual([
    "block: the VM has moved 4 times within 180 s; at move 5, the fabric ignores its address for 30 s, and the VM would be unreachable | wait 80 s",
  ]);
  expect(checksOf({ ...detection, freezeS: "for-good" }, fourMoves)).toEqual([
    expect.stringContaining("until it is cleared by hand"),
  ]);
});

it("moveLimit proposes to delete a static entry before the migration", () => {
  expect(checksOf(detection, { isFixed: true })).toEqual([
    "warn: a has a static entry for 52:54:00:00:00:01 at p1: after a migration, the VM may be unreachable | on a: bridge fdb del 52:54:00:00:00:01 dev p1 master",
  ]);
  expect(checksOf(detection, { isFixed: true, sequence: 0 })).toEqual([
    "block: a has a static entry for 52:54:00:00:00:01 at p1: after a migration, the VM would be unreachable | on a: bridge fdb del 52:54:00:00:00:01 dev p1 master",
  ]);
});

it("moveLimit proposes to clear a frozen address before the migration", () => {
  expect(checksOf({ ...detection, freezeS: "for-good" }, { isDuplicate: true })).toEqual([
    "block: a treats 52:54:00:00:00:01 as a duplicate address and ignores its moves: after a migration, the VM would be unreachable | make sure that no other machine has 52:54:00:00:00:01; then on a: vtysh -c 'clear evpn dup-addr vni 10 mac 52:54:00:00:00:01'",
  ]);
  expect(checksOf(detection, { isDuplicate: true })).toEqual([expect.stringMatching(/^warn: a reports/)]);
});
