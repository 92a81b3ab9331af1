/**
 * Checks whether a route or gateway can exist although it was not found. Devices connected to the sender can have
 * undescribed addresses or routes (`Device.unread`), or cables to undescribed devices.
 */
import { append } from "@trunkline/model";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { disjointSets } from "../layer-two/cycles.ts";
import { unknownCables, unknownCablesOf } from "../layer-two/hidden-links.ts";
import { domainOfSegment } from "../layer-two/vlan-domain.ts";
import { endName } from "../ports.ts";

interface Island {
  readonly unread: readonly string[];
  readonly cables: readonly string[];
}

const islandTable = memoTable<(device: string) => Island>("islands of cabled devices");

export function unreadRoute(index: FabricIndex, from: string, to: string): string | undefined {
  const islandOf = islands(index);
  const [sourceIsland, targetIsland] = [islandOf(from), islandOf(to)];
  if (sourceIsland === targetIsland && sourceIsland.unread[0] !== undefined) return sourceIsland.unread[0];
  const [near, far] =
    sourceIsland === targetIsland ? sourceIsland.cables : [sourceIsland.cables[0], targetIsland.cables[0]];
  if (near === undefined || far === undefined) return undefined;
  return `the cables of ${near} and ${far} lead to an undescribed device`;
}

export function unreadGateway(index: FabricIndex, segment: string, device: string): string | undefined {
  const [unread] = islands(index)(device).unread;
  if (unread !== undefined) return unread;
  const [cable] = unknownCables(index, domainOfSegment(index, segment), device);
  return cable === undefined ? undefined : `the cable of ${endName(cable)} leads to an undescribed device`;
}

function islands(index: FabricIndex): (device: string) => Island {
  return index.remember(islandTable, "", () => {
    const sets = disjointSets<string>();
    for (const { a, b, isUp } of index.fabric.links) if (isUp !== false) sets.join(a.device, b.device);
    const [unread, cables] = [new Map<string, string[]>(), new Map<string, string[]>()];
    for (const device of index.fabric.devices.toSorted((left, right) => (left.name < right.name ? -1 : 1))) {
      const island = sets.find(device.name);
      if (device.unread !== undefined)
        append(unread, island, `the description of ${device.name} is incomplete: ${device.unread}`);
      const [cable] = unknownCablesOf(index, device.name);
      if (cable !== undefined) append(cables, island, endName(cable));
    }
    const made = new Map<string, Island>();
    return (device) => {
      const island = sets.find(device);
      const known = made.get(island) ?? { unread: unread.get(island) ?? [], cables: cables.get(island) ?? [] };
      made.set(island, known);
      return known;
    };
  });
}
