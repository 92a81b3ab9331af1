/** Service process with a simulated data center and the web interface. Arguments: number of hosts and VMs. */
import { fileURLToPath } from "node:url";
import { systemClock, systemRandom } from "@trunkline/adapters";
import { createLogger } from "@trunkline/config";
import { Service, ServiceMetrics } from "@trunkline/controller";
import { silentLog } from "@trunkline/ports";
import { buildServer, createAdminToken, listen } from "@trunkline/server";
import { openStore } from "@trunkline/store";
import { SimulatedCluster } from "@trunkline/simulator";
import { pagesFolder } from "@trunkline/web";
import { generousLimits } from "../http-limits.ts";
import { serveOrders } from "../server-process.ts";
import { dataCenter } from "./cluster.ts";

const [hosts = 0, vms = 0] = process.argv.slice(2).map(Number);
const clock = systemClock;
const cluster = new SimulatedCluster({ ...dataCenter(hosts, vms), seed: 1, clock });
const { world } = cluster.connect("controller");
const store = await openStore({ path: ":memory:", clock });
// The simulated hosts use CPU time of this process, so they are observed less often.
const observeIntervalMs = 10_000;
const service = new Service({ world, store, as: "service", observeIntervalMs, maxMoves: 16, log: silentLog });
const app = await buildServer({
  plane: service,
  store,
  clock,
  random: systemRandom,
  logger: createLogger({ clock, level: "warn" }),
  limits: generousLimits,
  metrics: new ServiceMetrics({ version: "0", ofProcess: false }),
  about: { version: "0.1.0", isSimulated: true },
  readiness: () => ({ isReady: true, why: "" }),
  pages: fileURLToPath(pagesFolder),
});
const { secret } = await createAdminToken(store.accounts, "bench", clock, systemRandom);
await service.start();
const url = await listen(app, { host: "127.0.0.1", port: 0 });
serveOrders({ url, token: secret, events: store.events });
