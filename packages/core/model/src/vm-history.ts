/** Puts the load, the hosts and the tasks of a VM on one time axis. */
import type { HostName } from "./ids.ts";
import { loadFiguresOf, loadGrains } from "./load-span.ts";
import type { StoredSpan } from "./load-span.ts";
import type { LoadSample } from "./records/load.ts";
import type { VmPlacement } from "./records/vm-placement.ts";

/** Number of starts and migrations that are kept for each VM. */
export const keptPlaces = 20;

export interface VmHistorySlot<Task> extends LoadSample {
  readonly hosts: readonly HostName[];
  readonly tasks: readonly Task[];
}

export interface VmHistoryInput<Task> {
  readonly span: StoredSpan;
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly loads: readonly LoadSample[];
  /** Newest first. */
  readonly places: readonly VmPlacement[];
  readonly hostNow: HostName;
  /** Newest first. */
  readonly tasks: readonly Task[];
}

/** The span with the shortest slots that reaches back far enough. */
export const spanReaching = (agoMs: number): StoredSpan =>
  (["day", "week"] as const).find((span) => agoMs <= loadGrains[span].slotMs * (loadGrains[span].slots - 0.5)) ??
  "month";

/** Returns every slot of the time range, oldest first. A slot without readings has no figures. */
export function vmHistorySlots<Task extends { readonly at: string }>(
  input: VmHistoryInput<Task>,
): readonly VmHistorySlot<Task>[] {
  const { slotMs } = loadGrains[input.span];
  const slotOf = ({ at }: { readonly at: string }): number => Math.floor(Date.parse(at) / slotMs);
  const loads = new Map(input.loads.map((load) => [slotOf(load), load]));
  const tasks = Map.groupBy(input.tasks.toReversed(), slotOf);
  const arrivals = Map.groupBy(input.places.toReversed(), slotOf);
  const first = Math.floor(input.sinceMs / slotMs);
  return Array.from({ length: Math.max(0, Math.ceil(input.untilMs / slotMs) - first) }, (_, index) => {
    const slot = first + index;
    const load = loads.get(slot) ?? { at: new Date(slot * slotMs).toISOString(), ...loadFiguresOf(() => null) };
    const arrived = arrivals.get(slot) ?? [];
    const hasRun = arrived[0] === undefined ? load.cpuRatio !== null : arrived[0].from !== null;
    const before = hasRun ? hostAt(input, slot * slotMs) : null;
    const hosts = [...(before === null ? [] : [before]), ...arrived.map(({ host }) => host)];
    return { ...load, hosts: hosts.filter((host, at) => host !== hosts[at - 1]), tasks: tasks.get(slot) ?? [] };
  });
}

/** null: unknown, because the places of that time are no longer kept. */
function hostAt({ places, hostNow }: VmHistoryInput<unknown>, atMs: number): HostName | null {
  const place = places.find(({ at }) => Date.parse(at) < atMs);
  if (place !== undefined) return place.host;
  if (places.length === 0) return hostNow;
  return places.length < keptPlaces ? (places.at(-1)?.from ?? null) : null;
}
