/**
 * Stores averages and peaks of loads in slots of 15 minutes, two hours and eight hours. Rows are sorted by span, slot
 * and object, so that a slot is written and deleted as a block.
 *
 * Large clusters add 20,000 rows at a time. They are written in several transactions, so that other writes can run in
 * between.
 */
import { setImmediate as turn } from "node:timers/promises";
import { sql } from "kysely";
import { TrunklineError, joinedLoad, loadGrains, vmId } from "@trunkline/model";
import type { LinkCurve, MoveId, PastLoad, SpaceHistory, StoredSpan, TimedLoad, VmId } from "@trunkline/model";
import type { LoadAverage, LoadHistory, LoadSubject } from "@trunkline/ports";
import { all, run } from "./access.ts";
import type { Access, Steps } from "./access.ts";
import { JsonTable } from "./json-table.ts";
import { aggregates, columnsOf, loadIn, perMille } from "./load-rows.ts";
import { replaceAll } from "./replace.ts";
import { sqlOf } from "./tables.ts";
import { sqlLimits } from "./limits.ts";

const limits = {
  /** Rows per transaction, which takes some milliseconds. */
  loadRowsAtOnce: 1_000,
} as const;

const spanNumbers = { day: 1, week: 2, month: 3 } as const satisfies Readonly<Record<StoredSpan, number>>;
const dayMs = 86_400_000;
const daysInBetween = [2, 3, 4, 5, 6] as const;

export class SqlLoadHistory implements LoadHistory {
  readonly #access: Access;
  readonly #spaces: JsonTable<SpaceHistory>;
  #numbers: ReadonlyMap<string, number> | undefined;

  constructor(access: Access) {
    this.#access = access;
    this.#spaces = new JsonTable(access, "storage_space", "space", "history");
  }

  async add(startMs: number, averages: readonly LoadAverage[]): Promise<void> {
    const slot = Math.floor(startMs / loadGrains.day.slotMs);
    for (let at = 0; at < averages.length; at += limits.loadRowsAtOnce) {
      await this.#write(slot, averages.slice(at, at + limits.loadRowsAtOnce));
      await turn();
    }
    await this.#gather("day", "week", startMs);
    await this.#gather("week", "month", startMs);
    await this.#forget(startMs);
  }

  async of(subject: LoadSubject, span: StoredSpan, nowMs: number): Promise<readonly TimedLoad[]> {
    const { slotMs, slots } = loadGrains[span];
    const newest = Math.floor(nowMs / slotMs);
    const wanted = Array.from({ length: slots }, (_, back) => newest - back);
    const rows = await this.#access.all(
      sqlOf
        .selectFrom("load")
        .selectAll()
        .where("span", "=", spanNumbers[span])
        .where("slot", "in", wanted)
        .where("subject", "=", sqlOf.selectFrom("load_subject").select("id").where("name", "=", nameOf(subject)))
        .orderBy("slot"),
    );
    return rows.map((row) => ({ at: new Date(row.slot * slotMs).toISOString(), ...loadIn(row) }));
  }

  async putCurves(move: MoveId, curves: readonly LinkCurve[]): Promise<void> {
    const query = sqlOf.updateTable("move_detail").set({ curves: JSON.stringify(curves) });
    await this.#access.write(() => run(query.where("move", "=", move)));
  }

  async curvesOf(move: MoveId): Promise<readonly LinkCurve[] | undefined> {
    const [row] = await this.#access.all(sqlOf.selectFrom("move_detail").select("curves").where("move", "=", move));
    return typeof row?.curves === "string" ? (JSON.parse(row.curves) as readonly LinkCurve[]) : undefined;
  }

  async lastTime(nowMs: number, aheadMs: number): Promise<ReadonlyMap<VmId, PastLoad>> {
    const found = new Map<VmId, PastLoad>();
    const usual = await this.#usualAt(nowMs + aheadMs);
    for (const span of ["day", "week"] as const) {
      const { slotMs, slots } = loadGrains[span];
      const [first, last] = [nowMs, nowMs + aheadMs].map((ms) => Math.floor(ms / slotMs) - slots + 1);
      const rows = await this.#access.all(
        sqlOf
          .selectFrom("load")
          .innerJoin("load_subject", "load_subject.id", "load.subject")
          .select([
            "name",
            sql<number | null>`max(case when slot = ${first} then cpu end)`.as("before"),
            sql<number | null>`max(cpu)`.as("next"),
          ])
          .where("span", "=", spanNumbers[span])
          .where("slot", ">=", first ?? 0)
          .where("slot", "<=", last ?? 0)
          .where("name", "like", `${vmPrefix}%`)
          .groupBy("name"),
      );
      for (const { name, before, next } of rows) {
        if (before === null || next === null) continue;
        const vm = vmId(name.slice(vmPrefix.length));
        const load = { before: before / perMille, next: next / perMille, of: span, usual: usual.get(name) ?? null };
        // The long slots of last week flatten a daily peak, so they count only if they show the larger rise.
        if (riseOf(load) >= riseOf(found.get(vm))) found.set(vm, load);
      }
    }
    return found;
  }

  /** A peak that begins late in its slot hardly raises the average, so the next slot counts too. */
  async #usualAt(atMs: number): Promise<ReadonlyMap<string, number>> {
    const { slotMs } = loadGrains.week;
    const usual = new Map<string, number>();
    for (const ms of [atMs, atMs + slotMs]) {
      const slots = daysInBetween.map((days) => Math.floor((ms - days * dayMs) / slotMs));
      const rows = await this.#access.all(
        sqlOf
          .selectFrom("load")
          .innerJoin("load_subject", "load_subject.id", "load.subject")
          .select(["name", sql<number | null>`cast(round(avg(cpu)) as integer)`.as("cpu")])
          .where("span", "=", spanNumbers.week)
          .where("slot", "in", slots)
          .where("name", "like", `${vmPrefix}%`)
          .groupBy("name"),
      );
      for (const { name, cpu } of rows)
        if (cpu !== null) usual.set(name, Math.max(cpu / perMille, usual.get(name) ?? 0));
      await turn();
    }
    return usual;
  }

  spaces = async (): Promise<readonly SpaceHistory[]> => await this.#spaces.all();
  putSpace = async (history: SpaceHistory): Promise<void> => await this.#spaces.put(history.space, history);

  async #write(slot: number, averages: readonly LoadAverage[]): Promise<void> {
    const known = this.#numbers;
    const work = function* (): Steps<ReadonlyMap<string, number>> {
      const numbers = new Map(known ?? (yield* allNumbers()));
      const names = averages.map(({ of }) => nameOf(of));
      yield* addSubjects(
        names.filter((name) => !numbers.has(name)),
        numbers,
      );
      const subjects = names.map((name) => numbers.get(name) ?? 0);
      // A controller that has stopped within the slot has written its first part.
      const ofSlot = sqlOf.selectFrom("load").selectAll().where("span", "=", spanNumbers.day).where("slot", "=", slot);
      const stored = new Map((yield* all(ofSlot.where("subject", "in", subjects))).map((row) => [row.subject, row]));
      const rows = averages.map((load, at) => {
        const subject = subjects[at] ?? 0;
        const first = stored.get(subject);
        const whole = first === undefined ? load : joinedLoad(loadIn(first), load);
        return { span: spanNumbers.day, slot, subject, ...columnsOf(whole) };
      });
      yield* run(...replaceAll("load", loadKey, rows));
      return numbers;
    };
    this.#numbers = await this.#access.write(work);
  }

  /** Also gathers incomplete slots, so that every span has the newest peak, and no stop of the controller loses a slot. */
  async #gather(from: StoredSpan, to: StoredSpan, atMs: number): Promise<void> {
    const [fine, coarse] = [loadGrains[from].slotMs, loadGrains[to].slotMs];
    const endMs = (Math.floor(atMs / coarse) + 1) * coarse;
    const first = (endMs - coarse) / fine;
    const newest = sqlOf.selectFrom("load_subject").select("id").orderBy("id", "desc").limit(1);
    const last = (await this.#access.all(newest))[0]?.id ?? 0;
    for (let subject = 0; subject <= last; subject += limits.loadRowsAtOnce) {
      const rows = sqlOf
        .selectFrom("load")
        .select((row) => [
          row.lit(spanNumbers[to]).as("span"),
          row.lit(endMs / coarse - 1).as("slot"),
          "subject",
          ...aggregates.map(([column, value]) => value.as(column)),
        ])
        .where("span", "=", spanNumbers[from])
        .where("slot", ">=", first)
        .where("slot", "<", endMs / fine)
        .where("subject", ">=", subject)
        .where("subject", "<", subject + limits.loadRowsAtOnce)
        .groupBy("subject");
      const query = sqlOf
        .insertInto("load")
        .columns([...loadKey, ...loadColumns])
        .expression(rows)
        .onConflict((conflict) =>
          conflict
            .columns(loadKey)
            .doUpdateSet((row) =>
              Object.fromEntries(loadColumns.map((column) => [column, row.ref(`excluded.${column}`)])),
            ),
        );
      await this.#access.write(() => run(query));
      await turn();
    }
  }

  async #forget(nowMs: number): Promise<void> {
    const old = (["day", "week", "month"] as const).map((span) => {
      const { slotMs, slots } = loadGrains[span];
      const oldest = Math.floor(nowMs / slotMs) - slots;
      return sqlOf.deleteFrom("load").where("span", "=", spanNumbers[span]).where("slot", "<=", oldest);
    });
    await this.#access.write(() => run(...old));
  }
}

const loadKey = ["span", "slot", "subject"] as const;
const loadColumns = aggregates.map(([column]) => column);

function* allNumbers(): Steps<readonly (readonly [string, number])[]> {
  const rows = yield* all(sqlOf.selectFrom("load_subject").selectAll());
  return rows.map(({ name, id }) => [name, id]);
}

function* addSubjects(names: readonly string[], numbers: Map<string, number>): Steps<void> {
  for (let from = 0; from < names.length; from += sqlLimits.rowsAtOnce) {
    const some = names.slice(from, from + sqlLimits.rowsAtOnce).map((name) => ({ name }));
    const rows = yield* all(sqlOf.insertInto("load_subject").values(some).returning(["id", "name"]));
    if (rows.length < some.length) throw new TrunklineError("store.failed", "not every name got a number");
    for (const { id, name } of rows) numbers.set(name, id);
  }
}

const riseOf = (load: PastLoad | undefined): number => (load === undefined ? 0 : load.next - load.before);

const vmPrefix = "vm ";
const nameOf = (subject: LoadSubject): string =>
  "host" in subject ? `host ${subject.host}` : "link" in subject ? `link ${subject.link}` : `${vmPrefix}${subject.vm}`;
