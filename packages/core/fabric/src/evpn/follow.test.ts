/** A VM is migrated from leaf a to leaf b. Tests the signs in the EVPN tables of the switches. */
import { describe, expect, it } from "vitest";
import { evpnSigns } from "./follow.ts";
import type { EvpnMove } from "./follow.ts";
import type { DuplicateDetection, EvpnMac, EvpnRoute, EvpnTable, EvpnView } from "./tables.ts";

const mac = "52:54:00:00:00:01";
const address = "10.1.0.5";
const vtep = { a: "10.0.0.1", b: "10.0.0.2", edge: "10.0.0.9" } as const;
type Name = keyof typeof vtep;

const local = (sequence: number, more: Partial<EvpnMac> = {}): EvpnMac => ({
  mac,
  vni: 10,
  place: { kind: "local", port: "p1" },
  sequence,
  isDuplicate: false,
  ...more,
});
const remote = (at: Name, sequence: number): EvpnMac => ({
  ...local(sequence),
  place: { kind: "remote", vtep: vtep[at] },
});
const evpnTable = (device: Name, macs: readonly EvpnMac[], detection?: DuplicateDetection): EvpnTable => ({
  device,
  vteps: [vtep[device]],
  macs,
  addresses: [],
  detection,
});
const route = (device: Name, ...to: readonly Name[]): EvpnRoute => ({
  device,
  address,
  vteps: to.map((at) => vtep[at]),
});

const before: EvpnView = {
  tables: [evpnTable("a", [local(2)]), evpnTable("b", [remote("a", 2)]), evpnTable("edge", [])],
  routes: [route("a"), route("b", "a"), route("edge", "a")],
};
const followed: EvpnView = {
  tables: [evpnTable("a", [remote("b", 3)]), evpnTable("b", [local(3)]), evpnTable("edge", [])],
  routes: [route("a", "b"), route("b"), route("edge", "b")],
};

const signsOf = (now: EvpnView, change: Partial<EvpnMove> = {}): readonly string[] =>
  evpnSigns({ mac, addresses: [address], expected: ["b"], before, now, ...change }).map(
    ({ rule, severity, message, fix }) => `${rule} ${severity}: ${message}${fix === undefined ? "" : ` | ${fix}`}`,
  );

describe("EVPN signs after a migration", () => {
  it("are four passes if the fabric has updated its tables", () => {
    const signs = [
      "evpn-new-leaf pass: b has 52:54:00:00:00:01 behind p1",
      "evpn-old-leaf pass: a sends frames for 52:54:00:00:00:01 to b",
      "evpn-sequence pass: the fabric has registered the migration of 52:54:00:00:00:01 (sequence number 3)",
      "evpn-host-route pass: a and edge route 10.1.0.5 to b",
    ];
    expect(signsOf(followed)).toEqual(signs);
    // Without described cables, the leaf that has the VM is the expected one.
    expect(signsOf(followed, { expected: [] })).toEqual(signs);
  });

  it("accept an Ethernet segment that contains the new leaf, and are unknown if the leaves of the segment are unknown", () => {
    const behind = (...segmentVteps: readonly string[]): EvpnMac => ({
      ...remote("b", 3),
      place: { kind: "remote", vtep: "03:44", segmentVteps },
    });
    const sign = (known: EvpnMac): string | undefined =>
      signsOf({ ...followed, tables: [evpnTable("a", [known]), evpnTable("b", [local(3)])] }).find((text) =>
        text.startsWith("evpn-old-leaf"),
      );
    expect(sign(behind("10.0.0.3", vtep.b))).toMatch(/^evpn-old-leaf pass/);
    expect(sign(behind("10.0.0.3"))).toMatch(/^evpn-old-leaf warn: a sends frames for \S+ to 03:44, not to b/);
    expect(sign(behind())).toMatch(/^evpn-old-leaf unknown/);
  });

  it("warn about a detour through the old site if the route to the VM is missing", () => {
    const routes = [route("a"), route("b"), route("edge")];
    expect(signsOf({ ...followed, routes }).at(-1)).toBe(
      "evpn-host-route warn: a and edge have no route to 10.1.0.5 through b: traffic may take a detour through the old site | on b: ping -c 3 10.1.0.5",
    );
  });

  it("name the port on which the old leaf still has the VM", () => {
    const tables = [evpnTable("a", [local(2)]), evpnTable("b", [local(3)])];
    expect(signsOf({ ...followed, tables })[1]).toBe(
      "evpn-old-leaf warn: a still has 52:54:00:00:00:01 behind p1, but the address is now at b | on a: bridge fdb del 52:54:00:00:00:01 dev p1 master",
    );
  });

  it("do not propose to delete the entry of the old leaf if the new leaf has not learned the VM", () => {
    const tables = [evpnTable("a", [local(2)]), evpnTable("b", [])];
    expect(signsOf({ ...followed, tables })[1]).toMatch(
      /^evpn-old-leaf warn: .* \| let the VM announce its address again/,
    );
  });

  it("propose to delete a static entry on the old leaf", () => {
    const tables = [evpnTable("a", [local(2, { isFixed: true })]), evpnTable("b", [remote("a", 2)])];
    expect(signsOf({ ...followed, tables })[1]).toBe(
      "evpn-old-leaf warn: a has a static entry for 52:54:00:00:00:01 at p1, so the fabric does not learn that the address is now at b | on a: bridge fdb replace 52:54:00:00:00:01 dev p1 master dynamic && sleep 2 && bridge fdb del 52:54:00:00:00:01 dev p1 master",
    );
  });

  it("tell how to clear a duplicate address if the fabric freezes duplicates", () => {
    const now = (freezeS: DuplicateDetection["freezeS"]): EvpnView => ({
      ...followed,
      tables: [
        evpnTable("a", [local(2)]),
        evpnTable("b", [local(3, { isDuplicate: true })], { moves: 5, withinS: 180, freezeS }),
      ],
    });
    expect(signsOf(now("for-good"))[1]).toBe(
      "evpn-frozen warn: the fabric has frozen 52:54:00:00:00:01 as a duplicate address, so a does not forward its frames to b | make sure that no other machine has 52:54:00:00:00:01; then on b: vtysh -c 'clear evpn dup-addr vni 10 mac 52:54:00:00:00:01'",
    );
    expect(signsOf(now(0))[1]).toMatch(/^evpn-old-leaf warn/);
  });

  it("warn if the old leaf has frozen the address, even if its table contains the new leaf", () => {
    const freezing = { moves: 2, withinS: 180, freezeS: "for-good" } as const;
    const tables = [evpnTable("a", [{ ...remote("b", 3), isDuplicate: true }], freezing), evpnTable("b", [local(3)])];
    expect(signsOf({ ...followed, tables })[1]).toBe(
      "evpn-frozen warn: a has frozen 52:54:00:00:00:01 as a duplicate address and does not forward its frames to b | make sure that no other machine has 52:54:00:00:00:01; then on a: vtysh -c 'clear evpn dup-addr vni 10 mac 52:54:00:00:00:01'",
    );
  });

  it("propose to clear the old leaf, too, if it would freeze the address next", () => {
    const freezing = { moves: 2, withinS: 180, freezeS: "for-good" } as const;
    const now = (moves: number): EvpnView => ({
      ...followed,
      tables: [
        evpnTable("a", [{ ...local(2), recent: { moves, firstAgoS: 60 } }], freezing),
        evpnTable("b", [local(3, { isDuplicate: true })], freezing),
      ],
    });
    expect(signsOf(now(1))[1]).toContain("; then on b, then on a: vtysh -c");
    expect(signsOf(now(0))[1]).toContain("; then on b: vtysh -c");
  });

  it("warn if the sequence number has not increased, or has increased by many moves", () => {
    expect(
      signsOf(before)
        .slice(0, 3)
        .map((line) => line.split(":")[0]),
    ).toEqual(["evpn-new-leaf warn", "evpn-old-leaf warn", "evpn-sequence warn"]);
    const tables = [evpnTable("a", [remote("b", 40)]), evpnTable("b", [local(40)])];
    expect(signsOf({ ...followed, tables })[2]).toMatch(/^evpn-sequence warn: the fabric has registered 38 moves/);
  });
});

it("EVPN signs of a migration between hosts of one leaf do not include a new sequence number", () => {
  expect(signsOf(before, { expected: ["a"] }).map((line) => line.split(":")[0])).toEqual([
    "evpn-new-leaf pass",
    "evpn-old-leaf pass",
    "evpn-host-route pass",
  ]);
});

it("there are no EVPN signs for a VM that no switch has learned", () => {
  const nothing: EvpnView = { tables: [evpnTable("a", []), evpnTable("b", [])], routes: [] };
  expect(signsOf(nothing, { before: nothing })).toEqual([]);
});

it("EVPN signs do not include host routes in a segment without host routes", () => {
  const [withoutBefore, withoutNow] = [before, followed].map((view) => ({ ...view, routes: [] }));
  expect(signsOf(withoutNow ?? followed, { before: withoutBefore ?? before })).toHaveLength(3);
});
