/** Table types for kysely. See `sqlite/schema.ts` for their meaning. */
import { DummyDriver, Kysely, SqliteAdapter, SqliteIntrospector, SqliteQueryCompiler } from "kysely";
import type { Generated, GeneratedAlways, RawBuilder } from "kysely";
import type { Query } from "./access.ts";

export interface Tables {
  readonly move: {
    readonly sequence: Generated<number>;
    readonly id: string;
    readonly request: string;
    readonly state: string;
    readonly is_over: number;
    readonly created_at: string;
    readonly changed_at: string;
    readonly report: string | null;
    readonly vm: GeneratedAlways<string>;
    readonly vm_name: GeneratedAlways<string>;
    readonly source: GeneratedAlways<string>;
    readonly target: GeneratedAlways<string>;
  };
  readonly transition: {
    readonly sequence: Generated<number>;
    readonly move_id: string;
    readonly at: string;
    readonly event: string | null;
    readonly state: string;
  };
  readonly event: { readonly sequence: Generated<number>; readonly at: string; readonly event: string };
  readonly host: { readonly name: string; readonly host: string };
  readonly automation: { readonly id: number; readonly automation: string };
  readonly host_state: { readonly host: string; readonly record: string };
  readonly rule: { readonly name: string; readonly rule: string };
  readonly setting: { readonly id: number; readonly settings: string };
  readonly alarm: { readonly id: string; readonly record: string };
  readonly network_reading: { readonly device: string; readonly reading: string };
  readonly login: { readonly id: string; readonly login: string };
  readonly pool: { readonly name: string; readonly pool: string };
  readonly restart: { readonly vm: string; readonly restart: string };
  readonly last_seen: { readonly vm: string; readonly seen: string };
  readonly power: { readonly id: number; readonly ledger: string };
  readonly load_subject: { readonly id: Generated<number>; readonly name: string };
  readonly load: {
    readonly span: number;
    readonly slot: number;
    readonly subject: number;
    readonly cpu: number | null;
    readonly memory: number | null;
    readonly received: number | null;
    readonly sent: number | null;
    readonly cpu_wait: number | null;
    readonly disk_latency: number | null;
    readonly cpu_peak: number | null;
    readonly memory_peak: number | null;
    readonly received_peak: number | null;
    readonly sent_peak: number | null;
    readonly cpu_wait_peak: number | null;
    readonly disk_latency_peak: number | null;
    readonly received_migrated: number | null;
    readonly sent_migrated: number | null;
    readonly received_migrating: number | null;
    readonly sent_migrating: number | null;
  };
  readonly move_detail: { readonly move: string; readonly curves: string | null };
  readonly storage_space: { readonly space: string; readonly history: string };
  readonly definition: {
    readonly vm: string;
    readonly name: string;
    readonly host: string;
    readonly read_at: string;
    readonly packed: string;
  };
  readonly disk_change: { readonly vm: string; readonly change: string };
  readonly folder_proof: { readonly id: string; readonly proof: string };
  readonly replaced_definition: { readonly id: string; readonly vm: string; readonly definition: string };
  readonly carried_description: { readonly move: string; readonly descriptions: string };
  readonly batch: {
    readonly sequence: Generated<number>;
    readonly id: string;
    readonly is_over: number;
    readonly batch: string;
  };
  readonly placement: { readonly vm: string; readonly placements: string };
  readonly bulk_task: {
    readonly sequence: Generated<number>;
    readonly id: string;
    readonly is_over: number;
    readonly record: string;
    readonly vms: string;
  };
  readonly disk_move: {
    readonly sequence: Generated<number>;
    readonly id: string;
    readonly vm: string;
    readonly vm_name: string;
    readonly host: string;
    readonly is_over: number;
    readonly record: string;
  };
  readonly update_run: { readonly sequence: Generated<number>; readonly id: string; readonly run: string };
  readonly task: {
    readonly sequence: Generated<number>;
    readonly id: string;
    readonly parent: string | null;
    readonly is_over: number;
    readonly is_queued: number;
    readonly ended_at: string | null;
    readonly cancelled_by: string | null;
    readonly record: string;
  };
  readonly disk_leftover: { readonly id: string; readonly leftover: string };
  readonly user: {
    readonly name: string;
    readonly role: string;
    readonly password_hash: string;
    readonly created_at: string;
  };
  readonly credential: {
    readonly id: string;
    readonly kind: string;
    readonly actor: string;
    readonly role: string;
    readonly secret_hash: string;
    readonly created_at: string;
    readonly expires_at: string | null;
    readonly scopes: string | null;
  };
  readonly audit: {
    readonly sequence: Generated<number>;
    readonly at: string;
    readonly actor: string;
    readonly role: string;
    readonly action: string;
    readonly subject: string;
    readonly status: number;
    readonly request_id: string;
    readonly vms: string | null;
    readonly reason: string | null;
    readonly address: string | null;
    readonly changes: string | null;
    readonly previous: string | null;
    readonly hash: string | null;
  };
  readonly answer: {
    readonly actor: string;
    readonly key: string;
    readonly fingerprint: string;
    readonly status: number | null;
    readonly body: string | null;
    readonly at: string;
  };
}

/** Only builds queries. `Access` runs them. */
export const sqlOf = new Kysely<Tables>({
  dialect: {
    createAdapter: () => new SqliteAdapter(),
    createDriver: () => new DummyDriver(),
    createIntrospector: (db) => new SqliteIntrospector(db),
    createQueryCompiler: () => new SqliteQueryCompiler(),
  },
});

/** Makes a query of SQL text that both databases support. */
export const queryOf = <Row>(query: RawBuilder<Row>): Query<Row> => ({
  compile: () => query.compile(sqlOf),
  toOperationNode: () => query.toOperationNode(),
});
