import { sql } from "kysely";
import { TrunklineError } from "@trunkline/model";
import { run } from "./access.ts";
import type { Access, Query } from "./access.ts";
import { queryOf } from "./tables.ts";
import type { Tables } from "./tables.ts";

const limits = {
  copiedRows: 500,
} as const;

/** Key columns of each table, sorted so that referenced tables come first. The compiler reports missing tables. */
const keys = {
  move: ["sequence"],
  transition: ["sequence"],
  move_detail: ["move"],
  event: ["sequence"],
  host: ["name"],
  automation: ["id"],
  host_state: ["host"],
  rule: ["name"],
  setting: ["id"],
  alarm: ["id"],
  network_reading: ["device"],
  login: ["id"],
  pool: ["name"],
  restart: ["vm"],
  last_seen: ["vm"],
  power: ["id"],
  load_subject: ["id"],
  load: ["span", "slot", "subject"],
  definition: ["vm"],
  disk_change: ["vm"],
  folder_proof: ["id"],
  replaced_definition: ["id"],
  carried_description: ["move"],
  batch: ["sequence"],
  placement: ["vm"],
  bulk_task: ["sequence"],
  disk_move: ["sequence"],
  disk_leftover: ["id"],
  update_run: ["sequence"],
  task: ["sequence"],
  storage_space: ["space"],
  user: ["name"],
  credential: ["id"],
  audit: ["sequence"],
  answer: ["actor", "key"],
} as const satisfies { readonly [Name in keyof Tables]: readonly (keyof Tables[Name])[] };

const names = Object.keys(keys) as readonly (keyof Tables)[];

const made: ReadonlySet<string> = new Set(["vm", "vm_name", "source", "target"]);

type Row = Readonly<Record<string, string | number | null>>;

export async function copyTables(from: Access, to: Access): Promise<number> {
  for (const name of names)
    if ((await pageOf(to, name, undefined)).length > 0)
      throw new TrunklineError("store.failed", `the target is not empty: the table ${name} has rows`, {
        hint: "Use an empty database. Nothing was changed.",
      });
  let copied = 0;
  for (const name of names)
    for await (const rows of pagesOf(from, name)) {
      await to.write(() => run(...rows.map((row) => insert(name, row))));
      copied += rows.length;
    }
  for (const name of names) await compare(name, from, to);
  return copied;
}

async function compare(name: keyof Tables, from: Access, to: Access): Promise<void> {
  const others = pagesOf(to, name);
  for await (const rows of pagesOf(from, name)) {
    const other = await others.next();
    const found = other.done === true ? [] : other.value;
    const at = rows.findIndex((row, index) => JSON.stringify(row) !== JSON.stringify(found[index]));
    if (at >= 0 || found.length !== rows.length)
      throw new TrunklineError("store.failed", `a row of the table ${name} differs in the target after copying`, {
        details: { table: name, key: keyOf(name, rows[Math.max(at, 0)] ?? {}).join(" ") },
      });
  }
}

async function* pagesOf(access: Access, name: keyof Tables): AsyncGenerator<readonly Row[], void, void> {
  let rows = await pageOf(access, name, undefined);
  while (rows.length > 0) {
    yield rows;
    rows = await pageOf(access, name, rows.at(-1));
  }
}

async function pageOf(access: Access, name: keyof Tables, after: Row | undefined): Promise<readonly Row[]> {
  const columns = sql.join(keys[name].map((key) => sql.ref(key)));
  const where = after === undefined ? sql`` : sql`where (${columns}) > (${sql.join(keyOf(name, after))})`;
  const rows = await access.all<Row>(
    queryOf(sql`select * from ${sql.table(name)} ${where} order by ${columns} limit ${sql.lit(limits.copiedRows)}`),
  );
  // Sorts the columns, because their order differs between the databases.
  return rows.map((row) =>
    Object.fromEntries(
      Object.entries(row)
        .filter(([column]) => name !== "move" || !made.has(column))
        .toSorted(([one], [other]) => (one < other ? -1 : 1)),
    ),
  );
}

const keyOf = (name: keyof Tables, row: Row): readonly (string | number | null)[] =>
  keys[name].map((key) => row[key] ?? null);

const insert = (name: keyof Tables, row: Row): Query =>
  queryOf(
    sql`insert into ${sql.table(name)} (${sql.join(Object.keys(row).map((column) => sql.ref(column)))})
      values (${sql.join(Object.values(row))})`,
  );
