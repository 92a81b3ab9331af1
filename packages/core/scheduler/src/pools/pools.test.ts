/** Properties of dividing resources, checked on random trees of pools, and a few small examples. */
import type { ResourcePool, VmObservation } from "@trunkline/model";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { vmNumber } from "../admission/cluster.fixture.ts";
import { planBalance } from "../balance/plan.fixture.ts";
import { host, predicted, snapshot, vm } from "../evacuation/snapshot.fixture.ts";
import { sumOf } from "../sum-of.ts";
import { divide } from "./divide.ts";
import { entitlementsOf } from "./entitlement.ts";
import type { Asking } from "./entitlement.ts";
import { HostReservations } from "./host-reservations.ts";
import { claim, member, pool } from "./pools.fixture.ts";
import { shortagesOf } from "./reserve.ts";
import { demandWeightsOf } from "./demand-weights.ts";

const rounding = 1e-6;
const amounts = fc.double({ min: 0, max: 100, noNaN: true });
const claimants = fc
  .record({ shares: fc.integer({ min: 1, max: 8_000 }), least: amounts, more: amounts })
  .map(({ shares, least, more }) => ({ shares, least, most: least + more }));

describe("dividing CPU or memory among VMs and pools", () => {
  it("uses all of the amount if needed, respects the bounds, and gives the same amount for each share", async () => {
    await fc.assert(
      fc.property(amounts, fc.array(claimants, { maxLength: 12 }), (amount, all) => {
        const parts = divide(amount, all);
        const wanted = sumOf(all, ({ most }) => most);
        const kept = sumOf(all, ({ least }) => least);
        expect(sumOf(parts, (part) => part)).toBeCloseTo(Math.min(amount, wanted), 6);
        const perShare = all.flatMap(({ shares, least, most }, index) => {
          const part = parts[index] ?? NaN;
          expect(part).toBeLessThanOrEqual(most + rounding);
          expect(part).toBeGreaterThanOrEqual((kept <= amount ? least : 0) - rounding);
          return part > least + rounding && part < most - rounding ? [part / shares] : [];
        });
        for (const level of kept <= amount ? perShare : []) expect(level).toBeCloseTo(perShare[0] ?? NaN, 6);
      }),
      { numRuns: 2_000 },
    );
  });
});

/** Up to four pools, each below an earlier one or at the top, and up to eight VMs with or without a pool. */
const trees = fc
  .record({
    pools: fc.array(
      fc.record({
        below: fc.nat(4),
        shares: fc.constantFrom("low", "normal", "high"),
        reserved: fc.nat(8),
        limit: fc.nat(24),
      }),
      { maxLength: 4 },
    ),
    vms: fc.array(
      fc.record({
        in: fc.nat(4),
        shares: fc.constantFrom("low", "normal", "high"),
        reserved: fc.nat(3),
        limit: fc.nat(6),
        size: fc.integer({ min: 1, max: 8 }),
        used: fc.nat(100),
      }),
      { maxLength: 8 },
    ),
    capacity: fc.integer({ min: 1, max: 48 }),
  })
  .map(({ pools: drawn, vms, capacity }) => {
    const pools = drawn.map(({ below, shares, reserved, limit }, index): ResourcePool => {
      const members = vms.flatMap((one, at) =>
        one.in === index + 1
          ? [
              member(at + 1, {
                shares: one.shares,
                reservation: Math.min(one.reserved, one.limit + 1),
                limit: one.limit + 1,
              }),
            ]
          : [],
      );
      const cpu = claim({ shares, reservation: Math.min(reserved, limit + 4), limit: limit + 4 });
      return pool(`p${index + 1}`, members, { parent: below === 0 || below > index ? null : `p${below}`, cpu });
    });
    const asking = vms.map(({ size, used }, at): Asking => ({
      id: vmNumber(at + 1),
      size,
      demand: (size * used) / 100,
    }));
    return { pools, asking, capacity };
  });

describe("entitlements", () => {
  it("never exceed the capacity, the demand or a limit, and include admitted reservations", async () => {
    let admitted = 0;
    await fc.assert(
      fc.property(trees, ({ pools, asking, capacity }) => {
        const due = entitlementsOf(pools, asking, capacity, "cpu");
        const members = new Map(pools.flatMap(({ vms }) => vms.map((one) => [one.id, one.cpu] as const)));
        const isAdmitted = shortagesOf(pools, { cpu: capacity, memory: Infinity }).length === 0;
        if (isAdmitted) admitted += 1;
        for (const { id, demand } of asking) {
          const part = due.vms.get(id) ?? NaN;
          const { limit, reservation } = members.get(id) ?? claim();
          expect(part).toBeLessThanOrEqual(Math.min(demand, limit ?? Infinity) + rounding);
          const least = isAdmitted ? Math.min(demand, reservation, limit ?? Infinity) : 0;
          expect(part).toBeGreaterThanOrEqual(least - rounding);
        }
        expect(sumOf([...due.vms.values()], (part) => part)).toBeLessThanOrEqual(capacity + rounding);
        for (const { name, vms, cpu } of pools) {
          const part = due.pools.get(name) ?? NaN;
          expect(part).toBeLessThanOrEqual((cpu.limit ?? Infinity) + rounding);
          const inner = pools.filter(({ parent }) => parent === name);
          const handedOn =
            sumOf(vms, ({ id }) => due.vms.get(id) ?? 0) + sumOf(inner, (one) => due.pools.get(one.name) ?? 0);
          expect(handedOn).toBeCloseTo(part, 6);
        }
      }),
      { numRuns: 3_000 },
    );
    expect(admitted).toBeGreaterThan(300);
  });

  it("follow the pools first: many VMs in a pool with high shares may get less than one VM in a pool with low shares", () => {
    const many = pool(
      "many",
      [1, 2, 3, 4, 5, 6, 7, 8].map((number) => member(number)),
      { cpu: claim({ shares: "high" }) },
    );
    const few = pool("few", [member(9)], { cpu: claim({ shares: "low" }) });
    const asking = Array.from({ length: 9 }, (_, at): Asking => ({ id: vmNumber(at + 1), size: 4, demand: 4 }));
    const due = entitlementsOf([many, few], asking, 10, "cpu");
    expect([due.pools.get("many"), due.pools.get("few")]).toEqual([8, 2]);
    expect([due.vms.get(vmNumber(1)), due.vms.get(vmNumber(9))]).toEqual([1, 2]);
  });
});

describe("reservations", () => {
  it("are taken from the parent if a pool may expand, and are missing if it may not", () => {
    const reserving = [member(1, { reservation: 4 }), member(2, { reservation: 4 })];
    const shop = (change: Partial<ResourcePool>): readonly ResourcePool[] => [
      pool("all", [], { cpu: claim({ reservation: 6 }) }),
      pool("shop", reserving, { parent: "all", cpu: claim({ reservation: 2 }), ...change }),
    ];
    const capacity = { cpu: 8, memory: 0 };
    expect(shortagesOf(shop({}), capacity)).toEqual([]);
    expect(shortagesOf(shop({ isExpandable: false }), capacity)).toEqual([
      { pool: "shop", resource: "cpu", reserved: 8, available: 2 },
    ]);
    expect(shortagesOf(shop({}), { cpu: 7, memory: 0 })).toEqual([
      { pool: null, resource: "cpu", reserved: 8, available: 7 },
    ]);
  });

  it("keep a VM from hosts without enough unreserved threads, and count arriving VMs once", () => {
    const pools = [pool("all", [member(1, { reservation: 10 }), member(2, { reservation: 10 })])];
    const cluster = {
      ...snapshot([host("h1", 4_096), host("h2", 4_096)], ["vm1 h1 512", "vm2 h2 512", "vm3 h2 512"]),
      pools,
    };
    const [first, second, third] = [vm("vm1 h1 512"), vm("vm2 h2 512"), vm("vm3 h2 512")];
    const ruleIndex = new HostReservations(cluster, []);
    expect(ruleIndex.check(first, second.host)).toMatchObject({
      severity: "block",
      message: expect.stringContaining("h2 has only 6 unreserved"),
    });
    expect(ruleIndex.check(third, first.host)).toBeUndefined();
    const arriving = { vm: second.id, target: first.host, memoryMiB: 512 };
    expect(new HostReservations(cluster, [arriving, arriving]).left(first.host)).toBe(-4);
  });
});

describe("weight of a VM's demand", () => {
  const vms = ["vm1 h1 512", "vm2 h1 512"].map((line) => ({ ...vm(line), vcpus: 16 }));

  it("follows the shares if CPUs are overcommitted, and is equal otherwise", () => {
    const pools = [pool("all", [member(1, { shares: "high" })])];
    const weightOf = (threads: number, number: number) => demandWeightsOf(pools, vms, threads).get(vmNumber(number));
    expect(weightOf(32, 1)).toBe(1);
    // The pool has the shares of a VM with 4 vCPUs: 4,000. The other VM has 16,000.
    expect(weightOf(10, 1)).toBeCloseTo(0.4, 9);
    expect(weightOf(10, 2)).toBeCloseTo(1.6, 9);
    expect(demandWeightsOf([], vms, 10).size).toBe(0);
  });
});

describe("load balancing with pools", () => {
  const passes = { checks: [], predicted: predicted(1_000) };
  const busy = (line: string, threads: number) => ({ ...vm(line), vcpus: threads, cpuUsedRatio: 1 });
  const hosts = ["h1", "h2"].map((name) => host(name, 65_536, { cpuUsedRatio: 0 }));
  const planWith = (pools: readonly ResourcePool[], vms: readonly VmObservation[]) =>
    planBalance({
      snapshot: { ...snapshot(hosts, vms), pools },
      arrivals: [],
      resting: new Map(),
      threshold: 3,
      verdicts: { of: () => passes, all: () => [] },
    });

  it("moves no VM to a host without room for its reservation", () => {
    const vms = [busy("vm1 h1 2048", 12), busy("vm2 h1 2048", 12), busy("vm3 h2 2048", 1)];
    const moved = (pools: readonly ResourcePool[]) => planWith(pools, vms).moves.map(({ name }) => name);
    expect(moved([])).toEqual(["vm1"]);
    expect(moved([pool("all", [member(1, { reservation: 8 }), member(3, { reservation: 10 })])])).toEqual(["vm2"]);
  });

  it("gives more weight to VMs with more shares, and never scores above its bound", () => {
    // Twice as many vCPUs as threads. The pool of the VMs on the busy host gets few or many shares.
    const vms = [busy("vm1 h1 2048", 16), busy("vm2 h1 2048", 16), { ...busy("vm3 h2 2048", 32), cpuUsedRatio: 0.1 }];
    const scoreFor = (shares: number) =>
      planWith([pool("all", [member(1), member(2)], { cpu: claim({ shares }) })], vms).score;
    expect(scoreFor(1_000).before).toBeGreaterThan(scoreFor(100_000).before);
    for (const shares of [1, 1_000, 100_000])
      expect(scoreFor(shares).bound).toBeGreaterThanOrEqual(scoreFor(shares).after);
  });
});
