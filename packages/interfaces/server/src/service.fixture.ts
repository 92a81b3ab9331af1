/** The real server with a store in memory and the real controller of a simulated cluster. */
import { Writable } from "node:stream";
import { systemClock, systemRandom } from "@trunkline/adapters";
import { problemSchema, problemType } from "@trunkline/api";
import type { Problem, Transport } from "@trunkline/api";
import { createLogger } from "@trunkline/config";
import type { ServiceOptions } from "@trunkline/controller";
import type { Role } from "@trunkline/model";
import type { Clock } from "@trunkline/ports";
import type { HostSpec, VmSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import type { FastifyInstance, LightMyRequestResponse } from "fastify";
import { expect } from "vitest";
import { addToken, mintCredential } from "./auth/credentials.ts";
import { startController } from "./controller.fixture.ts";
import type { SimulatedController } from "./controller.fixture.ts";
import { directTransport } from "./direct-transport.ts";
import type { ServerOptions } from "./server-options.ts";
import { buildServer } from "./server.ts";

export interface ServiceFixture extends AsyncDisposable, Omit<SimulatedController, "stop"> {
  readonly app: FastifyInstance;
  /** The way of a command without a controller. */
  readonly direct: (role: Role) => Transport;
  readonly store: Awaited<ReturnType<typeof openStore>>;
  readonly clock: MovableClock;
  readonly tokens: Readonly<Record<Role, string>>;
  /** All log lines as text. */
  readonly logged: () => string;
}

export interface MovableClock extends Clock {
  pass(ms: number): void;
}

const defaultLimits: ServerOptions["limits"] = {
  bodyBytes: 64 * 1024,
  requestsPerMinute: 1_000_000,
  loginsPerMinute: 1_000,
  connections: 1_000,
  eventClients: 100,
  loginHours: 12,
  answersHours: 24,
};

export interface FixtureOptions extends Partial<Omit<ServerOptions, "limits">> {
  readonly limits?: Partial<ServerOptions["limits"]>;
  readonly keptEvents?: number;
  /** Default: six of `simulatedVms`. */
  readonly vms?: readonly VmSpec[];
  /** Properties of all hosts. */
  readonly host?: Partial<HostSpec>;
  /** Default: off. */
  readonly failover?: ServiceOptions["failover"];
}

export async function startService(options: FixtureOptions = {}): Promise<ServiceFixture> {
  const clock = movableClock();
  const { keptEvents, limits, vms, host, failover, ...others } = options;
  const store = await openStore({ path: ":memory:", clock, keptEvents });
  const { stop, ...simulated } = await startController(store, clock.timestamp(), vms, host, failover);
  const lines: string[] = [];
  const stream = new Writable({
    write: (chunk: Buffer, _, done) => {
      lines.push(chunk.toString("utf8"));
      done();
    },
  });
  const tokenOf = async (role: Role): Promise<string> =>
    (await addToken(store.accounts, { actor: `the-${role}`, role, livesMs: null }, clock, systemRandom)).secret;
  const tokens = {
    viewer: await tokenOf("viewer"),
    operator: await tokenOf("operator"),
    admin: await tokenOf("admin"),
  };
  const serverOptions = {
    plane: simulated.plane,
    store,
    clock,
    random: systemRandom,
    logger: createLogger({ clock, level: "debug", stream }),
    metrics: { contentType: "text/plain; version=0.0.4", text: async () => "trunkline_up 1\n" },
    about: { version: "0.1.0", isSimulated: false },
    readiness: () => ({ isReady: true, why: "" }),
    ...others,
    limits: { ...defaultLimits, ...limits },
  };
  const app = await buildServer(serverOptions);
  return {
    ...simulated,
    app,
    direct: (role) => {
      const { record } = mintCredential(
        { kind: "token", actor: `the-${role}`, role, livesMs: null },
        clock,
        systemRandom,
      );
      return directTransport(serverOptions, record);
    },
    store,
    clock,
    tokens,
    logged: () => lines.join(""),
    [Symbol.asyncDispose]: async () => {
      await app.close();
      await stop();
      await store.close();
    },
  };
}

function movableClock(): MovableClock {
  let passedMs = 0;
  return {
    ...systemClock,
    nowMs: () => systemClock.nowMs() + passedMs,
    timestamp: () => new Date(Date.parse(systemClock.timestamp()) + passedMs).toISOString(),
    pass: (ms) => {
      passedMs += ms;
    },
  };
}

export const bearer = (token: string): Record<string, string> => ({ authorization: `Bearer ${token}` });

/** Returns the problem in the answer, after checking everything that problems must have. */
export function problemIn(answer: LightMyRequestResponse): Problem {
  expect(answer.headers["content-type"]).toBe(problemType);
  const problem = problemSchema.parse(answer.json());
  expect(problem.status).toBe(answer.statusCode);
  // A replayed problem contains the ID of the original request.
  const isReplayed = answer.headers["idempotency-replayed"] === "true";
  expect(problem.instance).toBe(isReplayed ? problem.instance : answer.headers["x-request-id"]);
  expect(problem.hint).not.toBe("");
  expect(JSON.stringify(problem)).not.toMatch(/node_modules|\.ts:\d/);
  return problem;
}
