/**
 * Opens the store of a service. A store file belongs to a single service. A database may have another leader, which
 * this controller follows until the leader's lease ends. The leader election is in the package `election`.
 */
import { accessSync, constants, existsSync } from "node:fs";
import { hostname } from "node:os";
import { dirname } from "node:path";
import { systemClock } from "@trunkline/adapters";
import { Seals, databaseClient, keyFileIn, makeFolder } from "@trunkline/config";
import { openPostgres, openStore, storeLimits } from "@trunkline/store";
import type { Logger, ServiceConfig } from "@trunkline/config";
import type { Collector } from "@trunkline/controller";
import type { MintedCredential } from "@trunkline/server";
import type { PostgresStore } from "@trunkline/store";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { Clock, World } from "@trunkline/ports";
import type { AssembleOptions } from "./assemble.ts";
import { noteStoreInUse, refuseEmptyDatabase, refuseLostStore } from "../access/lost-store.ts";
import { databaseOf, rememberDatabase } from "../access/state-store.ts";
import type { StateStore } from "../access/state-store.ts";
import { announceFile, fingerprintOf, forgetAnnouncement, writeLocalToken } from "./announcement.ts";
import { follow } from "./follow.ts";
import type { FollowOptions } from "./follow.ts";
import { notifyReady } from "./notify-systemd.ts";

export interface LeadOptions {
  readonly config: ServiceConfig;
  readonly fileFields: FollowOptions["fileFields"];
  readonly folder: string;
  readonly path: string;
  readonly database: ServiceConfig["store"];
  /** Gives the stored records their times. */
  readonly clock: Clock;
  readonly logger: Logger;
  readonly local: MintedCredential;
  readonly tls: AssembleOptions["tls"];
  readonly openWorld: () => Promise<World>;
  readonly stop: AbortSignal;
}

export interface Lead {
  readonly store: StateStore;
  /** Configuration of the service, with the port that this controller used as a follower. */
  readonly config: ServiceConfig;
  /** Hosts of the former follower. Undefined if this controller did not follow. */
  readonly world?: World;
  readonly collector?: Collector;
}

/** @returns undefined if the process was stopped before this controller could lead. */
export async function takeLead(options: LeadOptions): Promise<Lead | undefined> {
  const { config, folder, path, database, clock, logger } = options;
  const keptEvents = config.retention.events;
  prepareFolder(dirname(path));
  refuseOtherStore(path, database);
  rememberDatabase(dirname(path), database);
  if (database === undefined) {
    refuseLostStore(path);
    return { store: await openStore({ path, clock, keptEvents }), config };
  }
  const address = databaseClient(database);
  const seals = new Seals(keyFileIn(folder));
  const takeOver = async (): Promise<PostgresStore> => {
    const store = await openPostgres({ address, clock, keptEvents, seals, onEmpty: () => refuseEmptyDatabase(folder) });
    store.lost.addEventListener("abort", () => {
      endAtOnce(folder, logger, store.lost.reason);
    });
    return store;
  };
  try {
    return { store: await takeOver(), config };
  } catch (error) {
    if (!(error instanceof TrunklineError) || error.code !== "store.locked") throw error;
    logger.info({ leader: error.details }, "another controller is the leader");
  }
  const reader = await openPostgres({ address, clock, readOnly: true, seals });
  let port = config.listen.port;
  let world: World | undefined;
  let isTaken = false;
  try {
    world = await options.openWorld();
    const taken = await follow({
      ...options,
      world,
      reader,
      memoryCredentials: [options.local.record],
      takeOver,
      onListening: (url) => {
        port = Number(new URL(url).port);
        writeLocalToken(folder, options.local.secret);
        noteStoreInUse(folder);
        announceFile(folder, url, fingerprintOf(options.tls));
        logger.info({ url }, "the controller is ready as a follower");
        void notifyReady(`follower at ${url}`, logger);
      },
      onRenewed: (url, tls) => {
        announceFile(folder, url, fingerprintOf(tls));
      },
    });
    if (taken === undefined) return undefined;
    isTaken = true;
    return { ...taken, config: { ...config, listen: { ...config.listen, port } }, world };
  } finally {
    if (!isTaken) await world?.close();
    await reader.close();
  }
}

function prepareFolder(folder: string): void {
  try {
    makeFolder(folder);
    accessSync(folder, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (cause) {
    throw new TrunklineError("config.invalid", `the state folder ${folder} cannot be used: ${messageOf(cause)}`, {
      hint: "Make it writable for the user of the service, or choose another folder with stateFolder in the configuration or with --state.",
      cause,
    });
  }
}

/**
 * Refuses to start if the data is in another store, because moves, accounts and added hosts would seem to be lost.
 * @throws config.invalid
 */
function refuseOtherStore(path: string, database: ServiceConfig["store"]): void {
  const former = databaseOf(dirname(path));
  if (database === undefined && former !== undefined)
    throw new TrunklineError(
      "config.invalid",
      `the data of ${dirname(path)} is in the database ${former.url}, which the configuration does not mention`,
      {
        hint: "Add the database to `store` in the configuration, or move the data back into a file with: trunkline store move file --config FILE. FILE must have the database in `store`.",
      },
    );
  if (database !== undefined && former === undefined && existsSync(path))
    throw new TrunklineError("config.invalid", `the data is in the file ${path}, not in the database ${database.url}`, {
      hint: "Move the data with: trunkline store move database --config FILE. Or rename the file to start without data.",
    });
}

/**
 * Ends the process, because another controller leads. The other controller settles the work in progress, as after a
 * crash.
 */
function endAtOnce(folder: string, logger: Logger, why: unknown): void {
  logger.fatal({ err: why }, "the controller is stopping because it lost the lead");
  forgetAnnouncement(folder);
  process.exit(1);
}

/**
 * Releases the lease and ends the process. Another controller leads within a second and settles the work in progress.
 */
export async function giveUpLead(folder: string, logger: Logger, store: StateStore, why: string): Promise<void> {
  const timeout = systemClock.sleep(storeLimits.leaseMarginMs, new AbortController().signal);
  await Promise.race([store.close(), timeout]).catch(() => undefined);
  endAtOnce(folder, logger, new TrunklineError("store.failed", `another controller should take over: ${why}`));
}

/** Returns the address for other controllers. Contains the machine's name if the service listens at all addresses. */
export function urlForOthers(url: string, { host }: ServiceConfig["listen"]): string {
  if (host !== "0.0.0.0" && host !== "::") return url;
  const { protocol, port } = new URL(url);
  return `${protocol}//${hostname()}:${port}`;
}
