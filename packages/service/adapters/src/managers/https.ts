/** Sends HTTPS requests to one address of a manager, whose certificate is checked before the first byte is sent. */
import { setMaxListeners } from "node:events";
import { request } from "node:http";
import type { IncomingMessage } from "node:http";
import { TrunklineError, messageOf } from "@trunkline/model";
import type { ManagerAddress } from "@trunkline/model";
import { TrustedAgent } from "../system/trusted-agent.ts";
import { managerLimits } from "./limits.ts";

export interface HttpRequest {
  readonly method: "GET" | "POST" | "DELETE";
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly timeoutMs?: number;
  readonly answerBytes?: number;
  /** The request has an effect. It gets a new connection, and is never repeated. */
  readonly hasEffect?: boolean;
}

export interface HttpAnswer {
  readonly status: number;
  readonly reason: string;
  readonly cookies: readonly string[];
  readonly text: string;
}

export interface Transport {
  /** Host and port, for messages. */
  readonly host: string;
  /** @throws manager.unreachable, manager.untrusted; manager.failed if the answer is too large. */
  send(request: HttpRequest, signal: AbortSignal): Promise<HttpAnswer>;
  close(): void;
}

export type Connect = (address: ManagerAddress) => Transport;

/** The request was sent, so the server may have carried it out. */
export class LostAnswer extends TrunklineError {}

export const connectHttps: Connect = ({ url, fingerprint }) => {
  const address = new URL(url);
  const closing = new AbortController();
  setMaxListeners(0, closing.signal);
  const newAgent = (): TrustedAgent =>
    new TrustedAgent(address, fingerprint === undefined ? {} : { fingerprint }, closing.signal, "manager");
  const shared = newAgent();
  const once = async (sent: HttpRequest, signal: AbortSignal): Promise<HttpAnswer> => {
    const agent = newAgent();
    try {
      return await exchange(agent, address.host, sent, signal);
    } finally {
      agent.destroy();
    }
  };
  return {
    host: address.host,
    send: async (sent, signal) => {
      if (sent.hasEffect === true) return await once(sent, signal);
      try {
        return await exchange(shared, address.host, sent, signal);
      } catch (error) {
        if (error instanceof IdleConnectionClosed) return await once(sent, signal);
        throw error;
      }
    },
    close: () => {
      closing.abort();
      shared.destroy();
    },
  };
};

/** Servers close idle connections, sometimes just when the next request leaves. */
class IdleConnectionClosed extends Error {}

async function exchange(
  agent: TrustedAgent,
  host: string,
  sent: HttpRequest,
  signal: AbortSignal,
): Promise<HttpAnswer> {
  signal.throwIfAborted();
  const { method, path, body, timeoutMs = managerLimits.requestMs, answerBytes = managerLimits.answerBytes } = sent;
  const length = body === undefined ? {} : { "content-length": String(Buffer.byteLength(body)) };
  const outgoing = request({ agent, method, path, headers: { host, ...sent.headers, ...length } });
  const { promise, resolve, reject } = Promise.withResolvers<HttpAnswer>();
  const fail = (error: unknown): void => {
    reject(error);
    outgoing.destroy();
  };
  const lost = (why: string): LostAnswer => new LostAnswer("manager.unreachable", `${host} ${why}`);
  const timer = setTimeout(() => fail(lost(`did not answer within ${timeoutMs / 1000} s`)), timeoutMs);
  const onAbort = (): void => fail(signal.reason);
  signal.addEventListener("abort", onAbort, { once: true });
  outgoing.on("error", (cause) => {
    if (cause instanceof TrunklineError) fail(cause);
    else fail(outgoing.reusedSocket ? new IdleConnectionClosed() : lost(`closed the connection: ${messageOf(cause)}`));
  });
  outgoing.once("response", (response) => {
    const what = `${method} ${path.replace(/\?.*/, "")}`;
    readAnswer(response, answerBytes, `the answer of ${host} to ${what}`).then(resolve, (cause: unknown) =>
      fail(cause instanceof TrunklineError ? cause : lost(`broke off its answer to ${what}`)),
    );
  });
  outgoing.end(body);
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", onAbort);
  }
}

async function readAnswer(response: IncomingMessage, bytesMax: number, what: string): Promise<HttpAnswer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > bytesMax)
      throw new LostAnswer("manager.failed", `${what} is larger than ${bytesMax / 2 ** 20} MiB`, {
        hint: "Check that the address leads to the manager itself, and not to a proxy with another page.",
      });
    chunks.push(chunk);
  }
  return {
    status: response.statusCode ?? 0,
    reason: response.statusMessage ?? "",
    cookies: (response.headers["set-cookie"] ?? []).map((cookie) => cookie.replace(/;.*/, "")),
    text: Buffer.concat(chunks).toString("utf8"),
  };
}
