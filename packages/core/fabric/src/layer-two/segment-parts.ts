/** Finds the broadcast domain of a device. */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import { segmentTopology } from "./segment-topology.ts";

const partTables = memoTable<ReadonlyMap<string, number>>("broadcast domains by device");

/** Returns the number of the device's broadcast domain, or undefined if no link carries the segment to the device. */
export function partOf(index: FabricIndex, segment: string, device: string): number | undefined {
  return index
    .remember(partTables, segment, () => {
      const table = new Map<string, number>();
      segmentTopology(index, segment).components.forEach((devices, number) => {
        for (const each of devices) table.set(each, number);
      });
      return table;
    })
    .get(device);
}

export function areJoined(index: FabricIndex, segment: string, left: string, right: string): boolean {
  if (left === right) return true;
  const part = partOf(index, segment, left);
  return part !== undefined && part === partOf(index, segment, right);
}
