/** `@trunkline/store/testing`: lets tests of other packages compare whole stores. */
import { sql } from "kysely";
import type { Access } from "./sql/access.ts";
import { queryOf } from "./sql/tables.ts";

/** Returns the rows of every table of an SQLite store. */
export async function tablesOf(access: Access): Promise<Readonly<Record<string, readonly unknown[]>>> {
  const names = await access.all(
    queryOf(sql<{ name: string }>`select name from sqlite_master where type = 'table' and name not like 'sqlite_%'`),
  );
  const tables: Record<string, readonly unknown[]> = {};
  for (const { name } of names) tables[name] = await access.all(queryOf(sql`select * from ${sql.table(name)}`));
  return tables;
}
