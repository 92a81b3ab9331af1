/**
 * Calculates the links that a bridged frame takes between two devices of a segment, based on the active topology
 * (layer.ts). Traffic is divided where hashes choose: over the members of a link group, and over equal paths of the
 * underlay. In an MLAG domain a frame leaves through the ports of the switch that received it, and crosses the peer
 * link only if this switch has none. A host with several separate uplinks uses a different one per VM, so all uplinks
 * get an equal share and the result is uncertain.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { knownPath } from "./known-path.ts";
import type { SegmentReach } from "./segment-reach.ts";
import { segmentReach } from "./segment-reach.ts";
import type { KnownBridgedPath } from "./stretches.ts";

export type BridgedPath =
  | KnownBridgedPath
  | { readonly kind: "no-reach"; readonly reach: SegmentReach }
  | { readonly kind: "unknown"; readonly why: string };

/** Describes the sum of many flows: the shares of parallel links add up to one. */
export function bridgedPath(index: FabricIndex, segment: string, from: string, to: string): BridgedPath {
  const path = knownPath(index, segment, from, to);
  if (path !== undefined) return path;
  const reach = segmentReach(index, segment, from, to);
  switch (reach.kind) {
    case "missing":
    case "disconnected":
      return { kind: "no-reach", reach };
    case "unknown":
      return { kind: "unknown", why: reach.why };
    case "reached":
      return { kind: "unknown", why: `${segment} connects ${from} and ${to}, but the links it uses are unknown` };
  }
}
