/** Finds the rate that other traffic will leave to a migration, before the migration starts. */
import { indexFabric } from "@trunkline/fabric";
import type { Fabric } from "@trunkline/fabric";
import { otherTrafficBps } from "@trunkline/model";
import type { LinkTraffic } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { rateBeside } from "@trunkline/scheduler";
import { moveLimits } from "./limits.ts";
import { hasLiveCounters, startMeter } from "./verify/link-meter.ts";

/** Less traffic than this share of a link changes a prediction by less than its usual error. */
const busyShare = 0.1;

interface BusyLink {
  readonly path: LinkTraffic;
  readonly capacityBps: number;
  readonly loadBps: number;
  /** Start of the measurement. */
  readonly since: string | undefined;
}

export function busyLinks(fabric: Fabric, links: readonly LinkTraffic[]): readonly BusyLink[] {
  const index = indexFabric(fabric);
  return links.flatMap((path) => {
    const { link, capacityBps } = index.linkFrom(path.link, path.from) ?? {};
    if (link?.measured === undefined || capacityBps === undefined) return [];
    const { since } = link.measured;
    const loadBps = otherTrafficBps(link.measured, path.from === link.a.device) ?? 0;
    return loadBps < capacityBps * busyShare ? [] : [{ path, capacityBps, loadBps, since }];
  });
}

/** Reads the counters that the rate limiter will follow, because the measured traffic may have ended. */
export async function roomOn(world: World, busy: readonly BusyLink[], signal: AbortSignal): Promise<number> {
  const { clock } = world;
  const deadline = (): AbortSignal => AbortSignal.any([signal, clock.deadline(moveLimits.meterMs)]);
  const readAgain = await startMeter(
    world,
    busy.map(({ path }) => path),
    deadline(),
  );
  const fromMs = clock.nowMs();
  await clock.sleep(moveLimits.ratePollMs, signal);
  const counted = await readAgain(deadline());
  const elapsedMs = clock.nowMs() - fromMs;
  const rates = busy.map(({ path, capacityBps, loadBps }, at) => {
    const bytes = counted[at]?.measuredBytes ?? null;
    // Without these counters, a migration competes with the traffic, and TCP gives it about half of a full link.
    if (!hasLiveCounters(world, path)) return rateBeside(capacityBps, Math.min(loadBps, capacityBps / 2));
    if (bytes === null) return rateBeside(capacityBps, loadBps);
    // A short sample scatters too much to replace the load, unless it shows that most of the traffic has ended.
    const nowBps = (bytes * 8_000) / elapsedMs;
    return rateBeside(capacityBps, nowBps < loadBps / 2 ? nowBps : loadBps);
  });
  return Math.min(...rates);
}
