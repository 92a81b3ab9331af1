/**
 * Measures the web interface with 1,000 simulated hosts and 20,000 VMs (or `--hosts N` with 20 VMs each). The real
 * service and Chromium run on the same machine.
 *
 * Limits: "Select all" shows the plan of its migration within 3 s. The first list appears within 2 s (Nielsen 1993: after 1 s, people lose their train of thought, after 10 s
 * their attention). A filter answers each key within 100 ms, the global search within 200 ms. The map draws at least 30
 * frames per second. An open page may grow by at most 5 MiB after its lists are full. The initial JavaScript has at
 * most 350 kB, which takes 2 s at 1.5 Mbit/s.
 */
import { pagesFolder } from "@trunkline/web";
import { atLeast, atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { quantile } from "../paired.ts";
import { withServer } from "../server-process.ts";
import { tableOf } from "../table.ts";
import { firstScriptBytes } from "./first-scripts.ts";
import { followEvents } from "./heap.ts";
import { idleBytes } from "./idle.ts";
import { filterAnswers, firstLists } from "./list.ts";
import { loadOf } from "./load.ts";
import { panMap } from "./pan.ts";
import { searches } from "./search.ts";
import { plansOfAll } from "./select-all.ts";
import { startBrowser } from "./visitor.ts";

export const description =
  "the web interface with 1,000 simulated hosts and 20,000 VMs: first list, filter, map, memory, size";

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const load = loadOf(quick, numberOf(args, "hosts"));
  const firstScriptKb = firstScriptBytes(pagesFolder) / 1_000;
  await using browser = await startBrowser(signal);
  signal.addEventListener("abort", () => void browser.close(), { once: true });
  log(`first observation of ${load.hosts} hosts and ${load.vms} VMs`);
  const server = { module: new URL("./server.ts", import.meta.url), args: [String(load.hosts), String(load.vms)] };
  return await withServer(server, signal, async (service) => {
    log(`first visits: ${load.visits} to the list of VMs, ${load.visits} to the Overview`);
    const firstListMs = await firstLists(browser, service, load, "/vms");
    const overviewMs = await firstLists(browser, service, load, "/", 1, ".react-flow__node");
    log("restart plan of a host, storage pools");
    const restartMs = await firstLists(browser, service, load, "/high-availability", 2);
    const storageMs = await firstLists(browser, service, load, "/storage");
    log("filter of the list of VMs");
    const filterMs = await filterAnswers(browser, service, load);
    log(`${load.visits} plans for the migration of all VMs`);
    const planMs = await plansOfAll(browser, service, load);
    log("global search");
    const searchMs = await searches(browser, service);
    log(`dragging the map for ${load.panMs / 1_000} s`);
    const frames = await panMap(browser, service, load);
    log("an idle Overview for a minute");
    const idleKb = (await idleBytes(browser, service)) / 1_000;
    log(`${load.eventsPerS} events per second for ${load.eventsS} s`);
    const heap = await followEvents(browser, service, load);
    const growthMiB = (heap.lastBytes - heap.firstBytes) / bytesPerMiB;
    const filterP95Ms = quantile(filterMs, 0.95);
    const lists = { vms: quantile(firstListMs, 0.5), overview: quantile(overviewMs, 0.5) };
    return {
      figures: {
        ...load,
        firstListMs,
        overviewMs,
        filterMs,
        planMs,
        restartMs,
        storageMs,
        searchMs,
        frames,
        heap,
        idleKb,
        firstScriptKb,
      },
      bars: [
        atMost("the first list of VMs, median of first visits", lists.vms, "ms", 2_000),
        atMost("the Overview's map, median of first visits", lists.overview, "ms", 2_000),
        atMost("the list follows a key, p95", filterP95Ms, "ms", 100),
        atMost("the plan for all VMs after a click on “Select all”, median", quantile(planMs, 0.5), "ms", 3_000),
        atMost("the restart plan of the first host, median of first visits", quantile(restartMs, 0.5), "ms", 5_000),
        atMost("the list of storage pools, median of first visits", quantile(storageMs, 0.5), "ms", 5_000),
        atMost("the search over everything answers a key, p95", quantile(searchMs, 0.95), "ms", 200),
        atLeast("frames while the map is pulled about", frames.perSecond, "a second", 30),
        atMost("growth of the page's memory under events", growthMiB, "MiB", 5),
        atMost("loads of an idle Overview in a minute", idleKb, "kB", 150),
        atMost("initial JavaScript, gzip", firstScriptKb, "kB", 350),
      ],
      table: tableOf([
        ["", "median", "slow"],
        ["first list of VMs, ms", lists.vms.toFixed(0), quantile(firstListMs, 1).toFixed(0)],
        ["map of the Overview, ms", lists.overview.toFixed(0), quantile(overviewMs, 1).toFixed(0)],
        ["list after a key in its filter, ms", quantile(filterMs, 0.5).toFixed(0), filterP95Ms.toFixed(0)],
        ["plan for all VMs, ms", quantile(planMs, 0.5).toFixed(0), quantile(planMs, 1).toFixed(0)],
        ["first restart plan, ms", quantile(restartMs, 0.5).toFixed(0), quantile(restartMs, 1).toFixed(0)],
        ["first list of storage pools, ms", quantile(storageMs, 0.5).toFixed(0), quantile(storageMs, 1).toFixed(0)],
        ["what is found after a key, ms", quantile(searchMs, 0.5).toFixed(0), quantile(searchMs, 0.95).toFixed(0)],
        ["frames a second of the map; longest gap, ms", frames.perSecond.toFixed(0), frames.longestMs.toFixed(0)],
        ["memory of the page, MiB: first, last", mebibytes(heap.firstBytes), mebibytes(heap.lastBytes)],
        ["idle Overview, kB a minute", idleKb.toFixed(0)],
        ["initial JavaScript, gzip, kB", firstScriptKb.toFixed(0)],
      ]),
    };
  });
}

const bytesPerMiB = 1024 * 1024;
const mebibytes = (bytes: number): string => (bytes / bytesPerMiB).toFixed(1);
