/**
 * `trunkline serve`: takes the store's lease, which another controller may hold for a while, listens, settles the work
 * of an earlier process and then reports that the service is ready.
 * - First interrupt: no further move starts, and running moves can finish.
 * - Second interrupt: moves are cancelled if possible. A switch-over always completes.
 */
import { readFileSync, rmSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname } from "node:path";
import { createSecureContext } from "node:tls";
import { realWorld, systemClock, systemRandom } from "@trunkline/adapters";
import { LiveConfig, createLogger, readConfig, readInventory, writeOwn, writtenFields } from "@trunkline/config";
import type { Logger, ServiceConfig } from "@trunkline/config";
import { StoreWatch } from "@trunkline/controller";
import type { Collector, Service } from "@trunkline/controller";
import { ServedCertificate, createAdminToken, listen, mintCredential } from "@trunkline/server";
import type { MintedCredential, Stories } from "@trunkline/server";
import { TrunklineError, noHosts, commandLine, messageOf } from "@trunkline/model";
import type { Inventory } from "@trunkline/model";
import type { Clock, World } from "@trunkline/ports";
import { reachOf, unfitToLead } from "@trunkline/election";
import { assemble } from "./assemble.ts";
import { firstTokenFile, forgetStoreInUse, noteStoreInUse } from "../access/lost-store.ts";
import { announced } from "../access/announced.ts";
import type { StateStore } from "../access/state-store.ts";
import { hasOwnHosts } from "../access/own-hosts.ts";
import { controllerFolderOf } from "../access/unnamed-lab.ts";
import {
  chosenLab,
  namesHosts,
  namesState,
  inventoryOrNone,
  journalPath,
  stateFolder,
  defaultFolder,
} from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { note, printJson, printText } from "../output/print.ts";
import { announceFile, fingerprintOf, forgetAnnouncement, writeLocalToken } from "./announcement.ts";
import { notifyReady } from "./notify-systemd.ts";
import { policyTrials } from "./policy-trials.ts";
import { logProcessErrors, usesPrettyLog } from "./service-output.ts";
import { giveUpLead, takeLead, urlForOthers } from "./take-lead.ts";
import { watchSecrets } from "./watch-secrets.ts";
import { simulationFolder } from "../access/running-simulation.ts";

export interface ServeOptions extends GlobalOptions {
  readonly config?: string;
  readonly host?: string;
  readonly port?: string;
  readonly simulated?: boolean;
  readonly seed?: string;
  readonly detach?: boolean;
  readonly stop?: boolean;
}

export type OpenWorld = (options: ServeOptions, config: ServiceConfig, folder: string) => Promise<World>;

/** What `trunkline demo` adds to a controller with a simulated cluster. */
export interface Demo {
  readonly clock: Clock;
  adjust(config: ServiceConfig): ServiceConfig;
  /** Fills the new store before the controller opens it. */
  prepare(path: string, stop: AbortSignal): Promise<void>;
  storiesOf(service: Service, settings: LiveConfig, stop: AbortSignal): Stories;
  printStart(url: string, token: string, folder: string): void;
}

export async function serve(options: ServeOptions, openWorld: OpenWorld = worldOf, demo?: Demo): Promise<void> {
  const written = demo?.adjust(configOf(options)) ?? configOf(options);
  const { folder, path } = servedJournal(options);
  // Delete the data of the last simulation, unless a running service still uses it. Opening the store then fails
  // because of its lease.
  if (options.simulated === true && announced(folder) === undefined) forgetSimulation(path);
  const logger = createLogger({ ...written.log, clock: systemClock });
  // Commands on this machine log in with this token. It is valid until the process ends.
  const local = mintCredential(
    { kind: "token", actor: "local", role: "admin", livesMs: null },
    systemClock,
    systemRandom,
  );
  const stopping = stopSignals(logger);
  const undoLogging = usesPrettyLog(written.log) ? () => undefined : logProcessErrors(logger);
  try {
    await demo?.prepare(path, stopping.first);
    if (stopping.first.aborted) return;
    const lead = await takeLead({
      config: written,
      fileFields: writtenFields(options.config),
      folder,
      path,
      // A simulated cluster exists only in this process, so no other controller could lead.
      database: options.simulated === true ? undefined : written.store,
      clock: demo?.clock ?? systemClock,
      logger,
      local,
      tls: tlsOf(written),
      openWorld: async () => await openWorld(options, written, folder),
      stop: stopping.first,
    });
    if (lead === undefined) return;
    const { config, store, collector } = lead;
    let { world } = lead;
    const takesOver = world !== undefined;
    try {
      world ??= await openWorld(options, config, folder);
      await run({ options, config, folder, logger, store, world, takesOver, collector, local, stopping, demo });
    } finally {
      await collector?.stop();
      await world?.close();
      await store.close();
    }
  } finally {
    stopping.release();
    undoLogging();
    forgetAnnouncement(folder);
  }
}

export function servedJournal(options: ServeOptions): { readonly folder: string; readonly path: string } {
  const folder = folderOf(options, configOf(options));
  return { folder, path: journalPath({ ...options, state: folder }) };
}

interface Serving {
  readonly options: ServeOptions;
  readonly config: ServiceConfig;
  readonly folder: string;
  readonly logger: Logger;
  readonly store: StateStore;
  readonly world: World;
  readonly takesOver: boolean;
  readonly collector: Collector | undefined;
  readonly local: MintedCredential;
  readonly stopping: StopSignals;
  readonly demo: Demo | undefined;
}

async function run(serving: Serving): Promise<void> {
  const { options, config, folder, logger, store, world, takesOver, collector, local, stopping, demo } = serving;
  let state = { isReady: false, why: "the controller is finishing the interrupted work of an earlier process" };
  const tls = tlsOf(config);
  const abortController = new AbortController();
  const announce = { url: "", certificate: fingerprintOf(tls) };
  const storeWatch = new StoreWatch({
    clock: systemClock,
    machine: hostname(),
    write: async () => {
      await store.announce(announce.url, announce.certificate);
      store.reserveSpace?.();
    },
    freeBytes: async () => (store.keyOf === undefined ? await freeBytesIn(folder) : undefined),
  });
  const settings = await LiveConfig.open(config, writtenFields(options.config), store.intents, store.seals);
  const { service, app } = await assemble({
    settings,
    world,
    takesOver,
    collector,
    store,
    isSimulated: options.simulated === true,
    config,
    logger,
    memoryCredentials: [local.record],
    trials: policyTrials(),
    storiesOf: (own) => demo?.storiesOf(own, settings, stopping.first),
    readiness: () => {
      const { problem } = storeWatch;
      return problem === undefined || !state.isReady ? state : { isReady: false, why: problem.why };
    },
    storeProblem: () => storeWatch.problem,
    tls,
    ...(store.keyOf === undefined ? {} : { peers: async (controller) => await store.keyOf?.(controller) }),
  });
  try {
    const url = await listen(app, config.listen).catch(async (error: unknown) => {
      // A simulation is a trial beside other controllers, and prints its address.
      if (options.simulated !== true || options.port !== undefined || options.config !== undefined) throw error;
      return await listen(app, { ...config.listen, port: 0 });
    });
    writeLocalToken(folder, local.secret);
    noteStoreInUse(folder);
    const adminToken = await firstToken(store, folder);
    await watchSecrets(folder, store, logger, abortController.signal);
    await service.start();
    world.physicalSwitches?.();
    state = { isReady: true, why: "" };
    // Publish the address only after the start, because earlier requests would be rejected.
    announce.url = urlForOthers(url, config.listen);
    await store.announce(announce.url, announce.certificate);
    void storeWatch.run(abortController.signal);
    if (config.listen.tls !== undefined) {
      const onRenewed = async (pair: NonNullable<typeof tls>): Promise<void> => {
        announce.certificate = fingerprintOf(pair);
        announceFile(folder, url, announce.certificate);
        await store.announce(announce.url, announce.certificate);
      };
      const certificate = { app, files: config.listen.tls, clock: systemClock, logger, onRenewed };
      void new ServedCertificate(certificate).watch(abortController.signal);
    }
    announceFile(folder, url, announce.certificate);
    const lab = await labOf(options, config, folder);
    if (lab !== undefined && announced(controllerFolderOf(lab)) === undefined)
      announceFile(controllerFolderOf(lab), url, announce.certificate);
    const storedIn = store.keyOf === undefined ? folder : (config.store?.url ?? folder);
    if (demo === undefined || adminToken === undefined)
      printStart({ options, config, folder, storedIn, url, adminToken, world, logger });
    else demo.printStart(url, adminToken.secret, folder);
    logger.info(
      {
        url,
        hosts: world.inventory.hosts.length,
        storedIn,
        ...(options.simulated === true ? { simulated: true } : {}),
      },
      "the controller is ready",
    );
    await notifyReady(`answers at ${url}`, logger);
    const othersReach = store.reachOfOthers?.bind(store);
    if (othersReach !== undefined)
      void unfitToLead({ reach: () => reachOf(service), othersReach, clock: systemClock, logger }, stopping.first).then(
        async (why) => {
          if (why !== undefined) await giveUpLead(folder, logger, store, why);
        },
      );
    await aborted(stopping.first);
  } finally {
    state = { isReady: false, why: "the controller is stopping" };
    try {
      // Stop the service even after a failed start, because its work in progress would continue without a store.
      await stopInTurn(service, serving);
    } finally {
      abortController.abort();
      forgetAnnouncement(folder);
      await app.close();
    }
  }
  logger.info("the controller has stopped");
}

async function stopInTurn(service: Service, { config, logger, stopping }: Serving): Promise<void> {
  const left = service.moves.unfinished.admitted();
  const timeoutMs = config.shutdown.waitForMovesMs;
  if (left.length > 0)
    logger.warn(
      { moves: left.map((move) => move.id) },
      `waiting up to ${timeoutMs} ms for the migrations of ${left.map((move) => move.vmName).join(", ")}; interrupt again to cancel them`,
    );
  await service.stop(AbortSignal.any([stopping.second, systemClock.deadline(timeoutMs)]));
}

/** Returns undefined if the file system does not report its size. */
async function freeBytesIn(folder: string): Promise<number | undefined> {
  const { blocks, bavail, bsize } = await statfs(folder);
  return blocks === 0 ? undefined : bavail * bsize;
}

function configOf(options: ServeOptions): ServiceConfig {
  const config = readConfig(options.config);
  const port = options.port === undefined ? config.listen.port : portOf(options.port);
  return { ...config, listen: { ...config.listen, host: options.host ?? config.listen.host, port } };
}

function portOf(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new TrunklineError("usage.invalid", `--port ${text} is not a TCP port`);
}

function folderOf(options: ServeOptions, config: ServiceConfig): string {
  const named = options.state ?? config.stateFolder ?? process.env["TRUNKLINE_STATE"];
  if (options.simulated === true) return simulationFolder(named ?? defaultFolder());
  const inventory = options.inventory ?? config.inventory;
  return named ?? stateFolder({ ...options, ...(inventory === undefined ? {} : { inventory }) });
}

/** Each start creates a new simulated cluster, so the old store is deleted. */
function forgetSimulation(path: string): void {
  for (const suffix of ["", "-wal", "-shm"]) rmSync(`${path}${suffix}`, { force: true });
  forgetStoreInUse(dirname(path));
}

async function worldOf(options: ServeOptions, config: ServiceConfig, folder: string): Promise<World> {
  if (options.simulated !== true) return realWorld(await inventoryOf(options, config, folder), folder);
  if (options.seed !== undefined && !/^\d{1,9}$/.test(options.seed))
    throw new TrunklineError("usage.invalid", `--seed ${options.seed} is not a whole number`);
  const seed = Number(options.seed ?? "1");
  const { SimulatedCluster, demoCluster } = await import("@trunkline/simulator");
  return new SimulatedCluster({ ...demoCluster(seed), seed, clock: systemClock }).connect("controller").world;
}

async function inventoryOf(options: ServeOptions, config: ServiceConfig, folder: string): Promise<Inventory> {
  if (config.inventory !== undefined && options.inventory === undefined) return readInventory(config.inventory);
  const isKeptFromLab = chosenLab(options) !== undefined && (await labOf(options, config, folder)) === undefined;
  return isKeptFromLab ? noHosts : await inventoryOrNone({ ...options, state: folder });
}

/** Returns the lab whose hosts this controller wants. A named state folder with added hosts does not belong to a lab. */
async function labOf(options: ServeOptions, config: ServiceConfig, folder: string): Promise<string | undefined> {
  const lab = options.simulated === true || config.inventory !== undefined ? undefined : chosenLab(options);
  if (lab === undefined || namesHosts(options)) return lab;
  const isFolderNamed = namesState(options) || folder !== stateFolder(options);
  return isFolderNamed && (await hasOwnHosts(folder)) ? undefined : lab;
}

function tlsOf({ listen: { tls } }: ServiceConfig): { readonly cert: string; readonly key: string } | undefined {
  if (tls === undefined) return undefined;
  const read = (field: string, path: string): string => {
    try {
      return readFileSync(path, "utf8");
    } catch (cause) {
      throw new TrunklineError("config.invalid", `listen.tls.${field} could not be read: ${messageOf(cause)}`, {
        hint: "Use a PEM file that the user of the service can read. Paths are relative to the configuration file.",
        cause,
      });
    }
  };
  const pair = { cert: read("certFile", tls.certFile), key: read("keyFile", tls.keyFile) };
  try {
    createSecureContext(pair);
  } catch (cause) {
    throw new TrunklineError("config.invalid", `listen.tls cannot be used: ${messageOf(cause)}`, {
      hint: `Both files must be in PEM format, and the key must belong to the certificate: ${tls.certFile}, ${tls.keyFile}`,
      cause,
    });
  }
  return pair;
}

interface FirstToken {
  readonly secret: string;
  readonly file: string;
}

/** @returns undefined if accounts exist. The log contains the file name, but not the secret. */
async function firstToken({ accounts }: StateStore, folder: string): Promise<FirstToken | undefined> {
  const known = (await accounts.users()).length + (await accounts.credentials()).length;
  if (known > 0) return undefined;
  const { secret } = await createAdminToken(accounts, "first-admin", systemClock, systemRandom);
  const file = firstTokenFile(folder);
  writeOwn(file, `${secret}\n`);
  return { secret, file };
}

interface Started {
  readonly options: ServeOptions;
  readonly config: ServiceConfig;
  readonly folder: string;
  readonly storedIn: string;
  readonly url: string;
  readonly adminToken: FirstToken | undefined;
  readonly world: World;
  readonly logger: Logger;
}

function printStart({ options, config, folder, storedIn, url, adminToken, world, logger }: Started): void {
  const simulated = options.simulated === true;
  const hosts = world.inventory.hosts.map((host) => host.name);
  const { secret = null, file = null } = adminToken ?? {};
  if (options.json === true) {
    const token = { adminToken: secret, adminTokenFile: file };
    printJson({ url, pid: process.pid, stateFolder: folder, simulated, hosts, ...token });
  }
  if (options.json === true || !usesPrettyLog(config.log)) {
    if (simulated) logger.info("simulated cluster: users, rules and events are deleted when this process stops");
    if (file !== null) logger.info({ file }, "first start: the file contains the token of the first admin");
    return;
  }
  if (simulated)
    note(
      "SIMULATION: hosts, virtual machines and traffic exist only in this process. Everything is deleted when it stops.",
    );
  if (file !== null) note(`First start: the token of the first admin is in ${file}`);
  // Print the token only on a terminal, because other outputs may be stored as a log.
  if (secret !== null && process.stdout.isTTY) printText(secret);
  note(
    simulated ? `The controller runs at ${url}.` : `The controller runs at ${url} and stores its data in ${storedIn}.`,
  );
  note(
    hosts.length === 0
      ? "There are no hosts yet. Add one with: trunkline host add HOST"
      : `Hosts: ${hosts.join(", ")}.`,
  );
  if (simulated) note(`Use it with: ${commandLine`trunkline --state ${folder} vm list`}`);
}

interface StopSignals {
  readonly first: AbortSignal;
  readonly second: AbortSignal;
  release(): void;
}

function stopSignals(logger: Logger): StopSignals {
  const [first, second] = [new AbortController(), new AbortController()];
  const onSignal = (name: NodeJS.Signals): void => {
    const isFirst = !first.signal.aborted;
    logger.info({ signal: name }, isFirst ? "the controller is stopping" : "running migrations are being cancelled");
    (isFirst ? first : second).abort();
  };
  process.on("SIGINT", onSignal);
  process.on("SIGTERM", onSignal);
  return {
    first: first.signal,
    second: second.signal,
    release: () => {
      process.off("SIGINT", onSignal);
      process.off("SIGTERM", onSignal);
    },
  };
}

async function aborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  await new Promise<void>((resolve) => {
    signal.addEventListener("abort", () => {
      resolve();
    });
  });
}
