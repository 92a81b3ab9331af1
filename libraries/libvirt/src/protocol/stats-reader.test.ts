import * as fc from "fast-check";
import { expect, test } from "vitest";
import { XdrReader } from "../xdr/reader.ts";
import { XdrWriter } from "../xdr/writer.ts";
import { StatsLayouts, StatsReader } from "./stats-reader.ts";
import { statsRecords } from "./stats-records.ts";
import type { StatsRecord } from "./stats-records.ts";
import { numberParam, typedParam } from "./typed-params.ts";

const names = ["cpu.time", "state.state", "net.*.rx.bytes"];

/**
 * Parameter names of a domain are unique, as in libvirt. There are few names, so that domains sometimes have the same
 * ones.
 */
const field = fc.constantFrom(
  "cpu.time",
  "cpu.times",
  "state.state",
  "net.0.rx.bytes",
  "net.12.rx.bytes",
  "net.0.name",
);
const builders = [
  (name: string, value: number) => typedParam.int(name, -value - 1),
  (name: string, value: number) => typedParam.uint(name, value),
  (name: string, value: number) => typedParam.llong(name, (-value - 1) * 2 ** 21),
  (name: string, value: number) => typedParam.ullong(name, value * 2 ** 21),
  (name: string, value: number) => typedParam.double(name, value / 7),
  (name: string, value: number) => typedParam.string(name, String(value)),
] as const;
const param = fc
  .record({ field, value: fc.nat(), build: fc.constantFrom(...builders) })
  .map(({ field: name, value, build }) => build(name, value));
const record = fc.record({
  dom: fc.record({ name: fc.constantFrom("a", "größe"), uuid: fc.uuid(), id: fc.nat() }),
  params: fc.uniqueArray(param, { maxLength: 6, selector: ({ field: name }) => name }),
});

const bytesOf = (records: readonly StatsRecord[]): Buffer => {
  const writer = new XdrWriter();
  statsRecords.encode(writer, records);
  return Buffer.from(writer.finish());
};

function expected({ params }: StatsRecord): readonly (number | undefined)[] {
  const received = ["net.0.rx.bytes", "net.12.rx.bytes"].flatMap((name) => numberParam(params, name) ?? []);
  return [
    numberParam(params, "cpu.time"),
    numberParam(params, "state.state"),
    received.length === 0 ? undefined : received.reduce((sum, value) => sum + value),
  ];
}

test("returns the same values as a complete decoder for consecutive replies", async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(record, { maxLength: 5 }), { maxLength: 4 }), (answers) => {
      const stats = new StatsReader(new StatsLayouts(names));
      for (const records of answers) {
        const reader = new XdrReader(bytesOf(records));
        const table = stats.read(reader);
        reader.end();
        expect(table.doms).toEqual(records.map(({ dom }) => dom));
        expect(records.map((_, row) => names.map((_name, column) => table.figure(row, column)))).toEqual(
          records.map(expected),
        );
      }
    }),
  );
});

test("reuses Dom objects of the previous reply for unchanged domains only", () => {
  const [one, other] = ["1", "2"].map((digit) => ({
    dom: { name: "vm", uuid: `00000000-0000-4000-8000-00000000000${digit}`, id: 1 },
    params: [typedParam.ullong("cpu.time", 5)],
  }));
  const stats = new StatsReader(new StatsLayouts(names));
  const read = (record: typeof one) => stats.read(new XdrReader(bytesOf(record === undefined ? [] : [record]))).doms[0];
  const first = read(one);
  expect(read(one)).toBe(first);
  expect(read(other)).toEqual(other?.dom);
});

test("incomplete data is a protocol error", () => {
  const params = [typedParam.ullong("cpu.time", 5n), typedParam.string("net.0.name", "vnet0")];
  const dom = { name: "vm", uuid: "00000000-0000-4000-8000-000000000001", id: 1 };
  const bytes = bytesOf([
    { dom, params },
    { dom, params },
  ]);
  const stats = new StatsReader(new StatsLayouts(names));
  stats.read(new XdrReader(bytes));
  for (let length = 0; length < bytes.length; length += 4)
    expect(() => stats.read(new XdrReader(bytes.subarray(0, length)))).toThrow("peer");
});
