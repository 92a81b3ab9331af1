/**
 * Runs a controller that follows the current leader. The follower answers at its own address, forwards requests and
 * takes over when the leader's lease ends. Unfinished work of the former leader is settled as after a crash.
 */
import { setMaxListeners } from "node:events";
import { hostname } from "node:os";
import { systemClock, systemRandom, alarmSenders } from "@trunkline/adapters";
import { serviceLogOf } from "@trunkline/config";
import { followerAlarms } from "@trunkline/controller";
import { ServedCertificate, CallerSigner, listen } from "@trunkline/server";
import type { Logger, ServiceConfig } from "@trunkline/config";
import type { Collector, StoreProblem } from "@trunkline/controller";
import type { Leader, PostgresStore } from "@trunkline/store";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { HostName } from "@trunkline/model";
import type { World } from "@trunkline/ports";
import { reportReachAndJudge } from "@trunkline/election";
import { assemble } from "../access/assemble.ts";
import type { AssembleOptions } from "../access/assemble.ts";
import { withoutWrites } from "../access/state-store.ts";
import { sharedLimits } from "@trunkline/ports";
import { storeLimits } from "@trunkline/store";

const limits = {
  /** Interval at which a follower registers its key in the database again. */
  introduceMs: 60_000,
  /** Poll interval for hosts while this controller follows. The data allows answers while there is no leader. */
  followObserveMs: 30_000,
} as const;

export interface FollowOptions {
  readonly config: ServiceConfig;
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
  const watch = new LeaderWatch(reader, logger);
  const callerSigner = new CallerSigner(systemRandom.uuid(), systemClock);
  await reader.introduce(callerSigner.controller, callerSigner.publicKey);
  const { service, app } = await assemble({
    world,
    store: withoutWrites(reader),
    as: "service",
    config: { ...config, observe: { ...config.observe, intervalMs: limits.followObserveMs } },
    logger,
    memoryCredentials: options.memoryCredentials,
    readiness: () => ({ isReady: watch.problem === undefined, why: watch.problem?.why ?? "" }),
    following: { leader: () => watch.leader, callerSigner },
    tls: options.tls,
  });
  const alarms = followerAlarms({
    problem: () => watch.problem,
    sending: { ...config.alarms, senders: alarmSenders(config.alarms, systemClock) },
    clock: systemClock,
    log: serviceLogOf(logger),
  });
  try {
    const url = await listen(app, config.listen);
    options.onListening(url);
    const declared = new Set(world.inventory.hosts.map(({ name }) => name));
    await service.start();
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
    let introducedMs = systemClock.nowMs();
    let reportedMs = -Infinity;
    let mayLead = true;
    while (!stop.aborted) {
      if (systemClock.nowMs() - reportedMs > sharedLimits.reachReportMs) {
        reportedMs = systemClock.nowMs();
        mayLead = await reportReachAndJudge(reader, service).catch(() => true);
      }
      if (systemClock.nowMs() - introducedMs > limits.introduceMs) {
        introducedMs = systemClock.nowMs();
        await reader.introduce(callerSigner.controller, callerSigner.publicKey).catch(() => undefined);
      }
      if ((await watch.observe()) && mayLead) {
        const store = await unlessLocked(takeOver, logger);
        if (store !== undefined) {
          await forgetRemoved(world, declared, store);
          await alarms.handOver(store.intents);
          const { collector } = service;
          collector.outliveOwner();
          return { store, collector };
        }
      }
      await systemClock.sleep(storeLimits.leasePollMs, stop).catch(() => undefined);
    }
    return undefined;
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

/** Tries to take the lead. Another controller may have taken over first, or the database may have failed again. */
async function unlessLocked(
  takeOver: () => Promise<PostgresStore>,
  logger: Logger,
): Promise<PostgresStore | undefined> {
  try {
    return await takeOver();
  } catch (error) {
    if (!(error instanceof TrunklineError) || error.code !== "store.locked")
      logger.warn({ err: error }, "this controller could not take over as the leader");
    return undefined;
  }
}

class LeaderWatch {
  readonly #reader: PostgresStore;
  readonly #logger: Logger;
  #known: Leader | undefined;
  #problem: StoreProblem | undefined;
  #gone = forMany();

  constructor(reader: PostgresStore, logger: Logger) {
    this.#reader = reader;
    this.#logger = logger;
  }

  get problem(): StoreProblem | undefined {
    return this.#problem;
  }

  /** Address of the leader. Undefined without a leader, and while the leader is starting and has no address yet. */
  get leader(): { readonly url: string; readonly certificate: string | null; readonly gone: AbortSignal } | undefined {
    const { url = null, certificate = null } = this.#known ?? {};
    return url === null ? undefined : { url, certificate, gone: this.#gone.signal };
  }

  async observe(): Promise<boolean> {
    try {
      const leader = await this.#reader.leader();
      if (leader?.url !== this.#known?.url || leader?.since !== this.#known?.since) this.#change(leader);
      // The leader may have renewed its certificate.
      this.#known = leader;
      this.#problem = undefined;
      return leader === undefined;
    } catch (error) {
      const why = `the database does not answer: ${messageOf(error)}`;
      if (this.#problem === undefined) this.#logger.warn(why);
      this.#problem ??= { machine: hostname(), why, since: systemClock.timestamp() };
      return false;
    }
  }

  end(): void {
    this.#gone.abort();
  }

  #change(leader: Leader | undefined): void {
    this.#gone.abort();
    this.#gone = forMany();
    this.#known = leader;
    if (leader === undefined) this.#logger.warn("there is no leading controller");
    else if (leader.url !== null) this.#logger.info({ leader: leader.url }, "this controller follows the leader");
  }
}

/** Each forwarded request adds a listener, so the limit for leaks does not apply. */
function forMany(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}
