/** Compares a scrape over HTTP with the command `trunkline vm list --json`, against the same controller. */
import { execFile } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { systemClock, systemRandom } from "@trunkline/adapters";
import { createLogger, readConfig } from "@trunkline/config";
import { ServiceMetrics, scrape } from "@trunkline/controller";
import { assert } from "@trunkline/model";
import { buildServer, createAdminToken, listen } from "@trunkline/server";
import { alternate } from "../paired.ts";
import type { Pair } from "../paired.ts";
import type { Controller } from "./controller.ts";

const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));
const tickMs = 10;

/** @returns pairs of milliseconds: `a` for the command, `b` for the scrape. */
export async function scrapeTimes(
  { service, store, clock }: Controller,
  pairs: number,
  signal: AbortSignal,
): Promise<{ readonly pairs: readonly Pair<number>[]; readonly series: number }> {
  const metrics = new ServiceMetrics({ version: "0", ofProcess: true });
  const app = await buildServer({
    plane: service,
    store,
    clock: systemClock,
    random: systemRandom,
    logger: createLogger({ clock: systemClock, level: "error" }),
    limits: { ...readConfig().http, loginHours: 1, answersHours: 1 },
    metrics: {
      contentType: metrics.contentType,
      text: async (now) =>
        await scrape(service, metrics, { ...now, at: clock.timestamp(), leads: true, namesVms: true }),
    },
    about: { version: "0", isSimulated: true },
    readiness: () => ({ isReady: true, why: "" }),
  });
  const { secret } = await createAdminToken(store.accounts, "bench", systemClock, systemRandom);
  const url = await listen(app, { host: "127.0.0.1", port: 0 });
  const ended = new AbortController();
  const ticking = (async () => {
    while (!ended.signal.aborted) await Promise.all([clock.pass(tickMs), pause(tickMs)]);
  })();
  let series = 0;
  const list = async (): Promise<void> => {
    const env = { ...process.env, TRUNKLINE_URL: url, TRUNKLINE_TOKEN: secret };
    const { stdout } = await promisify(execFile)(launcher, ["vm", "list", "--json"], {
      env,
      signal,
      maxBuffer: 2 ** 28,
    });
    assert(stdout.includes('"vm-1"'), "the command lists the VMs of this controller");
  };
  const read = async (): Promise<void> => {
    const answer = await fetch(`${url}/metrics`, { headers: { authorization: `Bearer ${secret}` }, signal });
    assert(answer.ok, "the scrape succeeds");
    series = (await answer.text()).match(/^\w/gm)?.length ?? 0;
  };
  try {
    return { pairs: await alternate(pairs, timed(list), timed(read)), series };
  } finally {
    ended.abort();
    await Promise.all([ticking, app.close()]);
  }
}

const timed = (work: () => Promise<void>) => async (): Promise<number> => {
  const beganMs = performance.now();
  await work();
  return performance.now() - beganMs;
};
