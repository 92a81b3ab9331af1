/** Inserts or replaces rows by a statement that SQLite and PostgreSQL both support. */
import { sql } from "kysely";
import type { Insertable } from "kysely";
import type { Query } from "./access.ts";
import { queryOf } from "./tables.ts";
import type { Tables } from "./tables.ts";
import { sqlLimits } from "./limits.ts";

export function replace<Name extends keyof Tables>(
  table: Name,
  keys: readonly (keyof Tables[Name] & string)[],
  ...rows: readonly [Insertable<Tables[Name]>, ...Insertable<Tables[Name]>[]]
): Query {
  const columns = Object.keys(rows[0]);
  const others = columns.filter((column) => !keys.some((key) => key === column));
  const names = (of: readonly string[]) => sql.join(of.map((name) => sql.ref(name)));
  const changes = sql.join(others.map((name) => sql`${sql.ref(name)} = ${sql.ref(`excluded.${name}`)}`));
  const values = sql.join(rows.map((row) => sql`(${sql.join(Object.values(row))})`));
  return queryOf(sql`insert into ${sql.table(table)} (${names(columns)}) values ${values}
    on conflict (${names(keys)}) do update set ${changes}`);
}

/** Writes many rows with few queries. If a key occurs several times, the last row counts. */
export function replaceAll<Name extends keyof Tables>(
  table: Name,
  keys: readonly (keyof Tables[Name] & string)[],
  rows: readonly Insertable<Tables[Name]>[],
): readonly Query[] {
  // PostgreSQL cannot replace the same row twice in one query.
  const keyOf = (row: Insertable<Tables[Name]>): string =>
    JSON.stringify(keys.map((key) => (row as Readonly<Record<string, unknown>>)[key]));
  const once = [...new Map(rows.map((row) => [keyOf(row), row])).values()];
  const queries: Query[] = [];
  for (let from = 0; from < once.length; from += sqlLimits.rowsAtOnce) {
    const [first, ...others] = once.slice(from, from + sqlLimits.rowsAtOnce);
    if (first !== undefined) queries.push(replace(table, keys, first, ...others));
  }
  return queries;
}
