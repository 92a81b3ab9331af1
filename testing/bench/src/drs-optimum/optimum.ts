/**
 * Calculates the best placement with the solver HiGHS. Each column is a kind of host with a possible set of VMs and its
 * lost points. HiGHS selects one column per host, so that every VM is placed. The lost points follow docs/contributors/decisions.md
 * and use no code of the scheduler.
 */
import highsLoader from "highs";
import { TrunklineError } from "@trunkline/model";
import { pointsOfVm } from "./points.ts";
import { sum } from "./small-cluster.ts";
import type { HostKind, SmallCluster, VmKind } from "./small-cluster.ts";

export interface Optimum {
  readonly score: number;
  readonly columns: number;
}

interface Column {
  readonly hostKind: number;
  readonly counts: readonly number[];
  readonly lost: number;
}

export async function optimumOf({ vmKinds, hostKinds }: SmallCluster): Promise<Optimum> {
  const columns = hostKinds.flatMap((host, hostKind) =>
    loadsOf(vmKinds, host.memoryMiB).map((counts): Column => ({
      hostKind,
      counts,
      lost: lostOn(host, counts, vmKinds),
    })),
  );
  const highs = await loadHighs();
  const solution = highs.solve(programOf(columns, vmKinds, hostKinds), {
    mip_rel_gap: 1e-9,
    mip_abs_gap: 1e-9,
    time_limit: timeLimitS,
  });
  if (solution.Status !== "Optimal")
    throw new TrunklineError("lab.failed", `HiGHS found no optimal solution (status "${solution.Status}")`, {
      hint: "Run it again.",
    });
  return { score: scoreOf(solution.ObjectiveValue, vmKinds), columns: columns.length };
}

export const loadHighs = highsLoader as unknown as (typeof highsLoader)["default"];
const timeLimitS = 60;

/** Returns all combinations of VMs that fit into the memory. */
function loadsOf(vmKinds: readonly VmKind[], memoryMiB: number): readonly (readonly number[])[] {
  const [first, ...others] = vmKinds;
  if (first === undefined) return [[]];
  const most = Math.min(first.count, Math.floor(memoryMiB / first.memoryMiB));
  return Array.from({ length: most + 1 }, (_, count) => count).flatMap((count) =>
    loadsOf(others, memoryMiB - count * first.memoryMiB).map((rest) => [count, ...rest]),
  );
}

/** Lost points of all VMs on a host, weighted by their share of the demand. */
export function lostOn(
  { threads, memoryMiB }: Omit<HostKind, "count">,
  counts: readonly number[],
  vmKinds: readonly VmKind[],
): number {
  const all = sum(vmKinds, ({ count }) => count);
  const allThreads = sum(vmKinds, (kind) => threadsOf(kind) * kind.count);
  const allMemory = sum(vmKinds, (kind) => kind.memoryMiB * kind.count);
  const placed = vmKinds.map((kind, index) => ({ kind, count: counts[index] ?? 0 }));
  const usedThreads = sum(placed, ({ kind, count }) => threadsOf(kind) * count);
  const usedMemory = sum(placed, ({ kind, count }) => kind.memoryMiB * count);
  const weight = (all * (usedThreads / allThreads + usedMemory / allMemory)) / 2;
  return weight * pointsOfVm(usedThreads / threads, usedMemory / memoryMiB);
}

export const scoreOf = (lost: number, vmKinds: readonly VmKind[]): number =>
  100 - lost / sum(vmKinds, ({ count }) => count);

const threadsOf = ({ vcpus, load }: VmKind): number => vcpus * load;

function programOf(columns: readonly Column[], vmKinds: readonly VmKind[], hostKinds: readonly HostKind[]): string {
  const rows = (coefficient: (column: Column) => number): string =>
    columns
      .flatMap((column, index) => (coefficient(column) === 0 ? [] : [`+ ${coefficient(column)} x${index}`]))
      .join("\n ");
  return [
    "Minimize",
    ` lost: ${rows(({ lost }) => lost)}`,
    "Subject To",
    ...vmKinds.map((kind, index) => ` vms${index}: ${rows(({ counts }) => counts[index] ?? 0)} = ${kind.count}`),
    ...hostKinds.map(
      (kind, index) => ` hosts${index}: ${rows(({ hostKind }) => Number(hostKind === index))} = ${kind.count}`,
    ),
    "Bounds",
    ...columns.map(({ hostKind }, index) => ` 0 <= x${index} <= ${hostKinds[hostKind]?.count ?? 0}`),
    "General",
    ` ${columns.map((_, index) => `x${index}`).join(" ")}`,
    "End",
  ].join("\n");
}
