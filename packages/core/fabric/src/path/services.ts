/**
 * Routes flows through services, and tracks which service instances know a session.
 *
 * A flow names services or clusters. In a cluster, the nearest member is used. A stateful service knows a session if
 * the first packet passed it. If a packet reaches another member of the cluster, that member forwards it to the
 * instance that knows the session, provided the cluster shares sessions. Otherwise the packet is dropped.
 */
import { assert } from "@trunkline/model";
import type { FabricIndex } from "../fabric-index.ts";
import type { Flow, Service, Tri } from "../fabric.ts";
import { andThen, at } from "./compose.ts";
import { latencyOf, siteCrossingsOf } from "./figures.ts";
import type { Face } from "./routers.ts";
import { faceAfter } from "./routers.ts";
import type { Path, Waypoint } from "../traffic-path.ts";

export interface Stage {
  readonly name: string;
  readonly instances: readonly Service[];
}

/**
 * By stage: the instance that saw the start of the session, or "open" if unknown. A missing entry means that the
 * session starts now.
 */
export type Owners = ReadonlyMap<string, Service | "open">;

export function stagesOf(index: FabricIndex, flow: Flow): readonly Stage[] | { readonly why: string } {
  const stages = (flow.via ?? []).map((name): Stage => {
    const service = index.service(name);
    return { name, instances: service === undefined ? index.servicesOf(name) : [service] };
  });
  const empty = stages.find(({ instances }) => instances.length === 0);
  return empty === undefined
    ? stages
    : { why: `${flow.name} refers to ${empty.name}, which is neither a service nor a cluster` };
}

export type BoxReach = (from: Face, device: string) => Path;

export function throughStage(index: FabricIndex, face: Face, stage: Stage, owners: Owners, reach: BoxReach): Path {
  const pass = (from: Face, service: Service): Path =>
    andThen(reach(from, service.device), () => at(waypointOf(service)));
  const natural = nearestInstance(stage, (service) => reach(face, service.device));
  const owner = owners.get(stage.name);
  if (owner === undefined || stage.instances.length === 1 || natural.isStateful === "no") return pass(face, natural);
  if (owner === "open") return { kind: "unknown", why: `it is unknown which member of ${stage.name} has the session` };
  if (owner.name === natural.name) return pass(face, natural);
  switch (knows(natural, [owner])) {
    case "yes":
      // The cluster forwards the packet to the instance that knows the session, and the path continues from there.
      return andThen(pass(face, natural), (soFar) => pass(faceAfter(index, soFar, face), owner));
    case "no":
      return andThen(pass(face, natural), () => stateLost(natural, owner));
    case "unknown":
      return { kind: "unknown", why: uncertainty(natural, [owner]) };
  }
}

export function knows(service: Service, owners: readonly Service[]): Tri {
  if (service.isStateful === "no" || owners.some(({ name }) => name === service.name)) return "yes";
  const mates = owners.filter(({ cluster }) => cluster !== undefined && cluster === service.cluster);
  const shared = mates.map((mate) => both(service.syncsState, mate.syncsState));
  if (shared.includes("yes")) return "yes";
  return service.isStateful === "unknown" || shared.includes("unknown") ? "unknown" : "no";
}

export function uncertainty(service: Service, owners: readonly Service[]): string {
  const names = owners.map(({ name }) => name).join(", ");
  return service.isStateful === "unknown"
    ? `it is unknown whether ${service.name} keeps sessions, and this one began ${names === "" ? "without it" : `with ${names}`}`
    : `it is unknown whether ${service.name} shares its sessions with ${names}`;
}

export function stateLost(service: Service, owner: Service | undefined): Path {
  const begun = owner === undefined ? "without it" : `with ${owner.name}`;
  const message = `${service.name} drops the packets: the session began ${begun}, and sessions are not shared`;
  return { kind: "broken", waypoints: [], legs: [], why: { kind: "state-lost", service: service.name, message } };
}

export function ownersOn(path: Path, stages: readonly Stage[]): Owners {
  if (path.kind === "open" || path.kind === "unknown")
    return new Map(stages.map(({ name }) => [name, "open"] as const));
  const passed = path.waypoints.filter(({ role }) => role === "service").map(({ name }) => name);
  return new Map(
    stages.flatMap(({ name, instances }) => {
      const last = passed.findLast((one) => instances.some((service) => service.name === one));
      const owner = instances.find((service) => service.name === last);
      return owner === undefined ? [] : [[name, owner] as const];
    }),
  );
}

function nearestInstance(stage: Stage, reach: (service: Service) => Path): Service {
  const ranked = stage.instances.map((service) => ({ service, rank: remoteness(reach(service)) }));
  // Instances are sorted by name and toSorted() is stable, so the name breaks ties.
  const [nearest] = ranked.toSorted((left, right) => {
    const place = left.rank.findIndex((part, index) => part !== right.rank[index]);
    return place < 0 ? 0 : (left.rank[place] ?? 0) - (right.rank[place] ?? 0);
  });
  assert(nearest !== undefined, "a stage has an instance");
  return nearest.service;
}

function remoteness(path: Path): readonly number[] {
  const latency = latencyOf(path);
  const legs = path.kind === "known" ? path.legs : [];
  return [
    path.kind === "known" || path.kind === "open" ? 0 : 1,
    siteCrossingsOf(path),
    legs.length,
    legs.reduce((links, { crossings }) => links + crossings.length, 0),
    latency.known ? latency.value : 0,
  ];
}

const waypointOf = (service: Service): Waypoint => ({ device: service.device, role: "service", name: service.name });

const both = (left: Tri = "unknown", right: Tri = "unknown"): Tri => {
  if (left === "no" || right === "no") return "no";
  return left === "yes" && right === "yes" ? "yes" : "unknown";
};
