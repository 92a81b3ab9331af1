/**
 * Analyses filters around gateways. A local gateway in each site needs a filter for both hellos and frames of the
 * virtual MAC. With only one of them, either two routers are active and confuse the switches, or a side has no
 * reachable gateway.
 */
import type { FabricIndex } from "../fabric-index.ts";
import type { Gateway, Tri } from "../fabric.ts";
import { segmentTopology } from "../layer-two/segment-topology.ts";
import type { GatewayChoice } from "./choice.ts";
import { gatewayChoice } from "./choice.ts";
import type { GatewayFrame } from "./frame-reach.ts";
import { dropsFrame } from "./frame-reach.ts";

export interface GatewayBarrier {
  readonly gateway: string;
  /** IDs of the links with the filter, as returned by linkId(). Several links if they form one link group. */
  readonly links: readonly string[];
  readonly drops: Readonly<Record<GatewayFrame, Tri>>;
  readonly sides: readonly [BarrierSide, BarrierSide];
  readonly effect: BarrierEffect;
}

export interface BarrierSide {
  readonly device: string;
  readonly choice: GatewayChoice;
}

export type BarrierEffect =
  | "isolated"
  /** At least one side receives frames from several gateways, and the used gateway is not predictable. */
  | "nondeterministic"
  | "cut-off"
  | "none"
  | "unknown";

/**
 * Returns the links in the gateway's segment that drop, or may drop, its frames, sorted by link. Only for HSRP and
 * VRRP, because members of other kinds do not need to receive frames from each other.
 */
export function gatewayBarriers(index: FabricIndex, gateway: Gateway): readonly GatewayBarrier[] {
  if (gateway.kind !== "hsrp" && gateway.kind !== "vrrp") return [];
  return segmentTopology(index, gateway.segment).edges.flatMap((edge): readonly GatewayBarrier[] => {
    const drops = {
      hello: dropsFrame(index, gateway, "hello", edge),
      virtualMac: dropsFrame(index, gateway, "virtualMac", edge),
      gatewayArp: dropsFrame(index, gateway, "gatewayArp", edge),
    };
    const [deviceA, deviceB] = [edge.a[0], edge.b[0]];
    if (deviceA === undefined || deviceB === undefined || Object.values(drops).every((drop) => drop === "no"))
      return [];
    const sides = [sideOf(index, gateway, deviceA), sideOf(index, gateway, deviceB)] as const;
    return [{ gateway: gateway.name, links: edge.links, drops, sides, effect: effectOf(sides) }];
  });
}

function sideOf(index: FabricIndex, gateway: Gateway, device: string): BarrierSide {
  return { device, choice: gatewayChoice(index, gateway, device) };
}

function effectOf([{ choice: left }, { choice: right }]: readonly [BarrierSide, BarrierSide]): BarrierEffect {
  if (left.kind === "none" || right.kind === "none") return "cut-off";
  if (left.kind === "one-of" || right.kind === "one-of") return "nondeterministic";
  if (left.kind === "unknown" || right.kind === "unknown") return "unknown";
  return left.device === right.device ? "none" : "isolated";
}
