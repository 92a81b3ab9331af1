/** Redfish service of a host's management controller (DMTF DSP0266): HTTPS with sessions and basic authentication. */
import { randomBytes, timingSafeEqual } from "node:crypto";
import { readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import { z } from "zod";
import { REDFISH_BODY_BYTES, REDFISH_SESSIONS_MAX } from "../../limits.ts";
import { USER, textOf } from "../controller-files.ts";
import type { ControllerFiles, HostOrder } from "../controller-files.ts";
import { errorBody, paths, resetTypes, resourcesOf, sessionResource } from "./resources.ts";
import type { ResetType } from "./resources.ts";

export type RedfishOptions = {
  readonly name: string;
  readonly uuid: string;
  readonly files: Pick<ControllerFiles, "certificate" | "key" | "password">;
  readonly firmware: { readonly said: "on" | "off"; readonly order: (order: HostOrder) => void };
  readonly port?: number;
  /** Accepted ResetType values by power state. The default is the common set of manufacturers. */
  readonly allowedResets?: (power: "on" | "off") => readonly ResetType[];
  /** The answer to a request that was carried out waits for this function. */
  readonly beforeAnswer?: (method: string) => Promise<void>;
};

export type RedfishServer = {
  readonly port: number;
  readonly renewCertificate: () => void;
  readonly close: () => Promise<void>;
};

type Answer = { readonly status: number; readonly body?: object; readonly headers?: Readonly<Record<string, string>> };

const usualResets: readonly ResetType[] = ["On", "GracefulShutdown", "ForceOff"];

function orderOf(type: ResetType, power: "on" | "off"): HostOrder {
  switch (type) {
    case "On":
      return "on";
    case "GracefulShutdown":
      return "shut-down";
    case "ForceOff":
      return "cut";
    case "PushPowerButton":
      return power === "on" ? "shut-down" : "on";
  }
}

const loginSchema = z.object({ UserName: z.string(), Password: z.string() });
const resetSchema = z.object({ ResetType: z.enum(resetTypes) });

export async function serveRedfish(options: RedfishOptions): Promise<RedfishServer> {
  const { files } = options;
  const identity = () => ({ cert: readFileSync(files.certificate), key: readFileSync(files.key) });
  const sessions = new Map<string, Session>();
  const server = createServer(identity(), (request, response) => {
    answerTo(options, sessions, request).then(
      async (answer) => {
        await options.beforeAnswer?.(request.method ?? "");
        send(response, answer);
      },
      (error: unknown) => send(response, refuse(400, "MalformedJSON", String(error))),
    );
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(options.port ?? 443, "127.0.0.1", resolve);
  });
  let shown = textOf(files.certificate);
  const address = server.address();
  return {
    port: typeof address === "object" && address !== null ? address.port : 0,
    renewCertificate: () => {
      const current = textOf(files.certificate);
      if (current === shown) return;
      server.setSecureContext(identity());
      shown = current;
    },
    close: async () => {
      server.closeAllConnections();
      await new Promise<void>((resolve) => {
        server.close(() => resolve());
      });
    },
  };
}

type Session = { readonly id: string; readonly user: string; readonly password: string };
type Sessions = Map<string, Session>;

async function answerTo(options: RedfishOptions, sessions: Sessions, request: IncomingMessage): Promise<Answer> {
  const { name, uuid, firmware, allowedResets = () => usualResets } = options;
  const { method = "" } = request;
  const path = (request.url ?? "/").replace(/\?.*$/, "").replace(/(.)\/$/, "$1");
  const power = firmware.said;
  const allowed = allowedResets(power);
  const resources = resourcesOf({ name, uuid, power, sessions: [...sessions.values()], allowedResets: allowed });
  // The service root and the login need no authentication (DSP0266, 13.3.1).
  if (method === "GET" && path === paths.root) return { status: 200, body: resources.get(path) ?? {} };
  const password = textOf(options.files.password) ?? "";
  for (const [token, session] of sessions) if (session.password !== password) sessions.delete(token);
  if (method === "POST" && path === paths.sessions) return logIn(sessions, password, await bodyOf(request));
  if (!isKnown(sessions, password, request)) return refuse(401, "NoValidSession", "There is no valid session.");

  if (method === "POST" && path === paths.reset) {
    const { data } = resetSchema.safeParse(await bodyOf(request));
    if (data === undefined || !allowed.includes(data.ResetType))
      return refuse(400, "ActionParameterNotSupported", "The ResetType is not among those allowed.");
    firmware.order(orderOf(data.ResetType, power));
    return { status: 204 };
  }
  const resource = resources.get(path);
  if (resource === undefined) return refuse(404, "ResourceMissingAtURI", `There is no resource at ${path}.`);
  if (method === "GET") return { status: 200, body: resource };
  const token = [...sessions].find(([, { id }]) => path === `${paths.sessions}/${id}`)?.[0];
  if (method !== "DELETE" || token === undefined) {
    return refuse(405, "OperationNotAllowed", `${method} is not allowed at ${path}.`);
  }
  sessions.delete(token);
  return { status: 204 };
}

function logIn(sessions: Sessions, password: string, body: unknown): Answer {
  const { data } = loginSchema.safeParse(body);
  if (data === undefined) return refuse(400, "PropertyMissing", "UserName and Password are required.");
  if (!isSame(`${data.UserName}:${data.Password}`, `${USER}:${password}`)) {
    return refuse(401, "NoValidSession", "The user name or the password is wrong.");
  }
  if (sessions.size >= REDFISH_SESSIONS_MAX) return refuse(503, "SessionLimitExceeded", "There are too many sessions.");
  const [token, id] = [randomBytes(16).toString("hex"), randomBytes(4).toString("hex")];
  sessions.set(token, { id, user: data.UserName, password });
  const [location, resource] = sessionResource(id, data.UserName);
  return { status: 201, body: resource, headers: { "X-Auth-Token": token, Location: location } };
}

function isKnown(sessions: Sessions, password: string, { headers }: IncomingMessage): boolean {
  const token = headers["x-auth-token"];
  if (typeof token === "string") return sessions.has(token);
  const pair = /^Basic (.+)$/.exec(headers.authorization ?? "")?.[1];
  return pair !== undefined && isSame(Buffer.from(pair, "base64").toString("utf8"), `${USER}:${password}`);
}

function isSame(one: string, other: string): boolean {
  const [left, right] = [Buffer.from(one), Buffer.from(other)];
  return left.length === right.length && timingSafeEqual(left, right);
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > REDFISH_BODY_BYTES) throw new Error("the request is too large");
    chunks.push(chunk);
  }
  return JSON.parse(Buffer.concat(chunks).toString("utf8"));
}

const refuse = (status: number, messageId: string, message: string): Answer => ({
  status,
  body: errorBody(messageId, message),
});

function send(response: ServerResponse, { status, body, headers }: Answer): void {
  response.writeHead(status, {
    "OData-Version": "4.0",
    "Cache-Control": "no-store",
    ...(body === undefined ? {} : { "Content-Type": "application/json" }),
    ...headers,
  });
  response.end(body === undefined ? undefined : JSON.stringify(body));
}
