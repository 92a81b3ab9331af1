/**
 * Simulates the evacuation of hosts. The VMs go in turn to the other hosts of their cluster, several at a time, and
 * each sends its memory once. Of hosts with the same cluster, switches and link speeds, only the fullest is simulated.
 */
import { bridgeName, endName, loadOverTime, memoryPath } from "@trunkline/fabric";
import type { Endpoint, FabricIndex, LinkView, TimedMove } from "@trunkline/fabric";
import { remembered } from "@trunkline/model";
import { extendersOf, isPortOf } from "../settings/extenders.ts";
import type { Extender } from "../settings/extenders.ts";
import { linkQos } from "../settings/qos.ts";
import type { LinkQos } from "../settings/qos.ts";
import { hostGroups, vmsOn } from "./host-groups.ts";
import type { HostJudge } from "./host-verdict.ts";
import type { ReportSources } from "./sources.ts";

export interface Evacuations {
  readonly concurrentMoves: number;
  readonly simulated: readonly Evacuation[];
  /** Hosts with VMs that no simulation stands for, because of the limit. Their VMs have the least memory. */
  readonly hostsLeftOut: number;
  readonly extenders: readonly Extender[];
}

export interface Evacuation {
  readonly host: string;
  readonly cluster: string;
  /** Other hosts with the same switches and link speeds, and at most as much memory in VMs. */
  readonly alike: readonly string[];
  readonly vms: number;
  readonly memoryMiB: number;
  /** The part of `vms` and `memoryMiB` that the duration and the links cover. */
  readonly moved: { readonly vms: number; readonly memoryMiB: number };
  /** Null if no move has a known path and rate. */
  readonly durationMs: number | null;
  /** VMs that are not in `moved`, by reason. */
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
  readonly qos: LinkQos;
  /** For a link that the evacuation fills: a limit for migrations that leaves room for the other traffic. */
  readonly advisedLimitBps?: number;
}

interface Context {
  readonly index: FabricIndex;
  readonly sources: ReportSources;
  readonly judge: HostJudge;
  readonly extenders: readonly Extender[];
}

/** Above this load, a link counts as full. */
const fullRatio = 0.8;
/** The share of a link that is advised for migrations if its other traffic is unknown. */
const advisedRatio = 0.5;

/** vSphere runs up to four migrations per host on 1 Gbit/s, and eight on faster links. The smaller number fits both. */
const concurrentMoves = 4;
/** Simulations in one report. Each takes about 50 ms in a fabric with 500 switches. */
const hostsSimulated = 40;
/** Maximum number of targets to try for a VM. If none fits, the simulation leaves the VM out. */
const targetsTried = 64;

export function evacuations(index: FabricIndex, sources: ReportSources, judge: HostJudge): Evacuations {
  const extenders = extendersOf(index, sources);
  const kinds = hostGroups(index)
    .filter(({ hosts }) => hosts.length > 1)
    .flatMap((cluster) => {
      const loaded = cluster.hosts
        .map((host) => ({ host, cluster, vms: vmsOn(index, host) }))
        .filter(({ vms }) => vms.length > 0)
        .map((entry) => ({ ...entry, memoryMiB: memoryOf(entry.vms) }))
        .sort((left, right) => right.memoryMiB - left.memoryMiB);
      return [...Map.groupBy(loaded, ({ host }) => cablingOf(index, host)).values()];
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
          ...simulate({ index, sources, judge, extenders }, host, vms, cluster.hosts),
        },
      ];
    }),
    hostsLeftOut: kinds.slice(hostsSimulated).flat().length,
    extenders,
  };
}

const memoryOf = (vms: readonly Endpoint[]): number => vms.reduce((sum, vm) => sum + (vm.memoryMiB ?? 0), 0);

const cablingOf = (index: FabricIndex, host: string): string =>
  JSON.stringify([
    index.device(host)?.migration?.segment,
    index
      .linksOf(host)
      .map(({ far, capacityBps }) => `${bridgeName(index, far.device)} ${capacityBps}`)
      .sort(),
  ]);

/** The ports of one host on an extender share its uplinks. */
function extenderLimitBps({ index, extenders }: Context, { near, far }: LinkView): number {
  const extender = extenders.find((one) => isPortOf(one, near) || isPortOf(one, far));
  if (extender === undefined) return Infinity;
  const host = extender.device === near.device ? far.device : near.device;
  return (extender.capacityBps ?? Infinity) / index.linksOf(host).filter((view) => isPortOf(extender, view.far)).length;
}

function simulate(
  context: Context,
  host: string,
  vms: readonly Endpoint[],
  hosts: readonly string[],
): Pick<Evacuation, "moved" | "durationMs" | "leftOut" | "links"> {
  const { index, sources, judge } = context;
  const targets = hosts.filter((other) => other !== host);
  const moves: TimedMove[] = [];
  const leftOut: { readonly why: string; readonly vm: string }[] = [];
  for (const [at, { name, nics, memoryMiB }] of vms.entries()) {
    // The start spreads the VMs over the whole cluster, also if it has more hosts than there are VMs.
    const start = targets.length > vms.length ? Math.floor((at * targets.length) / vms.length) : at % targets.length;
    const usable = [...targets.slice(start), ...targets.slice(0, start)]
      .slice(0, targetsTried)
      .filter((target) => nics.every((nic) => judge(nic, target).state !== "cut"));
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
  const migration = index.device(host)?.migration ?? { segment: "", address: "" };
  const policies = new Map<LinkView, LinkQos>();
  const qosOf = (view: LinkView): LinkQos => remembered(policies, view, () => linkQos(index, sources, view, migration));
  const limitBps = (link: string, from: string): number => {
    const view = index.linkFrom(link, from);
    return view === undefined ? Infinity : Math.min(qosOf(view).limitBps ?? Infinity, extenderLimitBps(context, view));
  };
  const timeline = loadOverTime(index, { moves, limitBps, threshold: fullRatio });
  for (const move of timeline.moves) if (move.kind !== "ended") leftOut.push({ vm: move.endpoint, why: move.why });
  const links = timeline.links.flatMap((load): readonly EvacuationLink[] => {
    const view = index.linkFrom(load.link, load.from);
    if (view === undefined || load.peakBps <= load.baseBps) return [];
    const { capacityBps = Infinity, baseBps, peakBps } = load;
    const isFull = peakBps > fullRatio * capacityBps && qosOf(view).state !== "dedicated";
    const roomBps = baseBps > 0 ? Math.max(0, fullRatio * capacityBps - baseBps) : advisedRatio * capacityBps;
    return [
      {
        from: endName(view.near),
        to: endName(view.far),
        isBetweenSites: view.isBetweenSites,
        capacityBps: load.capacityBps ?? null,
        peakBps: load.peakBps,
        peakUtilisation: load.peakUtilisation.known ? load.peakUtilisation.value : null,
        busyMs: load.aboveThresholdMs.known ? load.aboveThresholdMs.value : null,
        qos: qosOf(view),
        ...(isFull && { advisedLimitBps: roomBps }),
      },
    ];
  });
  const staying = new Set(leftOut.map(({ vm }) => vm));
  const moved = vms.filter(({ name }) => !staying.has(name));
  return {
    moved: { vms: moved.length, memoryMiB: memoryOf(moved) },
    durationMs: timeline.moves.some(({ kind }) => kind === "ended") ? timeline.makespanMs : null,
    leftOut: [...Map.groupBy(leftOut, ({ why }) => why)].map(([why, own]) => ({ why, vms: own.map(({ vm }) => vm) })),
    links: links.sort(
      (a, b) =>
        (b.busyMs ?? 0) - (a.busyMs ?? 0) ||
        (b.peakUtilisation ?? 0) - (a.peakUtilisation ?? 0) ||
        b.peakBps - a.peakBps,
    ),
  };
}
