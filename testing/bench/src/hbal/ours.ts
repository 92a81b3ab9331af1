/** Creates a plan in a child process, and verifies it with an independent implementation of Ganeti's definitions. */
import { runInChild } from "../child-task.ts";
import { ganetiScore } from "./score.ts";
import type { GanetiCluster } from "./cluster-file.ts";
import type { Order, Planned } from "./planner.ts";
import { sum } from "./sum.ts";

export interface CheckedPlan extends Planned {
  readonly score: number;
  readonly moved: number;
  /** Steps to a node that is offline or has no capacity at that time. */
  readonly forbiddenSteps: number;
}

export async function ourPlan(cluster: GanetiCluster, order: Order, signal: AbortSignal): Promise<CheckedPlan> {
  const program = new URL("./planner.ts", import.meta.url);
  const planned = await runInChild<Planned>(program, order, "the plan", signal);
  const placement = cluster.instances.map(({ node }) => node);
  let forbiddenSteps = 0;
  for (const [instance, node] of planned.steps) {
    if (!mayTake(cluster, placement, instance, node)) forbiddenSteps += 1;
    placement[instance] = node;
  }
  const moved = cluster.instances.filter(({ node }, index) => placement[index] !== node).length;
  return { ...planned, score: ganetiScore(cluster, placement), moved, forbiddenSteps };
}

function mayTake(
  { nodes, instances, vcpuRatio }: GanetiCluster,
  placement: readonly number[],
  instance: number,
  node: number,
): boolean {
  const [target, mover] = [nodes[node], instances[instance]];
  if (target === undefined || mover === undefined || target.isOffline || placement[instance] === node) return false;
  const came = instances.filter((each, index) => each.node !== node && placement[index] === node);
  const left = instances.filter((each, index) => each.node === node && placement[index] !== node);
  const memory = (list: typeof instances): number => sum(list.map(({ memoryMiB }) => memoryMiB));
  const freeMiB = target.freeMemoryMiB + memory(left) - memory(came) - mover.memoryMiB;
  const vcpus = sum(instances.filter((_, index) => placement[index] === node).map((each) => each.vcpus)) + mover.vcpus;
  return freeMiB > 0 && (target.osCpus + vcpus) / target.cpus / target.cpuSpeed <= vcpuRatio;
}
