import { existsSync } from "node:fs";
import { Argument } from "commander";
import type { Command } from "commander";
import { AllLogins, systemClock } from "@trunkline/adapters";
import type { UnreadableSecret } from "@trunkline/adapters";
import { databaseClient, keyFileIn, readConfig } from "@trunkline/config";
import { backUpStore, markRestored, moveStore, restoreBackup } from "@trunkline/store";
import { TrunklineError, countText } from "@trunkline/model";
import { actAsOwnerOf } from "../access/act-as-owner.ts";
import { databaseOf, openStateStore, rememberDatabase } from "../access/state-store.ts";
import type { StateStore } from "../access/state-store.ts";
import { restoreKeyFix, unreadableSecrets, wrongKeyText } from "../access/unreadable-secrets.ts";
import { journalPath, stateFolder } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { note, printJson, printText } from "../output/print.ts";

export function addStoreCommands(program: Command): void {
  const store = program.command("store").description("back up and restore the controller's data");
  store
    .command("backup")
    .argument("<file>", "new file for the backup")
    .description("back up the store, even while a controller is running; not for PostgreSQL")
    .action(async (file: string, _: unknown, command: Command) => {
      await backup(file, command.optsWithGlobals<GlobalOptions>());
    });
  store
    .command("restore")
    .argument("<file>", "file that was written by trunkline store backup")
    .description("restore a backup; keeps the old store; stop the controller first; not for PostgreSQL")
    .action(async (file: string, _: unknown, command: Command) => {
      await restore(file, command.optsWithGlobals<GlobalOptions>());
    });
  store
    .command("mark-restored")
    .description(
      "mark the records of VMs as old after a restore by other means, such as pg_restore; stop the controller first",
    )
    .action(async (_: unknown, command: Command) => {
      await mark(command.optsWithGlobals<GlobalOptions>());
    });
  store
    .command("move")
    .addArgument(new Argument("<to>", "new location of the store").choices(["database", "file"]))
    .requiredOption("--config <file>", "configuration file with the address of the database in `store`")
    .description(
      "move the store into a database that several controllers share, or back into a file; stop the controller first",
    )
    .action(async (to: "database" | "file", _: unknown, command: Command) => {
      await move(to, command.optsWithGlobals<MoveOptions>());
    });
}

interface MoveOptions extends GlobalOptions {
  readonly config: string;
}

async function move(to: "database" | "file", given: MoveOptions): Promise<void> {
  const { store: database, stateFolder: configured } = readConfig(given.config);
  if (database === undefined)
    throw new TrunklineError("usage.invalid", `${given.config} has no database address`, {
      hint: "Add it to the file: store: { url: postgres://USER@HOST/DATABASE }",
    });
  const state = given.state ?? configured;
  const options = state === undefined ? given : { ...given, state };
  const path = journalPath(options);
  actAsOwnerOf(stateFolder(options));
  const { rows, kept } = await moveStore({ to, path, address: databaseClient(database), clock: systemClock });
  rememberDatabase(stateFolder(options), to === "database" ? database : undefined);
  const where = to === "database" ? database.url : path;
  if (options.json === true) {
    printJson({ store: where, rows, kept });
    return;
  }
  printText(`${rows} rows were copied to ${where} and verified` + (kept === null ? "" : `; ${kept} is no longer used`));
  if (to === "file") printText(`Remove \`store\` from ${given.config} before the next start.`);
}

async function backup(file: string, options: GlobalOptions): Promise<void> {
  const path = journalPath(options);
  refuseDatabase(options, "pg_dump");
  const folder = stateFolder(options);
  await backUpStore({ from: path, to: file, clock: systemClock, logins: new AllLogins(folder).list() });
  if (options.json === true) return printJson({ store: path, file });
  printText(`${path} was copied to ${file}`);
  const key = keyFileIn(folder);
  if (existsSync(key)) note(`The passwords in the backup need the key ${key}. Keep a copy of it in another place.`);
}

async function restore(file: string, options: GlobalOptions): Promise<void> {
  const path = journalPath(options);
  refuseDatabase(options, "pg_restore. Afterwards, run: trunkline store mark-restored");
  const { replaced } = await restoreBackup({ from: file, to: path, clock: systemClock });
  const store = await openStateStore(options, true);
  const unreadable = await restoreLogins(stateFolder(options), store).finally(async () => await store.close());
  if (options.json === true) return printJson({ store: path, file, replaced, unreadable });
  printText(
    `${path} was restored from ${file}` + (replaced === null ? "" : `; the previous store was kept in ${replaced}`),
  );
  printUnreadable(stateFolder(options), unreadable);
}

async function restoreLogins(folder: string, store: StateStore): Promise<readonly UnreadableSecret[]> {
  new AllLogins(folder).restore(await store.logins());
  return await unreadableSecrets(folder, store);
}

function printUnreadable(folder: string, secrets: readonly UnreadableSecret[]): void {
  if (secrets.length === 0) return;
  printText([
    `${wrongKeyText(folder)}:`,
    secrets.map(({ what, fix }) => `  ${what}: ${fix}`),
    `Fix: ${restoreKeyFix}.`,
  ]);
}

async function mark(options: GlobalOptions): Promise<void> {
  actAsOwnerOf(stateFolder(options));
  const store = await openStateStore(options, false);
  try {
    await markRestored(store, systemClock.timestamp());
    const vms = (await store.definitions.list()).length;
    const unreadable = await restoreLogins(stateFolder(options), store);
    if (options.json === true) return printJson({ vms, unreadable });
    printText(`the controller will read ${countText(vms, "VM")} again before a failover`);
    printUnreadable(stateFolder(options), unreadable);
  } finally {
    await store.close();
  }
}

/** Rejects stores in a database, because backup and restore copy files. */
function refuseDatabase(options: GlobalOptions, tool: string): void {
  const database = databaseOf(stateFolder(options));
  if (database === undefined) return;
  throw new TrunklineError(
    "store.failed",
    `the store of ${stateFolder(options)} is in ${database.url}, not in a file`,
    {
      hint: `Use the tools of PostgreSQL: ${tool}`,
    },
  );
}
