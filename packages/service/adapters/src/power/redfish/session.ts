/**
 * Keeps one login at a Redfish service. A management controller has only a few sessions, keeps an abandoned one for up
 * to half an hour, and may need seconds for each request. So no caller can abort a login or a logout.
 */
import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { HostName, RedfishAccess } from "@trunkline/model";
import { unlessAborted } from "@trunkline/ports";
import { z } from "zod";
import { adapterLimits } from "../../limits.ts";
import { systemClock } from "../../system/system-clock.ts";
import { TrustedAgent } from "../../system/trusted-agent.ts";
import type { Credentials } from "../accounts.ts";
import { ask, parse } from "./request.ts";
import type { Asks } from "./request.ts";

const limits = {
  /** Age at which a session is replaced. Only a login shows whether the password is still valid. */
  sessionMs: 3_600_000,
  logoutMs: 10_000,
} as const;

export const link = z.object({ "@odata.id": z.string() });
const rootSchema = z.object({ Systems: link, Links: z.object({ Sessions: link }).optional() });
type ServiceRoot = z.output<typeof rootSchema>;

export interface RedfishSession {
  readonly root: ServiceRoot;
  get<T extends z.ZodType>(path: string, schema: T): Promise<z.output<T>>;
  post(path: string, body: unknown): Promise<void>;
}

interface Login {
  readonly root: ServiceRoot;
  readonly credentials: Credentials;
  readonly atMs: number;
  readonly granted: Promise<Grant>;
}

interface Grant {
  readonly headers: Readonly<Record<string, string>>;
  /** Path of the session. Absent with basic authentication. */
  readonly path?: string | undefined;
  /** Why the service opened no session, so that basic authentication is tried. */
  readonly refusal?: TrunklineError;
}

export class RedfishLogin {
  readonly #host: HostName;
  readonly #access: RedfishAccess;
  readonly #credentials: () => Credentials;
  #login: Login | undefined;
  #loggedOut: Promise<void> = Promise.resolve();

  constructor(host: HostName, access: RedfishAccess, credentials: () => Credentials) {
    this.#host = host;
    this.#access = access;
    this.#credentials = credentials;
  }

  /** Repeats `work` once with a new login if the service refuses the session, which may have expired. */
  async use<T>(signal: AbortSignal, work: (session: RedfishSession) => Promise<T>): Promise<T> {
    const credentials = this.#credentials();
    const kept = this.#login;
    return await this.#connected(credentials, signal, async (asks) => {
      if (kept !== undefined && isCurrent(kept, credentials))
        try {
          return await this.#run(kept, asks, work);
        } catch (error) {
          if (!hasCode(error, "power.refused")) throw error;
        }
      this.#logOut(kept);
      // The service root needs no login (DSP0266, 13.3.1), so the password is sent only to a Redfish service.
      const { body } = await ask(asks, { method: "GET", path: "/redfish/v1/", headers: {} });
      const root = parse(rootSchema, body, "its service root");
      this.#login ??= { root, credentials, atMs: systemClock.nowMs(), granted: this.#logIn(root, credentials) };
      return await this.#run(this.#login, asks, work);
    });
  }

  /** Never rejects, because the service also closes idle sessions itself. */
  async close(): Promise<void> {
    this.#logOut(this.#login);
    await this.#loggedOut;
  }

  async #run<T>(login: Login, asks: Asks, work: (session: RedfishSession) => Promise<T>): Promise<T> {
    const { headers, refusal } = await unlessAborted(login.granted, asks.signal).catch((cause: unknown) => {
      if (asks.signal.aborted)
        throw new TrunklineError(
          "power.unreachable",
          `the Redfish service of ${this.#host} has not answered the login`,
          { cause },
        );
      this.#logOut(login);
      throw cause;
    });
    try {
      return await work({
        root: login.root,
        get: async (path, schema) => parse(schema, (await ask(asks, { method: "GET", path, headers })).body, path),
        post: async (path, body) => void (await ask(asks, { method: "POST", path, headers, body })),
      });
    } catch (error) {
      // A service that only does not answer still has the session.
      if (hasCode(error, "power.refused") || hasCode(error, "power.failed")) this.#logOut(login);
      throw hasCode(error, "power.refused") ? (refusal ?? error) : error;
    }
  }

  async #logIn(root: ServiceRoot, credentials: Credentials): Promise<Grant> {
    const { user, password } = credentials;
    const basic = { headers: { authorization: `Basic ${Buffer.from(`${user}:${password}`).toString("base64")}` } };
    if (this.#access.login === "basic") return basic;
    await this.#loggedOut;
    const path = root.Links?.Sessions["@odata.id"] ?? "/redfish/v1/SessionService/Sessions";
    const question = { method: "POST", path, headers: {}, body: { UserName: user, Password: password } };
    try {
      const signal = systemClock.deadline(adapterLimits.powerQuestionMs);
      const { headers } = await this.#connected(credentials, signal, async (asks) => await ask(asks, question));
      const token = headers["x-auth-token"];
      if (typeof token !== "string")
        throw new TrunklineError("power.failed", `${this.#host} opened a session, but sent no token`);
      return { headers: { "x-auth-token": token }, path: headers.location?.replace(/^https?:\/\/[^/]+/, "") };
    } catch (error) {
      // Other programs may have taken all sessions.
      if (hasCode(error, "power.failed")) return { ...basic, refusal: error };
      throw error;
    }
  }

  #logOut(login: Login | undefined): void {
    if (login === undefined || login !== this.#login) return;
    this.#login = undefined;
    const send = async ({ path, headers }: Grant): Promise<void> => {
      if (path === undefined) return;
      const signal = systemClock.deadline(limits.logoutMs);
      await this.#connected(
        login.credentials,
        signal,
        async (asks) => await ask(asks, { method: "DELETE", path, headers }),
      );
    };
    this.#loggedOut = login.granted.then(send).catch(() => undefined);
  }

  /** Each use has its own connection, so the certificate is verified every time. */
  async #connected<T>(credentials: Credentials, signal: AbortSignal, work: (asks: Asks) => Promise<T>): Promise<T> {
    const { url, fingerprint, authorityFile, via } = this.#access;
    const authorities = authorityFile === undefined ? undefined : this.#readAuthorities(authorityFile);
    const agent = new TrustedAgent(new URL(url), { fingerprint, via, authorities }, signal);
    try {
      return await work({ agent, host: this.#host, credentials, signal });
    } finally {
      agent.destroy();
    }
  }

  #readAuthorities(path: string): string {
    try {
      return readFileSync(path, "utf8");
    } catch (cause) {
      throw new TrunklineError(
        "power.untrusted",
        `the file with certificate authorities for ${this.#host} cannot be read: ${messageOf(cause)}`,
        {
          hint: "Correct authorityFile in the inventory.",
          cause,
        },
      );
    }
  }
}

const isCurrent = (login: Login, credentials: Credentials): boolean =>
  isDeepStrictEqual(login.credentials, credentials) && systemClock.nowMs() - login.atMs < limits.sessionMs;

const hasCode = (error: unknown, code: TrunklineError["code"]): error is TrunklineError =>
  error instanceof TrunklineError && error.code === code;
