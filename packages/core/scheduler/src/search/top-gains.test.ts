import * as fc from "fast-check";
import { expect, it } from "vitest";
import { LikelyTargets } from "./likely-targets.ts";
import { LoadsTable } from "./loads.fixture.ts";
import { TopGains } from "./top-gains.ts";
import { VmsByHost } from "./vms-by-host.ts";

const value = fc.oneof(fc.constant(-Infinity), fc.integer({ min: -5, max: 20 }));

it("the index of gains finds the highest gain after any changes", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 300 }), fc.array(fc.tuple(fc.nat(), value, value)), (count, changes) => {
      const gains = new TopGains(count);
      const plain = Array.from({ length: count }, () => -Infinity);
      for (const [at, next, near] of changes) {
        gains.set(at % count, next);
        plain[at % count] = next;
        const greatest = Math.max(...plain);
        expect(gains.top()).toBe(greatest === -Infinity ? -1 : plain.indexOf(greatest));
        const first = plain.findIndex((each) => each >= near);
        expect(gains.nextNear(0, near)).toBe(first < 0 ? count : first);
      }
    }),
    { numRuns: 1_000 },
  );
});

const cluster = fc.integer({ min: 100, max: 140 }).chain((hostCount) =>
  fc.record({
    hostCount: fc.constant(hostCount),
    hosts: fc.array(fc.nat(hostCount - 1), { minLength: 1, maxLength: 200 }),
    moves: fc.array(fc.tuple(fc.nat(), fc.nat(hostCount - 1)), { maxLength: 20 }),
  }),
);

it("the lists of VMs by host and of likely targets are correct after every move", async () => {
  await fc.assert(
    fc.property(cluster, ({ hostCount, hosts, moves }) => {
      const capacities = Array.from({ length: hostCount }, () => 1_000);
      const table = new LoadsTable({ sizes: hosts.map((_, vm) => (vm % 7) + 1), hosts, capacities });
      const likely = LikelyTargets.of(table);
      const byHost = new VmsByHost(table);
      for (const [drawn, target] of moves) {
        const vm = drawn % hosts.length;
        const source = table.hostOf(vm);
        if (source === target) continue;
        table.place(vm, target);
        byHost.move(vm, source, target);
        likely?.changed(source, target);
      }
      const fresh = LikelyTargets.of(table);
      const ranks = Array.from({ length: fresh?.count ?? 0 }, (_, rank) => rank);
      expect(ranks.length).toBeGreaterThan(0);
      expect(ranks.map((rank) => likely?.at(rank))).toEqual(ranks.map((rank) => fresh?.at(rank)));
      for (let host = 0; host < hostCount; host += 1) {
        const found: number[] = [];
        for (let vm = byHost.first(host); vm >= 0; vm = byHost.next(vm)) found.push(vm);
        const expected = hosts.flatMap((_, vm) => (table.hostOf(vm) === host ? [vm] : []));
        expect(found.toSorted((one, other) => one - other)).toEqual(expected);
      }
    }),
    { numRuns: 500 },
  );
});
