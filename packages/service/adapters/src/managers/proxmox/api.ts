/**
 * Calls the API of Proxmox VE. Any node answers for the whole cluster, so a request goes to the next address if one
 * cannot be reached.
 */
import { TrunklineError } from "@trunkline/model";
import type { ManagerAddress, ManagerLogin, ManagerRemark } from "@trunkline/model";
import { z } from "zod";
import { LostAnswer } from "../https.ts";
import type { Connect, HttpAnswer, HttpRequest, Transport } from "../https.ts";
import { ticket } from "./answers.ts";

export const apiRoot = "/api2/json";

export type Params = Readonly<Record<string, string | number>>;

export interface ApiCall extends Pick<HttpRequest, "method" | "path" | "timeoutMs"> {
  readonly params?: Params;
}

/** The node answered with another status than 200. */
export class ApiError extends TrunklineError {
  readonly status: number;
  /** The explanation of Proxmox VE. */
  readonly words: string;

  constructor(host: string, call: ApiCall, status: number, words: string) {
    const code = status === 401 ? "manager.login" : status === 403 ? "manager.rights" : "manager.failed";
    const what = status === 401 ? "refuses the login" : `answered ${call.method} ${call.path} with status ${status}`;
    super(code, `Proxmox VE at ${host} ${what}: ${words}`);
    this.status = status;
    this.words = words;
  }
}

const envelope = z.object({
  data: z.unknown().optional(),
  changes: z.unknown().optional(),
  message: z.string().optional(),
  errors: z.record(z.string(), z.unknown()).optional(),
});

export class ProxmoxApi {
  readonly #connect: Connect;
  readonly #login: ManagerLogin;
  readonly #first: ManagerAddress;
  readonly #transports = new Map<ManagerAddress, Transport>();
  #addresses: readonly ManagerAddress[];
  #current: ManagerAddress;
  #firstFailure: TrunklineError | undefined;
  #session: Promise<Readonly<Record<string, string>>> | undefined;

  constructor(connect: Connect, first: ManagerAddress, login: ManagerLogin) {
    this.#connect = connect;
    this.#login = login;
    this.#first = first;
    this.#current = first;
    this.#addresses = [first];
  }

  /** The user as task IDs name it. */
  get user(): string {
    return this.#login.kind === "token" ? this.#login.token.replace(/=.*/, "") : this.#login.user;
  }

  get addressCount(): number {
    return this.#addresses.length;
  }

  /** Says why the configured address is not the one in use. */
  get remarks(): readonly ManagerRemark[] {
    if (this.#firstFailure === undefined || this.#current === this.#first) return [];
    const { message, hint } = this.#firstFailure;
    return [{ message: `${message}; ${new URL(this.#current.url).host} answers instead`, fix: hint }];
  }

  usePeers(peers: readonly ManagerAddress[]): void {
    const kept = (peer: ManagerAddress): ManagerAddress =>
      this.#addresses.find(({ url, fingerprint }) => url === peer.url && fingerprint === peer.fingerprint) ?? peer;
    this.#addresses = [...new Set([this.#first, this.#current, ...peers.map(kept)])].sort(
      (left, right) =>
        Number(right === this.#first) - Number(left === this.#first) || left.url.localeCompare(right.url),
    );
    for (const [address, transport] of this.#transports) {
      if (this.#addresses.includes(address)) continue;
      transport.close();
      this.#transports.delete(address);
    }
  }

  useFirstAddress(): void {
    this.#current = this.#first;
    this.#firstFailure = undefined;
  }

  useNextAddress(): void {
    this.#current = this.#addresses[this.#addresses.indexOf(this.#current) + 1] ?? this.#first;
  }

  async get<Schema extends z.ZodType>(path: string, schema: Schema, signal: AbortSignal, params: Params = {}) {
    return (await this.call({ method: "GET", path, params }, schema, signal)).data;
  }

  /** @returns `hasChanges`: the answer includes changes that were not applied. */
  async call<Schema extends z.ZodType>(
    call: ApiCall,
    schema: Schema,
    signal: AbortSignal,
  ): Promise<{ readonly data: z.output<Schema>; readonly hasChanges: boolean }> {
    const session = this.#headers(signal);
    try {
      return await this.#exchange(call, schema, await session, signal);
    } catch (error) {
      // A ticket expires after two hours. A request with status 401 had no effect.
      const isExpired = error instanceof ApiError && error.status === 401 && this.#login.kind === "password";
      if (!isExpired || !(await session.then(Boolean, () => false))) throw error;
      if (this.#session === session) this.#session = undefined;
      return await this.#exchange(call, schema, await this.#headers(signal), signal);
    }
  }

  close(): void {
    for (const transport of this.#transports.values()) transport.close();
    this.#transports.clear();
  }

  #headers(signal: AbortSignal): Promise<Readonly<Record<string, string>>> {
    const login = this.#login;
    if (login.kind === "token") return Promise.resolve({ authorization: `PVEAPIToken=${login.token}` });
    if (this.#session !== undefined) return this.#session;
    const session = this.#logIn(login.user, login.password, signal);
    this.#session = session;
    session.catch(() => {
      if (this.#session === session) this.#session = undefined;
    });
    return session;
  }

  async #logIn(username: string, password: string, signal: AbortSignal): Promise<Readonly<Record<string, string>>> {
    const call = { method: "POST", path: "/access/ticket", params: { username, password } } as const;
    const { data } = await this.#exchange(call, ticket, {}, signal);
    if (data.NeedTFA === true)
      throw new TrunklineError("manager.login", `Proxmox VE asks for a second factor of ${username}`, {
        hint: "Create an API token for the user, and add the manager with --token-file.",
      });
    return {
      cookie: `PVEAuthCookie=${encodeURIComponent(data.ticket)}`,
      csrfpreventiontoken: data.CSRFPreventionToken,
    };
  }

  async #exchange<Schema extends z.ZodType>(
    call: ApiCall,
    schema: Schema,
    login: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<{ readonly data: z.output<Schema>; readonly hasChanges: boolean }> {
    const { host, answer } = await this.#send(call, requestOf(call, login), signal);
    const body = envelope.safeParse(jsonOf(answer.text)).data;
    if (answer.status !== 200) {
      // The explanation may be in the status line only.
      const fields = Object.entries(body?.errors ?? {}).map(([name, why]) => `${name}: ${String(why)}`);
      const words = [body?.message?.trim() ?? answer.reason, ...fields].join(" ");
      const secret = this.#login.kind === "token" ? this.#login.token.replace(/^[^=]*=/, "") : this.#login.password;
      throw new ApiError(host, call, answer.status, words.replaceAll(secret, "(secret)"));
    }
    const parsed = schema.safeParse(body?.data);
    if (body !== undefined && parsed.success) return { data: parsed.data, hasChanges: Boolean(body.changes) };
    const [issue] = parsed.error?.issues ?? [];
    const why =
      body === undefined ? "it is not JSON" : `${["data", ...(issue?.path ?? [])].join(".")}: ${issue?.message}`;
    throw new LostAnswer(
      "manager.failed",
      `the answer of ${host} to ${call.method} ${call.path} cannot be read (${why})`,
    );
  }

  async #send(call: ApiCall, request: HttpRequest, signal: AbortSignal): Promise<{ host: string; answer: HttpAnswer }> {
    const failures: TrunklineError[] = [];
    const start = this.#addresses.indexOf(this.#current);
    for (const address of [...this.#addresses.slice(start), ...this.#addresses.slice(0, start)]) {
      const transport = this.#transports.get(address) ?? this.#connect(address);
      this.#transports.set(address, transport);
      try {
        const answer = await transport.send(request, signal);
        if (failures.length > 0) this.#current = address;
        return { host: transport.host, answer };
      } catch (error) {
        if (!(error instanceof TrunklineError) || error.code === "manager.failed") throw error;
        // A request for another node may time out although this one works.
        if (error instanceof LostAnswer && (call.method !== "GET" || call.path.startsWith("/nodes/"))) throw error;
        if (address === this.#first) this.#firstFailure = error;
        failures.push(error);
      }
    }
    const [first] = failures;
    const error = failures.find(({ code }) => code === "manager.untrusted") ?? first;
    const others = failures.length > 1 ? "; the other nodes do not answer either" : "";
    throw new TrunklineError(error?.code ?? "manager.unreachable", `${error?.message}${others}`, { cause: error });
  }
}

function requestOf(
  { method, path, params = {}, timeoutMs }: ApiCall,
  login: Readonly<Record<string, string>>,
): HttpRequest {
  const form = new URLSearchParams(
    Object.entries(params).map(([key, value]): [string, string] => [key, String(value)]),
  ).toString();
  const base = { method, ...(timeoutMs !== undefined && { timeoutMs }), hasEffect: method !== "GET" };
  if (method !== "POST") return { ...base, path: `${apiRoot}${path}${form === "" ? "" : `?${form}`}`, headers: login };
  const headers = { ...login, "content-type": "application/x-www-form-urlencoded" };
  return { ...base, path: `${apiRoot}${path}`, headers, body: form };
}

export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export const nodePath = (node: string): string => `/nodes/${encodeURIComponent(node)}`;
export const vmPath = (node: string, vm: string): string => `${nodePath(node)}/qemu/${encodeURIComponent(vm)}`;

/** The VM's configuration file is not on the node that was asked. */
export const isElsewhere = (error: unknown): boolean =>
  error instanceof ApiError && /^Configuration file .* does not exist/.test(error.words);

/** pveproxy answers with a status from 595 if it cannot reach the node of a request. */
export const isNodeSilent = (error: unknown): boolean =>
  error instanceof ApiError ? error.status >= 595 : error instanceof LostAnswer && error.code === "manager.unreachable";

export const explanationOf = (error: TrunklineError): string =>
  error instanceof ApiError ? error.words : error.message;
