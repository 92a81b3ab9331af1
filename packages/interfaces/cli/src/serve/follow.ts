/**
 * Runs a controller that follows the current leader. The follower answers at its own address, forwards requests and
 * takes over when the leader's lease ends. Unfinished work of the former leader is settled as after a crash.
 */
import { systemClock, systemRandom, liveAlarmSenders } from "@trunkline/adapters";
import { LiveConfig, serviceLogOf } from "@trunkline/config";
import { followerAlarms } from "@trunkline/controller";
import { ServedCertificate, CallerSigner, listen } from "@trunkline/server";
import type { Logger, ServiceConfig } from "@trunkline/config";
import type { Collector } from "@trunkline/controller";
import type { PostgresStore } from "@trunkline/store";
import type { HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { LeaderWatch, reachOf, waitForLead } from "@trunkline/election";
import { assemble } from "./assemble.ts";
import type { AssembleOptions } from "./assemble.ts";
import { watchSecrets } from "./watch-secrets.ts";
import { withoutWrites } from "../access/state-store.ts";

const limits = {
  /** Poll interval for hosts while this controller follows. The data allows answers while there is no leader. */
  followObserveMs: 30_000,
} as const;

export interface FollowOptions {
  readonly config: ServiceConfig;
  /** Paths of the settings in the configuration file, which take precedence over stored ones. */
  readonly fileFields: ReadonlySet<string>;
  readonly folder: string;
  readonly logger: Logger;
  readonly world: World;
  readonly reader: PostgresStore;
  readonly memoryCredentials: AssembleOptions["memoryCredentials"];
  readonly tls: AssembleOptions["tls"];
  /** @throws store.locked while another controller leads. */
  readonly takeOver: () => Promise<PostgresStore>;
  readonly onListening: (url: string) => void;
  /** Receives the renewed certificate of this controller. */
  readonly onRenewed: (url: string, tls: NonNullable<AssembleOptions["tls"]>) => void;
  readonly stop: AbortSignal;
}

export interface TakenLead {
  readonly store: PostgresStore;
  /**
   * Collector of the host state. It keeps running while this controller becomes the leader, so its data is available at
   * once.
   */
  readonly collector: Collector;
}

export async function follow(options: FollowOptions): Promise<TakenLead | undefined> {
  const { config, logger, world, reader, stop, takeOver } = options;
  const abortController = new AbortController();
  const watch = new LeaderWatch(reader, systemClock, logger);
  const callerSigner = new CallerSigner(systemRandom.uuid(), systemClock);
  await reader.introduce(callerSigner.controller, callerSigner.publicKey);
  let hasStarted = false;
  const { service, app } = await assemble({
    world,
    store: withoutWrites(reader),
    config: { ...config, observe: { ...config.observe, intervalMs: limits.followObserveMs } },
    logger,
    memoryCredentials: options.memoryCredentials,
    readiness: () => {
      const why = hasStarted ? watch.problem?.why : "the controller is starting";
      return { isReady: why === undefined, why: why ?? "" };
    },
    following: { leader: () => watch.leader, callerSigner },
    tls: options.tls,
  });
  const alarms = await followerAlarms({
    problem: () => watch.problem,
    readSending: async () => {
      const settings = await LiveConfig.open(config, options.fileFields, reader.intents, reader.seals);
      return { ...settings.alarms, senders: liveAlarmSenders(config.alarms, systemClock, settings)() };
    },
    clock: systemClock,
    log: serviceLogOf(logger),
  });
  try {
    await watchSecrets(options.folder, reader, logger, abortController.signal);
    const url = await listen(app, config.listen);
    options.onListening(url);
    const declared = new Set(world.inventory.hosts.map(({ name }) => name));
    await service.start();
    hasStarted = true;
    void reader.listen(abortController.signal);
    if (config.listen.tls !== undefined) {
      const certificate = {
        app,
        files: config.listen.tls,
        clock: systemClock,
        logger,
        onRenewed: async (pair: NonNullable<AssembleOptions["tls"]>) => {
          options.onRenewed(url, pair);
        },
      };
      void new ServedCertificate(certificate).watch(abortController.signal);
    }
    const store = await waitForLead(
      {
        database: reader,
        watch,
        reach: () => reachOf(service),
        key: callerSigner,
        takeOver,
        clock: systemClock,
        logger,
      },
      stop,
    );
    if (store === undefined) return undefined;
    await forgetRemoved(world, declared, store);
    await alarms.handOver(store.intents);
    const { collector } = service;
    collector.outliveOwner();
    return { store, collector };
  } finally {
    abortController.abort();
    watch.end();
    await alarms.stop();
    await app.close();
    await service.stop(AbortSignal.abort());
  }
}

/** Detaches hosts that were removed by the former leader. */
async function forgetRemoved(world: World, declared: ReadonlySet<HostName>, { intents }: PostgresStore): Promise<void> {
  const added = new Set((await intents.hosts()).map(({ name }) => name));
  for (const { name } of world.inventory.hosts) if (!declared.has(name) && !added.has(name)) await world.detach(name);
}
