import { createContext, useContext, useMemo } from "react";
import type { AnswerOf } from "@trunkline/api";
import { indexFabric, withTraffic, linksOnMap, streamsOf } from "@trunkline/fabric";
import type { FabricIndex, Placement, LinkOnMap } from "@trunkline/fabric";
import { assert } from "@trunkline/model";
import type { HostObservation, NetworkMatrix, VmObservation } from "@trunkline/model";
import type { Answer } from "../data/use-answer.ts";
import { useAnswer } from "../data/use-answer.ts";
import { limits } from "../limits.ts";
import { useIsNarrow } from "../show/narrow.ts";
import { drawingOf } from "./drawing.ts";
import type { Drawing, DrawingOptions } from "./drawing.ts";
import type { MapLayout } from "./layout.ts";
import { stateAt } from "./replay.ts";
import type { MoveNow } from "./replay.ts";

export interface TopologyData {
  readonly index: FabricIndex;
  readonly layout: MapLayout;
  readonly drawing: Drawing;
  readonly matrix: NetworkMatrix | undefined;
  /** Links show their load only if it is high. */
  readonly isSummary: boolean;
  readonly links: ReadonlyMap<string, LinkOnMap>;
  readonly hosts: ReadonlyMap<string, HostObservation>;
  readonly vmsOf: ReadonlyMap<string, readonly VmObservation[]>;
  /** True if the cluster has too many VMs for the map. The VMs of a host are then listed on request. */
  readonly hasMoreVms: boolean;
  readonly placement: Placement;
  readonly moves: readonly MoveNow[];
  readonly past: { readonly at: number; readonly moves: readonly MoveNow[] } | undefined;
  readonly problems: readonly string[];
}

export const TopologyContext = createContext<TopologyData | null>(null);

export function useTopology(): TopologyData {
  const data = useContext(TopologyContext);
  assert(data !== null, "the parts of the map stand inside of it");
  return data;
}

/**
 * @param time of a replay, in milliseconds since 1970. undefined: current state.
 * @returns the answer with the fabric for its loading and error states, and the data once available.
 */
export function useTopologyData(
  { isSummary, hosts: drawnHosts }: Omit<DrawingOptions, "isNarrow">,
  time?: number,
): {
  readonly fabric: Answer<AnswerOf<"fabric.show">>;
  readonly data?: TopologyData;
} {
  // Events refresh these answers.
  const slowly = { everyMs: limits.slowRefreshMs };
  const fabric = useAnswer("fabric.show", {}, slowly);
  const hostList = useAnswer("hosts.list", {}).data;
  const total = useAnswer("vms.list", { query: { limit: 1 } }, slowly).data?.total;
  const hasMoreVms = total !== undefined && total > limits.vmsOnMap;
  const enabled = total !== undefined && !hasMoreVms;
  const vmList = useAnswer(
    "vms.list",
    { query: { limit: limits.vmsOnMap } },
    { everyMs: limits.mapVmsRefreshMs, enabled },
  ).data;
  const moveList = useAnswer("moves.list", { query: { isOver: false, limit: 100 } }).data;
  const over = { query: { isOver: true, limit: limits.replayMigrations } };
  const pastMoves = useAnswer("moves.list", over, { enabled: time !== undefined }).data;
  const document = fabric.data && withTraffic(fabric.data.fabric);

  const index = useMemo(() => (document === undefined ? undefined : indexFabric(document)), [document]);
  const isNarrow = useIsNarrow();
  const matrix = fabric.data?.matrix;
  const drawing = useMemo(
    () => index && drawingOf(index, matrix, { isSummary, isNarrow, hosts: drawnHosts }),
    [index, matrix, isSummary, isNarrow, drawnHosts],
  );
  const hosts = useMemo(
    () => new Map<string, HostObservation>(hostList?.items.map((host) => [host.name, host])),
    [hostList],
  );
  const shown = useMemo(() => {
    const now = { vms: vmList?.items ?? [], moves: moveList?.items ?? [] };
    return time === undefined ? now : stateAt(now.vms, pastMoves?.items ?? [], time);
  }, [vmList, moveList, pastMoves, time]);
  const vmsOf = useMemo(() => byHost(shown.vms), [shown]);
  // Link loads depend on `placement`. They are recalculated if a VM changes its host, but not if its CPU load changes.
  const places = index === undefined ? "" : placesOf(index, shown.vms);
  const placement = useMemo<Placement>(
    () => new Map(JSON.parse(places === "" ? "[]" : places) as [string, string][]),
    [places],
  );
  const { moves } = shown;
  const links = useMemo(() => {
    if (index === undefined) return new Map<string, LinkOnMap>();
    const found = linksOnMap(index, { placement, streams: streamsOf(moves) });
    return new Map(found.map((link) => [link.id, link]));
  }, [index, placement, moves]);
  if (index === undefined || drawing === undefined || fabric.data === undefined) return { fabric };
  const { silent, documentProblem } = fabric.data;
  const problems = [
    ...silent.map(({ device, why }) => `Could not read ${device}: ${why}`),
    ...(documentProblem === null ? [] : [`The fabric document is ignored: ${documentProblem}`]),
  ];
  const past = time === undefined ? undefined : { at: time, moves: pastMoves?.items ?? [] };
  return {
    fabric,
    data: {
      index,
      layout: drawing.layout,
      drawing,
      matrix,
      isSummary,
      links,
      hosts,
      vmsOf,
      hasMoreVms,
      placement,
      moves,
      past,
      problems,
    },
  };
}

/** Leaves out the old or incomplete copies of a VM that runs on another host. */
function byHost(vms: readonly VmObservation[]): ReadonlyMap<string, readonly VmObservation[]> {
  const table = new Map<string, VmObservation[]>();
  const runs = ({ power, isLastSeen }: VmObservation): boolean => power === "running" && !isLastSeen;
  const running = new Set(vms.filter(runs).map(({ id }) => id));
  for (const vm of vms.filter((copy) => runs(copy) || !running.has(copy.id))) {
    const known = table.get(vm.host);
    if (known === undefined) table.set(vm.host, [vm]);
    else known.push(vm);
  }
  return table;
}

/**
 * Running VMs that are not on the host that the fabric document names. The result is text, so that React detects
 * whether it changed.
 */
function placesOf(index: FabricIndex, vms: readonly VmObservation[]): string {
  const moved = vms
    .filter(({ name, host, power, isLastSeen }) => {
      const described = index.endpoint(name);
      return power === "running" && !isLastSeen && described !== undefined && described.device !== host;
    })
    .map(({ name, host }) => [name, host]);
  return JSON.stringify(moved);
}
