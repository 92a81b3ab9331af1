/** The parts that a controller and a command without a controller have in common. */
import { hostname } from "node:os";
import { configInForce } from "@trunkline/config";
import type { LiveConfig, ServiceConfig } from "@trunkline/config";
import type { Service, ServiceOptions } from "@trunkline/controller";
import type { Store, World } from "@trunkline/ports";
import type { DispatcherOptions } from "@trunkline/server";

interface Parts {
  readonly world: World;
  readonly store: Store;
  readonly config: ServiceConfig;
  readonly settings?: LiveConfig | undefined;
}

export const serviceOptionsOf = ({ world, store, config, settings }: Parts): Omit<ServiceOptions, "as" | "log"> => ({
  world,
  store,
  observeIntervalMs: config.observe.intervalMs,
  observeLimits: { questionMs: config.observe.questionMs, hostsAskedAtOnce: config.observe.hostsAskedAtOnce },
  maxMoves: config.admission.maxMoves,
  balance: settings?.balance ?? config.balance,
  migration: settings?.migration ?? config.migration,
  power: settings?.power ?? config.power,
  failover: settings?.failover ?? config.failover,
  network: settings?.network ?? config.network,
  storage: settings?.storage ?? config.storage,
  pools: settings?.pools ?? config.pools,
  updates: settings?.updates ?? config.updates,
  retention: config.retention,
  machine: hostname(),
  hasSharedStore: config.store !== undefined,
});

export const dispatcherOptionsOf = (
  service: Service,
  { world, store, config, settings }: Parts,
): Omit<DispatcherOptions, "logger" | "about" | "readiness"> => ({
  plane: service,
  store,
  clock: world.clock,
  random: world.random,
  limits: { ...config.http, loginHours: config.login.hours, answersHours: config.retention.answersHours },
  configuration: configInForce(config),
  settings,
  mailInFile: config.alarms.mail,
  subscribeProgress: (listener) => service.moveEvents.progress.listen(listener),
});
