/**
 * Forwards requests to the controller that leads, with the caller's name instead of the secret. While there is no
 * leader, this controller answers read requests from the store and from its own observations.
 */
import { request as httpRequest } from "node:http";
import type { ClientRequest, IncomingMessage, OutgoingHttpHeaders, RequestOptions } from "node:http";
import { request as httpsRequest } from "node:https";
import type { Socket } from "node:net";
import type { FastifyReply, FastifyRequest } from "fastify";
import type { Operation, OperationId } from "@trunkline/api";
import { pinnedConnection } from "@trunkline/config";
import { TrunklineError } from "@trunkline/model";
import type { Identity } from "../auth/caller.ts";
import { callerHeader } from "./caller-signature.ts";
import type { CallerSigner } from "./caller-signature.ts";

export interface LeaderAddress {
  readonly url: string;
  /** SHA-256 fingerprint of the leader's certificate. Null for plain HTTP. */
  readonly certificate: string | null;
  /** Aborts when this controller loses the lead. */
  readonly gone: AbortSignal;
}

export interface Following {
  readonly leader: () => LeaderAddress | undefined;
  readonly callerSigner: CallerSigner;
}

const own: ReadonlySet<OperationId> = new Set([
  "service.health",
  "service.ready",
  "service.about",
  "service.metrics",
  "service.document",
]);

/**
 * @returns true if the request was handled.
 * @throws service.unavailable for changes while there is no leader.
 */
export async function passOn(
  { leader, callerSigner }: Following,
  [id, operation]: readonly [OperationId, Operation],
  [request, reply]: readonly [FastifyRequest, FastifyReply],
  { identity: { caller, address }, refusal }: { readonly identity: Identity; readonly refusal: unknown },
): Promise<boolean> {
  if (own.has(id)) return false;
  const leading = leader();
  if (leading === undefined) {
    if (operation.acts === "no" || refusal !== undefined) return false;
    throw new TrunklineError("service.unavailable", "no controller is the leader at the moment", {
      hint: "Another controller takes over within seconds. Try again.",
    });
  }
  const { authorization: _, cookie: __, [callerHeader]: ___, ...headers } = request.raw.headers;
  const asked = { method: request.method, url: request.raw.url ?? "/" };
  const vouched = callerSigner.sign(asked, { caller, address, refusal });
  try {
    await relay(send(leading, asked, { ...headers, [callerHeader]: vouched }), request, reply);
    return true;
  } catch (error) {
    // The leader has failed, but its lease has not ended yet.
    if (operation.acts === "no" || refusal !== undefined) return false;
    throw error;
  }
}

interface Asked {
  readonly method: string;
  readonly url: string;
}

function send({ url, certificate, gone }: LeaderAddress, asked: Asked, headers: OutgoingHttpHeaders): ClientRequest {
  const options: RequestOptions = { method: asked.method, headers, signal: gone };
  const target = new URL(asked.url, url);
  if (certificate === null) return httpRequest(target, { ...options, agent: false });
  // Use no agent, because an agent would open the connection without checking the leader's certificate.
  return httpsRequest(target, { ...options, createConnection: pinnedConnection(target, certificate) });
}

async function relay(outgoing: ClientRequest, request: FastifyRequest, reply: FastifyReply): Promise<void> {
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    outgoing.once("response", resolve);
    outgoing.once("upgrade", (response: IncomingMessage, socket: Socket, head: Buffer) => {
      changeOver(request.raw.socket, response, socket, head);
      resolve(response);
    });
    outgoing.once("error", (cause) => {
      reject(
        new TrunklineError("service.unavailable", `the leading controller did not answer: ${cause.message}`, {
          cause,
          hint: "The request may have been carried out. Check the result before you repeat the request.",
        }),
      );
    });
    if (request.raw.headers.upgrade === undefined) request.raw.pipe(outgoing);
    else outgoing.end();
  });
  void reply.hijack();
  if (answer.statusCode === 101) return;
  reply.raw.writeHead(answer.statusCode ?? 502, answer.headers);
  reply.raw.flushHeaders();
  const end = (): void => {
    reply.raw.destroy();
    outgoing.destroy();
  };
  answer.once("error", end);
  answer.once("aborted", end);
  reply.raw.once("close", () => outgoing.destroy());
  answer.pipe(reply.raw);
}

/** Forwards a console. Both sides use WebSocket, and this controller only copies the data. */
function changeOver(client: Socket, { rawHeaders }: IncomingMessage, leader: Socket, head: Buffer): void {
  const lines = rawHeaders.flatMap((name, at) => (at % 2 === 0 ? [`${name}: ${rawHeaders[at + 1] ?? ""}`] : []));
  client.write(["HTTP/1.1 101 Switching Protocols", ...lines, "", ""].join("\r\n"));
  client.write(head);
  for (const [from, to] of [
    [client, leader],
    [leader, client],
  ] as const) {
    from.pipe(to);
    from.once("error", () => to.destroy());
    from.once("close", () => to.destroy());
  }
}
