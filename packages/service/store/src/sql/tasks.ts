/** The table `task`. Other parts of the store write it in the transaction of their own record, with `putTask`. */
import { sql } from "kysely";
import type { Selectable } from "kysely";
import { isTaskOpen } from "@trunkline/model";
import type { TaskKindName, TaskRecord } from "@trunkline/model";
import type { TaskChange, TaskRecords } from "@trunkline/ports";
import { run } from "./access.ts";
import type { Access, Query } from "./access.ts";
import type { SqlEventLog } from "./event-log.ts";
import { sqlLimits } from "./limits.ts";
import { pruneDetails, pruneTasks } from "./prune-tasks.ts";
import type { Summaries } from "./summaries.ts";
import { queryOf, sqlOf } from "./tables.ts";
import type { Tables } from "./tables.ts";

export class SqlTasks implements TaskRecords {
  readonly #access: Access;
  readonly #events: SqlEventLog;
  readonly #summaries: readonly Pick<Summaries<unknown>, "after">[];

  /** @param summaries of the records that `prune` deletes. */
  constructor(access: Access, events: SqlEventLog, summaries: readonly Pick<Summaries<unknown>, "after">[] = []) {
    this.#summaries = summaries;
    this.#access = access;
    this.#events = events;
  }

  async put(change: TaskChange): Promise<void> {
    await this.writeWith([], change);
  }

  /** Runs the queries of a record and stores the change of its tasks, in one transaction. */
  async writeWith(queries: readonly Query[], { tasks, events }: TaskChange = noChange): Promise<void> {
    const at = this.#access.clock.timestamp();
    await this.#events.write(function* (log) {
      yield* run(...queries, ...tasks.flatMap((task) => [putTask(task, "replace"), ...cancelChildren(task)]));
      for (const event of events) yield* log(event, at);
    });
  }

  async markCancelled(id: string, actor: string): Promise<void> {
    const mark = sqlOf.updateTable("task").set({ cancelled_by: actor }).where("id", "=", id);
    await this.#access.write(() => run(mark.where("is_over", "=", 0).where("cancelled_by", "is", null)));
  }

  async find(ids: readonly string[]): Promise<readonly TaskRecord[]> {
    const found: TaskRecord[] = [];
    for (let from = 0; from < ids.length; from += sqlLimits.rowsAtOnce)
      found.push(...(await this.#read(rows.where("id", "in", ids.slice(from, from + sqlLimits.rowsAtOnce)))));
    return found;
  }

  async open(limit?: number): Promise<readonly TaskRecord[]> {
    // The partial index of open tasks needs a literal value.
    const open = rows.where("is_over", "=", sql.lit(0)).orderBy("is_queued").orderBy("sequence");
    return await this.#read(limit === undefined ? open : open.limit(limit));
  }

  async newest(kind: TaskKindName): Promise<TaskRecord | undefined> {
    // The range uses the index of the IDs, in every collation.
    const ofKind = rows.where("id", ">", kind).where("id", "<", `${kind}z`).where("id", "like", `${kind}:%`);
    return (await this.#read(ofKind.orderBy("sequence", "desc").limit(1)))[0];
  }

  async children(parent: string, limit?: number): Promise<readonly TaskRecord[]> {
    const children = rows.where("parent", "=", parent).orderBy("sequence");
    return await this.#read(limit === undefined ? children : children.limit(limit));
  }

  prune: TaskRecords["prune"] = async (endedBefore, isNeeded, signal) => {
    const pruning = pruneTasks(this.#access, endedBefore, isNeeded, signal);
    await Promise.all(this.#summaries.map(async (summaries) => await summaries.after(pruning)));
    return await pruning;
  };

  pruneDetails: TaskRecords["pruneDetails"] = async (endedBefore, isNeeded, signal) =>
    await pruneDetails(this.#access, endedBefore, isNeeded, signal);

  async #read(query: Query<TaskRow>): Promise<readonly TaskRecord[]> {
    return (await this.#access.all(query)).map(({ record, parent, cancelled_by: cancelledBy }) => ({
      ...(JSON.parse(record) as TaskRecord),
      parent,
      cancelledBy,
    }));
  }
}

type TaskRow = Pick<Selectable<Tables["task"]>, "record" | "parent" | "cancelled_by">;

const rows = sqlOf.selectFrom("task").select(["record", "parent", "cancelled_by"]);
const noChange: TaskChange = { tasks: [], events: [] };

/** Queued children are withdrawn with their parent, so they get the same cancellation. */
function cancelChildren({ id, cancelledBy }: TaskRecord): readonly Query[] {
  if (cancelledBy === null) return [];
  const children = sqlOf.updateTable("task").set({ cancelled_by: cancelledBy }).where("parent", "=", id);
  return [children.where("is_queued", "=", 1).where("cancelled_by", "is", null)];
}

/** @param cancellation `keep` is for the journals, whose records do not contain who cancelled. */
export function putTask(task: TaskRecord, cancellation: "keep" | "replace"): Query {
  const { id, parent, state, endedAt, cancelledBy } = task;
  const [isOver, isQueued] = [Number(!isTaskOpen(task)), Number(state === "queued")];
  const cancelled = sql.ref(cancellation === "keep" ? "task.cancelled_by" : "excluded.cancelled_by");
  return queryOf(sql`insert into task (id, parent, is_over, is_queued, ended_at, cancelled_by, record)
    values (${id}, ${parent}, ${isOver}, ${isQueued}, ${endedAt}, ${cancelledBy}, ${JSON.stringify(task)})
    on conflict (id) do update set parent = coalesce(excluded.parent, task.parent), is_over = excluded.is_over,
      is_queued = excluded.is_queued, ended_at = excluded.ended_at, cancelled_by = ${cancelled}, record = excluded.record`);
}
