/** Finds the leaves that connect a host to the fabric in a VLAN. */
import type { FabricIndex } from "../fabric-index.ts";
import { vlanReach } from "../layer-two/segment-reach.ts";

/**
 * @param names switches of the fabric.
 * @returns an empty list if no described link leads to a leaf.
 */
export function leavesOf(index: FabricIndex, host: string, vlan: number, names: readonly string[]): readonly string[] {
  return names.filter((leaf) => {
    const reach = vlanReach(index, vlan, host, leaf);
    return reach.kind !== "disconnected" && !reach.path.some((device) => device !== leaf && names.includes(device));
  });
}
