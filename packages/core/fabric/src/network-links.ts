import type { NetworkLink } from "@trunkline/model";
import { indexFabric } from "./fabric-index.ts";
import type { Fabric } from "./fabric.ts";
import { segmentTopology } from "./layer-two/segment-topology.ts";
import { linkId } from "./migration-path.ts";
import { unreadSwitches } from "@trunkline/model";
import { unreadUplinks } from "./measured/with-traffic.ts";

/** Returns all links that are not down, each with the migration VLANs that cannot pass it. */
export function networkLinks(fabric: Fabric): readonly NetworkLink[] {
  const index = indexFabric(fabric);
  const segments = [...new Set(fabric.devices.flatMap(({ migration }) => migration?.segment ?? []))];
  const topologies = segments.flatMap((segment) => {
    const { edges } = segmentTopology(index, segment);
    // Overlay packets can use any path of the underlay.
    if (edges.some(({ kind }) => kind === "overlay")) return [];
    return [{ segment, open: new Set(edges.flatMap(({ links }) => links)) }];
  });
  return [...fabric.links, ...unreadUplinks(fabric, fabric.measured?.cards ?? [])]
    .filter(({ isUp }) => isUp !== false)
    .map((link): NetworkLink => {
      const { a, b, capacityBps, moveBudget, origin, measured } = link;
      const closedTo = topologies.flatMap(({ segment, open }) =>
        open.has(linkId(link)) || b.device === unreadSwitches ? [] : (index.vlanOf(segment, a.device) ?? []),
      );
      return {
        a,
        b,
        ...(capacityBps !== undefined && { capacityBps }),
        ...(moveBudget !== undefined && { moveBudget }),
        ...(origin !== undefined && { origin }),
        ...(closedTo.length > 0 && { closedTo }),
        ...(measured !== undefined && { measured }),
      };
    });
}
