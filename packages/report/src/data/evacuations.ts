/**
 * Simulates the evacuation of hosts. The VMs go in turn to the other hosts of their cluster, several at a time, and
 * each sends its memory once. Of hosts with the same cluster, switches and link speeds, only the fullest is simulated.
 */
import { bridgeName, endName, loadOverTime, memoryPath } from "@trunkline/fabric";
import type { Endpoint, FabricIndex, TimedMove } from "@trunkline/fabric";
import { grouped } from "@trunkline/model";
import { hostGroups, vmsOn } from "./host-groups.ts";
import { hostVerdict } from "./host-verdict.ts";

export interface Evacuations {
  readonly concurrentMoves: number;
  readonly simulated: readonly Evacuation[];
  /** Hosts with VMs that no simulation stands for, because of the limit. Their VMs have the least memory. */
  readonly hostsLeftOut: number;
}

export interface Evacuation {
  readonly host: string;
  readonly cluster: string;
  /** Other hosts with the same switches and link speeds, and at most as much memory in VMs. */
  readonly alike: readonly string[];
  readonly vms: number;
  readonly memoryMiB: number;
  /** Null if no move has a known path and rate. */
  readonly durationMs: number | null;
  /** VMs that are not in the figures, by reason. */
  readonly leftOut: readonly { readonly why: string; readonly vms: readonly string[] }[];
  readonly links: readonly EvacuationLink[];
}

export interface EvacuationLink {
  /** The sending and the receiving port. */
  readonly from: string;
  readonly to: string;
  readonly isBetweenSites: boolean;
  readonly capacityBps: number | null;
  readonly peakBps: number;
  readonly peakUtilisation: number | null;
  /** Time with more than 80 % of the capacity. */
  readonly busyMs: number | null;
}

/** vSphere runs up to four migrations per host on 1 Gbit/s, and eight on faster links. The smaller number fits both. */
const concurrentMoves = 4;
/** Simulations in one report. Each takes about 50 ms in a fabric with 500 switches. */
const hostsSimulated = 40;
/** Maximum number of targets to try for a VM. If none fits, the simulation leaves the VM out. */
const targetsTried = 64;

export function evacuations(index: FabricIndex): Evacuations {
  const kinds = hostGroups(index)
    .filter(({ hosts }) => hosts.length > 1)
    .flatMap((cluster) => {
      const loaded = cluster.hosts
        .map((host) => ({ host, cluster, vms: vmsOn(index, host) }))
        .filter(({ vms }) => vms.length > 0)
        .map((entry) => ({ ...entry, memoryMiB: entry.vms.reduce((sum, vm) => sum + (vm.memoryMiB ?? 0), 0) }))
        .sort((left, right) => right.memoryMiB - left.memoryMiB);
      return [...grouped(loaded, ({ host }) => cablingOf(index, host)).values()];
    })
    .sort((left, right) => (right[0]?.memoryMiB ?? 0) - (left[0]?.memoryMiB ?? 0));
  return {
    concurrentMoves,
    simulated: kinds.slice(0, hostsSimulated).flatMap(([fullest, ...others]): readonly Evacuation[] => {
      if (fullest === undefined) return [];
      const { host, cluster, vms, memoryMiB } = fullest;
      const alike = others.map((other) => other.host);
      return [
        {
          host,
          cluster: cluster.name,
          alike,
          vms: vms.length,
          memoryMiB,
          ...simulate(index, host, vms, cluster.hosts),
        },
      ];
    }),
    hostsLeftOut: kinds.slice(hostsSimulated).flat().length,
  };
}

const cablingOf = (index: FabricIndex, host: string): string =>
  JSON.stringify([
    index.device(host)?.migration?.segment,
    index
      .linksOf(host)
      .map(({ far, capacityBps }) => `${bridgeName(index, far.device)} ${capacityBps}`)
      .sort(),
  ]);

function simulate(
  index: FabricIndex,
  host: string,
  vms: readonly Endpoint[],
  hosts: readonly string[],
): Pick<Evacuation, "durationMs" | "leftOut" | "links"> {
  const targets = hosts.filter((other) => other !== host);
  const moves: TimedMove[] = [];
  const leftOut: { readonly why: string; readonly vm: string }[] = [];
  for (const [at, { name, nics, memoryMiB }] of vms.entries()) {
    // The start spreads the VMs over the whole cluster, also if it has more hosts than there are VMs.
    const start = targets.length > vms.length ? Math.floor((at * targets.length) / vms.length) : at % targets.length;
    const usable = [...targets.slice(start), ...targets.slice(0, start)]
      .slice(0, targetsTried)
      .filter((target) => nics.every((nic) => hostVerdict(index, nic, target).state !== "cut"));
    const target = usable.find((other) => memoryPath(index, host, other).kind !== "broken") ?? usable[0];
    if (target === undefined) leftOut.push({ vm: name, why: "no other host has the same networks" });
    else if (memoryMiB === undefined) leftOut.push({ vm: name, why: "their memory size is unknown" });
    else
      moves.push({
        endpoint: name,
        target,
        bytes: memoryMiB * 2 ** 20,
        wave: Math.floor(moves.length / concurrentMoves),
      });
  }
  const timeline = loadOverTime(index, { moves });
  for (const move of timeline.moves) if (move.kind !== "ended") leftOut.push({ vm: move.endpoint, why: move.why });
  const links = timeline.links.flatMap((load): readonly EvacuationLink[] => {
    const view = index.linkFrom(load.link, load.from);
    if (view === undefined || load.peakBps <= load.baseBps) return [];
    return [
      {
        from: endName(view.near),
        to: endName(view.far),
        isBetweenSites: view.isBetweenSites,
        capacityBps: load.capacityBps ?? null,
        peakBps: load.peakBps,
        peakUtilisation: load.peakUtilisation.known ? load.peakUtilisation.value : null,
        busyMs: load.aboveThresholdMs.known ? load.aboveThresholdMs.value : null,
      },
    ];
  });
  return {
    durationMs: timeline.moves.some(({ kind }) => kind === "ended") ? timeline.makespanMs : null,
    leftOut: [...grouped(leftOut, ({ why }) => why)].map(([why, own]) => ({ why, vms: own.map(({ vm }) => vm) })),
    links: links.sort(
      (a, b) =>
        (b.busyMs ?? 0) - (a.busyMs ?? 0) ||
        (b.peakUtilisation ?? 0) - (a.peakUtilisation ?? 0) ||
        b.peakBps - a.peakBps,
    ),
  };
}
