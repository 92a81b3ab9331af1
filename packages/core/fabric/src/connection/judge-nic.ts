/**
 * Answers "would this VM be cut off there?" for one NIC in one VLAN. Checks, findings, reports and alarms only put the
 * result into words. A fault blocks unless it is proven to be harmless, so an unknown fact can only keep a block.
 */
import type { FabricIndex } from "../fabric-index.ts";
import type { VlanDomain } from "../layer-two/vlan-domain.ts";
import { domainOf, exitsOf, isActive, nicState, pathsTo } from "./nic-state.ts";
import type { NicDoubt, NicFault, NicInVlan, NicState } from "./nic-state.ts";
import { isCutOff, judgeUplinks } from "./uplink-faults.ts";
import { byRank, vlanParts } from "./vlan-parts.ts";
import type { VlanPart } from "./vlan-parts.ts";

export interface NicMove extends NicInVlan {
  readonly source: string;
  readonly target: string;
  /** The VM restarts because its host has failed, so it has nothing to lose on that host itself. */
  readonly hasSourceFailed?: boolean;
}

export type FaultEffect =
  /** The only effect that blocks a move. */
  | "cuts-off"
  /** The NIC works until a standby uplink takes over. */
  | "standby"
  /** The NIC is cut off today too, and loses nothing. */
  | "no-worse"
  /** The NIC leaves a part that is cut off, and loses the machines that stay there. */
  | "rescue"
  /** The source puts the NIC into another VLAN than that of its tag, and the target does not. */
  | "renumbered";

export interface NicVerdict {
  readonly before: NicState;
  readonly after: NicState;
  readonly faults: readonly (NicFault & { readonly effect: FaultEffect })[];
  /** Unknown facts on which the effect of the move depends. */
  readonly doubts: readonly NicDoubt[];
  /** Devices with other members of the VLAN in the target's part. */
  readonly peers: readonly string[];
}

interface Context {
  readonly index: FabricIndex;
  readonly domain: VlanDomain;
  readonly move: NicMove;
  readonly before: NicState;
  readonly after: NicState;
}

export function judgeNic(index: FabricIndex, move: NicMove): NicVerdict {
  const { source, target, vlan } = move;
  const [before, after] = [nicState(index, move, source), nicState(index, move, target, source)];
  const domain = domainOf(index, vlan, target);
  const context = { index, domain, move, before, after };
  const { possiblePart, members } = vlanParts(index, domain, target);
  const peers = possiblePart(target).devices.filter(
    (device) => device !== target && (members.get(device) ?? -1) >= (device === source ? 2 : 0),
  );
  const lost = presentParts(context, possiblePart).flatMap((part) =>
    part.isAttached || part.weight > 0
      ? pathsTo(index, domain, after, part.anchor)
          .faults.filter(isActive)
          .map((fault) => ({ part, fault }))
      : [],
  );
  const withEffect = (effect: FaultEffect) => (fault: NicFault) => ({
    ...fault,
    effect: fault.isStandby ? ("standby" as const) : effect,
  });
  if (after.faults.some(isActive)) {
    const effect = effectOfCut(context, lost.length > 0);
    return { before, after, peers, faults: after.faults.map(withEffect(effect)), doubts: [] };
  }
  const left = lost
    .filter(({ part }) => part.isAttached || move.hasSourceFailed !== true)
    .map(({ part, fault }) => withEffect(isRescue(context, part) ? "rescue" : "cuts-off")(fault));
  const faults = [...after.faults.map(withEffect("standby")), ...left];
  return { before, after, peers, faults, doubts: doubtsOf(context, peers) };
}

/** Returns the parts into which the NIC's active uplinks lead today. */
function presentParts({ before }: Context, partOf: (device: string) => VlanPart): readonly VlanPart[] {
  const exits = exitsOf(before).filter(isActive);
  return [...new Set(exits.map(({ link }) => partOf(link?.far.device ?? before.host)))];
}

/** @param losesPart the target does not reach a part that the NIC is in today. */
function effectOfCut(context: Context, losesPart: boolean): FaultEffect {
  const { index, domain, move, before, after } = context;
  const isCutAtHost = after.faults.some(
    (fault) => (fault.kind === "uplink" || fault.kind === "site") && isActive(fault),
  );
  if (isCutAtHost && reachesOwnTag(index, move)) return "renumbered";
  if (!before.isApart) return "cuts-off";
  const { possiblePart, members } = vlanParts(index, domain, move.target);
  const parts = presentParts(context, possiblePart);
  if (move.source === move.target || (!losesPart && !isCutAtHost && parts.some(({ isAttached }) => isAttached)))
    return "no-worse";
  const hasNeighbours = (members.get(move.source) ?? 0) > 1 || parts.some(({ isAttached }) => isAttached);
  return hasNeighbours || move.hasSourceFailed === true ? "cuts-off" : "no-worse";
}

function reachesOwnTag(index: FabricIndex, { nic, target }: NicMove): boolean {
  const vlan = nic.attachment?.vlan;
  const verdict = vlan === undefined ? undefined : judgeUplinks(index, { host: target, nic, vlan });
  return verdict !== undefined && verdict.open.length > 0 && !isCutOff(verdict);
}

/** True if the part that the NIC leaves is not the main part, whatever the unknown ports carry. */
function isRescue({ index, domain, before, after }: Context, left: VlanPart): boolean {
  if (!left.isAttached) return !left.hasGateway;
  if (!before.faults.some(isActive) || after.main === undefined) return false;
  const main = vlanParts(index, domain, after.host).certainPart(after.main);
  if (main.hasGateway && !left.hasGateway) return true;
  const mayHideMember = (device: string): boolean =>
    index.device(device)?.ports.some(({ vlans }) => vlans.kind === "unknown") === true;
  const mayHaveOnlyGateway = left.hasOutsider && !main.hasGateway;
  return main.weight > 0 && !mayHaveOnlyGateway && !left.devices.some(mayHideMember) && byRank(main, left) < 0;
}

function doubtsOf(context: Context, peers: readonly string[]): readonly NicDoubt[] {
  const { index, domain, after } = context;
  const { certainPart } = vlanParts(index, domain, after.host);
  const present = presentParts(context, certainPart).filter(({ isAttached }) => isAttached || peers.length === 0);
  const paths = present.map(({ anchor }) =>
    pathsTo(index, domain, after, anchor === after.host ? context.before.host : anchor),
  );
  const toPresent = paths.flatMap(({ doubts }) => doubts);
  const isOnPath = ({ kind }: NicDoubt): boolean => kind === "path";
  // Within one part, the move does not change the way to the main part.
  const staysInPart = paths.length > 0 && paths.every(({ faults }) => faults.length === 0) && !toPresent.some(isOnPath);
  const own = after.doubts.filter((doubt) => !staysInPart || !isOnPath(doubt));
  const doubts = own.some(isOnPath) ? own : [...own, ...toPresent];
  return doubts.length === 0 && peers.length === 0 && after.uplinks === undefined ? [{ kind: "no-member" }] : doubts;
}
