import { constants, existsSync, statSync } from "node:fs";
import { access, stat, statfs } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { systemClock } from "@trunkline/adapters";
import { databaseClient } from "@trunkline/config";
import { inspectStore, isNewestSchema, journalHolder, openPostgres, refuseDamagedStore } from "@trunkline/store";
import { refuseLostStore } from "../access/lost-store.ts";
import { TrunklineError, commandLine, messageOf } from "@trunkline/model";
import { httpTransport } from "../access/http-transport.ts";
import { announced } from "../access/announced.ts";
import { databaseOf, openStateStore } from "../access/state-store.ts";
import type { Database } from "../access/state-store.ts";
import { restoreKeyFix, unreadableSecrets, wrongKeyText } from "../access/unreadable-secrets.ts";
import { limits } from "../limits.ts";
import type { Finding, Question } from "./finding.ts";
import { localTime, size } from "../output/units.ts";

export function stateQuestions(journal: string, serviceUrl: string | undefined): readonly Question[] {
  const folder = resolve(dirname(journal));
  return [
    { area: "state", name: "folder", ask: async () => [await folderFinding(folder)] },
    { area: "state", name: "free space", ask: async () => [await spaceFinding(folder)] },
    {
      area: "state",
      name: "store",
      ask: async () => {
        const database = databaseOf(folder);
        return database === undefined ? storeFindings(journal) : [await databaseFinding(database)];
      },
    },
    { area: "state", name: "secrets", ask: async () => await secretFindings(folder) },
    { area: "service", name: "controller", ask: async (signal) => [await serviceFinding(journal, serviceUrl, signal)] },
  ];
}

async function folderFinding(folder: string): Promise<Finding> {
  const about = { area: "state", name: "folder", isNeeded: true } as const;
  const existing = await nearestExisting(folder);
  try {
    await access(existing, constants.W_OK | constants.X_OK);
  } catch {
    const consequence = "no VM can be migrated, because Trunkline cannot record the migration";
    const fix = "make the folder writable for this user, or choose another folder with --state";
    return { ...about, state: "missing", message: `${existing} cannot be written`, consequence, fix };
  }
  if (existing !== folder) return { ...about, state: "ok", message: `${folder} will be created when it is needed` };
  const { mode } = await stat(folder);
  if ((mode & 0o077) === 0) return { ...about, state: "ok", message: folder };
  return {
    ...about,
    state: "degraded",
    message: `${folder} is open to other users (mode ${(mode & 0o777).toString(8)})`,
    consequence: "they can read the history of migrations and the hashes of passwords and tokens",
    fix: commandLine`chmod 700 ${folder}`,
  };
}

async function spaceFinding(folder: string): Promise<Finding> {
  const about = { area: "state", name: "free space", isNeeded: true } as const;
  const existing = await nearestExisting(folder);
  const { bavail, bsize } = await statfs(existing);
  const freeBytes = bavail * bsize;
  const message = `${size(freeBytes)} free at ${existing}`;
  if (freeBytes >= limits.freeSpaceTightBytes) return { ...about, state: "ok", message };
  const consequence = "if the disk is full, no VM can be migrated, because Trunkline cannot record the migration";
  const isEnough = freeBytes >= limits.freeSpaceNeededBytes;
  return { ...about, state: isEnough ? "degraded" : "missing", message, consequence, fix: "free some disk space" };
}

async function secretFindings(folder: string): Promise<readonly Finding[]> {
  // The question about the store reports why it cannot be opened.
  const store = await openStateStore({ state: folder }, true).catch(() => undefined);
  if (store === undefined) return [];
  const secrets = await unreadableSecrets(folder, store).finally(async () => await store.close());
  if (secrets.length === 0) return [];
  return [
    {
      area: "state",
      name: "secrets",
      isNeeded: false,
      state: "degraded",
      message: `${wrongKeyText(folder)}: ${secrets.map(({ what }) => what).join(", ")}`,
      consequence: "this controller cannot send these alarms, or log in to these devices",
      fix: `${restoreKeyFix}: ${secrets.map(({ fix }) => fix).join("; ")}`,
    },
  ];
}

async function databaseFinding(database: Database): Promise<Finding> {
  const about = { area: "state", name: "store", isNeeded: true } as const;
  try {
    const store = await openPostgres({ address: databaseClient(database), clock: systemClock, readOnly: true });
    try {
      const leader = await store.leader();
      const who =
        leader === undefined ? "no leading controller" : `process ${leader.pid} on ${leader.machine} is the leader`;
      return { ...about, state: "ok", message: `${database.url}; ${who}` };
    } finally {
      await store.close();
    }
  } catch (error) {
    const consequence = "no VM can be migrated, and controllers without the database stop";
    const fix = error instanceof TrunklineError ? error.hint : "check the database server";
    return { ...about, state: "missing", message: `${database.url}: ${messageOf(error)}`, consequence, fix };
  }
}

function storeFindings(journal: string): readonly Finding[] {
  const about = { area: "state", name: "store", isNeeded: true } as const;
  try {
    refuseLostStore(journal);
    if (!existsSync(journal))
      return [{ ...about, state: "ok", message: "no store yet; the first migration creates it" }];
    const { version } = inspectStore(journal);
    refuseDamagedStore(journal);
    const message = `${journal}, schema ${version}`;
    const store: Finding = isNewestSchema(version)
      ? { ...about, state: "ok", message }
      : {
          ...about,
          state: "degraded",
          message: `${message}, written by an older version of Trunkline`,
          consequence: "commands that only read data do not work",
          fix: "back up the file; the next trunkline migrate or trunkline serve updates it",
        };
    return [store, ...ownerFindings(journal), leaseFinding(journal)];
  } catch (error) {
    const consequence = "no VM can be migrated with this state folder";
    const fix = error instanceof TrunklineError ? error.hint : "check the permissions of the file";
    return [{ ...about, state: "missing", message: messageOf(error), consequence, fix }];
  }
}

/** Reports store files with another owner, because they keep the service from starting. */
function ownerFindings(journal: string): readonly Finding[] {
  const folder = dirname(journal);
  const { uid } = statSync(folder);
  const foreign = [journal, `${journal}-wal`, `${journal}-shm`].filter(
    (path) => existsSync(path) && statSync(path).uid !== uid,
  );
  if (foreign.length === 0) return [];
  return [
    {
      area: "state",
      name: "owner",
      isNeeded: true,
      state: "missing",
      message: `${foreign.join(", ")} and ${folder} have different owners`,
      consequence: "a service that runs as the owner of the folder cannot open its store",
      fix: commandLine(["chown", `--reference=${folder}`, ...foreign]),
    },
  ];
}

export const controllerLogin = "controller's login";

/** The controller runs as the owner of the state folder, and has other ssh keys than the user `uid`. */
export function loginFindings(folder: string, uid: number | undefined): readonly Finding[] {
  if (!existsSync(folder) || statSync(folder).uid === uid) return [];
  return [
    {
      area: "hosts",
      name: controllerLogin,
      isNeeded: false,
      state: "unknown",
      message: `the hosts were tested with your ssh keys, but ${folder} belongs to another user`,
      fix: "run doctor as that user; for the service: runuser -u trunkline -- trunkline doctor --config /etc/trunkline/trunkline.yaml",
    },
  ];
}

function leaseFinding(journal: string): Finding {
  const about = { area: "state", name: "lease", isNeeded: false } as const;
  const holder = journalHolder(journal);
  if (holder === undefined) return { ...about, state: "ok", message: "no process uses the store" };
  const since = holder.since === undefined ? "" : ` since ${localTime(holder.since)}`;
  return { ...about, state: "ok", message: `the store is in use by process ${holder.pid} (${holder.command})${since}` };
}

/** Checks the named service, or the service whose address is in the store's lease. */
async function serviceFinding(journal: string, named: string | undefined, signal: AbortSignal): Promise<Finding> {
  const about = { area: "service", name: "controller", isNeeded: false } as const;
  const { url, certificate } = named === undefined ? addressOf(journal) : { url: named };
  if (url === undefined)
    return { ...about, state: "ok", message: "no controller uses this state folder; commands work without one" };
  try {
    const request = { method: "GET", path: "/health", headers: {}, signal } as const;
    const answer = await httpTransport(url, certificate).send(request);
    await answer.text();
    if (answer.status === 200) return { ...about, state: "ok", message: `${url} answers` };
    throw new Error(`HTTP status ${answer.status}`);
  } catch (error) {
    const cause = error instanceof Error && error.cause instanceof Error ? error.cause.message : messageOf(error);
    return {
      ...about,
      state: "degraded",
      message: `${url} cannot be used: ${cause}`,
      consequence: "hosts are not monitored, and queued migrations do not start",
      fix: "find the cause with: systemctl status trunkline; journalctl -u trunkline",
    };
  }
}

function addressOf(journal: string): { readonly url?: string; readonly certificate?: string | null } {
  try {
    return announced(dirname(journal)) ?? journalHolder(journal) ?? {};
  } catch {
    return {};
  }
}

async function nearestExisting(folder: string): Promise<string> {
  const isThere = await access(folder, constants.F_OK).then(
    () => true,
    () => false,
  );
  return isThere || dirname(folder) === folder ? folder : await nearestExisting(dirname(folder));
}
