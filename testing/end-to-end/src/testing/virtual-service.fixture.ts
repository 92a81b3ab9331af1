/**
 * Controller, HTTP server and pages in this process, with a simulated cluster in which tests cause faults. Virtual time
 * passes only while a request or the test waits.
 */
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { systemClock, systemRandom } from "@trunkline/adapters";
import { createClient, fetchTransport } from "@trunkline/api";
import type { Client } from "@trunkline/api";
import { createLogger } from "@trunkline/config";
import { Service, ServiceMetrics } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import type { Hypervisor } from "@trunkline/ports";
import { buildServer, createAdminToken, listen } from "@trunkline/server";
import { SimulatedCluster, VirtualClock } from "@trunkline/simulator";
import type { ClusterSpec } from "@trunkline/simulator";
import { openStore } from "@trunkline/store";
import { pagesFolder } from "@trunkline/web";

export interface VirtualService extends AsyncDisposable {
  readonly url: string;
  readonly token: string;
  readonly client: Client;
  readonly cluster: SimulatedCluster;
  readonly controller: Service;
  readonly clock: VirtualClock;
  readonly pass: (ms: number) => Promise<void>;
  /** Stops virtual time, also for requests, until `work` ends. `work` may advance `clock` itself. */
  readonly frozen: (work: () => Promise<void>) => Promise<void>;
}

const limits = {
  bodyBytes: 65_536,
  requestsPerMinute: 1_000_000,
  loginsPerMinute: 100,
  connections: 100,
  eventClients: 10,
  loginHours: 1,
  answersHours: 1,
} as const;

const stepMs = 100;

export async function startVirtualService(spec: ClusterSpec, seed: number): Promise<VirtualService> {
  const clock = new VirtualClock({ epoch: systemClock.timestamp() });
  const cluster = new SimulatedCluster({ ...spec, seed, clock });
  const store = await openStore({ path: ":memory:", clock: systemClock });
  const { world } = cluster.connect("controller");
  for (const { name } of world.inventory.hosts) repeatFirstError(world.hypervisor(name));
  const service = new Service({
    world,
    store,
    as: "service",
    observeIntervalMs: 10_000,
    // The default equals the time in which a simulated connection fails, so the error of a host would alternate.
    observeLimits: { questionMs: 20_000 },
    maxMoves: 4,
    log: silentLog,
    failover: { automation: "automatic", firstVms: [], startAfter: [], monitoredVms: [] },
  });
  const app = await buildServer({
    plane: service,
    store,
    clock: systemClock,
    random: systemRandom,
    logger: createLogger({ clock: systemClock, level: "error" }),
    limits,
    metrics: new ServiceMetrics({ version: "0", ofProcess: false }),
    about: { version: "0.1.0", isSimulated: true },
    readiness: () => ({ isReady: true, why: "" }),
    pages: fileURLToPath(pagesFolder),
  });
  const state = { waiting: 0, isRunning: true, isFrozen: false, step: Promise.resolve() };
  app.server.on("request", ({ url = "" }, response) => {
    if (!url.startsWith("/api/") || url.startsWith("/api/v1/events")) return;
    state.waiting += 1;
    response.once("close", () => void (state.waiting -= 1));
  });
  const driving = (async () => {
    while (state.isRunning) await (state.step = state.waiting > 0 && !state.isFrozen ? clock.pass(stepMs) : pause(5));
  })();
  const waitFor = async (work: Promise<unknown>): Promise<void> => {
    state.waiting += 1;
    await work.finally(() => void (state.waiting -= 1));
  };
  await waitFor(service.start());
  const { secret: token } = await createAdminToken(store.accounts, "ann", systemClock, systemRandom);
  const url = await listen(app, { host: "127.0.0.1", port: 0 });
  return {
    url,
    token,
    client: createClient({ transport: fetchTransport(url), token }),
    cluster,
    controller: service,
    clock,
    frozen: async (work) => {
      state.isFrozen = true;
      await state.step;
      await work().finally(() => void (state.isFrozen = false));
    },
    pass: async (ms) => await waitFor(clock.sleep(ms, new AbortController().signal)),
    [Symbol.asyncDispose]: async () => {
      await app.close();
      await waitFor(service.stop(AbortSignal.abort()));
      state.isRunning = false;
      await driving;
      await store.close();
    },
  };
}

/**
 * Gives a host one error for a whole outage, so that texts from different moments can be compared. Otherwise the error
 * names the call that happened to open the connection.
 */
function repeatFirstError(hypervisor: Hypervisor): void {
  const survey = hypervisor.survey.bind(hypervisor);
  let firstError: unknown;
  hypervisor.survey = async (...given) => {
    try {
      const answer = await survey(...given);
      firstError = undefined;
      return answer;
    } catch (error) {
      firstError ??= error;
      throw firstError;
    }
  };
}
