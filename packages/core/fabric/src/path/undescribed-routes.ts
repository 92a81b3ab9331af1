/**
 * Finds routes that can exist although the fabric does not contain them: over ports with unknown VLANs, and between
 * VXLAN tunnel endpoints with an unknown routing mode. "No route" is certain only if there are no such routes.
 */
import { remembered } from "@trunkline/model";
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex, LinkView } from "../fabric-index.ts";
import type { DeviceKind } from "../fabric.ts";
import { bridgeTable } from "../layer-two/bridges.ts";
import { underlayPartOf } from "../layer-two/overlay.ts";
import { endName } from "../ports.ts";
import { listText } from "../words.ts";
import type { Destination } from "./destination.ts";
import { faceOf, interfaceSegments, mayEnter, neighboursOf, plainFace, routersIn } from "./routers.ts";
import type { Face } from "./routers.ts";

export function undescribedRoute(index: FabricIndex, face: Face, destination: Destination): string | undefined {
  const { device, segment } = destination;
  const goal = segment ?? device;
  const isWithinVrf = segment === undefined || mayEnter(index, face, segment);
  const vtep = isWithinVrf && segment !== undefined ? silentVtep(index, face, segment) : undefined;
  if (vtep !== undefined)
    return `it is unknown whether the VXLAN tunnel endpoints ${face.device} and ${vtep} route to ${goal}: add vtep.irb to the fabric document`;
  const reached = index.remember(reachTable, face.device, () => reachOver(index, face.device));
  const targets = [device, ...[...destination.hostRoute, ...destination.prefixRoute].map(nameOf)];
  const ports = targets.flatMap((target) => reached.ports.get(target) ?? []);
  if (ports.length === 0 || (!isWithinVrf && !reached.joinsVrfs)) return undefined;
  return `${face.device} has no known route to ${goal}, and the VLANs of ${listText([...new Set(ports)])} are unknown`;
}

const nameOf = (router: string | { readonly device: string }): string =>
  typeof router === "string" ? router : router.device;

function silentVtep(index: FabricIndex, face: Face, segment: string): string | undefined {
  const own = index.device(face.device)?.vtep;
  if (own === undefined || own.irb === "asymmetric") return undefined;
  return routersIn(index, segment).find((name) => {
    const other = index.device(name)?.vtep;
    if (other === undefined || other.irb === "asymmetric" || name === face.device) return false;
    const isSilent = own.irb === undefined || other.irb === undefined;
    return isSilent && underlayPartOf(index, name) === underlayPartOf(index, face.device);
  });
}

/**
 * Returns a port with unknown VLANs that may lead to a router of the sender's segment. Used if the segment has no
 * described router.
 */
export function unreadRouter(index: FabricIndex, from: string): string | undefined {
  const behind = index.remember(floods, from, () => behindUnreadPorts(index, from));
  for (const [device, [port]] of behind) {
    const kind = index.device(device)?.kind;
    if (kind !== undefined && mayRoute.has(kind)) return port;
  }
  return undefined;
}

const mayRoute: ReadonlySet<DeviceKind> = new Set(["router", "firewall", "load-balancer", "external"]);

interface UnreadReach {
  readonly ports: ReadonlyMap<string, readonly string[]>;
  readonly joinsVrfs: boolean;
}

const reachTable = memoTable<UnreadReach>("devices reached over unread ports");
const floods = memoTable<ReadonlyMap<string, readonly string[]>>("devices behind unread ports");

function reachOver(index: FabricIndex, start: string): UnreadReach {
  const found = new Map<string, readonly string[]>([[start, []]]);
  // Breadth-first search: iterating over a Map includes entries that are added during the loop.
  for (const [router, ports] of found) {
    for (const face of facesOf(index, router))
      for (const neighbour of neighboursOf(index, face, "any")) remembered(found, neighbour.face.device, () => ports);
    const behind = index.remember(floods, router, () => behindUnreadPorts(index, router));
    for (const [device, unread] of behind)
      if ((found.get(device)?.length ?? 0) === 0 && device !== start) {
        // A device first reached over known links is visited again with the unread ports, so the devices behind it get
        // them too.
        found.delete(device);
        found.set(device, [...ports, ...unread]);
      }
  }
  const kinds = new Set([...found.keys()].map((device) => index.device(device)?.kind));
  return { ports: found, joinsVrfs: kinds.has("firewall") || kinds.has("load-balancer") };
}

const facesOf = (index: FabricIndex, device: string): readonly Face[] => [
  plainFace(device),
  ...interfaceSegments(index, device).map((segment) => faceOf(index, device, segment)),
];

/**
 * Finds devices behind ports with unknown VLANs. Ignores the VLANs of other ports, because the unread port can carry
 * any VLAN.
 */
function behindUnreadPorts(index: FabricIndex, from: string): ReadonlyMap<string, readonly string[]> {
  const { bridgeOf } = bridgeTable(index);
  const found = new Map<string, readonly string[]>();
  const passed = new Map<string, readonly string[]>([[from, []]]);
  for (const [device, ports] of passed) {
    if (device !== from && bridgeOf(device)?.isForwarding !== true) continue;
    for (const view of index.linksOf(device)) {
      if (!isUsable(view) || view.far.device === from) continue;
      const unread = [...ports, ...unreadEnds(view)];
      if (unread.length > 0 && !found.has(view.far.device)) found.set(view.far.device, unread);
      const known = passed.get(view.far.device);
      if (known !== undefined && (known.length > 0 || unread.length === 0)) continue;
      passed.delete(view.far.device);
      passed.set(view.far.device, unread);
    }
  }
  return found;
}

const isUsable = ({ link, nearPort, farPort }: LinkView): boolean =>
  link.isUp !== false && nearPort?.isEnabled !== false && farPort?.isEnabled !== false;

const unreadEnds = ({ near, far, nearPort, farPort }: LinkView): readonly string[] => [
  ...(nearPort === undefined || nearPort.vlans.kind === "unknown" ? [endName(near)] : []),
  ...(farPort === undefined || farPort.vlans.kind === "unknown" ? [endName(far)] : []),
];
