/**
 * The columns of the table `load`. Ratios are in per mille, rates in kbit/s and latencies in microseconds. For links,
 * `*_migrated` has the bytes of migrations, and `*_migrating` their part of the peak.
 */
import { sql } from "kysely";
import type { RawBuilder, Selectable } from "kysely";
import { loadFigureNames, loadFiguresOf } from "@trunkline/model";
import type { LoadFigureName, MigratedLoad, SlotLoad } from "@trunkline/model";
import type { Tables } from "./tables.ts";

export type LoadColumns = Omit<Selectable<Tables["load"]>, "span" | "slot" | "subject">;

export const perMille = 1_000;
const bitsPerKbit = 1_000;

/** `unit` is the value of the figure for which the column contains 1. */
const figures = {
  cpuRatio: { column: "cpu", unit: 1 / perMille },
  memoryRatio: { column: "memory", unit: 1 / perMille },
  rxBps: { column: "received", unit: bitsPerKbit },
  txBps: { column: "sent", unit: bitsPerKbit },
  cpuWaitRatio: { column: "cpu_wait", unit: 1 / perMille },
  diskLatencyMs: { column: "disk_latency", unit: 1 / 1_000 },
} as const satisfies Readonly<Record<LoadFigureName, unknown>>;

const directions = ["rxBps", "txBps"] as const;

const rounded = (value: number | null = null, unit = 1): number | null =>
  value === null ? null : Math.round(value / unit);
const scaled = (value: number | null, unit: number): number | null => (value === null ? null : value * unit);

export function columnsOf(load: SlotLoad): LoadColumns {
  const row: Partial<Record<keyof LoadColumns, number | null>> = {};
  for (const name of loadFigureNames) {
    const { column, unit } = figures[name];
    row[column] = rounded(load[name], unit);
    row[`${column}_peak`] = rounded(load.peak?.[name], unit);
  }
  for (const name of directions) {
    const { column, unit } = figures[name];
    row[`${column}_migrated`] = rounded(load.migrated?.[name].bytes);
    row[`${column}_migrating`] = rounded(load.migrated?.[name].atPeakBps, unit);
  }
  return row as LoadColumns;
}

export function loadIn(row: LoadColumns): SlotLoad {
  const peak = loadFiguresOf((name) => scaled(row[`${figures[name].column}_peak`], figures[name].unit));
  const migratedIn = (column: "received" | "sent"): MigratedLoad => ({
    bytes: row[`${column}_migrated`] ?? 0,
    atPeakBps: (row[`${column}_migrating`] ?? 0) * bitsPerKbit,
  });
  return {
    ...loadFiguresOf((name) => scaled(row[figures[name].column], figures[name].unit)),
    ...(Object.values(peak).some((value) => value !== null) && { peak }),
    ...(row.sent_migrated !== null && { migrated: { rxBps: migratedIn("received"), txBps: migratedIn("sent") } }),
  };
}

/** Above every rate in kbit/s. Its square fits into the 64 bits of an integer. */
const rateRange = sql.raw(String(2 ** 31));

type Aggregate = readonly [column: keyof LoadColumns, value: RawBuilder<number | null>];

/** How each column of a slot follows from the rows of its shorter slots. */
export const aggregates: readonly Aggregate[] = [
  ...Object.values(figures).flatMap(({ column }): readonly Aggregate[] => [
    [column, sql`cast(round(avg(${sql.ref(column)})) as bigint)`],
    [`${column}_peak`, sql`max(${sql.ref(`${column}_peak`)})`],
  ]),
  ...directions.flatMap((name): readonly Aggregate[] => {
    const { column } = figures[name];
    const [peak, part] = [sql.ref(`${column}_peak`), sql.ref(`${column}_migrating`)];
    return [
      [`${column}_migrated`, sql`cast(sum(${sql.ref(`${column}_migrated`)}) as bigint)`],
      // Takes the part from the row with the highest peak. The databases have no common function for this.
      [`${column}_migrating`, sql`max(coalesce(${peak}, ${part}) * ${rateRange} + ${part}) % ${rateRange}`],
    ];
  }),
];
