/** Assembles a controller from world, store, service and HTTP interface. */
import { fileURLToPath } from "node:url";
import { liveAlarmSenders, openIdLogin } from "@trunkline/adapters";
import { serviceLogOf } from "@trunkline/config";
import type { LiveConfig, Logger, ServiceConfig } from "@trunkline/config";
import { measuredJournal, measuredWorld, scrape, Service, ServiceMetrics } from "@trunkline/controller";
import type { Collector, ServiceOptions } from "@trunkline/controller";
import { storeWith } from "@trunkline/ports";
import type { Store, World } from "@trunkline/ports";
import { buildServer } from "@trunkline/server";
import type { Readiness, ServerOptions } from "@trunkline/server";
import { pagesFolder } from "@trunkline/web";
import { dispatcherOptionsOf, serviceOptionsOf } from "../access/assemble-service.ts";
import { version } from "../version.ts";

export interface AssembleOptions {
  readonly world: World;
  readonly store: Store;
  readonly isSimulated?: boolean;
  readonly config: ServiceConfig;
  readonly settings?: LiveConfig;
  readonly logger: Logger;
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
}

export interface Controller {
  readonly service: Service;
  readonly app: Awaited<ReturnType<typeof buildServer>>;
}

export async function assemble(options: AssembleOptions): Promise<Controller> {
  const { config, settings, logger, memoryCredentials, tls, trials, readiness, following, peers } = options;
  const metrics = new ServiceMetrics({ version, ofProcess: true });
  const world = measuredWorld(options.world, metrics);
  const store = storeWith(options.store, {
    journal: measuredJournal(options.store.journal, world.clock, metrics),
  });
  const parts = { world, store, config, settings };
  const service = new Service({
    ...serviceOptionsOf(parts),
    as: "service",
    takesOver: options.takesOver === true,
    collector: options.collector,
    alarms: following === undefined ? alarmsOf(options, world) : undefined,
    storeProblem: options.storeProblem,
    onHostUpdated: (host) => metrics.hostUpdated(host),
    log: serviceLogOf(logger),
    onReport: (report) => metrics.moveReported(report),
  });
  const app = await buildServer({
    ...dispatcherOptionsOf(service, { ...parts, store: service.storeErrors.watched(store) }),
    logger,
    metrics: {
      contentType: metrics.contentType,
      text: async ({ eventClients }) =>
        await scrape(service, metrics, {
          at: world.clock.timestamp(),
          leads: following === undefined,
          namesVms: config.metrics.vms,
          eventClients,
        }),
    },
    about: aboutOf(options),
    readiness,
    pages: fileURLToPath(pagesFolder),
    ...openIdLogin(config, world.clock),
    trustedProxies: config.http.trustedProxies,
    following,
    peers,
    tls,
    trials,
    stories: options.storiesOf?.(service),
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
