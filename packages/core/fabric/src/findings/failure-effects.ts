/**
 * Predicts the effects of a failed device or link by comparing the fabric with and without the failed part. Blocked
 * links open and gateways elect a new active router. Only connections that work now can be lost.
 */
import { isRoutedAcross } from "../across-sites.ts";
import { indexFabric } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import type { Device, Endpoint, Fabric, Flow, Port, Tri } from "../fabric.ts";
import { gatewayChoice } from "../gateway/choice.ts";
import { memberDevices } from "../layer-two/members.ts";
import { partOf } from "../layer-two/segment-parts.ts";
import { segmentTopology } from "../layer-two/segment-topology.ts";
import { flowPaths } from "../path/flow-path.ts";
import type { Path } from "../traffic-path.ts";
import { isRouter, routersIn } from "../path/routers.ts";
import { countText, listText } from "../words.ts";
import type { FindingSeverity } from "./finding.ts";
import { gatewaysOfNic } from "../gateway/nic-gateway.ts";
import { ordered } from "./ordered.ts";
import { peerLinkState } from "./peer-link.ts";
import { reachBetween } from "./gaps.ts";

export interface Failure {
  readonly device: string;
  readonly port?: string;
}

export type FailureEffectKind =
  | "vms-stopped"
  | "cut-off"
  | "gateway-lost"
  | "storage-lost"
  | "migration-lost"
  | "network-lost"
  | "traffic-lost"
  | "route-lost"
  | "peer-link";

export interface FailureEffect {
  readonly kind: FailureEffectKind;
  readonly severity: FindingSeverity;
  /** "unknown" if ports with unknown VLANs may provide another path. */
  readonly certainty: Tri;
  readonly subjects: readonly string[];
  readonly message: string;
}

export function failureEffects(before: FabricIndex, failure: Failure): readonly FailureEffect[] {
  const after = indexFabric(fabricWithout(before.fabric, failure));
  const failed = failure.port === undefined ? failure.device : undefined;
  const segments = ordered(before).segments.flatMap(({ name }) => lossesIn(before, after, failure, name));
  const cutOff = new Set(segments.flatMap(({ endpoints }) => endpoints.map(({ name }) => name)));
  const gateways = lostGateways(before, after, failed, cutOff);
  const alone = new Set([...cutOff, ...gateways.flatMap(({ subjects }) => subjects)]);
  const effects = [
    ...stoppedVms(before, failed),
    ...segments.map(cutOffEffect).filter((effect) => effect !== undefined),
    ...gateways,
    ...lostFlows(before, after, failed, cutOff),
    ...lostRoutes(before, after, failed, alone),
    ...segments.flatMap((losses) => lostHostNetworks(before, losses)),
    ...newPeerLinkFaults(before, after, failed),
  ];
  return effects.toSorted((left, right) => severities.indexOf(left.severity) - severities.indexOf(right.severity));
}

const severities: readonly FindingSeverity[] = ["block", "warn", "info"];

/** Removes the observed spanning tree state of all ports, because the trees change after the failure. */
function fabricWithout(fabric: Fabric, { device: failed, port }: Failure): Fabric {
  const isHit = (end: { readonly device: string; readonly port: string }): boolean =>
    end.device === failed && (port === undefined || end.port === port);
  const devices = fabric.devices.map((device): Device => {
    const ports = device.ports.map((own): Port => {
      const { isBlocked: _, ...open } = own;
      return open;
    });
    if (port !== undefined || device.name !== failed) return { ...device, ports };
    const { vtep: _vtep, interfaces: _interfaces, migration: _migration, ...rest } = device;
    return { ...rest, ports };
  });
  const links = fabric.links.map((link) => (isHit(link.a) || isHit(link.b) ? { ...link, isUp: false } : link));
  if (port !== undefined) return { ...fabric, devices, links };
  const gateways = fabric.gateways.map((gateway) => ({
    ...gateway,
    members: gateway.members.map((member) => {
      if (member.device !== failed) return member;
      const { address: _, ...rest } = member;
      return { ...rest, isUp: false };
    }),
  }));
  return { ...fabric, devices, links, gateways };
}

function stoppedVms(index: FabricIndex, failed: string | undefined): readonly FailureEffect[] {
  const names = failed === undefined ? [] : index.endpointsAt(failed).map(({ name }) => name);
  if (failed === undefined || names.length === 0) return [];
  const message = `${countText(names.length, "endpoint")} on ${failed} ${names.length === 1 ? "stops" : "stop"}: ${listText(names)}`;
  return [{ kind: "vms-stopped", severity: "block", certainty: "yes", subjects: names, message }];
}

interface SegmentLosses {
  readonly segment: string;
  /** Devices that lose the main part of the segment, and whether the loss is certain. */
  readonly devices: readonly { readonly device: string; readonly isCertain: boolean }[];
  readonly endpoints: readonly Endpoint[];
  readonly main: string;
}

function lossesIn(
  before: FabricIndex,
  after: FabricIndex,
  failure: Failure,
  segment: string,
): readonly SegmentLosses[] {
  if (!isTouched(before, failure, segment)) return [];
  const failed = failure.port === undefined ? failure.device : undefined;
  const members = [...memberDevices(before, segment)].filter((device) => device !== failed).toSorted();
  const named = new Set<string>();
  return mainDevices(after, segment, members).flatMap((main): readonly SegmentLosses[] => {
    const devices = members.flatMap((device) => {
      const loss = named.has(device) ? undefined : lossBetween(before, after, segment, device, main);
      return loss === undefined ? [] : [{ device, isCertain: loss === "certain" }];
    });
    for (const { device } of devices) named.add(device);
    if (devices.length === 0) return [];
    const endpoints = devices.flatMap(({ device }) =>
      before.endpointsAt(device).filter(({ nics }) => nics.some((nic) => nic.segment === segment)),
    );
    return [{ segment, devices, endpoints, main }];
  });
}

function isTouched(index: FabricIndex, { device, port }: Failure, segment: string): boolean {
  if (index.segment(segment)?.vni !== undefined) return true;
  const links = new Set(
    index.linksOf(device).flatMap(({ id, near }) => (port === undefined || near.port === port ? [id] : [])),
  );
  return segmentTopology(index, segment).edges.some((edge) => edge.links.some((link) => links.has(link)));
}

/**
 * Returns whether the device loses its connection to the other device. "possible" if a port on the path has unknown
 * VLANs.
 */
function lossBetween(
  before: FabricIndex,
  after: FabricIndex,
  segment: string,
  device: string,
  other: string,
): "certain" | "possible" | undefined {
  if (device === other || isRoutedAcross(before, segment, device, other)) return undefined;
  const [now, then] = [before, after].map((index) => reachBetween(index, segment, device, other).kind);
  const isLost = then === "missing" || then === "disconnected";
  if (now === "reached" && isLost) return "certain";
  return (now === "reached" && then === "unknown") || (now === "unknown" && isLost) ? "possible" : undefined;
}

/**
 * Returns the devices that all others must reach: one in the part with the most endpoints, and one gateway. Devices
 * without a connection to them count as cut off.
 */
function mainDevices(after: FabricIndex, segment: string, members: readonly string[]): readonly string[] {
  const gateways = new Set(
    after
      .gatewaysIn(segment)
      .flatMap((gateway) => gateway.members.flatMap(({ device, isUp }) => (isUp === false ? [] : [device]))),
  );
  const { components } = segmentTopology(after, segment);
  const parts = new Map<number | string, { readonly devices: string[]; readonly size: number; endpoints: number }>();
  for (const device of members) {
    const number = partOf(after, segment, device);
    const key = number ?? device;
    const size = number === undefined ? 0 : (components[number]?.length ?? 0);
    const part = parts.get(key) ?? { devices: [], size, endpoints: 0 };
    parts.set(key, part);
    part.devices.push(device);
    part.endpoints += after
      .endpointsAt(device)
      .filter(({ nics }) => nics.some((nic) => nic.segment === segment)).length;
  }
  const [largest] = [...parts.values()].toSorted(
    (left, right) => right.endpoints - left.endpoints || right.size - left.size,
  );
  const gateway = members.find((device) => gateways.has(device));
  const inLargest = largest?.devices.find((device) => gateways.has(device)) ?? largest?.devices[0];
  return [...new Set([inLargest, gateway].filter((device) => device !== undefined))];
}

function cutOffEffect({ segment, devices, endpoints, main }: SegmentLosses): FailureEffect | undefined {
  if (endpoints.length === 0) return undefined;
  const isCertain = devices.some((device) => device.isCertain);
  const names = endpoints.map(({ name }) => name);
  const places = [...new Set(endpoints.map(({ device }) => device))];
  return {
    kind: "cut-off",
    severity: isCertain ? "block" : "warn",
    certainty: isCertain ? "yes" : "unknown",
    subjects: [...names, segment],
    message: `${countText(names.length, "endpoint")} of ${segment} on ${listText(places)} would be cut off from ${main}: ${listText(names)}`,
  };
}

function lostGateways(
  before: FabricIndex,
  after: FabricIndex,
  failed: string | undefined,
  cutOff: ReadonlySet<string>,
): readonly FailureEffect[] {
  const lost = new Map<string, { readonly endpoints: string[]; isCertain: boolean }>();
  const add = (gateway: string, endpoint: string, isCertain: boolean): void => {
    const known = lost.get(gateway) ?? { endpoints: [], isCertain: false };
    lost.set(gateway, known);
    known.endpoints.push(endpoint);
    known.isCertain ||= isCertain;
  };
  for (const endpoint of ordered(before).endpoints) {
    if (endpoint.device === failed || endpoint.kind === "external" || cutOff.has(endpoint.name)) continue;
    for (const nic of endpoint.nics) {
      const gateways = gatewaysOfNic(before, nic);
      if (gateways.length === 0 && isLastRouter(before, failed, nic.segment))
        add(`the router of ${nic.segment}`, endpoint.name, true);
      for (const gateway of gateways) {
        const own = after.gateway(gateway.name) ?? gateway;
        const [now, then] = [
          gatewayChoice(before, gateway, endpoint.device, nic).kind,
          gatewayChoice(after, own, endpoint.device, nic).kind,
        ];
        const hadOne = now === "known" || now === "one-of";
        if ((hadOne && then === "unknown") || (now !== "none" && then === "none"))
          add(`gateway ${gateway.name} (${gateway.address})`, endpoint.name, hadOne && then === "none");
      }
    }
  }
  return [...lost].map(([gateway, { endpoints, isCertain }]) => ({
    kind: "gateway-lost",
    severity: isCertain ? "block" : "warn",
    certainty: isCertain ? "yes" : "unknown",
    subjects: endpoints,
    message: `${countText(endpoints.length, "endpoint")} would lose ${gateway}: ${listText(endpoints)}`,
  }));
}

/** If no gateway is described, the only router of a segment is its gateway. */
function isLastRouter(index: FabricIndex, failed: string | undefined, segment: string): boolean {
  const routers = routersIn(index, segment).filter((device) => isRouter(index, device));
  return index.gatewaysIn(segment).length === 0 && routers.length === 1 && routers[0] === failed;
}

function lostFlows(
  before: FabricIndex,
  after: FabricIndex,
  failed: string | undefined,
  cutOff: ReadonlySet<string>,
): readonly FailureEffect[] {
  const lost = ordered(before).flows.filter((flow) => {
    const ends = [flow.from, flow.to].flatMap((name): Endpoint | readonly Endpoint[] => before.endpoint(name) ?? []);
    const isStorage = flow.trafficClass === "storage";
    if (!isStorage && ends.some(({ device, name }) => device === failed || cutOff.has(name))) return false;
    if (ends.every(({ device }) => device === failed)) return false;
    const isHit = isStorage && ends.some(({ device }) => device === failed);
    return isHit || (arrives(before, flow) && !arrives(after, flow));
  });
  const effect = (kind: "storage-lost" | "traffic-lost", flows: readonly Flow[]): readonly FailureEffect[] =>
    flows.length === 0
      ? []
      : [
          {
            kind,
            severity: kind === "storage-lost" ? "block" : "warn",
            certainty: "yes",
            subjects: flows.map(({ name }) => name),
            message: `${kind === "storage-lost" ? "storage traffic" : "traffic"} would stop: ${listText(flows.map(({ from, to }) => `${from} -> ${to}`))}`,
          },
        ];
  const isStorage = ({ trafficClass }: Flow): boolean => trafficClass === "storage";
  return [
    ...effect("storage-lost", lost.filter(isStorage)),
    ...effect(
      "traffic-lost",
      lost.filter((flow) => !isStorage(flow)),
    ),
  ];
}

const placesTried = 100;

/**
 * Finds endpoints of different segments that lose each other although both keep their gateways. The path between their
 * routers is lost, for example the underlay of an EVPN fabric.
 */
function lostRoutes(
  before: FabricIndex,
  after: FabricIndex,
  failed: string | undefined,
  alone: ReadonlySet<string>,
): readonly FailureEffect[] {
  const places = Map.groupBy(
    ordered(before).endpoints.filter(
      ({ name, device, nics }) => device !== failed && nics.length === 1 && !alone.has(name),
    ),
    ({ device, nics }) => `${nics[0]?.segment ?? ""}\u0000${device}`,
  );
  const all = [...places.values()].slice(0, placesTried);
  const lostFrom = (place: readonly Endpoint[] | undefined): readonly (readonly Endpoint[])[] =>
    all.filter(([other]) => {
      const from = place?.[0];
      if (from === undefined || other === undefined || from.nics[0]?.segment === other.nics[0]?.segment) return false;
      const flow = { name: "route", from: from.name, to: other.name, rateBps: 0 };
      return arrives(before, flow) && !arrives(after, flow);
    });
  const effects: FailureEffect[] = [];
  const reported = new Set<readonly Endpoint[]>();
  // A segment without a gateway has no route to lose, so the search starts once from each segment.
  for (const [first] of Map.groupBy(all, ([endpoint]) => endpoint?.nics[0]?.segment).values()) {
    if (first === undefined || reported.has(first)) continue;
    const lost = lostFrom(first).filter((place) => !reported.has(place));
    if (lost.length === 0) continue;
    const others = lostFrom(lost[0]).filter((place) => !reported.has(place));
    const [rest, main] = others.length < lost.length ? [others, lost[0]] : [lost, first];
    for (const place of rest) reported.add(place);
    const names = rest.flatMap((place) => place.map(({ name }) => name));
    const segment = main?.[0]?.nics[0]?.segment ?? "";
    effects.push({
      kind: "route-lost",
      severity: "block",
      certainty: "yes",
      subjects: [...names, segment],
      message: `${countText(names.length, "endpoint")} would lose ${names.length === 1 ? "its" : "their"} route to ${main?.[0]?.name ?? ""} in ${segment}: ${listText(names)}`,
    });
  }
  return effects;
}

function arrives(index: FabricIndex, flow: Flow): boolean {
  const { forward, reverse } = flowPaths(index, flow, {});
  const isOpen = (path: Path): boolean =>
    path.kind === "open" ? path.paths.some((branch) => isOpen(branch.path)) : path.kind !== "broken";
  return isOpen(forward) && isOpen(reverse);
}

/**
 * Finds hosts that lose a network in which they have an address: the migration network, or another one such as storage.
 */
function lostHostNetworks(index: FabricIndex, { segment, devices, main }: SegmentLosses): readonly FailureEffect[] {
  const hosts = devices.flatMap(({ device }) => index.device(device) ?? []).filter(({ kind }) => kind === "host");
  const migrating = hosts.filter(({ migration }) => migration?.segment === segment);
  const others = hosts.filter(
    (host) => !migrating.includes(host) && host.interfaces?.some((own) => own.segment === segment) === true,
  );
  const isCertain = devices.some((device) => device.isCertain);
  const effect = (kind: "migration-lost" | "network-lost", lost: readonly Device[]): readonly FailureEffect[] => {
    const names = lost.map(({ name }) => name);
    if (names.length === 0) return [];
    const what = kind === "migration-lost" ? `migration network (segment ${segment})` : `network ${segment}`;
    return [
      {
        kind,
        severity: isCertain && kind === "network-lost" ? "block" : "warn",
        certainty: isCertain ? "yes" : "unknown",
        subjects: [...names, segment],
        message: `${listText(names)} would lose the connection to ${main} in the ${what}`,
      },
    ];
  };
  return [...effect("migration-lost", migrating), ...effect("network-lost", others)];
}

function newPeerLinkFaults(
  before: FabricIndex,
  after: FabricIndex,
  failed: string | undefined,
): readonly FailureEffect[] {
  // If a switch failed, its peer link is lost too and needs no separate finding.
  if (failed !== undefined) return [];
  const known = new Set(peerLinkState(before).map(({ message }) => message));
  return peerLinkState(after)
    .filter(({ message }) => !known.has(message))
    .map(({ severity, certainty, subjects, message }) => ({
      kind: "peer-link",
      severity,
      certainty,
      subjects,
      message,
    }));
}
