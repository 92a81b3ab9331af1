/**
 * Selects a router's next hop for a packet. The longest prefix wins (RFC 1812, 5.2.4.3). For equal lengths, the order
 * is connected, configured, learned. Host routes apply to routers without an interface in the segment.
 *
 * Learned routes come from an interior routing protocol that counts hops. A router with configured routes learns routes
 * only from a host-route policy.
 */
import type { IpPrefix } from "../address/ip.ts";
import { parseAddress, parsePrefix, prefixContains } from "../address/ip.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { Route } from "../fabric.ts";
import { areApart } from "./apart.ts";
import type { Advertiser, Destination } from "./destination.ts";
import { policyOf, subnetLength } from "./destination.ts";
import { irbStep } from "./irb.ts";
import { owner } from "./next-hop-owner.ts";
import type { Face, Neighbour, RoutingPlane } from "./routers.ts";
import { distancesTo, faceKey, interfaceSegments, isRouter, mayEnter, neighboursOf } from "./routers.ts";
import type { Step } from "./step.ts";
import type { Break } from "../traffic-path.ts";
import { undescribedRoute } from "./undescribed-routes.ts";
import { unreadRoute } from "./unread-routes.ts";

const learnedTable = memoTable<readonly Neighbour[]>("learned next hops");

export function nextStep(index: FabricIndex, face: Face, destination: Destination): Step {
  const { device, segment, home } = destination;
  if (segment === undefined) {
    if (face.device === device) return { kind: "arrived" };
    const beside = neighboursOf(index, face, "transit").filter((neighbour) => neighbour.face.device === device);
    const near =
      beside.length > 0 ? beside : neighboursOf(index, face, "any").filter((one) => one.face.device === device);
    if (near.length > 0) return { kind: "forward", next: near };
  }
  const via = declaredRoutes(index, face, destination);
  const dropped = droppedPrefix(index, face, destination, via?.length);
  const declared = dropped === undefined ? via : undefined;
  const allBits = (destination.address?.version ?? 4) === 4 ? 32 : 128;
  if (declared !== undefined && declared.length === allBits) return byDeclared(index, face, declared.routes);
  const connected = connectedSegment(index, face, destination);
  const length = subnetLength(index, home ?? segment ?? "", destination.address);
  if (dropped !== undefined && (dropped.length > length || (dropped.length === length && connected === undefined)))
    return { kind: "broken", why: dropping(face, dropped.text) };
  const tunnelled = irbStep(index, face, destination);
  if (tunnelled !== undefined) return tunnelled;
  const isDelivered = connected !== undefined && (declared === undefined || declared.length <= length);
  // Host routes lead external traffic to the right site. A router with an interface in the segment bridges packets to
  // any site (measured on the lab's routers: bench/fabric-truth, two-dc-localised).
  if (isDelivered && connected === segment && !areApart(index, connected, face.device, device))
    return { kind: "deliver", segment: connected };
  const following = hostRouteHops(index, face, destination);
  if (following.length > 0) return { kind: "forward", next: following };
  if (isDelivered) return { kind: "deliver", segment: connected };
  const hasPolicy = home !== undefined && policyOf(index, home) !== undefined;
  if (declared !== undefined && (declared.length >= length || !hasPolicy))
    return byDeclared(index, face, declared.routes);
  const learnsNothing = (index.device(face.device)?.routes ?? []).length > 0 && !hasPolicy;
  const next = learnsNothing ? [] : learned(index, face, destination.prefixRoute);
  if (next.length > 0) return { kind: "forward", next };
  const unread = undescribedRoute(index, face, destination);
  if (unread !== undefined) return { kind: "unknown", why: unread };
  const why = dropped === undefined ? noRoute(index, face, destination) : dropping(face, dropped.text);
  const uncertainty = unreadRoute(index, face.device, destination.device);
  return uncertainty === undefined
    ? { kind: "broken", why }
    : { kind: "unknown", why: `${why.message}, but ${uncertainty}` };
}

function hostRouteHops(index: FabricIndex, face: Face, { hostRoute }: Destination): readonly Neighbour[] {
  if (hostRoute.length === 0 || hostRoute.includes(face.device)) return [];
  return nearer(
    index,
    face,
    hostRoute.map((device) => ({ device, metric: 0 })),
    "transit",
  );
}

function connectedSegment(index: FabricIndex, face: Face, destination: Destination): string | undefined {
  const { segment, home, hostRoute } = destination;
  const isIn = (name: string | undefined): name is string =>
    name !== undefined && mayEnter(index, face, name) && interfaceSegments(index, face.device).includes(name);
  // If LISP moved the endpoint across subnets, only a router that answers for the moved address finds it in the other
  // segment.
  if (isIn(segment) && (segment === home || hostRoute.includes(face.device))) return segment;
  return isIn(home) ? home : undefined;
}

function learned(index: FabricIndex, face: Face, advertisers: readonly Advertiser[]): readonly Neighbour[] {
  const key = [faceKey(face), ...advertisers.map(({ device, metric }) => `${device}=${metric}`)].join("\u0000");
  return index.remember(learnedTable, key, () => {
    const overTransit = nearer(index, face, advertisers, "transit");
    return overTransit.length > 0 ? overTransit : nearer(index, face, advertisers, "any");
  });
}

/**
 * Returns the neighbours that are one hop closer to the best advertisers: lowest metric, then fewest hops, then lowest
 * latency.
 */
function nearer(
  index: FabricIndex,
  face: Face,
  advertisers: readonly Advertiser[],
  plane: RoutingPlane,
): readonly Neighbour[] {
  const reached = advertisers.flatMap((advertiser) => {
    const distance = distancesTo(index, advertiser.device, plane).get(faceKey(face));
    return distance === undefined || distance.hops === 0 ? [] : [{ ...advertiser, ...distance }];
  });
  const byRank = (left: (typeof reached)[number], right: (typeof reached)[number]): number =>
    left.metric - right.metric || left.hops - right.hops || left.latencyUs - right.latencyUs;
  const [best] = reached.toSorted(byRank);
  if (best === undefined) return [];
  const targets = reached.filter((candidate) => byRank(candidate, best) === 0);
  return neighboursOf(index, face, plane).filter((neighbour) =>
    targets.some(({ device }) => {
      const mayPass = neighbour.face.device === device || isRouter(index, neighbour.face.device);
      return mayPass && distancesTo(index, device, plane).get(faceKey(neighbour.face))?.hops === best.hops - 1;
    }),
  );
}

interface DeclaredRoutes {
  readonly length: number;
  readonly routes: readonly Route[];
}

function declaredRoutes(index: FabricIndex, face: Face, { address }: Destination): DeclaredRoutes | undefined {
  const fitting = usableRoutes(index, face).filter(({ prefix }) =>
    address === undefined ? prefix.length === 0 : prefixContains(prefix, address),
  );
  if (fitting.length === 0) return undefined;
  const length = Math.max(...fitting.map((one) => one.prefix.length));
  const longest = fitting.filter((one) => one.prefix.length === length).map(({ route }) => route);
  const lowest = Math.min(...longest.map(({ metric = 0 }) => metric));
  const routes = longest.filter(({ metric = 0 }) => metric === lowest);
  return { length, routes: routes.toSorted((left, right) => (left.via < right.via ? -1 : 1)) };
}

/**
 * Returns the longest matching prefix for which the router drops packets, unless a configured route has an equal or
 * longer prefix.
 */
function droppedPrefix(
  index: FabricIndex,
  face: Face,
  { address }: Destination,
  declaredLength = -1,
): { readonly length: number; readonly text: string } | undefined {
  if (address === undefined) return undefined;
  return (index.device(face.device)?.discards ?? [])
    .flatMap(({ prefix: text, vrf }) => {
      const prefix = vrf === face.vrf ? parsePrefix(text) : undefined;
      return prefix !== undefined && prefixContains(prefix, address) ? [{ length: prefix.length, text }] : [];
    })
    .filter(({ length }) => length > declaredLength)
    .toSorted((left, right) => right.length - left.length)[0];
}

const dropping = ({ device }: Face, prefix: string): Break => ({
  kind: "no-route",
  device,
  message: `${device} drops packets to ${prefix}`,
});

interface UsableRoute {
  readonly route: Route;
  readonly prefix: IpPrefix;
}

const usableTable = memoTable<readonly UsableRoute[]>("usable declared routes");

function usableRoutes(index: FabricIndex, face: Face): readonly UsableRoute[] {
  return index.remember(usableTable, faceKey(face), () =>
    (index.device(face.device)?.routes ?? []).flatMap((route) => {
      const prefix = parsePrefix(route.prefix);
      // A route belongs to the VRF of its next hop.
      return prefix !== undefined && viaSegments(index, face, route.via).length > 0 ? [{ route, prefix }] : [];
    }),
  );
}

function viaSegments(index: FabricIndex, face: Face, via: string): readonly string[] {
  const address = parseAddress(via);
  if (address === undefined) return [];
  return interfaceSegments(index, face.device).filter(
    (segment) =>
      mayEnter(index, face, segment) &&
      (index.segment(segment)?.subnets ?? []).some((subnet) => {
        const prefix = parsePrefix(subnet);
        return prefix !== undefined && prefixContains(prefix, address);
      }),
  );
}

function byDeclared(index: FabricIndex, face: Face, routes: readonly Route[]): Step {
  const steps = routes.map(({ via }) => owner(index, face, via, viaSegments(index, face, via)));
  const [first] = steps;
  if (first === undefined || steps.length === 1) return first ?? { kind: "unknown", why: "no route" };
  const exception = steps.find((step) => step.kind !== "forward");
  if (exception !== undefined) return exception;
  return { kind: "forward", next: steps.flatMap((step) => (step.kind === "forward" ? step.next : [])) };
}

function noRoute(index: FabricIndex, face: Face, destination: Destination): Break {
  const { device, segment } = destination;
  const goal = segment === undefined ? device : segment;
  const segmentVrf = segment === undefined ? undefined : index.segment(segment)?.vrf;
  const isForeign = segment !== undefined && !mayEnter(index, face, segment);
  const reason = isForeign
    ? `: ${segment} is in ${segmentVrf === undefined ? "no VRF" : `VRF ${segmentVrf}`}, but the packet is in ${face.vrf === undefined ? "none" : `VRF ${face.vrf}`}`
    : "";
  return { kind: "no-route", device: face.device, message: `${face.device} has no route to ${goal}${reason}` };
}
