/**
 * Finds the running controller by `--server` or by the state folder. Local commands log in with a token file, which only
 * users with access to the database can read.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createBriefClient, userHeader } from "@trunkline/api";
import type { Client, Transport } from "@trunkline/api";
import { TrunklineError, messageOf } from "@trunkline/model";
import { setTimeout as sleep } from "node:timers/promises";
import { journalPath, stateFolder } from "../context.ts";
import type { GlobalOptions } from "../context.ts";
import { version } from "../version.ts";
import { note } from "../output/note.ts";
import { announced } from "./announced.ts";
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
  return url === undefined ? undefined : connectTo(url, options, false);
}

/** Like runningService, but without reading the journal, which requires loading a database. */
export function announcedService(options: GlobalOptions): RunningService | undefined {
  const named = options.server ?? process.env["TRUNKLINE_URL"];
  if (named !== undefined) return connectTo(named, options, true);
  const service = announced(stateFolder(options));
  return service === undefined ? undefined : connectTo(service.url, options, false, service.certificate);
}

async function holderUrl(path: string): Promise<string | undefined> {
  if (!existsSync(path)) return undefined;
  return (await import("./journal-holder.ts")).journalHolder(path)?.url;
}

function connectTo(url: string, options: GlobalOptions, isNamed: boolean, certificate?: string | null): RunningService {
  if (!/^https?:\/\//.test(url))
    throw new TrunklineError("usage.invalid", `--server ${url} is not a URL such as http://127.0.0.1:8440`);
  const direct = retryingTransport(httpTransport(url, certificate), note);
  const token = process.env["TRUNKLINE_TOKEN"];
  const transport = token === undefined ? withLocalToken(direct, options) : direct;
  return { url, isNamed, client: createBriefClient(version, { transport, token }) };
}

/**
 * Logs in with the token of the state folder. It identifies the machine, so the user name is sent separately. A restarted
 * controller writes a new token, so a waiting command reads the file again when its token is refused.
 */
function withLocalToken(transport: Transport, options: GlobalOptions): Transport {
  let current = localToken(options);
  return {
    name: transport.name,
    send: async (request) => {
      const send = async (token: string | undefined) => {
        const login: Record<string, string> = token === undefined ? {} : { authorization: `Bearer ${token}` };
        return await transport.send({
          ...request,
          headers: { ...request.headers, ...login, [userHeader]: userName() },
        });
      };
      const used = current;
      const answer = await send(used);
      if (answer.status !== 401) return answer;
      current = localToken(options);
      if (current === used) return answer;
      await answer.text();
      return await send(current);
    },
  };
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
