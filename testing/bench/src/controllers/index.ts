/**
 * `controllers [--hosts N]`
 *
 * Runs three controllers (`trunkline serve`) on one PostgreSQL server, with 1,000 to 5,000 simulated libvirt daemons
 * and 20 VMs each. Hosts and database run in separate processes.
 *
 * An observation cycle reads every host once and takes at least 2 s, the minimum interval between two readings. The
 * takeover time starts with `kill -9` of the leader, and ends when another controller leads and has resolved all
 * running migrations.
 */
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { tableOf } from "../table.ts";
import { figuresOf, vmsPerHost } from "./cluster.ts";
import type { ClusterFigures } from "./cluster.ts";

export const description =
  "three controllers with one PostgreSQL server and up to 5,000 hosts: observation cycle, memory, takeover";

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const only = numberOf(args, "hosts");
  const sizes = only === undefined ? (quick ? [200] : [1_000, 2_000, 5_000]) : [only];
  const measured: ClusterFigures[] = [];
  for (const hosts of sizes) {
    log(`${hosts} hosts, ${hosts * vmsPerHost} VMs`);
    measured.push(await figuresOf({ hosts, watchS: quick ? 8 : 30, log }, signal));
  }
  return {
    figures: { vmsPerHost, sizes: measured },
    bars: measured.flatMap(({ hosts, cycleS, leaderMiB, followerMiB, takeoverS }) => [
      atMost(`${hosts} hosts: the longest cycle`, cycleS.max, "s", 5),
      atMost(`${hosts} hosts: memory of a controller, at its peak`, Math.max(leaderMiB, followerMiB), "MiB", 2_048),
      atMost(`${hosts} hosts: takeover`, takeoverS, "s", 15),
    ]),
    table: tableOf([
      [
        "hosts",
        "cycle, s",
        "longest",
        "CPU of it, s",
        "followers' CPU",
        "hosts' CPU",
        "database's CPU",
        "leader, MiB",
        "followers, MiB",
        "rows",
        "kB",
        "moves begin, s",
        "takeover, s",
      ],
      ...measured.map((one) => [
        String(one.hosts),
        one.cycleS.median.toFixed(2),
        one.cycleS.max.toFixed(2),
        one.leaderCpuS.toFixed(2),
        one.followerCpuS.toFixed(2),
        one.hostsCpuS.toFixed(2),
        one.databaseCpuS.toFixed(2),
        one.leaderMiB.toFixed(0),
        one.followerMiB.toFixed(0),
        one.rows.toFixed(0),
        (one.bytes / 1_000).toFixed(0),
        one.movesBeginS.toFixed(1),
        one.takeoverS.toFixed(1),
      ]),
    ]),
  };
}
