/**
 * Runs a controller inside the command's process, without a socket. The controller settles moves that a dead process
 * left, polls the cluster once and starts no automatic actions.
 */
import { realWorld, systemClock, systemRandom } from "@trunkline/adapters";
import { createClient } from "@trunkline/api";
import type { Client } from "@trunkline/api";
import { LiveConfig, readConfig } from "@trunkline/config";
import type { ServiceConfig } from "@trunkline/config";
import { Service, pausedGuests } from "@trunkline/controller";
import { noHosts } from "@trunkline/model";
import type { Inventory } from "@trunkline/model";
import { silentLog } from "@trunkline/ports";
import type { ServiceLog, Store } from "@trunkline/ports";
import { directTransport, mintCredential } from "@trunkline/server";
import { hasManagerFile, inventoryOrNone, namesHosts, namesState, resolveInventory, stateFolder } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { linesOf } from "../output/lines.ts";
import { note } from "../output/print.ts";
import { reportText } from "../output/text.ts";
import { version } from "../version.ts";
import { dispatcherOptionsOf, serviceOptionsOf } from "./assemble-service.ts";
import { openStateStore, withoutWrites } from "./state-store.ts";
import type { StateStore } from "./state-store.ts";
import { userName } from "./user-name.ts";

export interface AccessOptions {
  /**
   * The command changes something. An embedded controller then takes the store's lease and settles unfinished moves.
   */
  readonly acts: boolean;
  /** The command requires a running controller, because its effect must outlast the command. */
  readonly needsService?: boolean;
  /** False for commands that read only the store. */
  readonly needsInventory?: boolean;
}

export interface EmbeddedService {
  readonly client: Client;
  close(): Promise<void>;
}

export async function embedService(
  options: GlobalOptions,
  { acts, needsInventory = true }: AccessOptions,
): Promise<EmbeddedService> {
  const opened = await openStateStore(options, !acts);
  const inventory = await closingOnError(opened, async () => await declaredHosts(options, opened, needsInventory));
  const pass = mintCredential(
    { kind: "token", actor: userName(), role: "admin", livesMs: null },
    systemClock,
    systemRandom,
  );
  const world = realWorld(inventory, stateFolder(options), { isCommand: true });
  const config = await closingOnError(opened, async () => await commandConfig(opened));
  let isStarting = true;
  const parts = { world, store: acts ? opened : withoutWrites(opened), config };
  const service = new Service({
    ...serviceOptionsOf(parts),
    as: "command",
    log: logWhile(() => isStarting),
    onReport: (report) => {
      if (!isStarting) return;
      const [headline = "", ...details] = linesOf(reportText(report));
      note([`finished an interrupted migration: ${headline}`, details]);
    },
  });
  const transport = directTransport(
    {
      ...dispatcherOptionsOf(service, parts),
      logger: { warn: () => undefined, error: () => undefined },
      about: { version, isSimulated: false },
      readiness: () => ({ isReady: true, why: "" }),
    },
    pass.record,
  );
  const close = async (): Promise<void> => {
    await service.stop(AbortSignal.abort());
    transport.close();
    await world.close();
    await opened.close();
  };
  try {
    await service.start();
    for (const text of await pausedGuests(world, opened.journal, new AbortController().signal))
      note(`warning: ${text}`);
  } catch (error) {
    await close();
    throw error;
  }
  isStarting = false;
  return { client: createClient({ transport }), close };
}

/** Applies the stored settings, except those that turn automation on: no command may claim that something acts for it. */
async function commandConfig({ intents, seals }: StateStore): Promise<ServiceConfig> {
  const defaults = readConfig(undefined);
  const { balance, power, failover, storage, updates, network, pools, migration } = await LiveConfig.open(
    defaults,
    new Set(),
    intents,
    seals,
  );
  return {
    ...defaults,
    observe: { ...defaults.observe, intervalMs: embeddedIntervalMs },
    balance: { ...balance, automation: defaults.balance.automation },
    power: { ...power, automation: defaults.power.automation },
    failover: { ...failover, automation: defaults.failover.automation },
    storage: { ...storage, automation: defaults.storage.automation },
    updates: { ...updates, automation: defaults.updates.automation },
    network,
    pools,
    migration,
  };
}

/**
 * Returns the hosts of the inventory or of the running lab. Hosts from `host add` are in the store. A named state
 * folder with added hosts does not belong to a lab.
 */
async function declaredHosts(options: GlobalOptions, { intents }: Store, isNeeded: boolean): Promise<Inventory> {
  const hasOwn =
    !namesHosts(options) && (!isNeeded || hasManagerFile(stateFolder(options)) || (await intents.hosts()).length > 0);
  if (hasOwn && namesState(options)) return noHosts;
  return await (hasOwn ? inventoryOrNone(options) : resolveInventory(options));
}

async function closingOnError<T>(opened: Store, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    await opened.close();
    throw error;
  }
}

/** Prints log messages while unfinished moves are settled. Afterwards the command reports its own move. */
const logWhile = (isHeard: () => boolean): ServiceLog => ({
  ...silentLog,
  info: (text) => {
    if (isHeard() && !text.startsWith("migration of ")) note(text);
  },
  warn: (text) => {
    if (isHeard()) note(text);
  },
});

/** Poll interval. Commands end before the second poll. */
const embeddedIntervalMs = 60_000;
