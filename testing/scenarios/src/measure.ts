/**
 * Measures the effect of a policy on the simulated cluster itself, not on the controller's view. Samples are taken in
 * the middle of each minute and do not affect the run.
 */
import { wattsOf } from "@trunkline/scheduler";
import type { SimulatedCluster } from "@trunkline/simulator";
import { playScenario } from "./play-scenario.ts";
import type { PlayedMove, Playback } from "./play-scenario.ts";
import type { Scenario } from "./read-scenario.ts";
import { minutesOf } from "./time-of-day.ts";

export interface Measures {
  /** Missing CPU threads of VMs, multiplied by minutes. A VM that does not run gets no threads. */
  readonly unmetThreadMinutes: number;
  /** Ratio between demand and threads of the busiest host. Mean over all minutes. */
  readonly busiestHostRatio: number;
  readonly moves: number;
  readonly movedBack: number;
  readonly copiedMiB: number;
  readonly energyKWh: number;
}

export interface MeasuredPlay {
  readonly measures: Measures;
  readonly violations: readonly string[];
}

export async function measurePlay(scenario: Scenario, seed: number): Promise<MeasuredPlay> {
  const sum = { unmetThreads: 0, busiestRatio: 0, watts: 0 };
  const minutes = minutesOf(scenario.cluster.ends) - minutesOf(scenario.cluster.begins);
  const watch = ({ clock, cluster, stopped }: Playback): void => {
    const measure = (left: number): void => {
      const { unmetThreads, busiestRatio, watts } = momentOf(cluster, stopped, scenario.config.power);
      sum.unmetThreads += unmetThreads;
      sum.busiestRatio += busiestRatio;
      sum.watts += watts;
      if (left > 1)
        clock.after(minuteMs, () => {
          measure(left - 1);
        });
    };
    clock.after(minuteMs / 2, () => {
      measure(minutes);
    });
  };
  const { moves, violations } = await playScenario(scenario, { seed, watch });
  return {
    measures: {
      unmetThreadMinutes: sum.unmetThreads,
      busiestHostRatio: sum.busiestRatio / minutes,
      ...movesOf(moves),
      energyKWh: sum.watts / 60 / 1000,
    },
    violations,
  };
}

function momentOf(
  cluster: SimulatedCluster,
  stopped: ReadonlySet<string>,
  figures: Parameters<typeof wattsOf>[0],
): { readonly unmetThreads: number; readonly busiestRatio: number; readonly watts: number } {
  const hosts = cluster.hosts.map(({ name, copies, spec }) => {
    const running = [...copies.values()].filter(({ power }) => power === "running");
    const asked = running.reduce((sum, { vm }) => sum + vm.cpuDemand, 0);
    const ratio = asked / spec.cpuThreads;
    const watts = cluster.supply(name).isOn ? wattsOf(figures, ratio) : figures.asleepWatts;
    return { unmet: Math.max(0, asked - spec.cpuThreads), ratio, watts };
  });
  const lost = cluster.vms.filter(({ name }) => !stopped.has(name) && cluster.copiesOf(name).length === 0);
  return {
    unmetThreads: total(hosts.map(({ unmet }) => unmet)) + total(lost.map(({ cpuDemand }) => cpuDemand)),
    busiestRatio: Math.max(...hosts.map(({ ratio }) => ratio)),
    watts: total(hosts.map(({ watts }) => watts)),
  };
}

export function movesOf(moves: readonly PlayedMove[]): Pick<Measures, "moves" | "movedBack" | "copiedMiB"> {
  const completed = moves.filter(({ report }) => report.outcome === "completed");
  const isBack = ({ atMs, report }: PlayedMove, at: number): boolean =>
    completed
      .slice(0, at)
      .some(
        (before) =>
          before.report.vm === report.vm &&
          before.report.source === report.target &&
          atMs - before.atMs <= 60 * minuteMs,
      );
  return {
    moves: completed.length,
    movedBack: completed.filter(isBack).length,
    copiedMiB: total(moves.map(({ report }) => (report.measured?.bytesSent ?? 0) / 2 ** 20)),
  };
}

const total = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
const minuteMs = 60_000;
