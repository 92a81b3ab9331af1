/** The load of hosts, VMs and links over time, and the migrations that concerned a link. */
import { endName, linkId } from "@trunkline/fabric";
import {
  TrunklineError,
  joinedLoad,
  loadGrains,
  mergedCurves,
  migratedBytesOf,
  moveId,
  totalBpsOf,
  withGaps,
} from "@trunkline/model";
import type {
  LinkCurve,
  LinkHistory,
  LinkPoint,
  LinkUse,
  LoadSpan,
  NetworkLink,
  PortRef,
  RankedLink,
  StoredSpan,
  TimedLoad,
} from "@trunkline/model";
import type { Clock, LoadSubject, Store } from "@trunkline/ports";
import type { ControlPlane } from "../plane/control-plane.ts";

const limits = {
  /** Tasks below one task whose migrations a chart shows. */
  chartedTasks: 500,
  curvesPerTask: 8,
} as const;

export interface HistorySources {
  readonly plane: Pick<ControlPlane, "cluster" | "loads" | "tasks">;
  readonly store: Pick<Store, "loads"> & { readonly journal: Pick<Store["journal"], "summaries"> };
  readonly clock: Pick<Clock, "timestamp">;
}

/** The stored slots and the current one. A slot without readings has no values. */
export async function loadsIn(
  { plane, store, clock }: HistorySources,
  subject: LoadSubject,
  span: StoredSpan,
): Promise<readonly TimedLoad[]> {
  const [{ slotMs }, now] = [loadGrains[span], clock.timestamp()];
  const slots = new Map((await store.loads.of(subject, span, Date.parse(now))).map((slot) => [slot.at, slot]));
  const open = plane.loads.averages.openSlotOf(subject, now);
  if (open !== undefined) {
    const at = new Date(Math.floor(Date.parse(open.at) / slotMs) * slotMs).toISOString();
    const stored = slots.get(at);
    slots.set(at, { ...(stored === undefined ? open : joinedLoad(stored, open)), at });
  }
  return withGaps(
    [...slots.values()].toSorted((one, other) => Date.parse(one.at) - Date.parse(other.at)),
    slotMs,
  );
}

type Item = LinkHistory["items"][number];

async function itemsOf(
  sources: HistorySources,
  link: string,
  [near, far]: readonly [PortRef, PortRef],
  span: LoadSpan,
): Promise<readonly Item[]> {
  if (span === "hour") {
    const nowMs = Date.parse(sources.clock.timestamp());
    const [forward = [], reverse = []] = [near, far].map((end) => sources.plane.loads.links.pointsOf(link, end, nowMs));
    return forward.map((point, index) => {
      const [there, back] = [useAt(point), useAt(reverse[index] ?? point)];
      const times = { at: new Date(point.fromMs).toISOString(), durationMs: point.toMs - point.fromMs };
      return { ...times, forwardBps: there.peakBps, reverseBps: back.peakBps, forward: there, reverse: back };
    });
  }
  const [there, back] = endName(near) < endName(far) ? (["txBps", "rxBps"] as const) : (["rxBps", "txBps"] as const);
  return (await loadsIn(sources, { link }, span)).map((load) => ({
    at: load.at,
    durationMs: loadGrains[span].slotMs,
    forwardBps: load[there],
    reverseBps: load[back],
    forward: useIn(load, there),
    reverse: useIn(load, back),
  }));
}

const useAt = (point: LinkPoint): LinkUse => ({
  peakBps: point.otherBps === null ? null : totalBpsOf(point),
  migrationsBps: point.migrationsBps,
  migratedBytes: migratedBytesOf([point]),
});

const useIn = ({ peak, migrated }: TimedLoad, direction: "rxBps" | "txBps"): LinkUse => ({
  peakBps: peak?.[direction] ?? null,
  migrationsBps: migrated?.[direction].atPeakBps ?? 0,
  migratedBytes: migrated?.[direction].bytes ?? 0,
});

/** @throws fabric.unknown. */
export async function linkHistory(
  sources: HistorySources,
  { port, span }: { readonly port: string; readonly span: LoadSpan },
): Promise<LinkHistory> {
  const { plane, store, clock } = sources;
  const found = plane.cluster.snapshot().links?.find(({ a, b }) => endName(a) === port || endName(b) === port);
  if (found === undefined)
    throw new TrunklineError("fabric.unknown", `no working link ends at ${port}`, {
      hint: "Write DEVICE/PORT. This lists the links: trunkline network history --verbose",
    });
  const link = linkId(found);
  const [near, far] = endName(found.a) === port ? [found.a, found.b] : [found.b, found.a];
  const items = await itemsOf(sources, link, [near, far], span);
  const since = items[0]?.at ?? clock.timestamp();
  const migrations = (await store.journal.summaries()).flatMap(({ request, changedAt, report, links = [] }) => {
    const { id, vmName, source, target } = request;
    const isConcerned = report?.outcome !== "refused" && links.includes(link);
    return isConcerned && changedAt >= since ? [{ id, vm: vmName, source, target, endedAt: changedAt }] : [];
  });
  return {
    link,
    from: near.device,
    to: far.device,
    capacityBps: found.capacityBps ?? null,
    items,
    migrations: migrations.toSorted((one, other) => Date.parse(one.endedAt) - Date.parse(other.endedAt)),
  };
}

/** Both directions of each link, the highest peak first. */
export async function rankedLinks(sources: HistorySources, span: LoadSpan): Promise<readonly RankedLink[]> {
  const ranked: RankedLink[] = [];
  for (const link of sources.plane.cluster.snapshot().links ?? []) {
    const items = await itemsOf(sources, linkId(link), [link.a, link.b], span);
    ranked.push(rankOf(link, items, "forward"), rankOf(link, items, "reverse"));
  }
  return ranked.toSorted((one, other) => heightOf(other) - heightOf(one));
}

/** The migrations alone are a lower bound for a peak that is not measured. */
const heightOf = ({ peakBps, migrationsBps }: LinkUse): number => peakBps ?? (migrationsBps > 0 ? migrationsBps : -1);

function rankOf(link: NetworkLink, items: readonly Item[], direction: "forward" | "reverse"): RankedLink {
  const [near, far] = direction === "forward" ? [link.a, link.b] : [link.b, link.a];
  const [peak] = items
    .filter((item) => heightOf(item[direction]) >= 0)
    .toSorted((one, other) => heightOf(other[direction]) - heightOf(one[direction]));
  return {
    link: linkId(link),
    port: endName(near),
    from: near.device,
    to: far.device,
    capacityBps: link.capacityBps ?? null,
    peakBps: peak?.[direction].peakBps ?? null,
    peakAt: peak?.at ?? null,
    migrationsBps: peak?.[direction].migrationsBps ?? 0,
    migratedBytes: items.reduce((sum, item) => sum + item[direction].migratedBytes, 0),
  };
}

/** The links of a migration, or of all migrations below a task, the fullest first. @throws task.unknown. */
export async function taskCurves({ plane, store }: HistorySources, task: string): Promise<readonly LinkCurve[]> {
  const family = [await plane.tasks.find(task)];
  const curves: LinkCurve[] = [];
  for (const { id, kind } of family) {
    const move = kind === "move" ? moveId(id.slice("move:".length)) : undefined;
    if (move !== undefined)
      curves.push(...((await store.loads.curvesOf(move)) ?? plane.loads.links.curvesOf(move) ?? []));
    else if (family.length < limits.chartedTasks)
      family.push(...(await plane.tasks.children(id, limits.chartedTasks - family.length)));
  }
  return mergedCurves(curves).slice(0, limits.curvesPerTask);
}
