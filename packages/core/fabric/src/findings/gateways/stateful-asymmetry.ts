/**
 * Rule stateful-asymmetry: a stateful device drops sessions whose start it did not see. After a move, existing sessions
 * may pass a different device. If the two directions of a flow pass devices that do not synchronise sessions, no
 * session works at all.
 */
import { append } from "@trunkline/model";
import type { FabricIndex } from "../../fabric-index.ts";
import { memoTable } from "../../fabric-index.ts";
import type { Flow } from "../../fabric.ts";
import { equivalentFlow } from "../../load/equivalent-flows.ts";
import type { Break, FlowPath, Path } from "../../traffic-path.ts";
import { flowPaths } from "../../path/flow-path.ts";
import { knows } from "../../path/services.ts";
import type { Finding } from "../finding.ts";
import type { MoveSituation } from "../situation.ts";
import { countText, listText, rateText } from "../../words.ts";
import { ordered } from "../ordered.ts";

interface Loss {
  readonly flow: Flow;
  readonly why: Extract<Break, { readonly kind: "state-lost" }>;
}

/** Similar flows share one result, so only one flow per group is checked. */
export function statefulAsymmetryState(index: FabricIndex): readonly Finding[] {
  const losses = [...equivalentFlows(index).values()].flatMap((flows) => {
    const [one] = flows;
    const why = one === undefined ? undefined : stateLossOf(flowPaths(index, one, {}));
    return why === undefined ? [] : flows.map((flow): Loss => ({ flow, why }));
  });
  return byService(losses).map(([service, group]) => ({
    rule: "stateful-asymmetry",
    severity: "block",
    certainty: "yes",
    subjects: [service, ...group.map(({ flow }) => flow.name)],
    message: `traffic ${flowsText(group)} is dropped: ${group[0]?.why.message ?? ""}`,
    evidence: group.map(({ flow, why }) => `${flow.name}: ${why.message}`),
    advice: `synchronise the sessions of ${service} with its cluster members, or route both directions through the same one`,
  }));
}

/** Groups the flows that may be affected: their path includes devices that do not share all sessions. */
function equivalentFlows(index: FabricIndex): ReadonlyMap<string | number | Flow, readonly Flow[]> {
  // Inline firewalls drop unknown sessions even if no flow names them in `via`.
  const isAnyInline = index.fabric.services.some(
    ({ device, isStateful }) =>
      isStateful !== "no" && ["firewall", "load-balancer"].includes(index.device(device)?.kind ?? ""),
  );
  const kinds = new Map<string | number | Flow, Flow[]>();
  for (const flow of ordered(index).flows) {
    const via = flow.via ?? [];
    if (!isAnyInline && !via.some((name) => isForgetful(index, name))) continue;
    append(kinds, equivalentFlow(index, flow)?.key ?? flow, flow);
  }
  return kinds;
}

const forgetful = memoTable<boolean>("stages that lose sessions");

/** True if two instances of a service do not synchronise sessions, or may not. */
function isForgetful(index: FabricIndex, name: string): boolean {
  return index.remember(forgetful, name, () => {
    const instances = index.service(name) === undefined ? index.servicesOf(name) : [];
    return instances.some((one) => instances.some((other) => knows(one, [other]) !== "yes"));
  });
}

export function statefulAsymmetryMoves(index: FabricIndex, situation: MoveSituation): readonly Finding[] {
  const reportedFlows = new Set<string>();
  return situation.moves.flatMap(({ endpoint, target }) => {
    const losses: Loss[] = [];
    const uncertainties: Flow[] = [];
    for (const flow of situation.flowsOf(endpoint.name)) {
      if (reportedFlows.has(flow.name)) continue;
      const impact = situation.impactOf(flow);
      if (stateLossOf(impact.before) !== undefined) continue;
      const why = impact.stateLost?.kind === "state-lost" ? impact.stateLost : stateLossOf(impact.after);
      if (why !== undefined) losses.push({ flow, why });
      else if ((flow.via ?? []).length > 0 && isUncertain(impact.before, impact.after)) uncertainties.push(flow);
      if (why !== undefined) reportedFlows.add(flow.name);
    }
    return [
      ...byService(losses).map(([service, group]): Finding => lossFinding(endpoint.name, target, service, group)),
      ...uncertainFinding(index, endpoint.name, target, uncertainties, situation),
    ];
  });
}

function stateLossOf({ forward, reverse }: Pick<FlowPath, "forward" | "reverse">): Loss["why"] | undefined {
  return [forward, reverse].flatMap((path) =>
    path.kind === "broken" && path.why.kind === "state-lost" ? [path.why] : [],
  )[0];
}

/** True if the path is unknown only after the move, so the next stateful device may not know the session. */
function isUncertain(before: FlowPath, after: FlowPath): boolean {
  const isUnknown = (path: Path): boolean => path.kind === "unknown";
  return [after.forward, after.reverse].some(isUnknown) && ![before.forward, before.reverse].some(isUnknown);
}

function byService(losses: readonly Loss[]): readonly (readonly [string, readonly Loss[]])[] {
  const inOrder = losses.toSorted((left, right) => (left.flow.name < right.flow.name ? -1 : 1));
  return [...Map.groupBy(inOrder, ({ why }) => why.service)].toSorted(([left], [right]) => (left < right ? -1 : 1));
}

const flowsText = (group: readonly Loss[]): string =>
  listText(group.map(({ flow: { from, to } }) => `${from} -> ${to}`));

function lossFinding(endpoint: string, target: string, service: string, group: readonly Loss[]): Finding {
  const pinned = group.filter(({ flow }) => flow.state === "pinned").length;
  const rateBps = group.reduce((sum, { flow }) => sum + flow.rateBps + (flow.reverseRateBps ?? 0), 0);
  const what = pinned === group.length ? countText(pinned, "session") : countText(group.length, "flow");
  return {
    rule: "stateful-asymmetry",
    severity: "block",
    certainty: "yes",
    subjects: [endpoint, service, ...group.map(({ flow }) => flow.name)],
    message: `with ${endpoint} on ${target}, traffic ${flowsText(group)} would be dropped: ${group[0]?.why.message ?? ""}; ${what}, ${rateText(rateBps)}`,
    figures: [{ name: "dropped flows", before: 0, after: group.length, unit: "count" }],
    evidence: group.map(({ flow, why }) => `${flow.name}: ${why.message}`),
    advice: `synchronise sessions between the cluster members of ${service}, or wait until these sessions have ended`,
  };
}

function uncertainFinding(
  index: FabricIndex,
  endpoint: string,
  target: string,
  flows: readonly Flow[],
  situation: MoveSituation,
): readonly Finding[] {
  if (flows.length === 0) return [];
  const names = flows.map(({ name }) => name).toSorted();
  const reasons = flows.flatMap((flow) => {
    const { after } = situation.impactOf(flow);
    return [after.forward, after.reverse].flatMap((path) => (path.kind === "unknown" ? [path.why] : []));
  });
  const services = [...new Set(flows.flatMap(({ via }) => via ?? []))].sort();
  return [
    {
      rule: "stateful-asymmetry",
      severity: "warn",
      certainty: "unknown",
      subjects: [endpoint, ...services, ...names],
      message: `it is unknown whether the sessions of ${listText(names)} survive the migration of ${endpoint} to ${target}: ${reasons[0] ?? ""}`,
      evidence: [...new Set(reasons)].sort(),
      advice: `add to the fabric document whether ${listText(services.filter((name) => index.service(name) !== undefined || index.servicesOf(name).length > 0))} keeps sessions (stateful) and synchronises them`,
    },
  ];
}
