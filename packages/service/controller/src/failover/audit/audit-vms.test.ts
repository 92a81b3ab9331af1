import { noFindings, calendar } from "@trunkline/model";
import type { LastSeenVm, Snapshot, VmAudit } from "@trunkline/model";
import { expect, test } from "vitest";
import { withSecondCopies } from "../last-seen.ts";
import { auditVms } from "./audit-vms.ts";
import type { AuditFacts } from "./audit-vms.ts";

const at = (seconds: number): string => new Date(seconds * 1_000).toISOString();

/** Each copy is "HOST POWER REASON". A host without a copy is silent. */
function snapshotOf(seconds: number, ...copies: readonly string[]): Snapshot {
  const vms = copies.map((copy) => {
    const [host, power, reason] = copy.split(" ");
    return { id: "vm", name: "vm1", host, power, reason, observedAt: at(seconds), isLastSeen: false };
  });
  const reachOf = (name: string) => ({
    kind: vms.some(({ host }) => host === name) ? "up" : "unreachable",
    since: at(0),
  });
  return { hosts: ["h1", "h2"].map((name) => ({ name, reach: reachOf(name) })), vms } as unknown as Snapshot;
}

function audit(
  record: object,
  snapshot: Snapshot,
  returning: readonly string[] = [],
  moves: readonly object[] = [],
): VmAudit {
  const records = [{ id: "vm", name: "vm1", ...record }];
  const none = { restarts: [], moves, disksOf: () => [], isOff: () => false, isOffByOrder: () => false };
  return auditVms({ ...none, snapshot, records, returning: new Set(returning) } as unknown as AuditFacts);
}

test("names the first of two copies only if the other one has not arrived by a migration", () => {
  const firstHostWith = (reason: string): string | undefined =>
    audit({ host: "h1", power: "running" }, snapshotOf(0, "h1 running booted", `h2 running ${reason}`)).doubled[0]
      ?.firstHost;
  expect([firstHostWith("booted"), firstHostWith("migrated")]).toEqual(["h1", undefined]);
});

test("a guest that shuts down or is saved on a host which has just returned was not lost with it", () => {
  const record = { host: "h1", power: "shutoff", stop: { cause: "orderly", host: "h1", at: at(0) } };
  const downWith = (reason: string): number => audit(record, snapshotOf(0, `h1 shutoff ${reason}`), ["h1"]).down.length;
  expect(["shutdown", "saved", "destroyed", "other"].map(downWith)).toEqual([0, 0, 0, 1]);
});

test("a VM that is stopped while Trunkline ends its old copy on a returning host was not lost with that host", () => {
  const stopped = snapshotOf(0, "h2 shutoff destroyed");
  const snapshot = { ...stopped, hosts: snapshotOf(0, "h1 running booted", "h2 running booted").hosts };
  const downWith = (endedCopy: object | undefined): number =>
    audit({ host: "h1", power: "running", endedCopy }, snapshot, ["h1"]).down.length;
  expect([downWith({ host: "h1", at: at(0) }), downWith(undefined)]).toEqual([0, 1]);
});

test("a first copy that shuts down beside a paused one is lost only if its host follows soon", () => {
  const paused = "h2 paused user";
  const auditAfter = (...seconds: readonly number[]): readonly VmAudit[] => {
    let record = { id: "vm", host: "h2", power: "paused", secondCopy: { host: "h2", firstHost: "h1" } } as LastSeenVm;
    const snapshots = [
      ...seconds.map((time) => snapshotOf(time, "h1 shutoff shutdown", paused)),
      snapshotOf(999, paused),
    ];
    return snapshots.map((snapshot) => {
      record = withSecondCopies([record], snapshot, calendar)[0] ?? record;
      return audit(record, snapshot);
    });
  };
  expect(auditAfter(0, 30)).toMatchObject([noFindings, noFindings, { down: [{ host: "h1", pausedOn: "h2" }] }]);
  expect(auditAfter(0, 130)).toMatchObject([noFindings, noFindings, noFindings]);
});

test.each([
  ["h1 shutoff crashed", "h2 paused starting-up", [{ host: "h1", cause: "crash" }]],
  ["h1 shutoff crashed", "h2 shutoff failed", [{ host: "h1", cause: "crash" }]],
  ["h1 shutoff failed", "h2 paused starting-up", [{ host: "h1", cause: "crash" }]],
  ["h1 shutoff crashed", "a silent target", []],
  ["h1 shutoff crashed", "h2 paused migration", []],
  ["h1 shutoff crashed", "h2 running migrated", []],
  ["h1 shutoff shutdown", "h2 paused starting-up", []],
  ["h1 running booted", "h2 paused starting-up", []],
])("a migrating VM with %s and %s is down only if its memory is lost", (source, target, down) => {
  const moves = [{ vm: "vm", source: "h1", target: "h2" }];
  const snapshot = target.startsWith("h2") ? snapshotOf(0, source, target) : snapshotOf(0, source);
  expect(audit({ host: "h1", power: "running" }, snapshot, [], moves).down).toMatchObject(down);
});
