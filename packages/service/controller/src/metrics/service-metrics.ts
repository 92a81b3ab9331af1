/**
 * Prometheus metrics of a service. Each service has its own registry, so that two services in one process remain
 * separate.
 *
 * Only the labels of `ClusterMetrics` name hosts, VMs and links. Names follow
 * https://prometheus.io/docs/practices/naming/.
 */
import { Registry, collectDefaultMetrics } from "prom-client";
import type { EnergyFigures, HostName, MoveReport, Snapshot, StandbyPhase, UpdatedHost } from "@trunkline/model";
import { ClusterMetrics } from "./cluster-metrics.ts";
import { defineInstruments, httpMethods } from "./instruments.ts";
import type { Instruments } from "./instruments.ts";
import { measureMove } from "./measure-move.ts";
import { measureSnapshot } from "./measure-snapshot.ts";
import { metricsLimits } from "./limits.ts";
import type { CollectorStats } from "./collector-stats.ts";

export interface MetricsOptions {
  readonly version: string;
  /** Includes CPU, memory and event loop of the process. Only one service per process may set it. */
  readonly ofProcess: boolean;
}

export interface AnsweredRequest {
  readonly method: string;
  /** Route template such as `/api/v1/vms/:id`. Undefined if no route matched. */
  readonly route: string | undefined;
  readonly status: number;
  readonly seconds: number;
}

export class ServiceMetrics {
  readonly contentType: string;
  readonly #register = new Registry();
  readonly cluster = new ClusterMetrics(this.#register);
  readonly #instruments: Instruments;
  readonly #procedures = new Set<string>();
  readonly #routes = new Set<string>();

  constructor(options: MetricsOptions) {
    this.#instruments = defineInstruments(this.#register);
    this.#instruments.buildInfo.set({ version: options.version, node: process.versions.node }, 1);
    if (options.ofProcess) collectDefaultMetrics({ register: this.#register });
    // These gauges of prom-client have the suffix of a counter. The same names without it have their values by type.
    for (const kind of ["handles", "requests", "resources"])
      this.#register.removeSingleMetric(`nodejs_active_${kind}_total`);
    this.contentType = this.#register.contentType;
  }

  async text(): Promise<string> {
    return await this.#register.metrics();
  }

  /** Records a finished migration. Not called for previews. */
  moveReported(report: MoveReport): void {
    measureMove(this.#instruments, report);
  }

  snapshotTaken(snapshot: Snapshot, phaseOf?: (host: HostName) => StandbyPhase): void {
    measureSnapshot(this.#instruments, snapshot, phaseOf);
  }

  hostUpdated({ tookMs }: Pick<UpdatedHost, "tookMs">): void {
    for (const [phase, ms] of Object.entries(tookMs))
      if (phase !== "waiting") this.#instruments.hostUpdates.observe({ phase }, ms / msPerSecond);
  }

  energyRead({ usedWh, savedWh }: EnergyFigures): void {
    const { energy } = this.#instruments;
    energy.reset();
    energy.inc({ kind: "used" }, usedWh * joulesPerWh);
    energy.inc({ kind: "saved" }, savedWh * joulesPerWh);
  }

  queueChanged(queue: { readonly waiting: number; readonly underWay: number }): void {
    this.#instruments.movesWaiting.set(queue.waiting);
    this.#instruments.movesUnderWay.set(queue.underWay);
  }

  collectorRead(stats: CollectorStats): void {
    const { collectorCycle, collectorLag, collectorReadings, collectorFailures } = this.#instruments;
    if (stats.cycleMs !== null) collectorCycle.set(stats.cycleMs / msPerSecond);
    const lags = stats.hosts.flatMap(({ isUp, lagMs }) => (isUp && lagMs !== null ? [lagMs] : []));
    collectorLag.set(lags.reduce((oldest, lagMs) => Math.max(oldest, lagMs), 0) / msPerSecond);
    // Both the collector's and Prometheus' counters start with the process.
    collectorReadings.reset();
    collectorReadings.inc(stats.questions);
    collectorFailures.reset();
    collectorFailures.inc(stats.failures);
  }

  journalAppended(seconds: number): void {
    this.#instruments.journalAppend.observe(seconds);
  }

  journalFailed(): void {
    this.#instruments.journalFailures.inc();
  }

  observeRpc(procedure: string, seconds: number, isFailed = false): void {
    const label = bounded(this.#procedures, procedure, metricsLimits.rpcProcedureLabels);
    this.#instruments.rpc.observe({ procedure: label }, seconds);
    if (isFailed) this.#instruments.rpcFailures.inc({ procedure: label });
  }

  requestAnswered(request: AnsweredRequest): void {
    const route =
      request.route === undefined ? "none" : bounded(this.#routes, request.route, metricsLimits.httpRouteLabels);
    const method = httpMethods.has(request.method) ? request.method : "other";
    const isStatus = Number.isInteger(request.status) && request.status >= 100 && request.status <= 599;
    this.#instruments.httpRequests.inc({ method, route, status: isStatus ? String(request.status) : "other" });
    this.#instruments.httpDuration.observe({ method, route }, request.seconds);
  }

  leadChanged(leads: boolean): void {
    this.#instruments.leads.set(Number(leads));
  }

  eventClientsChanged(clients: number): void {
    this.#instruments.eventClients.set(clients);
  }
}

const msPerSecond = 1_000;
const joulesPerWh = 3_600;

/** Returns "other" above the limit, because unexpected values must not fill the memory of Prometheus. */
function bounded(seen: Set<string>, value: string, most: number): string {
  if (seen.has(value)) return value;
  if (seen.size >= most || value.length > metricsLimits.metricLabelLength) return "other";
  seen.add(value);
  return value;
}
