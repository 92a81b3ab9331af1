/**
 * Runs all rules on the current fabric or on planned moves. A finding that depends on unknown data has the certainty
 * "unknown" and never blocks. Findings for moves include only what the moves change or what obstructs them. A fix is
 * included only if it is proven to be harmless (proven-fix.ts).
 */
import { memoTable } from "../fabric-index.ts";
import type { FabricIndex } from "../fabric-index.ts";
import { describeChange } from "../fix/describe.ts";
import { limits } from "../limits.ts";
import type { PlannedMove } from "../traffic-path.ts";
import { listText } from "../words.ts";
import { addressing } from "./addressing.ts";
import { announceMoves, announceState } from "./announce.ts";
import { withAssumedLinks } from "./assumed-links.ts";
import { batchOrder } from "./batch-order.ts";
import { cableLoops } from "./cable-loop.ts";
import { chattyPeers } from "./traffic/chatty-peers.ts";
import { clusterSettings } from "./cluster-settings.ts";
import { clusterVlans } from "./cluster-vlans.ts";
import { duplicates } from "./duplicate.ts";
import { fhrpElection } from "./gateways/fhrp-election.ts";
import { fhrpHalfFiltered } from "./gateways/fhrp-half-filtered.ts";
import type { Finding } from "./finding.ts";
import { gatewayAtTargetMoves, gatewayAtTargetState } from "./gateways/gateway-at-target.ts";
import { interconnectLoss } from "./interconnect-loss.ts";
import { lagMembersState } from "./lag-members.ts";
import { linkErrors } from "./link-errors.ts";
import { moveBandwidth } from "./traffic/move-bandwidth.ts";
import { moveLimits } from "./move-limits.ts";
import { moveNetworkMoves, moveNetworkState } from "./move-network.ts";
import { mtuPathMoves, mtuPathState, segmentMtuFindings } from "./mtu-path.ts";
import { onThePath } from "./on-the-path.ts";
import { inOrder } from "./order.ts";
import { peerLinkState } from "./peer-link.ts";
import type { FindingOptions } from "./policy.ts";
import { portGroupMoves, portGroupState } from "./port-group.ts";
import { objectionsTo } from "./repair/judge-repair.ts";
import { objectionText } from "./repair/objection.ts";
import { singlePointMoves, singlePointState } from "./single-point.ts";
import { situationOf } from "./situation.ts";
import type { MoveSituation } from "./situation.ts";
import { statefulAsymmetryMoves, statefulAsymmetryState } from "./gateways/stateful-asymmetry.ts";
import { storageTraffic } from "./traffic/storage-traffic.ts";
import { tromboneState } from "./gateways/trombone-state.ts";
import { tromboneMoves } from "./gateways/trombone.ts";
import { trunkSymmetry } from "./trunk-symmetry.ts";
import { undefinedVlanState } from "./undefined-vlan.ts";
import { vlanPathMoves, vlanPathState } from "./vlan-path.ts";
import { vlanSprawl } from "./vlan-sprawl.ts";
import { trafficIndex } from "../measured/with-traffic.ts";
import { measuredTrombones, newTrombones } from "./traffic/traffic-peers.ts";

type StateRule = (index: FabricIndex) => readonly Finding[];
type MoveRule = (index: FabricIndex, situation: MoveSituation) => readonly Finding[];

const stateRules: readonly StateRule[] = [
  vlanPathState,
  portGroupState,
  clusterSettings,
  clusterVlans,
  (index) => tromboneState(trafficIndex(index)),
  (index) => measuredTrombones(trafficIndex(index)),
  statefulAsymmetryState,
  mtuPathState,
  gatewayAtTargetState,
  trunkSymmetry,
  fhrpHalfFiltered,
  fhrpElection,
  moveNetworkState,
  announceState,
  vlanSprawl,
  singlePointState,
  interconnectLoss,
  duplicates,
  addressing,
  cableLoops,
  undefinedVlanState,
  lagMembersState,
  linkErrors,
  peerLinkState,
];

const moveRules: readonly MoveRule[] = [
  unknownMoves,
  vlanPathMoves,
  portGroupMoves,
  statefulAsymmetryMoves,
  mtuPathMoves,
  gatewayAtTargetMoves,
  moveLimits,
  moveNetworkMoves,
  announceMoves,
  singlePointMoves,
  storageTraffic,
  onThePath,
];

/** The rules that also use measured traffic. None of them blocks. */
const trafficRules: readonly MoveRule[] = [tromboneMoves, newTrombones, moveBandwidth, chattyPeers, batchOrder];

const checks = memoTable<readonly Finding[]>("findings about the fabric");

export function checkFabric(index: FabricIndex): readonly Finding[] {
  return index.remember(checks, "", () =>
    withProvenFixes(
      index,
      inOrder(stateRules.flatMap((rule) => rule(index)).map((finding) => withAssumedLinks(index, finding))),
    ),
  );
}

/** Runs only the rules that give commands for VLANs and MTUs, to see whether a repair has worked. Proves no fixes. */
export const checkRepaired = (index: FabricIndex, segments: ReadonlySet<string>): readonly Finding[] => [
  ...vlanPathState(index, segments),
  ...[...segments].flatMap((segment) => segmentMtuFindings(index, segment)),
  ...[trunkSymmetry, undefinedVlanState, lagMembersState, peerLinkState].flatMap((rule) => rule(index)),
];

/** Returns what gets worse because of the moves, and what obstructs them. A batch is checked in its order. */
export function checkMoves(
  index: FabricIndex,
  moves: readonly PlannedMove[],
  options: FindingOptions = {},
): readonly Finding[] {
  const isJudged = ({ endpoint }: PlannedMove): boolean =>
    options.skipsUndescribed !== true || index.endpoint(endpoint) !== undefined;
  const situation = situationOf(index, moves.filter(isJudged), options);
  const whole = trafficIndex(index);
  const withTraffic = whole === index ? situation : situationOf(whole, moves, options);
  const findings = [
    ...moveRules.flatMap((rule) => rule(index, situation)),
    ...trafficRules.flatMap((rule) => rule(whole, withTraffic)),
  ];
  return withProvenFixes(index, inOrder(findings.map((finding) => withAssumedLinks(index, finding))));
}

/** Returns the findings of the moves, and then the other findings of the current fabric. */
export function checkAll(
  index: FabricIndex,
  moves: readonly PlannedMove[],
  options: FindingOptions = {},
): readonly Finding[] {
  const ofMoves = checkMoves(index, moves, options);
  const reportedMessages = new Set(ofMoves.map(({ message }) => message));
  return [...ofMoves, ...checkFabric(index).filter(({ message }) => !reportedMessages.has(message))];
}

/** Moves with unknown endpoints or targets are reported, because no finding would look like approval. */
function unknownMoves(index: FabricIndex, { unknown }: MoveSituation): readonly Finding[] {
  return unknown.map(({ endpoint, target }): Finding => {
    const undescribed = index.endpoint(endpoint) === undefined ? endpoint : target;
    return {
      rule: "vlan-path",
      severity: "warn",
      certainty: "unknown",
      subjects: [undescribed, endpoint, target],
      message: `the effects of migrating ${endpoint} to ${target} are unknown: ${undescribed} is not in the fabric document`,
      evidence: [`the fabric document has no ${undescribed === endpoint ? "endpoint" : "device"} ${undescribed}`],
      advice: `add ${undescribed} to the fabric document`,
    };
  });
}

/**
 * Keeps the fix of a finding only if it is proven to be harmless. Otherwise replaces the fix with advice. All findings
 * for output pass through this function, the most serious first, because the number of proofs is limited.
 */
function withProvenFixes(index: FabricIndex, findings: readonly Finding[]): readonly Finding[] {
  const { devices, endpoints } = index.fabric;
  const proofs = limits.provenObjects / devices.reduce((sum, { ports }) => sum + ports.length, endpoints.length);
  const isScarce = findings.filter(({ fix }) => fix !== undefined).length > proofs;
  const proven = new Set<string>();
  const harmless: ReadonlySet<string>[] = [];
  return findings.map((finding) => {
    const { fix = [], advice, ...rest } = finding;
    if (fix.length === 0) return finding;
    const instead = (text: string): Finding => ({
      ...rest,
      advice: advice === undefined ? text : `${text}; ${advice}`,
    });
    if (finding.certainty !== "yes")
      return instead(
        objectionText([{ at: finding.subjects[0] ?? finding.rule, why: "its current setting is uncertain" }]),
      );
    const changes = fix.map((change) => JSON.stringify(change));
    // Several rules find one missing VLAN. A part of a harmless addition closes no loop and needs no proof of its own.
    const isAddition = fix.every(({ kind }) => kind === "allow-vlan" || kind === "define-vlan");
    if (isScarce && isAddition && harmless.some((whole) => changes.every((change) => whole.has(change))))
      return finding;
    const key = changes.join();
    if (!proven.has(key) && proven.size >= proofs)
      return instead(
        `${listText(fix.map(describeChange))}; the side effects were not checked, because this large network has too many findings: fix the first ones and check again`,
      );
    proven.add(key);
    const objections = objectionsTo(index, fix);
    if (objections.length > 0) return instead(objectionText(objections));
    harmless.push(new Set(changes));
    return finding;
  });
}
