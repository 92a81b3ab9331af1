/**
 * Rule gateway-at-target: a moved VM needs its gateway at the target. If a leaf lacks the address of a gateway that
 * every leaf should have, frames travel on to the next leaf that has the address.
 */
import type { FabricIndex } from "../../fabric-index.ts";
import type { Gateway } from "../../fabric.ts";
import type { ConfigChange } from "../../config-change.ts";
import { gatewayChoice } from "../../gateway/choice.ts";
import { bridgedPath } from "../../layer-two/bridged-path.ts";
import { areJoined } from "../../layer-two/segment-parts.ts";
import type { Break } from "../../traffic-path.ts";
import { countText, figureText, listText } from "../../words.ts";
import { brokenFlows } from "../traffic/broken-flows.ts";
import type { Finding } from "../finding.ts";
import { gatewaysOfNic } from "../../gateway/nic-gateway.ts";
import { ordered } from "../ordered.ts";
import type { JudgedMove, MoveSituation } from "../situation.ts";

export function gatewayAtTargetState(index: FabricIndex): readonly Finding[] {
  return ordered(index).gateways.flatMap((gateway) => {
    if (!isEverywhere(gateway)) return [];
    return gateway.members
      .filter(({ hasAddress, isUp }) => hasAddress === "no" && isUp !== false)
      .flatMap(({ device }) => lackingMember(index, gateway, device));
  });
}

const isEverywhere = ({ kind }: Gateway): boolean => kind === "anycast" || kind === "proxy";

function lackingMember(index: FabricIndex, gateway: Gateway, device: string): readonly Finding[] {
  const behind = index
    .linksOf(device)
    .flatMap(({ far }) => index.endpointsAt(far.device))
    .filter((endpoint) => endpoint.nics.some((nic) => gatewaysOfNic(index, nic).includes(gateway)));
  const detour = detourText(index, gateway, device);
  return [
    {
      rule: "gateway-at-target",
      severity: behind.length > 0 ? "warn" : "info",
      certainty: "yes",
      subjects: [device, gateway.name],
      message: `${device} does not have the ${gateway.kind} gateway address ${gateway.address}; ${behind.length > 0 ? `frames of ${countText(behind.length, "endpoint")} behind it` : "frames"} ${detour}`,
      evidence: [`${device} is a member of gateway ${gateway.name} without its address`],
      fix: [addressOn(gateway, device)],
    },
  ];
}

const addressOn = (gateway: Gateway, device: string): ConfigChange => ({
  kind: "add-gateway-address",
  device,
  gateway: gateway.name,
  address: gateway.address,
});

function detourText(index: FabricIndex, gateway: Gateway, device: string): string {
  const choice = gatewayChoice(index, gateway, device);
  if (choice.kind === "none") return "reach no gateway";
  if (choice.kind === "unknown") return "are forwarded to an unknown device";
  const next = choice.kind === "known" ? [choice.device] : choice.candidates.map((candidate) => candidate.device);
  const path = bridgedPath(index, gateway.segment, device, next[0] ?? device);
  const hops = path.kind === "known" ? path.crossings.reduce((sum, { share }) => sum + share, 0) : undefined;
  return `are forwarded to ${listText(next)}${hops === undefined ? "" : ` (+${figureText(hops)} ${hops === 1 ? "link" : "links"})`}`;
}

export function gatewayAtTargetMoves(index: FabricIndex, situation: MoveSituation): readonly Finding[] {
  return situation.moves.flatMap((move) => {
    const byGateway = new Map(
      move.endpoint.nics.flatMap((nic) =>
        gatewaysOfNic(index, nic).map((gateway) => [gateway.name, { gateway, nic }] as const),
      ),
    );
    const found = [...byGateway.values()].flatMap(({ gateway, nic }): readonly Finding[] => {
      // Rule vlan-path reports segments that do not reach the target.
      if (!areJoined(index, gateway.segment, move.source, move.target)) return [];
      return arrivalFinding(index, move, gateway, nic.forwarder);
    });
    if (found.some(({ severity }) => severity === "block")) return found;
    const isBehindGateway = ({ kind }: Break): boolean => kind !== "no-reach" && kind !== "state-lost";
    return [...found, ...brokenFlows(index, situation, move, "gateway-at-target", isBehindGateway)];
  });
}

function arrivalFinding(
  index: FabricIndex,
  { endpoint, source, target }: JudgedMove,
  gateway: Gateway,
  forwarder: string | undefined,
): readonly Finding[] {
  const nic = forwarder === undefined ? {} : { forwarder };
  const before = gatewayChoice(index, gateway, source, nic);
  const after = gatewayChoice(index, gateway, target, nic);
  const base = { rule: "gateway-at-target", subjects: [endpoint.name, target, gateway.name] } as const;
  if (after.kind === "none")
    return before.kind === "none"
      ? []
      : [
          {
            ...base,
            severity: before.kind === "unknown" ? "warn" : "block",
            certainty: before.kind === "unknown" ? "unknown" : "yes",
            message: `${endpoint.name} would have no gateway on ${target}: ${after.why}`,
            evidence: [`on ${source} it uses ${before.kind === "known" ? before.device : "one of the members"}`],
            advice: `add a member to gateway ${gateway.name} that ${target} can reach`,
          },
        ];
  if (after.kind === "unknown")
    return before.kind === "unknown"
      ? []
      : [
          {
            ...base,
            severity: "warn",
            certainty: "unknown",
            message: `it is unknown whether ${endpoint.name} reaches its gateway ${gateway.name} on ${target}: ${after.why}`,
            evidence: [after.why],
            advice: "add the missing facts to the fabric document, or let Trunkline read the switches",
          },
        ];
  if (!isEverywhere(gateway)) return [];
  return lackingOnTheWay(index, gateway, target, after.kind === "known" ? after.device : undefined).flatMap((leaf) => {
    const detour = detourText(index, gateway, leaf);
    return [
      {
        ...base,
        severity: "warn" as const,
        certainty: "yes" as const,
        subjects: [leaf, gateway.name, endpoint.name, target],
        message: `${leaf} does not have the ${gateway.kind} gateway address ${gateway.address}; frames of ${endpoint.name} on ${target} ${detour}`,
        evidence: [`${leaf} is a member of gateway ${gateway.name} without its address`],
        fix: [addressOn(gateway, leaf)],
      },
    ];
  });
}

function lackingOnTheWay(
  index: FabricIndex,
  gateway: Gateway,
  from: string,
  to: string | undefined,
): readonly string[] {
  const lacking = new Set(gateway.members.filter(({ hasAddress }) => hasAddress === "no").map(({ device }) => device));
  if (to === undefined || lacking.size === 0) return [];
  const path = bridgedPath(index, gateway.segment, from, to);
  const passed = path.kind === "known" ? path.crossings.map((crossing) => crossing.to) : [];
  return [...new Set(passed)].filter((device) => lacking.has(device)).sort();
}
