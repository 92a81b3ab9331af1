/** Tests calls whose number of values differs between daemon versions. */
import { afterEach, expect, test } from "vitest";
import { connect } from "./connect.ts";
import type { Connection } from "./connection.ts";
import { callCounted } from "./counted-call.ts";
import { remoteErrorCode } from "./protocol/error-codes.ts";
import { typedParam } from "./protocol/typed-params.ts";
import { startFakeLibvirt } from "./testing/fake-libvirt.ts";

const undo: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const step of undo.splice(0).toReversed()) await step();
});

/** Behaves like virHostMemGetStatsLinux: 0 returns the number of values, other numbers must match it. */
async function daemonWith(valueCount: number): Promise<{ readonly counts: number[]; readonly connection: Connection }> {
  const counts: number[] = [];
  const peer = await startFakeLibvirt({
    nodeGetMemoryStats: (call) => {
      const { count } = call.args;
      counts.push(count);
      const params = Array.from({ length: valueCount }, (_, at) => ({ field: `figure${at}`, value: BigInt(at) }));
      if (count === 0) call.reply({ params: [], count: valueCount });
      else if (count === valueCount) call.reply({ params, count: 0 });
      else call.refuse(remoteErrorCode.invalidArgument, `nparams must be ${valueCount}`);
    },
    domainGetNumaParameters: (call) => {
      counts.push(call.args.count);
      const params = [typedParam.int("numa_mode", 0), typedParam.string("numa_nodeset", "0")];
      if (call.args.count === 0) call.reply({ params: [], count: params.length });
      else call.reply({ params, count: 0 });
    },
  });
  undo.push(peer.stop);
  const connection = await connect(peer.uri);
  undo.push(() => connection.close());
  return { counts, connection };
}

const allCells = { cell: -1, flags: 0 };

test.each([1, 4, 5, 9])(
  "a host with %i values returns them all, and is asked for their number once",
  async (valueCount) => {
    const { counts, connection } = await daemonWith(valueCount);
    for (const _ of [1, 2]) {
      const { params } = await callCounted(connection, "nodeGetMemoryStats", allCells);
      expect(params).toHaveLength(valueCount);
    }
    expect(counts).toEqual([0, valueCount, valueCount]);
  },
);

test("the number can differ by connection and by NUMA cell", async () => {
  const old = await daemonWith(4);
  const recent = await daemonWith(5);
  for (const { connection } of [old, recent]) await callCounted(connection, "nodeGetMemoryStats", allCells);
  await callCounted(recent.connection, "nodeGetMemoryStats", { cell: 0, flags: 0 });
  expect([old.counts, recent.counts]).toEqual([
    [0, 4],
    [0, 5, 0, 5],
  ]);
});

test("the number is requested for each domain", async () => {
  const { counts, connection } = await daemonWith(4);
  const dom = { name: "vm1", uuid: "00000000-0000-4000-8000-000000000001", id: 1 };
  for (const _ of [1, 2]) {
    const { params } = await callCounted(connection, "domainGetNumaParameters", { dom, flags: 0 });
    expect(params.map(({ field }) => field)).toEqual(["numa_mode", "numa_nodeset"]);
  }
  expect(counts).toEqual([0, 2, 0, 2]);
});

test("a host without such values returns an empty list", async () => {
  const { counts, connection } = await daemonWith(0);
  expect((await callCounted(connection, "nodeGetMemoryStats", allCells)).params).toEqual([]);
  expect(counts).toEqual([0]);
});
