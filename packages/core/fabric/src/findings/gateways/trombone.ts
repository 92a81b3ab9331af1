/**
 * Rules trombone-egress and trombone-ingress for moves: traffic that crosses to another site and back unnecessarily.
 * Existing sessions keep their old path after a move: out through the gateway of the old site, in through its entry
 * point. A direction of a flow is reported if it crosses between sites more often than before and more often than
 * necessary. One crossing is necessary if the ends are in two sites, none if they are in the same site or one end is
 * external. If no flow of the VM uses its gateway, the site of the gateway's router before and after the move decides.
 */
import type { FabricIndex } from "../../fabric-index.ts";
import type { Flow, Gateway } from "../../fabric.ts";
import { frameReach } from "../../gateway/frame-reach.ts";
import { linkId } from "../../migration-path.ts";
import type { Path, Waypoint } from "../../traffic-path.ts";
import { interconnectsOf } from "../announce.ts";
import { filterChanges } from "./fhrp-half-filtered.ts";
import type { Finding, FindingFigure } from "../finding.ts";
import { gatewayDetour } from "./gateway-detour.ts";
import { gatewaysOfNic, gatewayText, siteText } from "../../gateway/nic-gateway.ts";
import type { JudgedMove, MoveSituation } from "../situation.ts";
import { figureText, latencyText, listText, rateText } from "../../words.ts";
import { ordered } from "../ordered.ts";
import { gatewayAddressText } from "../../measured/with-traffic.ts";

interface Detour {
  readonly flow: Flow;
  readonly direction: "forward" | "reverse";
  readonly before: Path;
  readonly after: Path;
  readonly crossingsBefore: number;
  readonly crossings: number;
  readonly crossingsBack: number;
  readonly rateBps: number;
  readonly latencyUs: number | undefined;
}

export function tromboneMoves(index: FabricIndex, situation: MoveSituation): readonly Finding[] {
  return situation.moves.flatMap((move) => {
    const detours = situation.flowsOf(move.endpoint.name).flatMap((flow) => detoursOf(index, situation, move, flow));
    const leaving = detours.filter(({ flow, direction }) => isOutward(move, flow, direction));
    const entering = detours.filter(({ flow, direction }) => !isOutward(move, flow, direction));
    return [
      ...finding(index, move, "trombone-egress", leaving),
      ...gatewayFindings(index, situation, move),
      ...finding(index, move, "trombone-ingress", entering),
    ];
  });
}

function gatewayFindings(index: FabricIndex, situation: MoveSituation, move: JudgedMove): readonly Finding[] {
  const { endpoint, source, target } = move;
  if (index.siteOf(source) === index.siteOf(target)) return [];
  const judgedByFlows = new Set(
    situation.flowsOf(endpoint.name).flatMap((flow) => {
      const { after } = situation.impactOf(flow);
      const outward = waypointsOf(flow.from === endpoint.name ? after.forward : after.reverse);
      return outward.flatMap(({ role, name }) => (role === "gateway" ? [name] : []));
    }),
  );
  const nics = new Map(
    endpoint.nics.flatMap((nic) => gatewaysOfNic(index, nic).map((gateway) => [gateway, nic] as const)),
  );
  return [...nics].flatMap(([gateway, nic]): readonly Finding[] => {
    if (judgedByFlows.has(gateway.name)) return [];
    const after = gatewayDetour(index, gateway, target, nic);
    if (after === undefined) return [];
    const before = gatewayDetour(index, gateway, source, nic);
    if (before !== undefined && before.doubt === undefined) return [];
    const routers = gatewayText(gateway, listText(after.routers.map((router) => siteText(index, router))));
    return [
      {
        rule: "trombone-egress",
        severity: "warn",
        certainty: after.doubt === undefined ? "yes" : "unknown",
        subjects: [endpoint.name, ...after.routers, gateway.name],
        message: `after the migration to ${siteText(index, target)}, ${endpoint.name} would reach its gateway ${gatewayAddressText(gateway)} in another site (${routers}): routed traffic crosses between sites, and twice if it returns to ${index.siteOf(target) ?? target}`,
        evidence: [
          `no described flow of ${endpoint.name} uses gateway ${gateway.name}, so the amount of traffic is unknown`,
          ...(after.doubt === undefined ? [] : [after.doubt]),
        ],
        ...localGatewayRepair(index, gateway, target, endpoint.name),
      },
    ];
  });
}

/** True for the direction away from the moved VM. If both ends move, each end's sent traffic is egress. */
const isOutward = ({ endpoint }: JudgedMove, flow: Flow, direction: Detour["direction"]): boolean =>
  (flow.from === endpoint.name) === (direction === "forward");

function detoursOf(index: FabricIndex, situation: MoveSituation, move: JudgedMove, flow: Flow): readonly Detour[] {
  const impact = situation.impactOf(flow);
  const must = crossingsNeeded(index, situation, flow);
  return (["forward", "reverse"] as const).flatMap((direction): readonly Detour[] => {
    // Traffic between two moved VMs is reported only once, as egress.
    if (!isOutward(move, flow, direction) && situation.placement.has(flow.from) && situation.placement.has(flow.to))
      return [];
    const crossings = impact.after.siteCrossings[direction];
    const crossingsBefore = impact.before.siteCrossings[direction];
    const rateBps = direction === "forward" ? flow.rateBps : (flow.reverseRateBps ?? 0);
    const [before, after] = [impact.before[direction], impact.after[direction]];
    if (crossings <= must || crossings <= crossingsBefore || after.kind === "broken") return [];
    const latencyUs = slower(before, after);
    const { tromboneLatencyUs, tromboneRateBps } = situation.policy;
    if (latencyUs !== undefined && latencyUs < tromboneLatencyUs && rateBps < tromboneRateBps) return [];
    const back = direction === "forward" ? "reverse" : "forward";
    const crossingsBack = impact.after.siteCrossings[back];
    return [{ flow, direction, before, after, crossingsBefore, crossings, crossingsBack, rateBps, latencyUs }];
  });
}

function crossingsNeeded(index: FabricIndex, { placement }: MoveSituation, { from, to }: Flow): number {
  const ends = [from, to].map((name) => index.endpoint(name));
  if (ends.some((end) => end === undefined || end.kind === "external")) return 0;
  const [fromSite, toSite] = [from, to].map((name) =>
    index.siteOf(placement.get(name) ?? index.endpoint(name)?.device ?? ""),
  );
  return fromSite === undefined || toSite === undefined || fromSite === toSite ? 0 : 1;
}

function slower(before: Path, after: Path): number | undefined {
  if (before.kind !== "known" || after.kind !== "known") return undefined;
  if (!before.latencyUs.known || !after.latencyUs.known) return undefined;
  return after.latencyUs.value - before.latencyUs.value;
}

function finding(
  index: FabricIndex,
  move: JudgedMove,
  rule: "trombone-egress" | "trombone-ingress",
  detours: readonly Detour[],
): readonly Finding[] {
  const [worst] = detours.toSorted(byWeight);
  if (worst === undefined) return [];
  const isCertain = worst.after.kind === "known" && (worst.after.doubts ?? []).length === 0;
  const rateBps = detours.reduce((sum, detour) => sum + detour.rateBps, 0);
  const rateBefore = detours.reduce((sum, detour) => sum + detour.rateBps * detour.crossingsBefore, 0);
  const rateAfter = detours.reduce((sum, detour) => sum + detour.rateBps * detour.crossings, 0);
  const figures: readonly FindingFigure[] = [
    { name: "crossings between sites", before: worst.crossingsBefore, after: worst.crossings, unit: "count" },
    { name: "traffic between sites", before: rateBefore, after: rateAfter, unit: "bps" },
    ...latencyFigure(worst),
  ];
  const cost = [
    ...(worst.latencyUs === undefined ? [] : [`+${latencyText(worst.latencyUs)}`]),
    rateText(rateBps),
    ...(detours.length === 1 ? [] : [`${detours.length} flows`]),
  ].join(", ");
  const culprit = culpritOf(index, move, worst.after);
  const text = rule === "trombone-egress" ? egressText(index, move, worst) : ingressText(index, move, worst);
  return [
    {
      rule,
      severity: "warn",
      certainty: isCertain ? "yes" : "unknown",
      subjects: [
        move.endpoint.name,
        ...(culprit === undefined ? [] : [culprit.device]),
        ...detours.map(({ flow }) => flow.name),
      ],
      message: `${text}: ${cost}`,
      figures,
      evidence: [
        ...detours.map((detour) => `${detour.flow.name}: ${pathText(index, detour.after)}`),
        ...uncertaintiesOf(worst.after),
      ],
      ...(rule === "trombone-egress" ? egressRepair(index, move, culprit) : { advice: ingressAdvice(index, move) }),
    },
  ];
}

const byWeight = (left: Detour, right: Detour): number =>
  right.crossings - left.crossings ||
  right.rateBps - left.rateBps ||
  (left.flow.name < right.flow.name ? -1 : left.flow.name > right.flow.name ? 1 : 0);

function latencyFigure({ before, after }: Detour): readonly FindingFigure[] {
  if (before.kind !== "known" || after.kind !== "known") return [];
  if (!before.latencyUs.known || !after.latencyUs.known) return [];
  return [{ name: "one way", before: before.latencyUs.value, after: after.latencyUs.value, unit: "us" }];
}

function egressText(index: FabricIndex, { endpoint, target }: JudgedMove, { flow, crossings, after }: Detour): string {
  const peer = flow.from === endpoint.name ? flow.to : flow.from;
  return `after the migration, traffic from ${endpoint.name} to ${peer} would cross between sites ${timesText(crossings)} (${pathText(index, after) || siteText(index, target)})`;
}

function ingressText(index: FabricIndex, { endpoint, target }: JudgedMove, worst: Detour): string {
  const { crossings, crossingsBack, after } = worst;
  const entry = entryOf(index, after);
  const where = entry === undefined ? "" : ` at ${entry}`;
  const shape = Math.round(crossings) === Math.round(crossingsBack) ? "" : " (asymmetric)";
  return `after the migration to ${siteText(index, target)}, traffic to ${addressText(endpoint)} still arrives${where}; it crosses between sites ${timesText(crossings)} on the way in and ${timesText(crossingsBack)} on the way out${shape}`;
}

const addressText = ({ name, nics }: JudgedMove["endpoint"]): string =>
  nics.flatMap(({ addresses }) => addresses)[0]?.split("/")[0] ?? name;

const timesText = (count: number): string =>
  count === 0 ? "never" : count === 1 ? "once" : count === 2 ? "twice" : `${figureText(count)} times`;

const waypointsOf = (path: Path): readonly Waypoint[] => {
  if (path.kind === "known" || path.kind === "broken") return path.waypoints;
  return path.kind === "open" ? waypointsOf(path.paths[0]?.path ?? { kind: "unknown", why: "" }) : [];
};

function pathText(index: FabricIndex, path: Path): string {
  return waypointsOf(path)
    .map(({ device, role, name }) => {
      const gateway = role === "gateway" && name !== undefined ? index.gateway(name) : undefined;
      const text = role === "service" && name !== undefined ? name : gatewayText(gateway, device);
      const site = index.siteOf(device);
      return site === undefined ? text : `${text} in ${site}`;
    })
    .join(" -> ");
}

const uncertaintiesOf = (path: Path): readonly string[] => {
  if (path.kind === "known") return path.doubts ?? [];
  return "why" in path && typeof path.why === "string" ? [path.why] : [];
};

function culpritOf(index: FabricIndex, { target }: JudgedMove, path: Path): Waypoint | undefined {
  const targetSite = index.siteOf(target);
  return waypointsOf(path).find(
    ({ device, role }) =>
      role !== "endpoint" && index.siteOf(device) !== undefined && index.siteOf(device) !== targetSite,
  );
}

function entryOf(index: FabricIndex, path: Path): string | undefined {
  const first = waypointsOf(path).find(({ role, device }) => role !== "endpoint" && index.siteOf(device) !== undefined);
  return first === undefined ? undefined : siteText(index, first.device);
}

/** Only a first-hop gateway with members in both sites can be fixed by configuration: filters keep it local. */
function egressRepair(
  index: FabricIndex,
  { endpoint, target }: JudgedMove,
  culprit: Waypoint | undefined,
): Pick<Finding, "fix" | "advice"> {
  const gateway = endpoint.nics
    .flatMap((nic) => gatewaysOfNic(index, nic))
    .find((candidate) => candidate.members.some(({ device }) => device === culprit?.device));
  if (culprit?.role !== "gateway" || gateway === undefined)
    return {
      advice:
        culprit?.role === "service"
          ? "a service on the path exists only in the other site: move it, or add one in the VM's new site"
          : "check the routes of the gateway in the VM's new site",
    };
  return localGatewayRepair(index, gateway, target, endpoint.name);
}

/** @param vms names the VMs that would move to the target. */
function localGatewayRepair(
  index: FabricIndex,
  gateway: Gateway,
  target: string,
  vms: string,
): Pick<Finding, "fix" | "advice"> {
  if (gateway.isFound === true)
    return {
      advice: `let a router in ${index.siteOf(target) ?? "that site"} forward too, or leave ${vms} where it is`,
    };
  const isLocalised = frameReach(index, gateway, "hello").barriers.length > 0;
  if (!hasMemberIn(index, gateway, target) || isLocalised || (gateway.kind !== "hsrp" && gateway.kind !== "vrrp"))
    return {
      advice: `add a member of gateway ${gateway.name} in ${index.siteOf(target) ?? "that site"}, or leave ${vms} where it is`,
    };
  const links = interconnectsOf(index, gateway.segment).map(linkId);
  if (links.length === 0) return { advice: `keep the traffic of gateway ${gateway.name} within each site` };
  return {
    fix: filterChanges(index, links, gateway.name, ["hello", "virtual-mac", "gateway-arp"], true),
    advice:
      "the filters only change outgoing traffic: incoming traffic still arrives in the old site, so the paths are then asymmetric",
  };
}

const hasMemberIn = (index: FabricIndex, { members }: Gateway, target: string): boolean =>
  members.some(({ device, isUp }) => isUp !== false && index.siteOf(device) === index.siteOf(target));

function ingressAdvice(index: FabricIndex, { endpoint, target }: JudgedMove): string {
  const segments = new Set(endpoint.nics.map(({ segment }) => segment));
  const policies = ordered(index).hostRoutes.filter(({ segment }) => segments.has(segment));
  const converging = policies.find(({ mode }) => mode !== "prefix");
  if (converging !== undefined)
    return `host routes follow the VM once the network has learned its new place${converging.convergeMs === undefined ? "" : ` (${converging.convergeMs} ms)`}: check why they do not lead to ${index.siteOf(target) ?? target}`;
  return `advertise host routes (LISP, injected host routes, EVPN with ingress optimisation), or advertise the prefix from ${index.siteOf(target) ?? "the new site"} too`;
}
