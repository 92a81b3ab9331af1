/**
 * Measures the HTTP API with a large cluster: lists of 20,000 VMs, and 500 event clients whose connections are dropped
 * at random. The real server with a real store runs in its own process and uses loopback sockets. All clients run in a
 * second process on the same machine.
 *
 * Limits: a filtered page takes at most 50 ms (p99), half of the 100 ms that people perceive as immediate (Miller
 * 1968); this is also the longest time that one list blocks the server. Listing all VMs takes at most 2 s, one
 * observation interval, so that the result covers at most two snapshots. Events arrive within 1 s (p99), because a
 * change must be visible within 2 s. No event may be lost or duplicated. The server uses at most 512 MiB.
 */
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { quantile } from "../paired.ts";
import { withServer } from "../server-process.ts";
import { tableOf } from "../table.ts";
import { followAll } from "./followers.ts";
import { fullLoad, quickLoad } from "./load.ts";
import { listPages } from "./pages.ts";

export const description =
  "the HTTP API with 20,000 VMs, and 500 event clients whose connections are dropped at random";

export async function run({ quick, log, signal }: BenchOptions): Promise<BenchResult> {
  const load = quick ? quickLoad : fullLoad;
  const server = { module: new URL("./server.ts", import.meta.url), args: [String(load.hosts), String(load.vms)] };
  return await withServer(server, signal, async (service) => {
    log(`${load.vms} VMs: ${load.pages} filtered pages, ${load.walks} walks`);
    const lists = await listPages(service, load, signal);
    log(`${load.clients} clients receive ${load.events} events, ${load.eventsPerS} per second`);
    const events = await followAll(service, load, signal);
    const serverMiB = (await service.usage()).bytes / 1024 / 1024;
    const figures = {
      ...load,
      filteredPageMs: percentiles(lists.pageMs),
      filteredPageCpuMs: lists.pageCpuMs,
      walkMs: percentiles(lists.walkMs),
      deliveryMs: percentiles(events.latencyMs),
      reconnects: events.reconnects,
      delivered: events.delivered,
      thousandDeliveriesCpuMs: events.thousandCpuMs,
      lost: events.lost,
      doubled: events.doubled,
      serverMiB,
    };
    return {
      figures,
      bars: [
        atMost(`a filtered page of ${load.vms} VMs, p99`, figures.filteredPageMs.p99, "ms", 50),
        atMost("a walk over all of them, p50", figures.walkMs.p50, "ms", 2_000),
        atMost("events lost", events.lost, "", 0),
        atMost("events that came twice", events.doubled, "", 0),
        atMost("from the request to publish to the client, p99", figures.deliveryMs.p99, "ms", 1_000),
        atMost("memory of the server in the end", serverMiB, "MiB", 512),
      ],
      table: tableOf([
        ["", "p50", "p99", "max"],
        [`filtered page of ${load.pageItems}, ms`, ...row(figures.filteredPageMs)],
        [`walk over ${load.vms} VMs, ms`, ...row(figures.walkMs)],
        [`event to each of ${load.clients} clients, ms`, ...row(figures.deliveryMs)],
        ["the server's own CPU: a filtered page, ms", lists.pageCpuMs.toFixed(1)],
        ["the server's own CPU: 1,000 deliveries, ms", events.thousandCpuMs.toFixed(1)],
        ["connections cut and resumed", String(events.reconnects)],
        ["events delivered", String(events.delivered)],
        ["events lost, doubled", `${events.lost}, ${events.doubled}`],
        ["memory of the server, MiB", serverMiB.toFixed(0)],
      ]),
    };
  });
}

interface Percentiles {
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
}

const percentiles = (values: readonly number[]): Percentiles => ({
  p50: quantile(values, 0.5),
  p99: quantile(values, 0.99),
  max: quantile(values, 1),
});

const row = ({ p50, p99, max }: Percentiles): readonly string[] => [p50, p99, max].map((value) => value.toFixed(1));
