/**
 * Imports a transformed netlab topology (netlab.tools). The topology contains no sites, and no routes that protocols
 * learn at run time.
 */
import { emptyFabric, noteList, sanitizeFabric, sortedFabric } from "@trunkline/fabric";
import type { ImportResult } from "@trunkline/fabric";
import { sourceOf } from "../source.ts";
import { cablingOf } from "./cabling.ts";
import { deviceOf, endpointOf, isHost, nodesOf, understoodModules } from "./devices.ts";
import { gatewayTable } from "./gateways.ts";
import { readTopology } from "./read-topology.ts";
import { withLinksOfRoutedVlans } from "./routed-vlans.ts";
import { segmentTable } from "./segments.ts";

export function importNetlab(data: unknown): ImportResult {
  const notes = noteList();
  const topology = withLinksOfRoutedVlans(readTopology(sourceOf(data)), notes);
  const segments = segmentTable(topology, notes);
  const cabling = cablingOf(topology, segments, notes);
  const gateways = gatewayTable(topology, cabling, segments, notes);
  const hosts = nodesOf(topology).filter(isHost);
  for (const module of topology.modules)
    if (!understoodModules.has(module))
      notes.add(
        "module",
        `the module ${module} is not imported: its effects at run time, such as learned routes, are unknown`,
      );
  notes.add("", "netlab has no sites: add them if the devices are in more than one site");
  const fabric = {
    ...emptyFabric,
    segments: segments.segments,
    devices: [...nodesOf(topology).map((node) => deviceOf(node, cabling, segments)), ...cabling.bridges],
    links: cabling.links,
    gateways: gateways.gateways,
    endpoints: hosts.flatMap((node) => endpointOf(node, cabling, segments, gateways.find) ?? []),
  };
  return { fabric: sortedFabric(sanitizeFabric(fabric, notes)), notes: notes.sorted() };
}
