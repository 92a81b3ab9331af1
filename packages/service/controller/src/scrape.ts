/** Answers a scrape of Prometheus from what the controller has in memory. It asks neither a host nor the store. */
import { linkId } from "@trunkline/fabric";
import { otherTrafficBps, peakPointOf, totalBpsOf } from "@trunkline/model";
import type { NetworkLink } from "@trunkline/model";
import type { ClusterFacts, LinkFacts } from "./metrics/cluster-metrics.ts";
import type { ServiceMetrics } from "./metrics/service-metrics.ts";
import type { Service } from "./service.ts";

/** Longer than the usual intervals of Prometheus, so that each peak is in a scrape. */
const peakMs = 120_000;

export interface Scrape {
  readonly at: string;
  readonly leads: boolean;
  readonly namesVms: boolean;
  readonly eventClients: number;
}

export async function scrape(
  service: Service,
  metrics: ServiceMetrics,
  { at, leads, namesVms, eventClients }: Scrape,
): Promise<string> {
  const { power, cluster, collector, moves } = service;
  metrics.eventClientsChanged(eventClients);
  metrics.leadChanged(leads);
  metrics.snapshotTaken(cluster.snapshot(), (host) => power.controller.phaseOf(host));
  metrics.energyRead(power.energy());
  metrics.collectorRead(collector.stats());
  metrics.queueChanged({ waiting: moves.unfinished.waiting.size, underWay: moves.unfinished.admitted().length });
  metrics.cluster.measure(leads ? clusterFactsOf(service, Date.parse(at), namesVms) : undefined);
  return await metrics.text();
}

function clusterFactsOf(service: Service, nowMs: number, namesVms: boolean): ClusterFacts {
  const { cluster, failover, problems, storage, network, loads } = service;
  const snapshot = failover.withoutOldCopies(cluster.snapshot());
  const directionOf = (link: NetworkLink, isFromA: boolean): LinkFacts => {
    const { a, b, capacityBps, measured } = link;
    const [id, near, far] = [linkId(link), isFromA ? a : b, isFromA ? b : a];
    const otherBps = otherTrafficBps(measured, isFromA);
    const ownBps = isFromA ? measured?.migrationsFromABps : measured?.migrationsFromBBps;
    const peak = peakPointOf(loads.links.pointsOf(id, near, nowMs, peakMs).filter((point) => point.otherBps !== null));
    return {
      link: id,
      from: near.device,
      to: far.device,
      capacityBps,
      otherBps,
      migrationsBps: otherBps === undefined ? undefined : (ownBps ?? 0),
      peakBps: peak && totalBpsOf(peak),
      migratedBytes: network.migrations.sentBytes(id, near.device),
    };
  };
  return {
    snapshot,
    namesVms,
    problems: problems.latest,
    matrix: problems.latest?.matrix,
    reserve: failover.status().reserve,
    pools: storage.observed().pools,
    links: (snapshot.links ?? []).flatMap((link) => [directionOf(link, true), directionOf(link, false)]),
    diskLatencyMsOf: loads.latencyOf,
  };
}
