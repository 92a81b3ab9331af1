/**
 * Measures three controllers with one cluster size: normal operation, then a takeover after the leader is killed during
 * migrations.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { assert, TrunklineError } from "@trunkline/model";
import type { BenchOptions } from "../bench-result.ts";
import { withFleet } from "../collector/fleet-process.ts";
import { limits } from "../limits.ts";
import { spreadOf } from "../paired.ts";
import type { Spread } from "../paired.ts";
import { ServiceProcess } from "../service-process.ts";
import { withDatabase } from "./database.ts";
import type { Database } from "./database.ts";

export const vmsPerHost = 20;

export interface ClusterFigures {
  readonly hosts: number;
  readonly cycleS: Spread;
  /** CPU time per observation cycle: of the leader, and of both followers together. */
  readonly leaderCpuS: number;
  readonly followerCpuS: number;
  readonly hostsCpuS: number;
  readonly databaseCpuS: number;
  /** Peak resident memory. For followers, this includes the time after the takeover. */
  readonly leaderMiB: number;
  readonly followerMiB: number;
  readonly rows: number;
  readonly bytes: number;
  /** Time from ten concurrent requests until all ten migrations copy memory. */
  readonly movesBeginS: number;
  readonly takeoverS: number;
}

export interface ClusterSpec {
  readonly hosts: number;
  readonly watchS: number;
  readonly log: BenchOptions["log"];
}

interface Controllers {
  readonly leader: ServiceProcess;
  readonly followers: readonly ServiceProcess[];
}

export async function figuresOf({ hosts, watchS, log }: ClusterSpec, signal: AbortSignal): Promise<ClusterFigures> {
  return await withDatabase(signal, async (database) => {
    return await withFleet({ hosts, vmsPerHost }, signal, async ({ hosts: declared }, hostsS) => {
      const folder = mkdtempSync(join(tmpdir(), "trunkline-controllers-"));
      const config = join(folder, "trunkline.yaml");
      writeFileSync(join(folder, "inventory.yaml"), JSON.stringify({ hosts: declared }));
      writeFileSync(config, JSON.stringify({ inventory: "inventory.yaml", store: { url: database.url } }));
      const started: ServiceProcess[] = [];
      try {
        const start = async (name: string): Promise<ServiceProcess> => {
          const one = await ServiceProcess.startOver(["--config", config], join(folder, name), signal);
          started.push(one);
          log(`${name} is ready`);
          return one;
        };
        const leader = await start("c1");
        assert(await leader.leads(), "the first one leads");
        const followers = await Promise.all(["c2", "c3"].map(start));
        await Promise.all(followers.map(async (one) => await seesAll(one, signal)));
        await nextCycle(leader, signal);
        const calm = await watch({ leader, followers, hostsS }, database, { hosts, watchS }, signal);
        const movesBeginS = await beginMoves(leader, hosts);
        const leaderMiB = mebibytes(leader.peakBytes);
        const takeoverS = await takeOver({ leader, followers }, signal);
        log(`another controller leads after ${takeoverS.toFixed(1)} s`);
        const followerMiB = Math.max(...followers.map(({ peakBytes }) => mebibytes(peakBytes)));
        return { hosts, ...calm, leaderMiB, followerMiB, movesBeginS, takeoverS };
      } finally {
        await Promise.all(started.map(async (one) => await one.kill()));
        rmSync(folder, { recursive: true, force: true });
      }
    });
  });
}

async function watch(
  { leader, followers, hostsS }: Controllers & { readonly hostsS: () => number },
  database: Database,
  { hosts, watchS }: { readonly hosts: number; readonly watchS: number },
  signal: AbortSignal,
): Promise<
  Pick<ClusterFigures, "cycleS" | "leaderCpuS" | "followerCpuS" | "hostsCpuS" | "databaseCpuS" | "rows" | "bytes">
> {
  const read = async () => ({
    written: await database.written(),
    readings: await leader.metric("trunkline_collector_readings_total"),
    leaderS: leader.processorS,
    hostsS: hostsS(),
    databaseS: database.processorS,
    followersS: followers.reduce((sum, { processorS }) => sum + processorS, 0),
  });
  const before = await read();
  const cycles: number[] = [];
  for (const endMs = performance.now() + watchS * 1_000; performance.now() < endMs;) {
    await pause(pollMs, undefined, { signal });
    cycles.push(await leader.metric(cycleMetric));
  }
  // A cycle that is longer than the watch would not be seen.
  await nextCycle(leader, signal);
  cycles.push(await leader.metric(cycleMetric));
  const after = await read();
  const cyclesWatched = (after.readings - before.readings) / hosts;
  return {
    cycleS: spreadOf(cycles),
    leaderCpuS: (after.leaderS - before.leaderS) / cyclesWatched,
    followerCpuS: (after.followersS - before.followersS) / cyclesWatched,
    hostsCpuS: (after.hostsS - before.hostsS) / cyclesWatched,
    databaseCpuS: (after.databaseS - before.databaseS) / cyclesWatched,
    rows: (after.written.rows - before.written.rows) / cyclesWatched,
    bytes: (after.written.bytes - before.written.bytes) / cyclesWatched,
  };
}

/** A follower answers requests before its first observation cycle, so wait for the cycle. */
async function seesAll(controller: ServiceProcess, signal: AbortSignal): Promise<void> {
  while (!((await controller.metric(cycleMetric)) > 0)) await pause(pollMs, undefined, { signal });
}

async function nextCycle(controller: ServiceProcess, signal: AbortSignal): Promise<void> {
  const before = await controller.metric(cycleMetric);
  while ((await controller.metric(cycleMetric)) === before) await pause(pollMs, undefined, { signal });
}

async function beginMoves(leader: ServiceProcess, hosts: number): Promise<number> {
  const askedMs = performance.now();
  const moves = await Promise.all(
    Array.from({ length: movesUnderWay }, async (_, index) => {
      const [source, target] = [2 * index, 2 * index + 1];
      assert(target < hosts, "each move has two hosts of its own");
      return await leader.request(`vm-${source}-0`, `host${target}`);
    }),
  );
  await Promise.all(moves.map(async (id) => await leader.reaches(id, "copying")));
  return (performance.now() - askedMs) / 1_000;
}

/** Returns the seconds until another controller leads and has resolved all migrations. */
async function takeOver({ leader, followers }: Controllers, signal: AbortSignal): Promise<number> {
  const killedMs = performance.now();
  await leader.kill();
  while (performance.now() < killedMs + limits.serviceReadyMs) {
    await pause(leadPollMs, undefined, { signal });
    for (const one of followers)
      if ((await one.leads().catch(() => false)) && (await one.movesUnderWay().catch(() => Infinity)) === 0)
        return (performance.now() - killedMs) / 1_000;
  }
  throw new TrunklineError("lab.failed", "no other controller leads", { hint: "Run the benchmark again." });
}

const cycleMetric = "trunkline_collector_cycle_seconds";
const movesUnderWay = 10;
/** Must be shorter than an observation cycle. */
const pollMs = 2_000;
const leadPollMs = 50;
const mebibytes = (bytes: number): number => bytes / 1_024 / 1_024;
