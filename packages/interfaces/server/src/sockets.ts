/**
 * Accepts WebSockets after the same checks as other requests: authentication, authorisation and schema. A refusal is an
 * ordinary HTTP answer.
 */
import { ServerResponse } from "node:http";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { FastifyInstance } from "fastify";
import { WebSocketServer } from "ws";
import type { WebSocket } from "ws";
import { TrunklineError } from "@trunkline/model";
import { httpLimits } from "./limits.ts";

export interface SocketAnswer {
  readonly status: 101;
  readonly serve: (socket: WebSocket) => Promise<void>;
}

export interface Sockets {
  /** @throws request.invalid */
  readonly refuseOthers: (request: IncomingMessage) => void;
  readonly changeOver: (request: IncomingMessage, answer: SocketAnswer) => void;
}

export function acceptSockets(app: FastifyInstance): Sockets {
  const waiting = new WeakMap<IncomingMessage, { readonly socket: Socket; readonly head: Buffer }>();
  // The screen data is already compressed. Further compression would waste time and memory.
  const server = new WebSocketServer({
    noServer: true,
    maxPayload: httpLimits.socketMessageBytes,
    perMessageDeflate: false,
  });
  app.server.on("upgrade", (request: IncomingMessage, socket: Socket, head: Buffer) => {
    waiting.set(request, { socket, head });
    socket.on("error", () => socket.destroy());
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    response.once("finish", () => socket.end());
    app.routing(request, response);
  });
  return {
    refuseOthers: (request) => {
      if (waiting.has(request)) return;
      throw new TrunklineError("request.invalid", "this address accepts only WebSocket requests", {
        hint: "Use the web pages or a WebSocket client.",
      });
    },
    changeOver: (request, { serve }) => {
      const connection = waiting.get(request);
      if (connection === undefined) return;
      server.handleUpgrade(request, connection.socket, connection.head, (socket) => void serve(socket));
    },
  };
}
