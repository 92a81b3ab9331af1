import { sql } from "kysely";
import { isDiskMoveOver } from "@trunkline/migration";
import { TrunklineError, taskOfDiskMove } from "@trunkline/model";
import type { ClusterEvent, DiskLeftover, MoveId } from "@trunkline/model";
import { sharedLimits } from "@trunkline/ports";
import type { DiskMoveSummary, DiskRecords, JournalDiskMove, MovePage } from "@trunkline/ports";
import { run } from "./access.ts";
import type { Access } from "./access.ts";
import type { SqlEventLog } from "./event-log.ts";
import { JsonTable } from "./json-table.ts";
import { replace } from "./replace.ts";
import { Summaries } from "./summaries.ts";
import { sqlOf } from "./tables.ts";
import { putTask } from "./tasks.ts";

export class SqlDiskRecords implements DiskRecords {
  readonly newest: Summaries<DiskMoveSummary>;
  readonly #access: Access;
  readonly #events: SqlEventLog;
  readonly #leftovers: JsonTable<DiskLeftover>;

  constructor(access: Access, events: SqlEventLog) {
    this.#access = access;
    this.#events = events;
    this.#leftovers = new JsonTable(access, "disk_leftover", "id", "leftover");
    this.newest = new Summaries(!access.readOnly, async (ids) => {
      const query = sqlOf.selectFrom("disk_move").select(["id", "sequence", "record"]).orderBy("sequence", "desc");
      const rows = await access.all(
        ids === undefined ? query.limit(sharedLimits.journalRows) : query.where("id", "in", ids),
      );
      return rows.map((row) => {
        const { request, state, changedAt } = moveIn(row);
        return { id: row.id, sequence: row.sequence, summary: { request, state, changedAt } };
      });
    });
  }

  async putMove(move: JournalDiskMove): Promise<void> {
    const { request, state } = move;
    const row = {
      id: request.id,
      vm: request.vm,
      vm_name: request.vmName,
      host: request.host,
      is_over: Number(isDiskMoveOver(state)),
      record: JSON.stringify(move),
    };
    const write = this.#events.write(function* (log) {
      yield* run(replace("disk_move", ["id"], row), putTask(taskOfDiskMove(move), "keep"));
      yield* log(eventOf(move), move.changedAt);
    });
    await this.newest.after(write, request.id);
  }

  summaries = async (): Promise<readonly DiskMoveSummary[]> => await this.newest.all();

  async findMove(id: MoveId): Promise<JournalDiskMove | undefined> {
    const [row] = await this.#access.all(sqlOf.selectFrom("disk_move").select("record").where("id", "=", id));
    return row === undefined ? undefined : moveIn(row);
  }

  async pageMoves({ limit, after, vm, host, isOver, idPrefix }: MovePage): Promise<readonly JournalDiskMove[]> {
    let query = sqlOf
      .selectFrom("disk_move")
      .select("record")
      .orderBy("sequence", "desc")
      .limit(Math.min(limit, sharedLimits.journalRows));
    if (after !== undefined) query = query.where("sequence", "<", await this.#sequence(after));
    if (idPrefix !== undefined) query = query.where("id", "like", `${idPrefix}%`);
    if (isOver !== undefined) query = query.where("is_over", "=", isOver ? sql.lit(1) : sql.lit(0));
    if (host !== undefined) query = query.where("host", "=", host);
    if (vm !== undefined) query = query.where((is) => is.or([is("vm", "=", vm.toLowerCase()), is("vm_name", "=", vm)]));
    return (await this.#access.all(query)).map(moveIn);
  }

  async unfinishedMoves(): Promise<readonly JournalDiskMove[]> {
    const query = sqlOf.selectFrom("disk_move").select("record").where("is_over", "=", sql.lit(0)).orderBy("sequence");
    return (await this.#access.all(query)).map(moveIn);
  }

  leftovers = async (): Promise<readonly DiskLeftover[]> => await this.#leftovers.all();
  putLeftover = async (leftover: DiskLeftover): Promise<void> => await this.#leftovers.put(leftover.id, leftover);
  removeLeftover = async (id: string): Promise<void> => await this.#leftovers.remove(id);

  async #sequence(id: MoveId): Promise<number> {
    const [row] = await this.#access.all(sqlOf.selectFrom("disk_move").select("sequence").where("id", "=", id));
    if (row !== undefined) return row.sequence;
    throw new TrunklineError("move.unknown", `there is no disk move ${id}`);
  }
}

const moveIn = ({ record }: { readonly record: string }): JournalDiskMove => JSON.parse(record) as JournalDiskMove;

function eventOf({ request, state }: JournalDiskMove): ClusterEvent {
  const { id, vm, vmName, host, disk, to } = request;
  const why = ("failure" in state ? state.failure?.message : null) ?? ("why" in state ? state.why : null);
  return { kind: "disk-move", move: id, vm, vmName, host, disk, to, phase: state.phase, why };
}
