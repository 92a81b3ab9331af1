/** Interface to the path searches in path/, so that tests can replace them. */
import { remembered } from "@trunkline/model";
import type { Network } from "@trunkline/model";
import { indexFabric } from "../fabric-index.ts";
import type { Fabric, Flow } from "../fabric.ts";
import type { FabricIndex, Placement } from "../fabric-index.ts";
import { linkId, pathFinder } from "../migration-path.ts";
import type { MigrationPath, PathFinder, PathLink } from "../migration-path.ts";
import { flowPaths } from "../path/flow-path.ts";
import { memoryPath } from "../path/memory-path.ts";
import type { FlowPath, Path } from "../traffic-path.ts";
import { cabledPath } from "./cabled-path.ts";

export interface Paths {
  readonly flowPaths: (flow: Flow, placement?: Placement) => Pick<FlowPath, "forward" | "reverse">;
  readonly memoryPath: (sourceHost: string, targetHost: string) => Path;
}

export const pathsOf = (index: FabricIndex): Paths => ({
  flowPaths: (flow, placement) => flowPaths(index, flow, placement === undefined ? {} : { placement }),
  memoryPath: (source, target) => {
    const path = memoryPath(index, source, target);
    return path.kind === "unknown" ? (cabledPath(index, source, target) ?? path) : path;
  },
});

/**
 * Gives admission and the plans of batches the path that the prediction and the rate limiter use. Where the fabric has
 * none, the shortest cables count, so that a migration still takes a share of their budgets.
 */
export function budgetPaths(network: Network, fabric: Fabric | undefined): PathFinder {
  const shortest = pathFinder(network);
  if (fabric === undefined) return shortest;
  const paths = pathsOf(indexFabric(fabric));
  const byId = new Map(network.links.map((link) => [linkId(link), link]));
  const known = new Map<string, MigrationPath>();
  const find: PathFinder = (source, target) => {
    const path = paths.memoryPath(source, target);
    const crossings = path.kind === "known" ? path.legs.flatMap((leg) => leg.crossings) : [];
    const hops = new Map<string, number>();
    const links = new Map<string, PathLink>();
    for (const { link: id, from, to } of crossings) {
      const [link, hop] = [byId.get(id), hops.get(from) ?? 0];
      hops.set(to, hop + 1);
      if (link !== undefined) links.set(`${id} ${from}`, { id, link, from, hop });
    }
    if (links.size === 0) return shortest(source, target);
    const sorted = [...links.values()].toSorted((one, other) => (one.id < other.id ? -1 : 1));
    return { kind: "known", links: sorted, isAmbiguous: crossings.some(({ share }) => share < 1) };
  };
  return (source, target) => remembered(known, `${source} ${target}`, () => find(source, target));
}
