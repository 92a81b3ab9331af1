/**
 * Rule chatty-peers: a move would put two endpoints with much traffic between them into different sites. Their traffic
 * would then use the interconnect permanently.
 */
import type { FabricIndex } from "../../fabric-index.ts";
import type { Flow } from "../../fabric.ts";
import type { Finding } from "../finding.ts";
import { situationOf } from "../situation.ts";
import type { MoveSituation } from "../situation.ts";
import { rateText } from "../../words.ts";
import type { PlannedMove } from "../../traffic-path.ts";
import { gatewayAtTargetMoves } from "../gateways/gateway-at-target.ts";
import { moveLimits } from "../move-limits.ts";
import { moveNetworkMoves } from "../move-network.ts";
import { mtuPathMoves } from "../mtu-path.ts";
import { portGroupMoves } from "../port-group.ts";
import { statefulAsymmetryMoves } from "../gateways/stateful-asymmetry.ts";
import { vlanPathMoves } from "../vlan-path.ts";

/**
 * Checks whether an additional move would be blocked, so that advice never proposes a host that the same checks refuse.
 */
const blockingRules: readonly ((index: FabricIndex, situation: MoveSituation) => readonly Finding[])[] = [
  vlanPathMoves,
  portGroupMoves,
  statefulAsymmetryMoves,
  mtuPathMoves,
  gatewayAtTargetMoves,
  moveLimits,
  moveNetworkMoves,
];

const hostsTried = 8;

/** @returns the first blocking finding that appears only with the additional move `more`. */
function newBlock(index: FabricIndex, situation: MoveSituation, more: PlannedMove): string | undefined {
  const known = new Set(blocksOf(index, situation));
  const { planned, policy } = situation;
  return blocksOf(index, situationOf(index, [...planned, more], policy)).find((message) => !known.has(message));
}

const blocksOf = (index: FabricIndex, situation: MoveSituation): readonly string[] =>
  blockingRules
    .flatMap((rule) => rule(index, situation))
    .flatMap(({ severity, message }) => (severity === "block" ? [message] : []));

type MoveAlong =
  | { readonly kind: "possible"; readonly target: string }
  | { readonly kind: "blocked"; readonly why: string };

/** Checks whether the endpoint can move to the site of `target`. Tries `target` first, then other hosts of the site. */
function moveAlong(index: FabricIndex, situation: MoveSituation, endpoint: string, target: string): MoveAlong {
  const why = newBlock(index, situation, { endpoint, target });
  if (why === undefined) return { kind: "possible", target };
  const site = index.siteOf(target);
  const others = index.fabric.devices
    .filter((device) => device.kind === "host" && device.site === site && device.name !== target)
    .map(({ name }) => name)
    .toSorted()
    .slice(0, hostsTried);
  const other = others.find((host) => newBlock(index, situation, { endpoint, target: host }) === undefined);
  return other === undefined ? { kind: "blocked", why } : { kind: "possible", target: other };
}

export function chattyPeers(index: FabricIndex, situation: MoveSituation): readonly Finding[] {
  const { placement, policy } = situation;
  return situation.moves.flatMap(({ endpoint, source, target }) => {
    const [sourceSite, targetSite] = [index.siteOf(source), index.siteOf(target)];
    if (sourceSite === undefined || targetSite === undefined || sourceSite === targetSite) return [];
    const left = new Map<string, { readonly flows: Flow[]; rateBps: number }>();
    for (const flow of situation.flowsOf(endpoint.name)) {
      if (flow.trafficClass === "storage") continue;
      const peer = index.endpoint(flow.from === endpoint.name ? flow.to : flow.from);
      if (peer === undefined || peer.kind === "external") continue;
      if (
        index.siteOf(placement.get(peer.name) ?? peer.device) !== sourceSite ||
        index.siteOf(peer.device) !== sourceSite
      )
        continue;
      const group = left.get(peer.name) ?? { flows: [], rateBps: 0 };
      left.set(peer.name, group);
      group.flows.push(flow);
      group.rateBps += flow.rateBps + (flow.reverseRateBps ?? 0);
    }
    return [...left]
      .filter(([, { rateBps }]) => rateBps >= policy.chattyRateBps)
      .map(([peer, { flows: between, rateBps }]): Finding => {
        const flows = between.map(({ name }) => name).toSorted();
        const along = index.endpoint(peer)?.kind === "vm" ? moveAlong(index, situation, peer, target) : undefined;
        const isRoutedAway = along?.kind === "possible" && !isLess(index, situation, between, peer, along.target);
        const isAdvised = along?.kind === "possible" && !isRoutedAway;
        const then = isAdvised
          ? `migrate ${peer} in the same batch`
          : isRoutedAway
            ? `migrating ${peer} to ${targetSite} too would not help, because its router is in another site`
            : `${peer} cannot be migrated too`;
        return {
          rule: "chatty-peers",
          severity: "warn",
          certainty: "yes",
          subjects: [endpoint.name, peer, ...flows],
          message: `traffic between ${endpoint.name} and ${peer} (${rateText(rateBps)}) would cross between the sites ${sourceSite} and ${targetSite}; ${then}`,
          figures: [{ name: "traffic between the sites", before: 0, after: rateBps, unit: "bps" }],
          evidence: [
            `${peer} stays in ${sourceSite}`,
            `flows: ${flows.join(", ")}`,
            ...(along?.kind === "blocked" ? [`a migration of ${peer} would be blocked: ${along.why}`] : []),
          ],
          advice: isAdvised
            ? `migrate ${peer} to ${along.target === target ? targetSite : `${along.target} in ${targetSite}`} too`
            : `keep ${endpoint.name} in ${sourceSite}, or accept the traffic between the sites`,
        };
      });
  });
}

/**
 * True if less traffic would cross between sites after the peer moves too. Traffic that is routed in the old site would
 * cross twice.
 */
function isLess(
  index: FabricIndex,
  situation: MoveSituation,
  flows: readonly Flow[],
  peer: string,
  target: string,
): boolean {
  const together = situationOf(index, [...situation.planned, { endpoint: peer, target }], situation.policy);
  const betweenSites = ({ impactOf }: MoveSituation): number =>
    flows.reduce((sum, flow) => {
      const { forward, reverse } = impactOf(flow).interconnectDeltaBps;
      return sum + forward + reverse;
    }, 0);
  return betweenSites(together) < betweenSites(situation);
}
