/**
 * Stores the audit log. New entries are added to the hash chain in the same transaction. Existing rows change only when
 * entries from older versions are added to the chain. Removing old entries adds an entry about the removal.
 */
import type { Selectable } from "kysely";
import type { AuditEntry, AuditLog, AuditRecord, TimeSpan } from "@trunkline/ports";
import { chained, removal, removalSubject } from "../audit-chain.ts";
import { all, first, run } from "./access.ts";
import type { Access, Steps } from "./access.ts";
import { sqlOf } from "./tables.ts";
import type { Tables } from "./tables.ts";
import { storeLimits } from "../limits.ts";

const limits = {
  auditRemoved: 1_000,
} as const;

export class SqlAuditLog implements AuditLog {
  readonly #access: Access;

  constructor(access: Access) {
    this.#access = access;
  }

  async append(entry: AuditEntry): Promise<void> {
    await this.#access.write(() => add(entry));
  }

  async page(before: number | undefined, limit: number, span?: TimeSpan): Promise<readonly AuditRecord[]> {
    const newest = entriesIn(span).orderBy("sequence", "desc");
    const from = before === undefined ? newest : newest.where("sequence", "<", before);
    return (await this.#access.all(from.limit(Math.min(limit, storeLimits.auditRows)))).map(recordOf);
  }

  async since(after: number, limit: number, span?: TimeSpan): Promise<readonly AuditRecord[]> {
    const next = entriesIn(span).orderBy("sequence").where("sequence", ">", after);
    return (await this.#access.all(next.limit(Math.min(limit, storeLimits.auditRows)))).map(recordOf);
  }

  async tidy(olderThan: string | null): Promise<boolean> {
    const at = this.#access.clock.timestamp();
    return await this.#access.write(function* () {
      const isChained = (yield* chain()) < storeLimits.auditChained;
      return !isChained || (olderThan !== null && (yield* remove(olderThan, at)));
    });
  }
}

/** Times are ISO 8601 in UTC, so they sort as text. */
function entriesIn({ since, until }: TimeSpan = {}) {
  const all = sqlOf.selectFrom("audit").selectAll();
  const late = since === undefined ? all : all.where("at", ">=", since.toISOString());
  return until === undefined ? late : late.where("at", "<", until.toISOString());
}

function* add({ requestId, vms, changes, ...entry }: AuditEntry): Steps<void> {
  const row = {
    ...entry,
    reason: entry.reason ?? null,
    address: entry.address ?? null,
    request_id: requestId,
    vms: vms === undefined ? null : JSON.stringify(vms),
    changes: changes === undefined ? null : JSON.stringify(changes),
  };
  yield* run(sqlOf.insertInto("audit").values(row));
  yield* chain();
}

/** Adds the oldest entries without a hash to the chain. @returns the number of entries. */
function* chain(): Steps<number> {
  const open = sqlOf.selectFrom("audit").selectAll().where("hash", "is", null).orderBy("sequence");
  const rows = yield* all(open.limit(storeLimits.auditChained));
  const [oldest] = rows;
  if (oldest === undefined) return 0;
  const before = yield* first(
    sqlOf
      .selectFrom("audit")
      .select("hash")
      .where("sequence", "<", oldest.sequence)
      .orderBy("sequence", "desc")
      .limit(1),
  );
  let last = before?.hash ?? null;
  for (const row of rows) {
    const { previous, hash } = chained(recordOf(row), last);
    yield* run(sqlOf.updateTable("audit").set({ previous, hash }).where("sequence", "=", row.sequence));
    last = hash;
  }
  return rows.length;
}

function* remove(olderThan: string, at: string): Steps<boolean> {
  const oldest = sqlOf.selectFrom("audit").select(["sequence", "at", "hash"]).orderBy("sequence");
  const rows = yield* all(oldest.limit(limits.auditRemoved));
  const end = rows.findIndex(({ at }) => at >= olderThan);
  const last = rows.at(end < 0 ? -1 : end - 1);
  if (end === 0 || last === undefined || last.hash === null) return false;
  const subject = removalSubject(last.sequence, last.hash);
  yield* add({ at, actor: "trunkline", role: "none", action: removal, subject, status: 200, requestId: "" });
  yield* run(sqlOf.deleteFrom("audit").where("sequence", "<=", last.sequence));
  return end < 0 && rows.length === limits.auditRemoved;
}

const recordOf = (row: Selectable<Tables["audit"]>): AuditRecord => ({
  sequence: row.sequence,
  at: row.at,
  actor: row.actor,
  role: row.role as AuditEntry["role"],
  action: row.action,
  subject: row.subject,
  ...(row.vms === null ? {} : { vms: JSON.parse(row.vms) as NonNullable<AuditEntry["vms"]> }),
  status: row.status,
  ...(row.reason === null ? {} : { reason: row.reason }),
  ...(row.changes === null ? {} : { changes: JSON.parse(row.changes) as NonNullable<AuditEntry["changes"]> }),
  requestId: row.request_id,
  ...(row.address === null ? {} : { address: row.address }),
  ...(row.hash === null ? {} : { previous: row.previous, hash: row.hash }),
});
