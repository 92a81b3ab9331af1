/**
 * The fabric at layer 3: routers, their segments, their neighbours and the distances between them.
 *
 * Neighbours exchange routes over transit segments, which have no gateway, because routing protocols are usually
 * passive towards hosts. Other segments are used only if no transit segment leads to the destination. External devices
 * route their own traffic, but never traffic between sites of the fabric.
 *
 * A router has one `Face` per VRF. Firewalls, load balancers and external devices connect VRFs and have the same face
 * in all of them.
 */
import { assert, remembered } from "@trunkline/model";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Device } from "../fabric.ts";
import { limits } from "../limits.ts";
import { isMemberUp } from "../gateway/election.ts";
import { underlayPartOf, underlayPath, vxlanOverheadBytes } from "../layer-two/overlay.ts";
import { bridged } from "./bridged-stretch.ts";
import type { KnownPath } from "./compose.ts";
import type { Path } from "../traffic-path.ts";
import { summed } from "../layer-two/stretches.ts";

/**
 * The path of a routed packet in a VXLAN tunnel, over the underlay and in the VNI of its VRF. Neither end needs the
 * destination's segment.
 */
const tunnels = memoTable<Path>("tunnels");

function tunnelled(index: FabricIndex, segment: string, from: string, to: string): Path {
  return index.remember(tunnels, `${segment}\u0000${from}\u0000${to}`, () => {
    const path = underlayPath(index, from, [to]);
    if (path === undefined) {
      const message = `the underlay has no path from ${from} to ${to}`;
      return { kind: "broken", waypoints: [], legs: [], why: { kind: "no-reach", segment, from, to, message } };
    }
    const isIpv6 = index.device(from)?.vtep?.address.includes(":") === true;
    const overheadBytes = isIpv6 ? vxlanOverheadBytes.ipv6 : vxlanOverheadBytes.ipv4;
    const vlan = index.vlanOf(segment, from) ?? 0;
    const stretches = path.steps.map((step) => ({ ...step, vlan, overheadBytes }));
    const { crossings, latencyUs, mtu } = summed(stretches, { doubts: [], assumed: [] });
    return {
      kind: "known",
      waypoints: [],
      legs: [{ segment, from, to, crossings }],
      latencyUs,
      mtu,
    };
  });
}

/**
 * Routing table of a router for one VRF. `vrf` is undefined for the default VRF, and for a device that connects all
 * VRFs.
 */
export interface Face {
  readonly device: string;
  readonly vrf?: string;
}

export interface Neighbour {
  /** Segment that leads to the neighbour. For a tunnel, a segment of the neighbour in the packet's VRF. */
  readonly segment: string;
  readonly face: Face;
  /** True if both devices are VXLAN tunnel endpoints and the packet uses the L3 VNI of the VRF over the underlay. */
  readonly isTunnelled?: true;
}

export type RoutingPlane = "transit" | "any";

export interface Distance {
  readonly hops: number;
  /** Lowest known latency among the shortest paths. Breaks ties between targets. */
  readonly latencyUs: number;
}

const segmentTable = memoTable<readonly string[]>("segments of a router");
const routersTable = memoTable<readonly string[]>("routers of a segment");
const neighbourTable = memoTable<readonly Neighbour[]>("neighbours of a router");
const distanceTable = memoTable<ReadonlyMap<string, Distance>>("distances to a router");

export function isRouter(index: FabricIndex, name: string): boolean {
  const device = index.device(name);
  return device !== undefined && device.kind !== "external" && interfaceSegments(index, name).length > 0;
}

/**
 * Returns the segments in which the device has an address, sorted. The address can belong to an interface, a gateway or
 * an external endpoint.
 */
export function interfaceSegments(index: FabricIndex, name: string): readonly string[] {
  return index.remember(segmentTable, name, () => {
    const device = index.device(name);
    if (device === undefined) return [];
    const gateways = memberships(index).get(name) ?? [];
    const own = (device.interfaces ?? []).map(({ segment }) => segment);
    const isHost = device.kind === "host" && gateways.length === 0;
    const outside =
      device.kind === "external"
        ? index.endpointsAt(name).flatMap(({ nics }) => nics.map(({ segment }) => segment))
        : [];
    return [...new Set(isHost ? [] : [...own, ...gateways, ...outside])].toSorted();
  });
}

export function routersIn(index: FabricIndex, segment: string): readonly string[] {
  return index.remember(routersTable, segment, () => routersBySegment(index).get(segment) ?? []);
}

export function faceOf(index: FabricIndex, name: string, segment: string): Face {
  const vrf = index.segment(segment)?.vrf;
  return vrf === undefined || joinsVrfs(index.device(name)) ? { device: name } : { device: name, vrf };
}

export function faceAfter(index: FabricIndex, path: Pick<KnownPath, "waypoints" | "legs">, start: Face): Face {
  const [device, segment] = [path.waypoints.at(-1)?.device, path.legs.at(-1)?.segment];
  return device === undefined || segment === undefined ? start : faceOf(index, device, segment);
}

/** Returns the face of a device that is itself the destination of a packet. This traffic belongs to no VRF. */
export const plainFace = (device: string): Face => ({ device });

export function mayEnter(index: FabricIndex, face: Face, segment: string): boolean {
  return joinsVrfs(index.device(face.device)) || index.segment(segment)?.vrf === face.vrf;
}

export function neighboursOf(index: FabricIndex, face: Face, plane: RoutingPlane): readonly Neighbour[] {
  return index.remember(neighbourTable, `${faceKey(face)}\u0000${plane}`, () => {
    const found = new Map<string, Neighbour>();
    for (const segment of interfaceSegments(index, face.device)) {
      if (!mayEnter(index, face, segment) || (plane === "transit" && !isTransit(index, segment))) continue;
      for (const name of routersIn(index, segment)) {
        const neighbour = { segment, face: faceOf(index, name, segment) };
        // Routers can share hundreds of host segments, but need only a single common segment. Transit segments share
        // the load, so all of them count.
        const key = plane === "any" ? faceKey(neighbour.face) : `${faceKey(neighbour.face)}\u0000${segment}`;
        // Only known breaks exclude a neighbour. If reachability is unknown, the resulting path is unknown too.
        if (name === face.device || found.has(key) || bridged(index, segment, face.device, name).kind === "broken")
          continue;
        found.set(key, neighbour);
      }
    }
    // In the default VRF, tunnels are used only as a fallback, because its routes already use the underlay.
    if (face.vrf !== undefined || plane === "any") {
      const known = new Set([...found.values()].map((neighbour) => faceKey(neighbour.face)));
      for (const neighbour of tunnelNeighbours(index, face)) {
        const key = faceKey(neighbour.face);
        if (!known.has(key)) found.set(key, neighbour);
      }
    }
    return [...found].toSorted(([left], [right]) => (left < right ? -1 : 1)).map(([, neighbour]) => neighbour);
  });
}

/** True if the device routes traffic of its VRFs over their L3 VNIs (RFC 9135). */
export const isSymmetricVtep = (index: FabricIndex, device: string): boolean =>
  index.device(device)?.vtep?.irb === "symmetric";

export const stretchTo = (index: FabricIndex, from: string, { segment, face, isTunnelled }: Neighbour): Path =>
  (isTunnelled === true ? tunnelled : bridged)(index, segment, from, face.device);

const vtepTable = memoTable<readonly Neighbour[]>("symmetric VTEPs by VRF");

function tunnelNeighbours(index: FabricIndex, face: Face): readonly Neighbour[] {
  if (!isSymmetricVtep(index, face.device)) return [];
  const all = index.remember(vtepTable, face.vrf ?? "", () =>
    index.fabric.devices.flatMap(({ name }): readonly Neighbour[] => {
      if (!isSymmetricVtep(index, name)) return [];
      const segment = interfaceSegments(index, name).find((own) => index.segment(own)?.vrf === face.vrf);
      return segment === undefined ? [] : [{ segment, face: faceOf(index, name, segment), isTunnelled: true }];
    }),
  );
  const part = underlayPartOf(index, face.device);
  return all.filter((one) => one.face.device !== face.device && underlayPartOf(index, one.face.device) === part);
}

export function distancesTo(index: FabricIndex, device: string, plane: RoutingPlane): ReadonlyMap<string, Distance> {
  return index.remember(distanceTable, `${device}\u0000${plane}`, () => {
    const distances = new Map<string, Distance>();
    let front = facesOf(index, device);
    for (const face of front) distances.set(faceKey(face), { hops: 0, latencyUs: 0 });
    for (let hops = 1; front.length > 0; hops += 1) {
      const next = new Map<string, { readonly face: Face; readonly latencyUs: number }>();
      for (const current of front) {
        const start = distances.get(faceKey(current))?.latencyUs ?? 0;
        for (const neighbour of neighboursOf(index, current, plane)) {
          const { face } = neighbour;
          const key = faceKey(face);
          if (distances.has(key)) continue;
          const latencyUs = start + latencyOf(stretchTo(index, face.device, { ...neighbour, face: current }));
          if (latencyUs < (next.get(key)?.latencyUs ?? Number.POSITIVE_INFINITY)) next.set(key, { face, latencyUs });
        }
      }
      for (const [key, { latencyUs }] of next) distances.set(key, { hops, latencyUs });
      assert(distances.size <= limits.devicesVisited, "a routing table has a bounded number of routers");
      // An external device can be the start of a path, but cannot forward traffic.
      front = [...next.values()].map(({ face }) => face).filter((face) => isRouter(index, face.device));
    }
    return distances;
  });
}

export const faceKey = ({ device, vrf }: Face): string => (vrf === undefined ? device : `${device}\u0000${vrf}`);

function facesOf(index: FabricIndex, device: string): readonly Face[] {
  const faces = new Map(
    [plainFace(device), ...interfaceSegments(index, device).map((segment) => faceOf(index, device, segment))].map(
      (face) => [faceKey(face), face],
    ),
  );
  return [...faces.values()];
}

const isTransit = (index: FabricIndex, segment: string): boolean => index.gatewaysIn(segment).length === 0;

const joinsVrfs = (device: Device | undefined): boolean =>
  device !== undefined && ["firewall", "load-balancer", "external"].includes(device.kind);

function latencyOf(path: Path): number {
  return path.kind === "known" && path.latencyUs.known ? path.latencyUs.value : 0;
}

const membershipTable = memoTable<ReadonlyMap<string, readonly string[]>>("gateway memberships");
const routersBySegmentTable = memoTable<ReadonlyMap<string, readonly string[]>>("feet in segments");

function memberships(index: FabricIndex): ReadonlyMap<string, readonly string[]> {
  return index.remember(membershipTable, "", () =>
    gathered([
      ...foundMemberships(index),
      ...index.fabric.gateways.flatMap((gateway) =>
        // If the redundancy protocol is down on a router, the router still has its own address in the segment.
        gateway.members
          .filter((member) => isMemberUp(member) || member.address !== undefined)
          .map((member) => [member.device, gateway.segment] as const),
      ),
    ]),
  );
}

/** Standby routers of VRRP are silent. A router that was found in one segment is assumed to deliver to the others too. */
function foundMemberships({ fabric }: FabricIndex): readonly (readonly [string, string])[] {
  const found = fabric.gateways.filter(({ isFound }) => isFound === true);
  const routers = new Set(found.flatMap(({ members }) => members.map(({ device }) => device)));
  return [...routers].flatMap((device) => found.map(({ segment }) => [device, segment] as const));
}

function routersBySegment(index: FabricIndex): ReadonlyMap<string, readonly string[]> {
  return index.remember(routersBySegmentTable, "", () =>
    gathered(
      index.fabric.devices.flatMap(({ name }) =>
        interfaceSegments(index, name).map((segment) => [segment, name] as const),
      ),
    ),
  );
}

function gathered(pairs: readonly (readonly [string, string])[]): ReadonlyMap<string, readonly string[]> {
  const table = new Map<string, Set<string>>();
  for (const [key, value] of pairs) remembered(table, key, () => new Set()).add(value);
  return new Map([...table].map(([key, values]) => [key, [...values].toSorted()]));
}
