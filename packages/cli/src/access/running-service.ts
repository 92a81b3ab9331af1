/**
 * Finds the running controller by `--server` or by the state folder. Local commands log in with a token file, which only
 * users with access to the database can read.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createBriefClient, userHeader } from "@trunkline/api";
import type { Client, Transport } from "@trunkline/api";
import { startTimeOf } from "@trunkline/store";
import { TrunklineError, messageOf } from "@trunkline/model";
import { setTimeout as sleep } from "node:timers/promises";
import { journalPath, stateFolder } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { version } from "../version.ts";
import { note } from "../output/note.ts";
import { httpTransport } from "./http-transport.ts";
import { userName } from "./user-name.ts";
import { limits } from "../limits.ts";
import { restartTimeout } from "./request-timeout.ts";

export const localTokenFile = (folder: string): string => join(folder, "local-token");

export interface RunningService {
  readonly url: string;
  readonly client: Client;
  readonly isNamed: boolean;
}

export async function runningService(options: GlobalOptions): Promise<RunningService | undefined> {
  const service = announcedService(options);
  if (service !== undefined) return service;
  const url = await holderUrl(journalPath(options));
  return url === undefined ? undefined : connectTo(url, tokenFor(options), false);
}

/** Like runningService, but without reading the journal, which requires loading a database. */
export function announcedService(options: GlobalOptions): RunningService | undefined {
  const named = options.server ?? process.env["TRUNKLINE_URL"];
  if (named !== undefined) return connectTo(named, tokenFor(options), true);
  const service = announced(stateFolder(options));
  return service === undefined ? undefined : connectTo(service.url, tokenFor(options), false, service.certificate);
}

const tokenFor = (options: GlobalOptions): string | undefined => process.env["TRUNKLINE_TOKEN"] ?? localToken(options);

/**
 * Address of a running service, in a file beside its journal. Commands can read this file without loading a database.
 * The start time of the process reveals a file that a dead process left.
 */
export interface Announcement {
  readonly pid: number;
  readonly started: string;
  readonly url: string;
  /** SHA-256 fingerprint. Null for plain HTTP. Commands then need neither the authority nor the name in the certificate. */
  readonly certificate?: string | null;
}

export const announcementFile = (folder: string): string => join(folder, "service.json");

export function announced(folder: string): Announcement | undefined {
  try {
    const announcement = JSON.parse(readFileSync(announcementFile(folder), "utf8")) as Announcement;
    return startTimeOf(announcement.pid) === announcement.started ? announcement : undefined;
  } catch {
    // The file is missing or incomplete. The journal also contains the address.
    return undefined;
  }
}

async function holderUrl(path: string): Promise<string | undefined> {
  if (!existsSync(path)) return undefined;
  return (await import("./journal-holder.ts")).journalHolder(path)?.url;
}

function connectTo(
  url: string,
  token: string | undefined,
  isNamed: boolean,
  certificate?: string | null,
): RunningService {
  if (!/^https?:\/\//.test(url))
    throw new TrunklineError("usage.invalid", `--server ${url} is not a URL such as http://127.0.0.1:8440`);
  const direct = retryingTransport(httpTransport(url, certificate), note);
  // The token of the state folder identifies the machine, so the user name is sent separately.
  const transport: Transport =
    process.env["TRUNKLINE_TOKEN"] !== undefined
      ? direct
      : {
          name: direct.name,
          send: async (request) =>
            await direct.send({ ...request, headers: { ...request.headers, [userHeader]: userName() } }),
        };
  return { url, isNamed, client: createBriefClient(version, { transport, token }) };
}

function localToken(options: GlobalOptions): string | undefined {
  const path = localTokenFile(stateFolder(options));
  try {
    return readFileSync(path, "utf8").trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw new TrunklineError("auth.missing", `the token file ${path} could not be read: ${messageOf(error)}`, {
      hint: "Run the command as the user of the service, or set TRUNKLINE_TOKEN to a token.",
    });
  }
}

/**
 * Retries requests that the controller rejects with status 429, after the time in `Retry-After`. A rejected request was
 * not executed, so the retry is safe.
 * @param remark receives a message for each wait.
 */
function retryingTransport(transport: Transport, remark: (text: string) => void): Transport {
  return {
    name: transport.name,
    send: async (request) => {
      for (let waits = 0; ; waits += 1) {
        const answer = await transport.send(request);
        const isStream = request.headers["accept"] === "text/event-stream";
        const waitS = answer.status === 429 && !isStream ? secondsIn(answer.header("retry-after")) : undefined;
        if (waitS === undefined || waits >= limits.retryAfterWaits) return answer;
        await answer.text();
        remark(`${transport.name} has reached its request limit; waiting ${waitS} s`);
        await waited(waitS * 1_000, request.signal);
      }
    },
  };
}

/** Parses the header `Retry-After`. @returns undefined for a date, or for a time above the maximum wait. */
function secondsIn(retryAfter: string | undefined): number | undefined {
  const seconds = /^\d{1,6}$/.test(retryAfter ?? "") ? Number(retryAfter) : Number.NaN;
  return seconds <= limits.retryAfterS ? seconds : undefined;
}

/** Excludes the wait from the timeout of the request. */
async function waited(ms: number, signal: AbortSignal): Promise<void> {
  const endMs = performance.now() + ms;
  for (let leftMs = ms; leftMs > 0; leftMs = endMs - performance.now()) {
    restartTimeout(signal);
    try {
      await sleep(Math.min(leftMs, limits.retryAfterStepMs), undefined, { signal });
    } catch (error) {
      throw signal.aborted ? signal.reason : error;
    }
  }
  restartTimeout(signal);
}
