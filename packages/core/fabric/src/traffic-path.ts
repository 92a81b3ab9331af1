/**
 * The path of a flow: forwarding devices, links and VLANs.
 *
 * A path is a list of legs. Within a leg, frames are bridged in one segment between two waypoints. At a waypoint,
 * packets are routed or pass a service. The two directions are computed independently and can differ.
 *
 * The `share` of a crossing is its part of the flow: 1 on a single path, 1/n if n equal paths share the traffic.
 */
import type { Tri } from "./fabric.ts";

export interface Crossing {
  readonly link: string;
  readonly from: string;
  readonly to: string;
  /** VLAN of the frame on the link. On an overlay, VLAN of the inner segment. */
  readonly vlan: number;
  readonly share: number;
  readonly isBetweenSites: boolean;
  /** True if the frame is inside a VXLAN packet, so the link does not need to carry its VLAN. */
  readonly isEncapsulated?: true;
}

export interface Leg {
  readonly segment: string;
  readonly from: string;
  readonly to: string;
  readonly crossings: readonly Crossing[];
  /** True if the frame is flooded to the whole segment because no switch has learned the destination. */
  readonly isFlooded?: boolean;
}

export interface Waypoint {
  readonly device: string;
  readonly role: "endpoint" | "gateway" | "router" | "service" | "exit";
  readonly name?: string;
  readonly probability?: number;
}

export type Path =
  | {
      readonly kind: "known";
      readonly waypoints: readonly Waypoint[];
      readonly legs: readonly Leg[];
      readonly latencyUs: Known<number>;
      /** Smallest MTU on the path, minus the overhead of interconnects. Undefined if no port has a known MTU. */
      readonly mtu?: number;
      /** Reasons why traffic could use other links than these. */
      readonly doubts?: readonly string[];
    }
  | {
      readonly kind: "broken";
      readonly waypoints: readonly Waypoint[];
      readonly legs: readonly Leg[];
      readonly why: Break;
    }
  /** Several paths are possible and the choice is unknown, for example with partly filtered gateways or GLBP. */
  | {
      readonly kind: "open";
      readonly paths: readonly { readonly probability: number; readonly path: Path }[];
      readonly why: string;
    }
  | { readonly kind: "unknown"; readonly why: string };

export type Break =
  | {
      readonly kind: "no-reach";
      readonly segment: string;
      readonly from: string;
      readonly to: string;
      readonly message: string;
    }
  | { readonly kind: "no-gateway"; readonly gateway: string; readonly message: string }
  | { readonly kind: "no-route"; readonly device: string; readonly message: string }
  | { readonly kind: "loop"; readonly devices: readonly string[]; readonly message: string }
  | { readonly kind: "state-lost"; readonly service: string; readonly message: string };

/** A value that can be unknown. A sum is known only if all parts are known. */
export type Known<T> = { readonly known: true; readonly value: T } | { readonly known: false; readonly why: string };

export interface FlowPath {
  readonly flow: string;
  readonly forward: Path;
  readonly reverse: Path;
  /** "yes" if the two directions pass different gateways, routers or services. */
  readonly isAsymmetric: Tri;
  readonly siteCrossings: { readonly forward: number; readonly reverse: number };
}

export interface FlowImpact {
  readonly flow: string;
  readonly before: FlowPath;
  readonly after: FlowPath;
  /** Change of the round-trip time in microseconds. Positive values are slower. */
  readonly roundTripDeltaUs: Known<number>;
  /** Change of the load on interconnects in bits per second, by direction of the flow (network.md R9). */
  readonly interconnectDeltaBps: { readonly forward: number; readonly reverse: number };
  readonly stateLost?: Break;
  /**
   * Time after the resume on the target during which frames do not arrive, because the VM is not announced or routes
   * converge late.
   */
  readonly blackHole:
    | { readonly kind: "none" }
    | { readonly kind: "until"; readonly ms?: number; readonly why: string };
}

export interface PlannedMove {
  readonly endpoint: string;
  readonly target: string;
}
