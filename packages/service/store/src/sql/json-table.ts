import { sql } from "kysely";
import { run } from "./access.ts";
import type { Access } from "./access.ts";
import { queryOf } from "./tables.ts";
import type { Tables } from "./tables.ts";

/** Table with one JSON value per key. */
export class JsonTable<Value, Key extends string | number = string> {
  readonly #access: Access;
  readonly #names: readonly [table: string, key: string, value: string];

  constructor(access: Access, ...names: readonly [table: keyof Tables, key: string, value: string]) {
    this.#access = access;
    this.#names = names;
  }

  /** Returns all values, sorted by key. */
  async all(): Promise<readonly Value[]> {
    const [table, key, value] = this.#names.map((name) => sql.ref(name));
    const rows = await this.#access.all(
      queryOf(sql<{ readonly json: string }>`select ${value} as json from ${table} order by ${key}`),
    );
    return rows.map(({ json }) => JSON.parse(json) as Value);
  }

  async find(id: Key): Promise<Value | undefined> {
    const [table, key, value] = this.#names.map((name) => sql.ref(name));
    const [row] = await this.#access.all(
      queryOf(sql<{ readonly json: string }>`select ${value} as json from ${table} where ${key} = ${id}`),
    );
    return row === undefined ? undefined : (JSON.parse(row.json) as Value);
  }

  async put(id: Key, content: Value): Promise<void> {
    const [table, key, value] = this.#names.map((name) => sql.ref(name));
    const query = sql`insert into ${table} (${key}, ${value}) values (${id}, ${JSON.stringify(content)})
      on conflict (${key}) do update set ${value} = excluded.${value}`;
    await this.#access.write(() => run(queryOf(query)));
  }

  async remove(id: Key): Promise<void> {
    const [table, key] = this.#names.map((name) => sql.ref(name));
    await this.#access.write(() => run(queryOf(sql`delete from ${table} where ${key} = ${id}`)));
  }
}
