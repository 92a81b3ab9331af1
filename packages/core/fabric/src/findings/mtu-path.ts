/**
 * Rule mtu-path: members of a segment send packets that are larger than the MTU of a port on their path. Interconnects
 * reduce the usable size by their overhead. Packets that must not be fragmented are dropped silently. A segment without
 * an MTU has that of Ethernet. Its members may be set to less, so it only gets a warning.
 */
import type { FabricIndex } from "../fabric-index.ts";
import { memoTable } from "../fabric-index.ts";
import type { ConfigChange } from "../config-change.ts";
import { bridgedPath } from "../layer-two/bridged-path.ts";
import { overlayTable, underlayLinks, vxlanOverheadBytes } from "../layer-two/overlay.ts";
import { areJoined } from "../layer-two/segment-parts.ts";
import { isTransit } from "../layer-two/tunnel-links.ts";
import { domainOfSegment } from "../layer-two/vlan-domain.ts";
import { limits } from "../limits.ts";
import { memoryPath } from "../path/memory-path.ts";
import type { Crossing } from "../traffic-path.ts";
import { interfaceSegments, isSymmetricVtep } from "../path/routers.ts";
import { endName } from "../ports.ts";
import type { FabricEnd } from "../ports.ts";
import { listText } from "../words.ts";
import type { Finding } from "./finding.ts";
import { edgesInUse } from "./needed-edges.ts";
import { endsOf, ordered } from "./ordered.ts";
import { peersInSegment } from "./situation.ts";
import type { JudgedMove, MoveSituation } from "./situation.ts";
import { bridgeTable } from "../layer-two/bridges.ts";

/** A port with a too small MTU, and the overhead that its link adds to each packet. */
interface Narrow {
  readonly end: FabricEnd;
  readonly mtu: number;
  readonly overheadBytes: number;
  readonly technology: string | undefined;
  /** True if a port of the link has unknown VLANs, so the segment may not use the link. */
  readonly isUncertain: boolean;
}

export const mtuPathState = (index: FabricIndex): readonly Finding[] =>
  ordered(index).segments.flatMap(({ name }) => segmentMtuFindings(index, name));

const ethernetMtu = 1500;

const mtuOf = (index: FabricIndex, segment: string): number => index.segment(segment)?.mtu ?? ethernetMtu;

export function segmentMtuFindings(index: FabricIndex, segment: string): readonly Finding[] {
  const mtu = mtuOf(index, segment);
  const { anywhere, inTunnels } = smallestRoom(index);
  const bridged = (anywhere < mtu ? edgesInUse(index, segment) : []).flatMap(({ links }) =>
    links.map((id) => narrowPorts(index, id, mtu)),
  );
  const tunnelled = (inTunnels < mtu ? tunnelledLinks(index, segment) : []).map(({ id, overheadBytes }) =>
    narrowPorts(index, id, mtu, { overheadBytes, technology: "vxlan" }),
  );
  // An underlay whose MTU was never raised is one mistake, not one for each link.
  const groups = index.segment(segment)?.mtu === undefined ? [tunnelled.flat()] : tunnelled;
  return [...bridged, ...groups].flatMap((ports) =>
    ports.length === 0
      ? []
      : [narrowFinding(index, segment, mtu, ports, `members of ${segment} send packets up to ${mtu} bytes`, [])],
  );
}

const rooms = memoTable<{ readonly anywhere: number; readonly inTunnels: number }>(
  "largest packets that fit all links",
);

/** Returns the size up to which packets fit every link, and every link that may carry a tunnel. */
function smallestRoom(index: FabricIndex) {
  return index.remember(rooms, "", () => {
    let [anywhere, inTunnels] = [Infinity, Infinity];
    const mayTunnel = ({ device }: FabricEnd): boolean =>
      isTransit(index, device) || index.device(device)?.vtep !== undefined;
    for (const { a, b, dci } of index.fabric.links) {
      const room = Math.min(index.port(a)?.mtu ?? Infinity, index.port(b)?.mtu ?? Infinity) - (dci?.overheadBytes ?? 0);
      anywhere = Math.min(anywhere, room);
      if (mayTunnel(a) && mayTunnel(b)) inTunnels = Math.min(inTunnels, room - vxlanOverheadBytes.ipv6);
    }
    return { anywhere, inTunnels };
  });
}

interface UnderlayLink {
  readonly id: string;
  readonly overheadBytes: number;
}

/** Returns the links that carry the segment in tunnels, between leaves that bridge it or route for its VRF. */
function tunnelledLinks(index: FabricIndex, segment: string): readonly UnderlayLink[] {
  const bridging = overlayTable(index, domainOfSegment(index, segment)).overlays.map(({ members }) =>
    members.flatMap(({ devices }) => devices),
  );
  const vrf = index.segment(segment)?.vrf;
  const routing = ordered(index)
    .devices.filter(
      ({ name }) =>
        vrf !== undefined &&
        isSymmetricVtep(index, name) &&
        interfaceSegments(index, name).some((own) => index.segment(own)?.vrf === vrf),
    )
    .map(({ name }) => name);
  const isThere = routing.some((leaf) => interfaceSegments(index, leaf).includes(segment));
  const found = new Map<string, UnderlayLink>();
  for (const leaves of [...bridging, ...(isThere ? [routing] : [])]) {
    const isIpv6 = leaves.some((leaf) => index.device(leaf)?.vtep?.address.includes(":") === true);
    const overheadBytes = isIpv6 ? vxlanOverheadBytes.ipv6 : vxlanOverheadBytes.ipv4;
    for (const id of underlayLinks(index, leaves).keys()) found.set(id, { id, overheadBytes });
  }
  return [...found.values()].toSorted((left, right) => (left.id < right.id ? -1 : 1));
}

/** @param tunnel overhead of the tunnel, in addition to the overhead of the link. */
function narrowPorts(
  index: FabricIndex,
  linkName: string,
  need: number,
  tunnel?: { readonly overheadBytes: number; readonly technology: string },
): readonly Narrow[] {
  const link = index.link(linkName);
  if (link === undefined) return [];
  const overheadBytes = (link.dci?.overheadBytes ?? 0) + (tunnel?.overheadBytes ?? 0);
  const ports = endsOf(link).map((end) => ({ end, port: index.port(end) }));
  // Tunnels do not depend on the VLANs of the ports.
  const isUncertain =
    tunnel === undefined && ports.some(({ port }) => port === undefined || port.vlans.kind === "unknown");
  return ports.flatMap(({ end, port }) =>
    port?.mtu === undefined || port.mtu - overheadBytes >= need
      ? []
      : [{ end, mtu: port.mtu, overheadBytes, technology: tunnel?.technology ?? link.dci?.technology, isUncertain }],
  );
}

function narrowFinding(
  index: FabricIndex,
  segment: string,
  need: number,
  ports: readonly Narrow[],
  consequence: string,
  subjects: readonly string[],
): Finding {
  const isUncertain = ports.every((port) => port.isUncertain);
  const isStated = index.segment(segment)?.mtu !== undefined;
  const [first] = ports;
  const vlan = first === undefined ? undefined : index.vlanOf(segment, first.end.device);
  const allowed = ports.map(({ end, mtu }) => `${endName(end)} allows ${mtu}`);
  const overheads = [
    ...new Set(
      ports.flatMap(({ overheadBytes, technology }) =>
        overheadBytes === 0 ? [] : [`${(technology ?? "the interconnect").toUpperCase()} adds ${overheadBytes} bytes`],
      ),
    ),
  ];
  return {
    rule: "mtu-path",
    severity: isUncertain || !isStated ? "warn" : "block",
    certainty: isUncertain ? "unknown" : "yes",
    subjects: [...ports.map(({ end }) => endName(end)), segment, ...subjects],
    message: `VLAN ${vlan ?? segment} needs MTU ${need}, ${listText(allowed)}${overheads.length === 0 ? "" : `; ${listText(overheads)}`}: ${consequence}`,
    figures: [
      {
        name: "largest packet",
        before: Math.min(...ports.map(({ mtu, overheadBytes }) => mtu - overheadBytes)),
        after: need,
        unit: "bytes",
      },
    ],
    evidence: [
      isStated ? `${segment} has MTU ${need}` : `no MTU is known for ${segment}, so the default of Ethernet applies`,
      ...(isUncertain ? ["it is unknown whether these ports carry the segment"] : []),
    ],
    fix: ports.map(({ end, mtu, overheadBytes }): ConfigChange => ({
      kind: "set-mtu",
      port: end,
      mtu: Math.max(need + overheadBytes, ...mtusOfGroup(index, end)),
      before: mtu,
    })),
  };
}

/** All members of a link group need the same MTU, also on the other switch of a pair. */
function mtusOfGroup(index: FabricIndex, end: FabricEnd): readonly number[] {
  const lag = index.port(end)?.lag;
  const devices = lag === undefined ? [] : (bridgeTable(index).bridgeOf(end.device)?.devices ?? []);
  return devices
    .flatMap((device) => index.device(device)?.ports ?? [])
    .flatMap((port) => (port.lag === lag ? (port.mtu ?? []) : []));
}

export function mtuPathMoves(index: FabricIndex, situation: MoveSituation): readonly Finding[] {
  return situation.moves.flatMap((move) => [
    ...segmentFindings(index, situation, move),
    ...memoryFindings(index, move),
  ]);
}

function segmentFindings(index: FabricIndex, situation: MoveSituation, move: JudgedMove): readonly Finding[] {
  const { endpoint, source, target } = move;
  const segments = [...new Set(endpoint.nics.map((nic) => nic.segment))].sort();
  return segments.flatMap((name) => {
    const need = mtuOf(index, name);
    if (fitsEverywhere(index, need) || !areJoined(index, name, source, target)) return [];
    const peers = peersInSegment(index, situation, move, name).slice(0, limits.peersAsked);
    const ports = new Map<string, Narrow>();
    const behind: string[] = [];
    for (const peer of peers) {
      const narrowFromTarget = narrowOnPath(index, name, target, peer, need);
      // Ignores peers that full packets did not reach before the move.
      if (narrowFromTarget.length === 0 || narrowOnPath(index, name, source, peer, need).length > 0) continue;
      behind.push(peer);
      for (const port of narrowFromTarget) ports.set(endName(port.end), port);
    }
    if (ports.size === 0) return [];
    const consequence = `full-size packets of ${endpoint.name} on ${target} would not reach ${listText(behind)}`;
    return [narrowFinding(index, name, need, [...ports.values()], consequence, [endpoint.name, target])];
  });
}

const fitsEverywhere = (index: FabricIndex, need: number): boolean =>
  Math.min(...Object.values(smallestRoom(index))) >= need;

function narrowOnPath(index: FabricIndex, segment: string, from: string, to: string, need: number): readonly Narrow[] {
  if (from === to) return [];
  const path = bridgedPath(index, segment, from, to);
  if (path.kind !== "known" || path.mtu === undefined || path.mtu >= need) return [];
  const isUncertain = path.certainty !== "yes";
  return narrowOn(index, path.crossings, need).map((port) => ({
    ...port,
    isUncertain: port.isUncertain || isUncertain,
  }));
}

function narrowOn(index: FabricIndex, crossings: readonly Crossing[], need: number): readonly Narrow[] {
  const tunnel = { overheadBytes: vxlanOverheadBytes.ipv4, technology: "vxlan" };
  return [...new Map(crossings.map(({ link, isEncapsulated }) => [link, isEncapsulated]))].flatMap(
    ([link, isEncapsulated]) => narrowPorts(index, link, need, isEncapsulated === true ? tunnel : undefined),
  );
}

function memoryFindings(index: FabricIndex, { endpoint, source, target }: JudgedMove): readonly Finding[] {
  const segment = index.device(source)?.migration?.segment;
  const need = mtuOf(index, segment ?? "");
  if (segment === undefined || fitsEverywhere(index, need)) return [];
  const path = memoryPath(index, source, target);
  if (path.kind !== "known" || path.mtu === undefined || path.mtu >= need) return [];
  const ports = narrowOn(
    index,
    path.legs.flatMap(({ crossings }) => crossings),
    need,
  );
  if (ports.length === 0) return [];
  const isUncertain = (path.doubts ?? []).length > 0;
  const consequence = `the memory of ${endpoint.name} could not be sent from ${source} to ${target}`;
  return [
    narrowFinding(
      index,
      segment,
      need,
      ports.map((port) => ({ ...port, isUncertain })),
      consequence,
      [endpoint.name, target],
    ),
  ];
}
