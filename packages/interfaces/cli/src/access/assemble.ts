/**
 * Assembles a controller from world, store, service and HTTP interface, for `trunkline serve` and for embedded
 * controllers.
 */
import { fileURLToPath } from "node:url";
import { liveAlarmSenders, openIdLogin } from "@trunkline/adapters";
import { configInForce, serviceLogOf } from "@trunkline/config";
import type { LiveConfig, Logger, ServiceConfig } from "@trunkline/config";
import { measuredJournal, measuredWorld, Service, ServiceMetrics } from "@trunkline/controller";
import type { Collector, ServiceOptions } from "@trunkline/controller";
import type { MoveReport } from "@trunkline/model";
import { storeWith } from "@trunkline/ports";
import type { ServiceLog, Store, World } from "@trunkline/ports";
import { buildServer } from "@trunkline/server";
import type { HttpLimits, Readiness, ServerOptions } from "@trunkline/server";
import { pagesFolder } from "@trunkline/web";
import { version } from "../version.ts";

export interface AssembleOptions {
  readonly world: World;
  readonly store: Store;
  readonly as: "service" | "command";
  readonly isSimulated?: boolean;
  readonly config: ServiceConfig;
  readonly settings?: LiveConfig;
  readonly logger: Logger;
  /** Log for messages of the service itself. Default: `logger`. */
  readonly log?: ServiceLog;
  readonly memoryCredentials: NonNullable<ServerOptions["memoryCredentials"]>;
  readonly tls?: ServerOptions["tls"];
  /** Set while another controller leads. This controller then forwards requests and starts no actions. */
  readonly following?: ServerOptions["following"];
  readonly takesOver?: boolean;
  readonly collector?: Collector | undefined;
  readonly peers?: ServerOptions["peers"];
  /** Policy trials for the web pages. Without this field, the pages offer no scenarios. */
  readonly trials?: NonNullable<ServerOptions["trials"]>;
  readonly storiesOf?: (service: Service) => ServerOptions["stories"];
  readonly readiness: () => Readiness;
  readonly storeProblem?: ServiceOptions["storeProblem"];
  readonly onReport?: (report: MoveReport) => void;
}

export interface Controller {
  readonly service: Service;
  readonly app: Awaited<ReturnType<typeof buildServer>>;
}

export async function assemble(options: AssembleOptions): Promise<Controller> {
  const { config, settings, logger, memoryCredentials, tls, trials, readiness, onReport, following, peers } = options;
  const metrics = new ServiceMetrics({ version, ofProcess: options.as === "service" });
  const world = measuredWorld(options.world, metrics);
  const store = storeWith(options.store, {
    journal: measuredJournal(options.store.journal, world.clock, metrics),
  });
  const service = new Service({
    world,
    store,
    as: options.as,
    observeIntervalMs: config.observe.intervalMs,
    observeLimits: { questionMs: config.observe.questionMs, hostsAskedAtOnce: config.observe.hostsAskedAtOnce },
    maxMoves: config.admission.maxMoves,
    takesOver: options.takesOver === true,
    collector: options.collector,
    balance: settings?.balance ?? config.balance,
    migration: settings?.migration ?? config.migration,
    power: settings?.power ?? config.power,
    failover: settings?.failover ?? config.failover,
    network: settings?.network ?? config.network,
    storage: settings?.storage ?? config.storage,
    pools: settings?.pools ?? config.pools,
    updates: settings?.updates ?? config.updates,
    retention: config.retention,
    alarms: options.as === "service" && following === undefined ? alarmsOf(options, world) : undefined,
    storeProblem: options.storeProblem,
    hasSharedStore: config.store !== undefined,
    onHostUpdated: (host) => metrics.hostUpdated(host),

    log: options.log ?? serviceLogOf(logger),
    onReport: (report) => {
      metrics.moveReported(report);
      onReport?.(report);
    },
  });
  const app = await buildServer({
    plane: service,
    store,
    clock: world.clock,
    random: world.random,
    logger,
    limits: httpLimitsOf(config),
    metrics: {
      contentType: metrics.contentType,
      text: async ({ eventClients }) => {
        metrics.eventClientsChanged(eventClients);
        metrics.leadChanged(following === undefined);
        const { power } = service;
        metrics.snapshotTaken(service.cluster.snapshot(), (host) => power.controller.phaseOf(host));
        metrics.energyRead(power.energy());
        metrics.collectorRead(service.collector.stats());
        metrics.queueChanged({
          waiting: service.moves.unfinished.waiting.size,
          underWay: service.moves.unfinished.admitted().length,
        });
        return await metrics.text();
      },
    },
    about: aboutOf(options),
    configuration: configInForce(config),
    settings,
    mailInFile: config.alarms.mail,
    readiness,
    ...(options.as === "service"
      ? {
          pages: fileURLToPath(pagesFolder),
          ...openIdLogin(config, world.clock),
          trustedProxies: config.http.trustedProxies,
          ...(following === undefined ? {} : { following }),
        }
      : {}),
    peers,
    tls,
    trials,
    stories: options.storiesOf?.(service),
    subscribeProgress: (listener) => service.moveEvents.progress.listen(listener),
    memoryCredentials,
    onAnswered: (answered) => metrics.requestAnswered(answered),
  });
  return { service, app };
}

/** Thresholds, the hold time, the mail server and the webhook can change while the controller runs. */
function alarmsOf({ config, settings }: AssembleOptions, { clock }: World): ServiceOptions["alarms"] {
  const senders = liveAlarmSenders(config.alarms, clock, settings);
  return {
    ...config.alarms,
    get storageRatio() {
      return (settings ?? config).storage.fullRatio;
    },
    get hostCpuRatio() {
      return (settings ?? config).alarms.hostCpuRatio;
    },
    get hostMemoryRatio() {
      return (settings ?? config).alarms.hostMemoryRatio;
    },
    get holdMs() {
      return (settings ?? config).alarms.holdMs;
    },
    get senders() {
      return senders();
    },
  };
}

function aboutOf({ isSimulated = false, following, peers }: AssembleOptions): ServerOptions["about"] {
  if (following === undefined) return { version, isSimulated, ...(peers === undefined ? {} : { leads: true }) };
  return {
    version,
    isSimulated,
    leads: false,
    get leader() {
      return following.leader()?.url ?? null;
    },
  };
}

const httpLimitsOf = ({ http, login, retention }: ServiceConfig): HttpLimits => ({
  ...http,
  loginHours: login.hours,
  answersHours: retention.answersHours,
});
