/**
 * Ganeti's hbal as a policy: its score, its constraints and its minimum gain per move (`-g` and `--min-gain-limit`,
 * hbal(1) of Ganeti 3.0), but with Trunkline's search. The real hbal needs about one second per move for a cluster of
 * this size. Only CPU load is used, like in Ganeti's monitoring. A fully loaded node is 1.
 */
import type { Snapshot } from "@trunkline/model";
import { indexOfHost } from "../cluster-snapshot.ts";
import type { GanetiCluster } from "../hbal/cluster-file.ts";
import { planFor } from "../hbal/ganeti-plan.ts";
import { ganetiScore } from "../hbal/score.ts";
import type { Policy, PolicyInput } from "./policy.ts";
import type { Move } from "./world.ts";

export class HbalPolicy implements Policy {
  readonly name = "hbal's policy";
  readonly reads = "use";
  readonly everyMinutes: number;
  readonly #maxMoves: number;

  constructor(everyMinutes: number, maxMoves: number) {
    this.everyMinutes = everyMinutes;
    this.#maxMoves = maxMoves;
  }

  plan({ snapshot }: PolicyInput): readonly Move[] {
    const cluster = clusterOf(snapshot);
    const placement = cluster.instances.map(({ node }) => node);
    const minGain = ganetiScore(cluster, placement) > minGainLimit ? 0 : leastGain;
    const { steps } = planFor(cluster, minGain, this.#maxMoves);
    return steps.map(({ vm, target }) => ({ vm, target }));
  }
}

function clusterOf({ hosts, vms }: Snapshot): GanetiCluster {
  const nodes = hosts.map(({ name, figures }) => ({
    name,
    memoryMiB: figures?.memoryMiB ?? 1,
    freeMemoryMiB: figures?.memoryFreeMiB ?? 0,
    osCpus: 0,
    cpus: figures?.cpuThreads ?? 1,
    cpuSpeed: 1,
    isOffline: false,
  }));
  const meanThreads = nodes.reduce((sum, { cpus }) => sum + cpus, 0) / nodes.length;
  const instances = vms.map(({ name, host, vcpus, cpuUsedRatio, memoryMiB }) => ({
    name,
    memoryMiB,
    vcpus,
    node: indexOfHost(host),
    loads: [(vcpus * (cpuUsedRatio ?? 0)) / meanThreads, 0, 0, 0] as const,
  }));
  return { nodes, instances, vcpuRatio };
}

/** Defaults of hbal, like the limit of vCPUs per thread below. */
const [leastGain, minGainLimit] = [0.01, 0.1];
const vcpuRatio = 4;
