/** Searches the event log for ended tasks and events, newest first. */
import { setImmediate as turn } from "node:timers/promises";
import type { Task } from "@trunkline/api";
import type {
  BulkAction,
  ClusterEvent,
  HostName,
  LoggedEvent,
  MoveId,
  PowerState,
  TaskRecord,
  VmId,
} from "@trunkline/model";
import type { EventLog, Journal } from "@trunkline/ports";
import { valuesOf } from "../find-events.ts";
import { endedTaskId, taskOfEvent } from "./task-of-event.ts";
import { actorText } from "@trunkline/model";

const limits = {
  /** Maximum number of events per search, and batch size. Other requests run between the batches. */
  eventsSearched: 20_000,
  eventsSearchedAtOnce: 500,
  /** Tolerance for events that are out of order after a clock correction. */
  eventsOutOfOrderMs: 60_000,
  /** Time after a task in which changes of its VM still belong to it. Hosts are polled at intervals. */
  lateEventMs: 30_000,
  /** Maximum number of entries for ended migrations in memory. */
  endedMoves: 5_000,
} as const;

export interface TaskFilter {
  readonly kind?: Task["kind"];
  readonly problems?: "only";
  readonly about?: string;
  /** `about` and `by` may be parts of names. Default: they are whole names. */
  readonly names?: "parts" | undefined;
  readonly by?: string;
  readonly parent?: string;
  /** All words must match. Case is ignored. */
  readonly words?: string;
  /** ISO 8601 with any offset. Includes entries at `since` and excludes entries at `until`. */
  readonly since?: string;
  readonly until?: string;
}

export interface FoundTasks {
  readonly tasks: readonly Task[];
  /** Events before this number were not searched. Null if the search is complete. */
  readonly before: number | null;
}

export interface TaskSources {
  readonly events: EventLog;
  readonly stored: (ids: readonly string[]) => Promise<readonly TaskRecord[]>;
  readonly findMove: Journal["findMove"];
  /** Entries for ended migrations, by the number of their event. Their reports are long and never change. */
  readonly endedMoves: Map<number, Task>;
}

export async function findTasks(
  sources: TaskSources,
  filter: TaskFilter,
  { before, limit }: { readonly before: number | undefined; readonly limit: number },
): Promise<FoundTasks> {
  const log = sources.events;
  const { oldest, newest } = await log.range();
  if (oldest === 0) return { tasks: [], before: null };
  const sinceMs = filter.since === undefined ? Number.NEGATIVE_INFINITY : Date.parse(filter.since);
  const untilMs = filter.until === undefined ? Number.POSITIVE_INFINITY : Date.parse(filter.until);
  const matches = matcherOf(filter);
  // All changes of an object are shown to users who look for this object.
  const spans = new Spans(filter.about === undefined);
  const tasks: Task[] = [];
  // A task that was continued after its end has ended twice.
  const listed = new Set<string>();
  let end = before === undefined ? newest : Math.min(newest, before - 1);
  for (let scanned = 0; end >= oldest && scanned < limits.eventsSearched;) {
    const start = Math.max(oldest - 1, end - limits.eventsSearchedAtOnce);
    const batch = (await log.since(start, end - start)).toReversed();
    spans.add(batch);
    const unread = batch.filter(({ sequence }) => !sources.endedMoves.has(sequence));
    const ids = unread.flatMap(({ event }) => endedTaskId(event) ?? []);
    const stored = new Map((await sources.stored(ids)).map((task) => [task.id, task]));
    for (const logged of batch) {
      end = logged.sequence - 1;
      const atMs = Date.parse(logged.at);
      if (atMs < sinceMs - limits.eventsOutOfOrderMs) return { tasks, before: null };
      if (atMs < sinceMs || atMs >= untilMs || spans.cover(logged)) continue;
      const task = await taskOf(logged, stored.get(endedTaskId(logged.event) ?? ""), sources);
      if (task === undefined || listed.has(task.id)) continue;
      listed.add(task.id);
      if (matches(task, logged.event)) tasks.push(task);
      if (tasks.length === limit) return { tasks, before: end >= oldest ? end + 1 : null };
    }
    // The events were removed during the search.
    if (batch.length === 0) end = start;
    scanned += batch.length;
    await turn();
  }
  return { tasks, before: end >= oldest ? end + 1 : null };
}

async function taskOf(
  logged: LoggedEvent,
  stored: TaskRecord | undefined,
  { findMove, endedMoves }: TaskSources,
): Promise<Task | undefined> {
  const { sequence, event } = logged;
  if (event.kind !== "move-reported") return await taskOfEvent(logged, stored, findMove);
  const known = endedMoves.get(sequence);
  if (known !== undefined) return known;
  const task = await taskOfEvent(logged, stored, findMove);
  if (endedMoves.size >= limits.endedMoves) endedMoves.clear();
  if (task !== undefined) endedMoves.set(sequence, task);
  return task;
}

export function matcherOf(filter: TaskFilter): (task: Task, event?: ClusterEvent) => boolean {
  const { kind, problems, about, by, parent, words = "" } = filter;
  const wanted = words
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== "");
  const object = about?.toLowerCase();
  const actor = by?.toLowerCase();
  const fits = (name: string, wantedName: string): boolean =>
    filter.names === "parts" ? name.includes(wantedName) : name === wantedName;
  return (task, event) => {
    if (kind !== undefined && task.kind !== kind) return false;
    if (parent !== undefined && task.parent !== parent) return false;
    if (problems === "only" && !task.isProblem) return false;
    if (
      actor !== undefined &&
      (task.by === null || !fits(actorText(task.by.toLowerCase()).toLowerCase(), actorText(actor).toLowerCase()))
    )
      return false;
    if (object === undefined && wanted.length === 0) return true;
    const values = [...valuesOf(task), ...valuesOf(event)];
    // The result of a migration names its hosts.
    const names = (): readonly string[] => [...values, ...task.result.toLowerCase().split(/[\s,;:]+|\.(?=\s|$)/)];
    if (object !== undefined && !names().some((name) => fits(name, object))) return false;
    return wanted.every((word) => values.some((value) => value.includes(word)));
  };
}

interface Span {
  readonly vm: VmId;
  readonly hosts: readonly HostName[];
  fromMs: number;
  readonly toMs: number;
}

/** Periods in which changes of a VM follow from a migration or from a requested start or stop. */
class Spans {
  readonly #coversBulk: boolean;
  readonly #moves = new Map<MoveId, Span>();
  readonly #actions: Span[] = [];
  readonly #bulk: { readonly power: PowerState; readonly fromMs: number; readonly toMs: number }[] = [];

  /** @param coversBulk true also covers changes that match an action on many VMs, whose VMs are not known here. */
  constructor(coversBulk: boolean) {
    this.#coversBulk = coversBulk;
  }

  /** @param events newest first, and older than those added before. */
  add(events: readonly LoggedEvent[]): void {
    for (const { at, event } of events) {
      const atMs = Date.parse(at);
      if (event.kind === "move") this.#addMove(event, atMs);
      if (event.kind === "bulk-task" && event.task.endedAt !== null) {
        const power = powerAfter[event.task.action];
        const fromMs = Date.parse(event.task.requestedAt);
        if (power !== undefined) this.#bulk.push({ power, fromMs, toMs: atMs + limits.lateEventMs });
      }
      // A guest that was asked to shut down may need minutes or ignore it, so its end stays in the list.
      if (
        event.kind === "action" &&
        event.action === "vms.power" &&
        event.vm !== undefined &&
        event.verb !== "shutdown"
      )
        this.#actions.push({ vm: event.vm, hosts: [], fromMs: atMs - event.tookMs, toMs: atMs + limits.lateEventMs });
    }
  }

  cover({ at, event }: LoggedEvent): boolean {
    if (event.kind !== "vm" || event.power === "crashed") return false;
    const atMs = Date.parse(at);
    const isIn = ({ vm, hosts, fromMs, toMs }: Span): boolean =>
      vm === event.vm && (hosts.length === 0 || hosts.includes(event.host)) && fromMs <= atMs && atMs <= toMs;
    const isBulk = this.#bulk.some(
      ({ power, fromMs, toMs }) =>
        this.#coversBulk && event.change === "power" && event.power === power && fromMs <= atMs && atMs <= toMs,
    );
    return isBulk || [...this.#moves.values()].some(isIn) || this.#actions.some(isIn);
  }

  #addMove({ move, vm, source, target, phase }: Extract<ClusterEvent, { readonly kind: "move" }>, atMs: number): void {
    const span = this.#moves.get(move) ?? {
      vm,
      hosts: [source, target],
      fromMs: Number.NEGATIVE_INFINITY,
      toMs: atMs + limits.lateEventMs,
    };
    // The first event of a migration. Until it is found, the migration may have begun at any earlier time.
    if (phase === "queued") span.fromMs = atMs;
    this.#moves.set(move, span);
  }
}

/** State in which an action on many VMs leaves them at once. Guests may need minutes to shut down. */
const powerAfter: Partial<Readonly<Record<BulkAction, PowerState>>> = {
  start: "running",
  resume: "running",
  suspend: "paused",
  "power-off": "shutoff",
};
