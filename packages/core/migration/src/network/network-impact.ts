/**
 * Effects of one move on the network: the links that carry its memory, the flows whose path changes, and the problems
 * that they cause.
 */
import {
  checkMoves,
  flowImpact,
  indexFabric,
  linkEffects,
  measuredVm,
  pathsOf,
  renderChanges,
  trafficIndex,
  withTraffic,
} from "@trunkline/fabric";
import type { Crossing, Fabric, FabricIndex, Finding, FlowImpact, Path } from "@trunkline/fabric";
import type { CheckResult, FlowChange, LinkTraffic, NetworkReport, Prediction, VmNic } from "@trunkline/model";
import type { MoveFacts } from "../checks/facts.ts";
import { planLinks } from "./plan-links.ts";
import { gatewayUses } from "./gateway-uses.ts";

export interface NetworkImpact {
  readonly checks: readonly CheckResult[];
  readonly network: NetworkReport;
}

type NetworkFacts = Pick<MoveFacts, "fabric" | "fabricProblem" | "source" | "target"> & {
  readonly vm: { readonly name: string; readonly nics?: readonly VmNic[] };
};

/** @param hasSourceFailed True for a restart of a VM whose host has failed. */
export function networkImpact(
  facts: NetworkFacts,
  { bytes, totalMs = 0 }: Pick<Prediction, "bytes"> & Partial<Pick<Prediction, "totalMs">>,
  hasSourceFailed = false,
): NetworkImpact {
  const { fabric, fabricProblem, vm, source, target } = facts;
  const index = indexFabric(fabric);
  const move = { endpoint: vm.name, target };
  const isKnown = fabric.endpoints.some((endpoint) => endpoint.name === vm.name);
  const options = hasSourceFailed ? { ...asMade, failedHost: source } : asMade;
  const findings = isKnown ? checkMoves(index, [move], options) : [];
  const whole = trafficIndex(index);
  const flows = whole.fabric.flows
    .filter((flow) => flow.from === vm.name || flow.to === vm.name)
    .map((flow) => ({ isMeasured: flow.measured !== undefined, ...flowImpact(whole, flow, [move]) }))
    .filter(
      ({ isMeasured, before, after }) =>
        !isMeasured || (before.forward.kind === "known" && after.forward.kind === "known"),
    );
  const loads = planLinks(fabric, [{ name: vm.name, source, target, predicted: { bytes, totalMs } }]);
  return {
    checks: [
      ...(fabricProblem === undefined ? [] : [documentUnread(fabricProblem)]),
      ...findings.map((finding) => checkOf(fabric, finding)),
    ],
    network: {
      links: memoryLinks(index, source, target).map((one) => withBytes(one, bytes)),
      flows: flows.flatMap(changeOf),
      ...(vm.nics !== undefined && { networks: networksOf(vm.nics) }),
      gateways: gatewayUses(whole, vm.name, source, target),
      ...(measuredVm(index, vm.name)?.peers !== undefined && { isTrafficMeasured: true }),
      ...(loads.length > 0 && { loads, ...linkEffects(index, [move])[0] }),
    },
  };
}

function networksOf(nics: readonly VmNic[]): NonNullable<NetworkReport["networks"]> {
  const named = nics
    .filter(({ isLinkDown }) => isLinkDown !== true)
    .flatMap(({ mac, vlans, network, bridge }) => {
      const names = vlans.length > 0 ? vlans.map((vlan) => `VLAN ${vlan}`) : [network ?? bridge ?? mac];
      return names.map((name) => [name, { name, mac }] as const);
    });
  return [...new Map(named).values()];
}

export function batchImpact(
  fabric: Fabric,
  moves: readonly { readonly name: string; readonly target: string; readonly predicted: Prediction }[],
): readonly CheckResult[] {
  const known = new Set(withTraffic(fabric).endpoints.map((endpoint) => endpoint.name));
  const planned = moves
    .filter(({ name }) => known.has(name))
    .map(({ name, target, predicted }) => ({ endpoint: name, target, bytes: predicted.bytes }));
  if (planned.length === 0) return [];
  return checkMoves(indexFabric(fabric), planned, asMade).map((finding) => checkOf(fabric, finding));
}

const asMade = { movesGiveWay: true, skipsUndescribed: true } as const;

const documentUnread = (why: string): CheckResult => ({
  rule: "fabric-document",
  severity: "unknown",
  subject: "fabric document",
  message: `gateways, capacities and flows are unknown: ${why}`,
  fix: "correct the document; trunkline network check --file FILE names every line",
});

/** Only certain findings can block a move. */
export function checkOf(fabric: Fabric, finding: Finding): CheckResult {
  const { rule, severity, certainty, subjects, message, fix, advice } = finding;
  const commands = renderChanges(fabric, fix ?? []);
  const howToFix = commands.length > 0 ? commands.join("; ") : advice;
  return {
    rule,
    severity: certainty === "yes" ? (severity === "info" ? "pass" : severity) : "unknown",
    subject: subjects[0] ?? rule,
    message,
    fix: howToFix,
  };
}

export const memoryTraffic = (fabric: Fabric, source: string, target: string): readonly LinkTraffic[] =>
  memoryLinks(indexFabric(fabric), source, target).map((one) => withBytes(one, 0));

/** The lowest known capacity on the path that the link loads assume for the memory. */
export function memoryPathBps(fabric: Fabric, source: string, target: string): number | undefined {
  const index = indexFabric(fabric);
  const capacities = memoryLinks(index, source, target).flatMap(
    ({ link, from }) => index.linkFrom(link, from)?.capacityBps ?? [],
  );
  return capacities.length === 0 ? undefined : Math.min(...capacities);
}

const memoryLinks = (index: FabricIndex, source: string, target: string): readonly Crossing[] =>
  crossingsOf(pathsOf(index).memoryPath(source, target));

const withBytes = ({ link, from, to, share }: Crossing, bytes: number): LinkTraffic => ({
  link,
  from,
  to,
  predictedBytes: Math.round(bytes * share),
  measuredBytes: null,
});

const crossingsOf = (path: Path): readonly Crossing[] =>
  path.kind === "known" ? path.legs.flatMap((leg) => leg.crossings) : [];

function changeOf({ flow, before, after, roundTripDeltaUs }: FlowImpact): readonly FlowChange[] {
  const [then, now] = [pathText(before), pathText(after)];
  if (then === now) return [];
  return [
    {
      flow,
      before: then,
      after: now,
      roundTripDeltaUs: roundTripDeltaUs.known ? roundTripDeltaUs.value : null,
      siteCrossingsBefore: before.siteCrossings.forward + before.siteCrossings.reverse,
      siteCrossingsAfter: after.siteCrossings.forward + after.siteCrossings.reverse,
    },
  ];
}

const pathText = ({ forward, reverse }: FlowImpact["before"]): string =>
  `${devicesText(forward)}; back ${devicesText(reverse)}`;

function devicesText(path: Path): string {
  switch (path.kind) {
    case "known": {
      const crossings = path.legs.flatMap((leg) => leg.crossings);
      const [first] = crossings;
      const start = first?.from ?? path.waypoints[0]?.device ?? "nowhere";
      return [start, ...crossings.map(({ to }) => to)].join(" > ");
    }
    case "broken":
      return `does not arrive: ${path.why.message}`;
    case "open":
      return path.paths.map((one) => devicesText(one.path)).join(" or ");
    case "unknown":
      return `unknown: ${path.why}`;
  }
}
