/**
 * Creates one plan in a separate process, to measure its CPU time without effects of earlier plans. Started by
 * `ours.ts`.
 */
import { readFileSync } from "node:fs";
import { serveOneTask } from "../child-task.ts";
import { readCluster } from "./cluster-file.ts";
import { planFor } from "./ganeti-plan.ts";

export interface Order {
  readonly cluster: string;
  readonly loads: string;
  /** Default: no limit. */
  readonly maxMoves?: number;
}

export interface Planned {
  readonly steps: readonly (readonly [instance: number, node: number])[];
  readonly stuck: number;
  readonly scoreBefore: number;
  readonly scoreAfter: number;
  /** Processor time, including the parsing of the input. */
  readonly cpuS: number;
  readonly wallS: number;
  /** CPU time of the process, mostly for the start of Node.js and for loading the sources. */
  readonly processCpuS: number;
}

serveOneTask(plan);

function plan({ cluster, loads, maxMoves }: Order): Planned {
  const [began, before] = [performance.now(), process.cpuUsage()];
  const parsed = readCluster(readFileSync(cluster, "utf8"), readFileSync(loads, "utf8"));
  const { steps, stuck, scoreBefore, scoreAfter } = planFor(parsed, 0, maxMoves);
  return {
    steps: steps.map(({ vm, target }) => [vm, target]),
    stuck: stuck.length,
    scoreBefore,
    scoreAfter,
    cpuS: secondsOf(process.cpuUsage(before)),
    wallS: (performance.now() - began) / 1_000,
    processCpuS: secondsOf(process.cpuUsage()),
  };
}

const secondsOf = ({ user, system }: NodeJS.CpuUsage): number => (user + system) / 1_000_000;
