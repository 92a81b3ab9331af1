/**
 * Stores migrations and their state changes. `transition` contains each new state, written before its actions run.
 * `move` contains the request, the current state and the final report. Each write also adds events to the event log.
 */
import { sql } from "kysely";
import type { Selectable } from "kysely";
import { isOver } from "@trunkline/migration";
import type { MoveEvent, MoveState } from "@trunkline/migration";
import { TrunklineError, assert, taskOfMove } from "@trunkline/model";
import type { CarriedDescriptions, ClusterEvent, LinkEffect, MoveId, MoveReport, MoveRequest } from "@trunkline/model";
import type { Journal, JournalMove, MovePage, MoveSummary, Transition } from "@trunkline/ports";
import { first, run } from "./access.ts";
import type { Access, Steps } from "./access.ts";
import type { SqlEventLog } from "./event-log.ts";
import { JsonTable } from "./json-table.ts";
import { Summaries } from "./summaries.ts";
import type { SummaryRow } from "./summaries.ts";
import { sqlOf } from "./tables.ts";
import type { Tables } from "./tables.ts";
import { sharedLimits } from "@trunkline/ports";
import { putTask } from "./tasks.ts";

type MoveRow = Selectable<Tables["move"]>;

export class SqlJournal implements Journal {
  readonly readOnly: boolean;
  readonly finished: Summaries<MoveSummary>;
  readonly #access: Access;
  readonly #events: SqlEventLog;
  readonly #carried: JsonTable<CarriedDescriptions>;
  readonly #close: () => Promise<void>;

  constructor(access: Access, events: SqlEventLog, close: () => Promise<void>) {
    this.readOnly = access.readOnly;
    this.#access = access;
    this.#events = events;
    this.#carried = new JsonTable(access, "carried_description", "move", "descriptions");
    this.#close = close;
    this.finished = new Summaries(!access.readOnly, async (ids) => await this.#readSummaries(ids));
  }

  async addMove(request: MoveRequest, state: MoveState): Promise<void> {
    const at = this.#access.clock.timestamp();
    await this.#write(request.id, function* (log) {
      yield* run(
        sqlOf.insertInto("move").values({
          id: request.id,
          request: JSON.stringify(request),
          state: JSON.stringify(state),
          is_over: Number(isOver(state)),
          created_at: at,
          changed_at: at,
          report: null,
        }),
        sqlOf.insertInto("move_detail").values({ move: request.id, curves: null }),
      );
      yield* run(transition(request.id, null, state, at));
      yield* run(taskOf({ request, state, createdAt: at, changedAt: at, report: null }));
      yield* log(moveEvent(request, state), at);
    });
  }

  async amend(id: MoveId, request: MoveRequest): Promise<void> {
    assert(request.id === id, `move ${id} cannot become move ${request.id}`);
    const at = this.#access.clock.timestamp();
    await this.#write(id, function* (log) {
      const move = yield* moveOf(id);
      const { state } = move;
      if (state.phase !== "queued")
        throw new TrunklineError(
          "move.not-waiting",
          `the migration ${id} of ${request.vmName} is no longer queued, but ${state.phase}`,
        );
      yield* run(
        sqlOf
          .updateTable("move")
          .set({ request: JSON.stringify(request), changed_at: at })
          .where("id", "=", id),
        taskOf({ ...move, request }),
      );
      yield* log(moveEvent(request, state), at);
    });
  }

  async append(id: MoveId, event: MoveEvent, state: MoveState): Promise<void> {
    const at = this.#access.clock.timestamp();
    await this.#write(id, function* (log) {
      const move = yield* moveOf(id);
      const { request } = move;
      // Without this, a process that dies before the final report would leave the result unknown forever.
      const outdated = isOver(state) && move.report?.outcome === "unsettled" ? { report: null } : {};
      yield* run(
        sqlOf
          .updateTable("move")
          .set({ state: JSON.stringify(state), is_over: Number(isOver(state)), changed_at: at, ...outdated })
          .where("id", "=", id),
      );
      yield* run(transition(id, event, state, at));
      // The task does not change with the later phases, so the switch-over needs no further write.
      if (move.state.phase === "queued") yield* run(taskOf({ ...move, state }));
      yield* log(moveEvent(request, state), at);
    });
  }

  async addEffect(id: MoveId, effect: LinkEffect): Promise<void> {
    await this.#access.write(function* () {
      const { report } = yield* moveOf(id);
      if (report?.network === undefined) return;
      const text = JSON.stringify({ ...report, network: { ...report.network, effect } });
      yield* run(sqlOf.updateTable("move").set({ report: text }).where("id", "=", id));
    });
  }

  async addReport(id: MoveId, report: MoveReport): Promise<void> {
    const at = this.#access.clock.timestamp();
    await this.#write(id, function* (log) {
      const move = yield* moveOf(id);
      const { request } = move;
      yield* run(
        sqlOf
          .updateTable("move")
          .set({ report: JSON.stringify(report) })
          .where("id", "=", id),
        taskOf({ ...move, report }),
      );
      yield* log({ kind: "move-reported", move: id, vmName: request.vmName, outcome: report.outcome }, at);
    });
  }

  async listMoves(limit: number): Promise<readonly JournalMove[]> {
    return await this.pageMoves({ limit });
  }

  async pageMoves(page: MovePage): Promise<readonly JournalMove[]> {
    const { after, isOver: over } = page;
    const limit = Math.min(page.limit, sharedLimits.journalRows);
    let query = sqlOf.selectFrom("move").selectAll().orderBy("sequence", "desc").limit(limit);
    if (after !== undefined) query = query.where("sequence", "<", await this.#sequence(after));
    if (page.idPrefix !== undefined) query = query.where("id", "like", `${page.idPrefix}%`);
    // The partial index for unfinished migrations needs a literal value.
    if (over !== undefined) query = query.where("is_over", "=", over ? sql.lit(1) : sql.lit(0));
    // Uses separate queries instead of OR, so that each one can use an index and reads at most one page.
    const rows: MoveRow[] = [];
    for (const places of placesOf(page)) {
      const narrowed = places.reduce((wider, { column, value }) => wider.where(column, "=", value), query);
      rows.push(...(await this.#access.all(narrowed)));
    }
    return newest(rows, limit).map(toMove);
  }

  summaries = async (): Promise<readonly MoveSummary[]> => await this.finished.all();

  async findMove(id: MoveId): Promise<JournalMove | undefined> {
    const [row] = await this.#access.all(moveRow(id));
    return row === undefined ? undefined : toMove(row);
  }

  async transitions(id: MoveId): Promise<readonly Transition[]> {
    const rows = await this.#access.all(
      sqlOf.selectFrom("transition").selectAll().where("move_id", "=", id).orderBy("sequence"),
    );
    return rows.map((row) => ({
      sequence: row.sequence,
      at: row.at,
      event: row.event === null ? null : (JSON.parse(row.event) as MoveEvent),
      state: JSON.parse(row.state) as MoveState,
    }));
  }

  /** Returns all unfinished migrations without a limit, because a restart must continue each of them. */
  async unfinished(): Promise<readonly JournalMove[]> {
    const query = sqlOf.selectFrom("move").selectAll().where("is_over", "=", sql.lit(0)).orderBy("sequence");
    return (await this.#access.all(query)).map(toMove);
  }

  async unreported(): Promise<readonly JournalMove[]> {
    const over = sqlOf.selectFrom("move").selectAll().where("is_over", "=", sql.lit(1));
    return (await this.#access.all(over.where("report", "is", null).orderBy("sequence"))).map(toMove);
  }

  carried = async (): Promise<readonly CarriedDescriptions[]> => await this.#carried.all();
  putCarried = async (one: CarriedDescriptions): Promise<void> => await this.#carried.put(one.move, one);
  removeCarried = async (id: MoveId): Promise<void> => await this.#carried.remove(id);

  async close(): Promise<void> {
    await this.#close();
  }

  async #write(id: MoveId, work: Parameters<SqlEventLog["write"]>[0]): Promise<void> {
    await this.finished.after(this.#events.write(work), id);
  }

  async #readSummaries(ids?: readonly string[]): Promise<readonly SummaryRow<MoveSummary>[]> {
    const over = sqlOf.selectFrom("move").selectAll().where("is_over", "=", sql.lit(1));
    const rows = await this.#access.all(
      ids === undefined
        ? over.orderBy("sequence", "desc").limit(sharedLimits.journalRows)
        : over.where("id", "in", ids),
    );
    return rows.map((row) => ({ id: row.id, sequence: row.sequence, summary: summaryOf(toMove(row)) }));
  }

  async #sequence(id: MoveId): Promise<number> {
    const [row] = await this.#access.all(sqlOf.selectFrom("move").select("sequence").where("id", "=", id));
    return row?.sequence ?? unknownMove(id);
  }
}

const taskOf = (move: JournalMove) => putTask(taskOfMove(move), "keep");

const moveRow = (id: MoveId) => sqlOf.selectFrom("move").selectAll().where("id", "=", id);

function* moveOf(id: MoveId): Steps<JournalMove> {
  const row = yield* first(moveRow(id));
  return row === undefined ? unknownMove(id) : toMove(row);
}

const transition = (id: MoveId, event: MoveEvent | null, state: MoveState, at: string) =>
  sqlOf.insertInto("transition").values({
    move_id: id,
    at,
    event: event === null ? null : JSON.stringify(event),
    state: JSON.stringify(state),
  });

interface Place {
  readonly column: "vm" | "vm_name" | "source" | "target";
  readonly value: string;
}

function placesOf({ vm, host }: MovePage): readonly (readonly Place[])[] {
  const ofVm: readonly (readonly Place[])[] =
    vm === undefined ? [[]] : [[{ column: "vm", value: vm.toLowerCase() }], [{ column: "vm_name", value: vm }]];
  const ofHost: readonly (readonly Place[])[] =
    host === undefined ? [[]] : [[{ column: "source", value: host }], [{ column: "target", value: host }]];
  return ofVm.flatMap((first) => ofHost.map((second) => [...first, ...second]));
}

function newest(rows: readonly MoveRow[], limit: number): readonly MoveRow[] {
  const once = new Map(rows.map((row) => [row.sequence, row]));
  return [...once.values()].sort((a, b) => b.sequence - a.sequence).slice(0, limit);
}

function moveEvent(request: MoveRequest, state: MoveState): ClusterEvent {
  const { id, vm, vmName, source, target } = request;
  const step = "step" in state ? state.step : null;
  const why = state.phase === "reconciling" ? state.why : null;
  return { kind: "move", move: id, vm, vmName, source, target, phase: state.phase, step, why };
}

function unknownMove(id: MoveId): never {
  throw new TrunklineError("move.unknown", `there is no migration ${id}`);
}

function summaryOf({ request, changedAt, report }: JournalMove): MoveSummary {
  const { id, vm, vmName, source, target, isTrial, asked } = request;
  const { links = [], loads = [] } = report?.network ?? {};
  return {
    request: { id, vm, vmName, source, target, ...(isTrial && { isTrial }), asked: { origin: asked.origin } },
    changedAt,
    report: report && {
      moveId: id,
      vm: report.vm,
      source: report.source,
      target: report.target,
      outcome: report.outcome,
      reached: report.reached,
      failure: report.failure,
    },
    links: [...new Set([...links, ...loads].map(({ link }) => link))],
  };
}

function toMove(row: MoveRow): JournalMove {
  return {
    request: JSON.parse(row.request) as MoveRequest,
    state: JSON.parse(row.state) as MoveState,
    createdAt: row.created_at,
    changedAt: row.changed_at,
    report: row.report === null ? null : (JSON.parse(row.report) as MoveReport),
  };
}
