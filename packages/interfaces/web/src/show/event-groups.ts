/**
 * Groups the events of a migration, and those of an evacuation or another task with several VMs. Changes of its VM during the migration belong to the group: the VM appears on the
 * target, pauses, and disappears from the source.
 */
import type { HostName, LoggedEvent, MoveId, VmId } from "@trunkline/model";
import { limits } from "../limits.ts";

export interface EventGroup {
  readonly last: LoggedEvent;
  /** Newest first. */
  readonly others: readonly LoggedEvent[];
}

export function groupEvents(events: readonly LoggedEvent[]): readonly EventGroup[] {
  const spans = spansOf(events);
  const groups = new Map<string | number, { last?: LoggedEvent; others: LoggedEvent[] }>();
  for (const logged of events) {
    const own = "move" in logged.event ? logged.event.move : taskOf(logged);
    const key = own ?? migrationDuring(logged, spans) ?? logged.sequence;
    const group = groups.get(key) ?? { others: [] };
    groups.set(key, group);
    if (group.last === undefined && (own !== undefined || key === logged.sequence)) group.last = logged;
    else if (group.last !== undefined && isCompletion(logged)) {
      group.others.push(group.last);
      group.last = logged;
    } else group.others.push(logged);
  }
  return [...groups.values()].flatMap(({ last, others }) =>
    last === undefined ? [] : [{ last, others: others.toSorted((one, other) => other.sequence - one.sequence) }],
  );
}

function taskOf({ event }: LoggedEvent): string | undefined {
  if (event.kind === "batch") return event.batch.id;
  if (event.kind === "bulk-task") return event.task.id;
  return event.kind === "evacuation" ? `${event.evacuation.host} ${event.evacuation.requestedAt}` : undefined;
}

/**
 * The event "completed" represents its group, because it names the source and the target. The later report does not.
 */
const isCompletion = ({ event }: LoggedEvent): boolean => event.kind === "move" && event.phase === "completed";

interface Span {
  readonly move: MoveId;
  readonly vm: VmId;
  readonly hosts: readonly HostName[];
  readonly fromMs: number;
  readonly toMs: number;
}

function spansOf(events: readonly LoggedEvent[]): readonly Span[] {
  const spans = new Map<MoveId, Span>();
  const times = new Map<MoveId, number[]>();
  for (const { at, event } of events) {
    if (!("move" in event)) continue;
    times.set(event.move, [...(times.get(event.move) ?? []), Date.parse(at)]);
    if (event.kind !== "move") continue;
    const { move, vm, source, target } = event;
    spans.set(move, { move, vm, hosts: [source, target], fromMs: 0, toMs: 0 });
  }
  return [...spans.values()].map((span) => {
    const all = times.get(span.move) ?? [];
    return { ...span, fromMs: Math.min(...all), toMs: Math.max(...all) + limits.lateEventMs };
  });
}

/**
 * Returns the migration during which a VM event occurred. A crash never belongs to a migration, so it stays visible.
 */
function migrationDuring({ at, event }: LoggedEvent, spans: readonly Span[]): MoveId | undefined {
  if (event.kind !== "vm" || event.power === "crashed") return undefined;
  const atMs = Date.parse(at);
  return spans.find(
    ({ vm, hosts, fromMs, toMs }) => vm === event.vm && hosts.includes(event.host) && fromMs <= atMs && atMs <= toMs,
  )?.move;
}
