/** Deletes finished history. Reads the tables of the records, because those of earlier versions have no task. */
import { setImmediate as turn } from "node:timers/promises";
import { sql } from "kysely";
import { taskId, vmId, withoutDetails } from "@trunkline/model";
import type { Batch, BulkRecord, MoveReport, MoveRequest, TaskKindName, UpdateRun } from "@trunkline/model";
import type { ExpiredTask, JournalDiskMove } from "@trunkline/ports";
import { all, run } from "./access.ts";
import type { Access, Query } from "./access.ts";
import { queryOf, sqlOf } from "./tables.ts";

const limits = {
  /** Records per transaction. A migration has about ten transitions, and other writes must not wait long. */
  recordsAtOnce: 100,
} as const;

interface Row {
  readonly sequence: number;
  readonly id: string;
  readonly detail: string;
  readonly vm?: string;
}

interface RecordTable {
  readonly kind: TaskKindName;
  readonly table: "move" | "disk_move" | "batch" | "bulk_task" | "update_run";
  /** Selects the columns of `Row` from finished records. */
  readonly select: string;
  /** Latest time in the record, used if it has no task. undefined: the record is not finished. */
  readonly lastChange: (detail: string) => string | undefined;
}

const recordTables: readonly RecordTable[] = [
  {
    kind: "move",
    table: "move",
    select: "changed_at as detail, vm from move where is_over = 1 and report is not null",
    lastChange: (changedAt) => changedAt,
  },
  {
    kind: "disk-move",
    table: "disk_move",
    select: "record as detail from disk_move where is_over = 1",
    lastChange: (record) => (JSON.parse(record) as JournalDiskMove).changedAt,
  },
  {
    kind: "batch",
    table: "batch",
    select: "batch as detail from batch where is_over = 1",
    lastChange: (batch) => (JSON.parse(batch) as Batch).requestedAt,
  },
  {
    kind: "bulk",
    table: "bulk_task",
    select: "record as detail from bulk_task where is_over = 1",
    lastChange: (record) => (JSON.parse(record) as BulkRecord).task.endedAt ?? undefined,
  },
  {
    kind: "update",
    table: "update_run",
    select: "run as detail from update_run where true",
    lastChange: (json) => {
      const { state, requestedAt, hosts } = JSON.parse(json) as UpdateRun;
      const times = [requestedAt, ...hosts.map(({ since }) => since)].toSorted();
      return state === "completed" || state === "stopped" ? times.at(-1) : undefined;
    },
  },
];

export async function pruneTasks(
  access: Access,
  endedBefore: string,
  isNeeded: (task: ExpiredTask) => boolean,
  signal: AbortSignal,
): Promise<number> {
  let deleted = 0;
  const isExpired = (task: ExpiredTask): boolean => task.endedAt < endedBefore && !isNeeded(task);
  for (const { kind, table, select, lastChange } of recordTables)
    for await (const page of pages(access, select, signal)) {
      const ends = await endsOf(
        access,
        page.map(({ id }) => taskId(kind, id)),
      );
      const expired = page.flatMap(({ id: key, detail, vm }) => {
        const id = taskId(kind, key);
        const endedAt = ends.has(id) ? ends.get(id) : lastChange(detail);
        if (endedAt === undefined || endedAt === null) return [];
        return isExpired({ id, endedAt, vm: vm === undefined ? undefined : vmId(vm) }) ? [key] : [];
      });
      if (expired.length === 0) continue;
      const details = table === "move" ? removeDetails(expired) : [];
      const records = sqlOf.deleteFrom(table).where("id", "in", expired);
      await access.write(() => run(...details, records, removeTasks(expired.map((key) => taskId(kind, key)))));
      deleted += expired.length;
    }
  // Evacuations and other tasks without a table of their own.
  const others = recordTables.map(({ kind }) => `and id not like '${kind}:%'`).join(" ");
  for await (const page of pages(access, `ended_at as detail from task where is_over = 1 ${others}`, signal)) {
    const expired = page.flatMap(({ id, detail }) => (isExpired({ id, endedAt: detail }) ? [id] : []));
    if (expired.length > 0) await access.write(() => run(removeTasks(expired)));
    deleted += expired.length;
  }
  return deleted;
}

export async function pruneDetails(
  access: Access,
  endedBefore: string,
  isNeeded: (task: ExpiredTask) => boolean,
  signal: AbortSignal,
): Promise<number> {
  let reduced = 0;
  const select = "changed_at as detail, vm from move join move_detail on move_detail.move = move.id where is_over = 1";
  for await (const page of pages(access, select, signal)) {
    const expired = page.flatMap(({ id, detail: endedAt, vm = "" }) =>
      endedAt < endedBefore && !isNeeded({ id: taskId("move", id), endedAt, vm: vmId(vm) }) ? [id] : [],
    );
    if (expired.length === 0) continue;
    reduced += await access.write(function* () {
      const rows = yield* all(sqlOf.selectFrom("move").select(["id", "request", "report"]).where("id", "in", expired));
      const reported = rows.flatMap(({ report, ...row }) => (report === null ? [] : [{ ...row, report }]));
      for (const { id, request, report } of reported) {
        const short = withoutDetails(JSON.parse(request) as MoveRequest, JSON.parse(report) as MoveReport);
        const texts = { request: JSON.stringify(short.request), report: JSON.stringify(short.report) };
        yield* run(sqlOf.updateTable("move").set(texts).where("id", "=", id), ...removeDetails([id]));
      }
      return reported.length;
    });
  }
  return reduced;
}

const removeDetails = (moves: readonly string[]): readonly Query[] => [
  sqlOf.deleteFrom("transition").where("move_id", "in", moves),
  sqlOf.deleteFrom("move_detail").where("move", "in", moves),
];

const removeTasks = (ids: readonly string[]): Query => sqlOf.deleteFrom("task").where("id", "in", ids);

/** Returns the end of each task that exists. null: the task is open. */
async function endsOf(access: Access, ids: readonly string[]): Promise<ReadonlyMap<string, string | null>> {
  const rows = await access.all(sqlOf.selectFrom("task").select(["id", "ended_at"]).where("id", "in", ids));
  return new Map(rows.map(({ id, ended_at: endedAt }) => [id, endedAt]));
}

async function* pages(access: Access, select: string, signal: AbortSignal): AsyncGenerator<readonly Row[], void, void> {
  for (let after = 0; !signal.aborted; await turn()) {
    const page = await access.all(
      queryOf(sql<Row>`select sequence, id, ${sql.raw(select)} and sequence > ${after}
        order by sequence limit ${sql.lit(limits.recordsAtOnce)}`),
    );
    const last = page.at(-1);
    if (last === undefined) return;
    after = last.sequence;
    yield page;
  }
}
