/**
 * Sends requests to a Redfish service (DMTF DSP0266), with a session login or basic authentication. Sessions are always
 * closed, because controllers support only a few.
 */
import { request } from "node:http";
import type { IncomingMessage } from "node:http";
import { TrunklineError, messageOf } from "@trunkline/model";
import { z } from "zod";
import type { Credentials } from "../accounts.ts";
import { without } from "../reading.ts";
import type { TrustedAgent } from "../../system/trusted-agent.ts";

const limits = {
  /** Maximum size of a reply. The system resource of a large server has about 20 KiB. */
  redfishBytes: 1024 * 1024,
} as const;

const link = z.object({ "@odata.id": z.string() });
const rootSchema = z.object({ Systems: link, Links: z.object({ Sessions: link }).optional() });

export type ServiceRoot = z.output<typeof rootSchema>;

interface Answer {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  readonly body: unknown;
}

export class RedfishSession {
  readonly root: ServiceRoot;
  readonly #agent: TrustedAgent;
  readonly #host: string;
  readonly #signal: AbortSignal;
  readonly #login: Readonly<Record<string, string>>;
  readonly #secret: string;
  readonly #session: string | undefined;

  private constructor(parts: {
    readonly root: ServiceRoot;
    readonly asks: Asks;
    readonly login: Readonly<Record<string, string>>;
    readonly session?: string;
  }) {
    this.root = parts.root;
    this.#agent = parts.asks.agent;
    this.#host = parts.asks.host;
    this.#signal = parts.asks.signal;
    this.#secret = parts.asks.credentials.password;
    this.#login = parts.login;
    this.#session = parts.session;
  }

  static async open(asks: Asks, login: "session" | "basic"): Promise<RedfishSession> {
    const { credentials } = asks;
    const exchange = async (method: string, path: string, body?: unknown): Promise<Answer> =>
      await ask(asks, { method, path, headers: {}, body });
    // The service root needs no login (DSP0266, 13.3.1), so the password is sent only to a Redfish service.
    const root = parse(rootSchema, (await exchange("GET", "/redfish/v1/")).body, "its service root");
    if (login === "basic") {
      const pair = Buffer.from(`${credentials.user}:${credentials.password}`).toString("base64");
      return new RedfishSession({ root, asks, login: { authorization: `Basic ${pair}` } });
    }
    const sessions = root.Links?.Sessions["@odata.id"] ?? "/redfish/v1/SessionService/Sessions";
    const { headers } = await exchange("POST", sessions, {
      UserName: credentials.user,
      Password: credentials.password,
    });
    const token = headers["x-auth-token"];
    if (typeof token !== "string")
      throw new TrunklineError("power.failed", `${asks.host} opened a session, but sent no token`);
    const session = headers.location;
    return new RedfishSession({
      root,
      asks,
      login: { "x-auth-token": token },
      ...(session === undefined ? {} : { session: pathOf(session) }),
    });
  }

  async get<T extends z.ZodType>(path: string, schema: T): Promise<z.output<T>> {
    return parse(schema, (await this.#ask("GET", path)).body, path);
  }

  async post(path: string, body: unknown): Promise<void> {
    await this.#ask("POST", path, body);
  }

  /** Never rejects, because the service also closes idle sessions itself. */
  async close(): Promise<void> {
    if (this.#session !== undefined) await this.#ask("DELETE", this.#session).catch(() => undefined);
  }

  async #ask(method: string, path: string, body?: unknown): Promise<Answer> {
    const asks = {
      agent: this.#agent,
      host: this.#host,
      signal: this.#signal,
      credentials: { user: "", password: this.#secret },
    };
    return await ask(asks, { method, path, headers: this.#login, body });
  }
}

export interface Asks {
  readonly agent: TrustedAgent;
  readonly host: string;
  readonly credentials: Credentials;
  readonly signal: AbortSignal;
}

interface Question {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: unknown;
}

async function ask({ agent, host, credentials, signal }: Asks, question: Question): Promise<Answer> {
  const { method, path, body } = question;
  const content = body === undefined ? undefined : JSON.stringify(body);
  const headers = {
    accept: "application/json",
    "odata-version": "4.0",
    ...question.headers,
    ...(content === undefined
      ? {}
      : { "content-type": "application/json", "content-length": String(Buffer.byteLength(content)) }),
  };
  let answer: Answer;
  try {
    answer = await new Promise<Answer>((resolve, reject) => {
      const sent = request({ agent, method, path, headers, signal }, (response) => {
        read(response).then(resolve, reject);
      });
      sent.once("error", reject);
      sent.end(content);
    });
  } catch (cause) {
    if (cause instanceof TrunklineError) throw cause;
    throw new TrunklineError(
      "power.unreachable",
      `the Redfish service of ${host} does not answer: ${messageOf(cause)}`,
      {
        cause,
      },
    );
  }
  if (answer.status < 300) return answer;
  const words = without(credentials.password, wordsOf(answer.body));
  const output = `the Redfish service of ${host} answered ${method} ${path} with HTTP status ${answer.status}${words === "" ? "" : `: ${words}`}`;
  throw new TrunklineError([401, 403].includes(answer.status) ? "power.refused" : "power.failed", output);
}

async function read(response: IncomingMessage): Promise<Answer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > limits.redfishBytes) throw new Error("the answer is too large");
    chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString("utf8");
  return { status: response.statusCode ?? 0, headers: response.headers, body: text === "" ? undefined : jsonOf(text) };
}

function parse<T extends z.ZodType>(schema: T, body: unknown, what: string): z.output<T> {
  const parsed = schema.safeParse(body);
  if (parsed.success) return parsed.data;
  throw new TrunklineError(
    "power.failed",
    `${what} does not conform to the Redfish standard: ${z.prettifyError(parsed.error)}`,
  );
}

const errorSchema = z.object({
  error: z.object({
    message: z.string().optional(),
    "@Message.ExtendedInfo": z.array(z.object({ Message: z.string() })).optional(),
  }),
});

function wordsOf(body: unknown): string {
  const { data } = errorSchema.safeParse(body);
  return data?.error["@Message.ExtendedInfo"]?.[0]?.Message ?? data?.error.message ?? "";
}

const pathOf = (location: string): string => location.replace(/^https?:\/\/[^/]+/, "");

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
