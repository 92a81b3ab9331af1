import type { Cluster, Endpoint, FabricIndex } from "@trunkline/fabric";
import { naturally } from "./natural-order.ts";

/** Returns the clusters in order. Hosts outside of all clusters follow as a group with an empty name. */
export function hostGroups({ fabric }: FabricIndex): readonly Cluster[] {
  const clustered = new Set(fabric.clusters.flatMap(({ hosts }) => hosts));
  const others = fabric.devices.filter(({ kind, name }) => kind === "host" && !clustered.has(name));
  return [
    ...fabric.clusters.toSorted((left, right) => naturally(left.name, right.name)),
    { name: "", hosts: others.map(({ name }) => name) },
  ]
    .filter(({ hosts }) => hosts.length > 0)
    .map(({ name, hosts }) => ({ name, hosts: hosts.toSorted(naturally) }));
}

export const vmsOn = (index: FabricIndex, host: string): readonly Endpoint[] =>
  index.endpointsAt(host).filter(({ kind }) => kind === "vm");
