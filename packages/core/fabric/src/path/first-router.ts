/** Finds the routers that can receive a sender's packets for other segments, with the path to each. */
import { parseInterfaceAddress } from "../address/ip.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Gateway } from "../fabric.ts";
import type { GatewayChoice } from "../gateway/choice.ts";
import { gatewayChoice } from "../gateway/choice.ts";
import { bridged } from "./bridged-stretch.ts";
import type { WayPart } from "./compose.ts";
import { andThen, at } from "./compose.ts";
import type { FlowEnd } from "./flow-ends.ts";
import { hashedStretches } from "./hashed-stretch.ts";
import { isRouter, routersIn } from "./routers.ts";
import { unreadRouter } from "./undescribed-routes.ts";
import type { Break, Path } from "../traffic-path.ts";
import { unreadGateway } from "./unread-routes.ts";

export type FirstRouters =
  | { readonly kind: "one-of"; readonly parts: readonly WayPart[]; readonly why: string }
  | { readonly kind: "hashed"; readonly parts: readonly WayPart[]; readonly why: string }
  | { readonly kind: "broken"; readonly why: Break }
  | { readonly kind: "unknown"; readonly why: string };

const firstRouterTable = memoTable<FirstRouters>("first routers");

export function firstRouters(index: FabricIndex, from: FlowEnd): FirstRouters {
  return index.remember(firstRouterTable, from.senderKey, () => find(index, from));
}

function find(index: FabricIndex, from: FlowEnd): FirstRouters {
  const { segment, device } = from;
  if (segment === undefined) return { kind: "unknown", why: `the segment of the sender at ${device} is unknown` };
  const gateways = gatewaysFor(index, from, segment);
  if (gateways.length > 1) {
    const names = gateways.map((gateway) => gateway.name).join(" and ");
    return { kind: "unknown", why: `${segment} has the gateways ${names}, and it is unknown which one is used` };
  }
  const gateway = gateways[0];
  const role = gateway === undefined ? { role: "router" as const } : { role: "gateway" as const, name: gateway.name };
  const to = (router: string, stretch: Path): Path => andThen(stretch, () => at({ device: router, ...role }));
  const choice =
    gateway === undefined ? onlyRouter(index, segment, device) : gatewayChoice(index, gateway, device, from.nic);
  switch (choice.kind) {
    case "known": {
      const path = to(choice.device, bridged(index, segment, device, choice.device));
      return { kind: "hashed", parts: [{ probability: 1, path }], why: "" };
    }
    case "one-of": {
      const { why, candidates } = choice;
      const routers = candidates.map((candidate) => candidate.device);
      const parts = choice.isHashed
        ? hashedStretches(index, segment, device, routers)
        : candidates.map((one) => ({ ...one, path: bridged(index, segment, device, one.device) }));
      return {
        kind: choice.isHashed ? "hashed" : "one-of",
        parts: parts.map(({ device: router, probability, path }) => ({ probability, path: to(router, path) })),
        why,
      };
    }
    case "none": {
      const uncertainty = unreadGateway(index, segment, device);
      if (uncertainty !== undefined) return { kind: "unknown", why: `${choice.why}, but ${uncertainty}` };
      return {
        kind: "broken",
        why: { kind: "no-gateway", gateway: gateway?.name ?? segment, message: choice.why },
      };
    }
    case "unknown":
      return choice;
  }
}

/**
 * Returns the gateways that the sender can use for its address family: the gateway named by its NIC, otherwise all
 * gateways of the segment. A NIC with IPv4 and IPv6 addresses has a gateway for each family, but names only one.
 */
function gatewaysFor(index: FabricIndex, from: FlowEnd, segment: string): readonly Gateway[] {
  const version = from.address === undefined ? undefined : parseInterfaceAddress(from.address)?.version;
  const all = index.gatewaysIn(segment);
  const named = all.filter(({ name }) => name === from.nic?.gateway);
  const isOfFamily = ({ address }: Gateway): boolean =>
    version === undefined || parseInterfaceAddress(address)?.version === version;
  return [named.filter(isOfFamily), all.filter(isOfFamily), named].find(({ length }) => length > 0) ?? [];
}

/** Without a described gateway, the only router of the segment must be the gateway. */
function onlyRouter(index: FabricIndex, segment: string, from: string): GatewayChoice {
  const routers = routersIn(index, segment).filter((device) => isRouter(index, device));
  const [only] = routers;
  if (only === undefined) {
    const unread = unreadRouter(index, from);
    if (unread === undefined) return { kind: "none", why: `${segment} has no gateway and no router` };
    return { kind: "unknown", why: `no router of ${segment} is described, and the VLANs of ${unread} are unknown` };
  }
  if (routers.length === 1) return { kind: "known", device: only };
  return {
    kind: "unknown",
    why: `${segment} has the routers ${routers.join(", ")} but no gateway: it is unknown which one is used`,
  };
}
