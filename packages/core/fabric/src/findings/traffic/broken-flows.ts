/** Finds flows that work now and would break after a move, and checks whether a break is proven. */
import { remembered } from "@trunkline/model";
import type { FabricIndex } from "../../fabric-index.ts";
import type { Flow } from "../../fabric.ts";
import type { Break, Path } from "../../traffic-path.ts";
import type { Finding, FindingRule } from "../finding.ts";
import { reachBetween, repairOfReach } from "../gaps.ts";
import type { JudgedMove, MoveSituation } from "../situation.ts";
import { listText } from "../../words.ts";

interface BrokenGroup {
  readonly path: Extract<Path, { readonly kind: "broken" }>;
  readonly flows: Flow[];
}

export function brokenFlows(
  index: FabricIndex,
  situation: MoveSituation,
  { endpoint, target }: JudgedMove,
  rule: FindingRule,
  isMeant: (why: Break) => boolean,
): readonly Finding[] {
  const groups = new Map<string, BrokenGroup>();
  for (const flow of situation.flowsOf(endpoint.name)) {
    const { before, after } = situation.impactOf(flow);
    for (const direction of ["forward", "reverse"] as const) {
      const path = after[direction];
      if (path.kind !== "broken" || !arrives(before[direction]) || !isMeant(path.why)) continue;
      const { flows } = remembered(groups, path.why.message, () => ({ path, flows: [] }));
      if (!flows.includes(flow)) flows.push(flow);
    }
  }
  return [...groups.values()].map(({ path, flows }): Finding => {
    const isProven = isProvenBreak(index, path.why);
    return {
      rule,
      severity: isProven ? "block" : "warn",
      certainty: isProven ? "yes" : "unknown",
      subjects: [endpoint.name, target, ...flows.map(({ name }) => name)],
      message: `with ${endpoint.name} on ${target}, traffic ${listText(flows.map(({ from, to }) => `${from} -> ${to}`))} ${isProven ? "would" : "might"} not arrive: ${path.why.message}`,
      evidence: [`the path ends at ${path.waypoints.at(-1)?.device ?? "its start"}`],
      ...repairOf(index, path.why),
    };
  });
}

const arrives = (path: Path): boolean => path.kind === "known" || path.kind === "open";

/** A break is proven only if the device, segment or gateway is described. Missing descriptions prove nothing. */
export function isProvenBreak(index: FabricIndex, why: Break): boolean {
  switch (why.kind) {
    case "no-reach":
      return reachBetween(index, why.segment, why.from, why.to).kind === "missing";
    case "no-gateway":
      return index.gateway(why.gateway) !== undefined;
    case "no-route":
      return index.device(why.device)?.routes !== undefined;
    case "loop":
    case "state-lost":
      return true;
  }
}

function repairOf(index: FabricIndex, why: Break): Pick<Finding, "fix" | "advice"> {
  if (why.kind === "no-reach") {
    const reach = reachBetween(index, why.segment, why.from, why.to);
    return reach.kind === "missing"
      ? repairOfReach(reach)
      : {
          advice: `check the ports and links between ${why.from} and ${why.to}, and add what is missing to the fabric document`,
        };
  }
  return {
    advice:
      why.kind === "no-route" ? `add the route on ${why.device}, or choose another target` : "choose another target",
  };
}
