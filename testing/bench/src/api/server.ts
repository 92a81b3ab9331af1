/** Server process with a real store and a static snapshot. Arguments: number of hosts and VMs. */
import { systemClock } from "@trunkline/adapters";
import { createLogger } from "@trunkline/config";
import { ServiceMetrics } from "@trunkline/controller";
import { buildServer, createAdminToken, listen } from "@trunkline/server";
import { openStore } from "@trunkline/store";
import { randomUUID } from "node:crypto";
import { generousLimits } from "../http-limits.ts";
import { serveOrders } from "../server-process.ts";
import { staticPlane } from "./static-plane.ts";

const [hosts, vms] = process.argv.slice(2).map(Number);
const clock = systemClock;
const random = { uuid: () => randomUUID(), next: () => Math.random() };
const store = await openStore({ path: ":memory:", clock });
const metrics = new ServiceMetrics({ version: "0", ofProcess: false });
const app = await buildServer({
  plane: staticPlane(hosts ?? 0, vms ?? 0),
  store,
  clock,
  random,
  logger: createLogger({ clock, level: "warn" }),
  limits: generousLimits,
  metrics,
  about: { version: "0.1.0", isSimulated: true },
  readiness: () => ({ isReady: true, why: "" }),
});
const { secret } = await createAdminToken(store.accounts, "bench", clock, random);
const url = await listen(app, { host: "127.0.0.1", port: 0 });

serveOrders({ url, token: secret, events: store.events });
