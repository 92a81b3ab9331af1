/**
 * Measures what views, plans and idle loops cost with 50 simulated hosts and 1,500 VMs (or `--hosts N`), and with a
 * tenth of them. `--minutes N` sets the idle time; the default includes each regular reading.
 */
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { tableOf } from "../table.ts";
import { vmsPerHost } from "./cluster.ts";
import { measure } from "./one-size.ts";
import type { Cost } from "./one-size.ts";

export const description = "50 simulated hosts: questions of views and idle loops, and waits while a host hangs";

const fewestHosts = 5;
const titles = {
  look: "status and map",
  hungStatus: "status while a host hangs",
  hungPlan: "evacuation plan while a target hangs",
  firstPlans: "first minute of automation",
  idle: "idle, with automation",
} as const;

const countOf = ({ questions }: Cost): number => Object.values(questions).reduce((sum, one) => sum + one, 0);

export async function run({ quick, args, log, signal }: BenchOptions): Promise<BenchResult> {
  const hosts = numberOf(args, "hosts") ?? (quick ? 10 : 50);
  const minutes = numberOf(args, "minutes") ?? (quick ? 5 : 20);
  const few = Math.max(fewestHosts, Math.round(hosts / 10));
  log(`${hosts} hosts`);
  const large = await measure(hosts, minutes * 60_000, signal);
  log(`${few} hosts`);
  const small = await measure(few, minutes * 60_000, signal);
  const rows = Object.entries(titles).map(([key, title]) => {
    const [one, other] = [large[key as keyof typeof titles], small[key as keyof typeof titles]];
    return [title, ...[countOf(one), one.waitMs / 1_000, one.cpuMs, other.cpuMs].map((value) => value.toFixed(0))];
  });
  return {
    figures: { hosts, minutes, large, small },
    bars: [
      atMost("questions for status and the map", countOf(large.look), "", 0),
      atMost("wait of status while a host hangs", large.hungStatus.waitMs / 1_000, "s", 1),
      atMost("wait of an evacuation plan while a target hangs", large.hungPlan.waitMs / 1_000, "s", 12),
      atMost("VMs without a target in this plan", large.unplanned, "", 0),
      atMost("clusters whose failover protection is not OK", Number(!large.isProtected), "", 0),
      atMost("idle questions for each VM and minute", countOf(large.idle) / hosts / vmsPerHost / minutes, "", 1),
      atMost(
        `idle processor time, against ${few} hosts`,
        large.idle.cpuMs / small.idle.cpuMs,
        "times",
        (1.2 * hosts) / few,
      ),
    ],
    table: tableOf([["", "questions", "virtual s", "CPU ms", `CPU ms with ${few} hosts`], ...rows]),
  };
}
