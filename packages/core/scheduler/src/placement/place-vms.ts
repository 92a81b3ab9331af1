/**
 * Chooses a target for each of several VMs, for evacuations and batches. Pure: the caller runs checks and predictions
 * on the hosts. Moves without a result come back as questions.
 *
 * VMs that must be together are placed as one. VMs that fit only on a host in standby are blocked, and name that host.
 * VMs with the fewest possible hosts are placed first, then the largest, each on its cheapest host. If that
 * leaves VMs without a host, they are packed instead, if this places more VMs.
 */
import { doubtsOf, isBlocked } from "@trunkline/model";
import type {
  NetworkReport,
  BlockedVm,
  CheckResult,
  HostName,
  PlannedMove,
  Prediction,
  Rule,
  VmId,
  VmObservation,
} from "@trunkline/model";
import { Claims, noClaims } from "./claims.ts";
import type { Claim } from "./claims.ts";
import type { Candidate, Candidates, Group, Placing, Rooms } from "./rooms.ts";
import { isBlockedEverywhere, whyNowhere } from "../evacuation/obstacle.ts";
import { choiceText, provenFirst } from "./choice.ts";
import { sumOf } from "../sum-of.ts";
import { groupLeaders } from "../rules/groups.ts";

export interface MoveVerdict {
  readonly network?: NetworkReport | undefined;
  readonly checks: readonly CheckResult[];
  readonly predicted: Prediction;
  /** Set if the VM can move only together with a copy of its disks. */
  readonly copiedDiskBytes?: number;
  /** Set if these disks must first move to storage that the target shares. */
  readonly diskMoves?: PlannedMove["diskMoves"];
  /** Room and paths that the copies of the disks take. */
  readonly claims?: readonly Claim[] | undefined;
  /** With `diskMoves`: the verdict for a copy with the VM, which a plan uses if the shared storage has no room left. */
  readonly withCopy?: MoveVerdict | undefined;
  /** Set if the VM moves only after its guest was shut down. */
  readonly shutsDown?: true;
  /** Checks for a start on the target after a shutdown. Only for a running VM that cannot move. */
  readonly afterShutDown?: readonly CheckResult[];
}

export interface PlacementQuestion {
  readonly vm: VmObservation;
  readonly target: HostName;
}

export interface Placement {
  readonly moves: readonly PlannedMove[];
  readonly blocked: readonly BlockedVm[];
  readonly questions: readonly PlacementQuestion[];
}

/** Result for moving this VM to this host; undefined: not checked yet. */
export type VerdictOf = (vm: VmId, target: HostName) => MoveVerdict | undefined;

/** Orders the hosts of a VM. Only checks rule a host out. */
export interface HostOrder {
  /** True for hosts that the VM gets only if no other is possible. */
  readonly isLastChoice?: (vm: VmId, target: HostName) => boolean;
  /** True for hosts that will probably fail their checks, and so are checked last. */
  readonly isUnlikely?: ((vm: VmId, target: HostName) => boolean) | undefined;
}

/** For starts, and for moves that are requested without a prediction. */
export const noPrediction: Prediction = {
  totalMs: 0,
  downtimeMs: 0,
  bytes: 0,
  rounds: 0,
  converges: false,
  basis: "not predicted",
};

/**
 * @param roomsOf returns the hosts before any of the VMs is placed, as a new object for each call.
 */
export function placeVms(
  vms: readonly VmObservation[],
  roomsOf: () => Rooms,
  verdictOf: VerdictOf,
  order: HostOrder = {},
): Placement {
  const spread = placeAll(vms, roomsOf(), { ...order, verdictOf }, "spread");
  // Open questions must be answered first, because only then it is certain which VMs have no host.
  if (spread.blocked.length === 0 || spread.questions.length > 0) return spread;
  const packed = placeAll(vms, roomsOf(), { ...order, verdictOf }, "pack");
  const homeless = ({ blocked }: Placement): number => blocked.filter(({ wakes }) => wakes === undefined).length;
  const isBetter = (homeless(packed) - homeless(spread) || packed.blocked.length - spread.blocked.length) < 0;
  return packed.questions.length > 0 || isBetter ? packed : spread;
}

function placeAll(
  vms: readonly VmObservation[],
  rooms: Rooms,
  { verdictOf: aloneOf, isLastChoice, isUnlikely }: HostOrder & { readonly verdictOf: VerdictOf },
  placing: Placing,
): Placement {
  const names = new Map(vms.map(({ id, name }) => [id, name]));
  const verdictOf: VerdictOf = (vm, target) => afterClaims(aloneOf(vm, target), rooms.claims, names.get(vm));
  const isOpen = (group: Group, host: HostName): boolean => {
    const taken = group.length === 1 ? undefined : new Claims(rooms.claims);
    return group.every(({ id, name }) => {
      const verdict = afterClaims(aloneOf(id, host), taken ?? rooms.claims, name);
      taken?.take(verdict?.claims ?? noClaims);
      return !isBlocked(verdict?.checks ?? []);
    });
  };
  // A move without a result counts as possible, so that its question is asked.
  const openTo = (group: Group, hosts: readonly Candidate[]): readonly Candidate[] =>
    avoiding(
      hosts.filter(({ host }) => isOpen(group, host)),
      (host) => group.some(({ id }) => isUnlikely?.(id, host) === true),
    );
  const moves: PlannedMove[] = [];
  const blocked: BlockedVm[] = [];
  const questions: PlacementQuestion[] = [];
  const place = (group: Group): void => {
    const candidates = rooms.candidatesFor(group, placing);
    const open = openTo(group, candidates.fit);
    const preferred = avoiding(open, (host) => isLastChoice?.(group[0].id, host) === true);
    const chosen = provenFirst(preferred, ({ host }) => doubtsOn(group, host, verdictOf));
    if (chosen === undefined) {
      const refused = group.map((vm) => blockedVm(vm, candidates, verdictOf));
      const wakes = refused.some(isBlockedEverywhere) ? undefined : openTo(group, candidates.asleep)[0]?.host;
      if (wakes !== undefined) {
        for (const vm of group) rooms.place(vm, wakes);
        blocked.push(
          ...refused.map((one) => ({
            ...one,
            wakes,
            why: `${one.name} needs ${wakes}, which must first wake from standby`,
          })),
        );
      } else if (group.length === 1) blocked.push(...refused);
      // Each member then gets its own reason, and a failover starts as many of them as possible.
      else for (const vm of group) place([vm]);
      return;
    }
    const target = chosen.host;
    for (const vm of group) {
      rooms.place(vm, target);
      const verdict = verdictOf(vm.id, target);
      rooms.claims.take(verdict?.claims ?? noClaims);
      if (verdict === undefined) questions.push({ vm, target });
      else {
        const { predicted, copiedDiskBytes, diskMoves, shutsDown } = verdict;
        const reason = choiceText(chosen, open, placing);
        moves.push({ vm: vm.id, name: vm.name, target, predicted, reason, copiedDiskBytes, diskMoves, shutsDown });
      }
    }
  };
  const choices = (group: Group): number => openTo(group, rooms.candidatesFor(group, placing).fit).length;
  for (const group of hardestFirst(groupsOf(vms, rooms.ruleIndex.holding()), choices)) place(group);
  return { moves, blocked, questions };
}

/** Returns the verdict of a move beside the moves that are planned already. */
function afterClaims(verdict: MoveVerdict | undefined, taken: Claims, name = "the VM"): MoveVerdict | undefined {
  if (verdict?.claims === undefined || isBlocked(verdict.checks)) return verdict;
  const refusal = taken.refusal(verdict.claims, `${name} needs`);
  if (refusal === undefined) return verdict;
  const other = afterClaims(verdict.withCopy, taken, name);
  return other === undefined || isBlocked(other.checks) ? { ...verdict, checks: [refusal, ...verdict.checks] } : other;
}

function avoiding(hosts: readonly Candidate[], isAvoided: (host: HostName) => boolean): readonly Candidate[] {
  const others = hosts.filter(({ host }) => !isAvoided(host));
  return others.length > 0 ? others : hosts;
}

function doubtsOn(group: Group, host: HostName, verdictOf: VerdictOf): number | undefined {
  const verdicts = group.flatMap(({ id }) => verdictOf(id, host) ?? []);
  return verdicts.length < group.length ? undefined : sumOf(verdicts, ({ checks }) => doubtsOf(checks).length);
}

function groupsOf(vms: readonly VmObservation[], rules: readonly Rule[]): readonly Group[] {
  const leaders = groupLeaders(rules);
  const groups = Map.groupBy(vms.toSorted(byName), ({ id, host }) => `${leaders.get(id) ?? id} ${host}`);
  return [...groups.values()].flatMap(([first, ...others]): readonly Group[] =>
    first === undefined ? [] : [[first, ...others]],
  );
}

const byName = (left: VmObservation, right: VmObservation): number =>
  (left.name < right.name ? -1 : Number(left.name > right.name)) || (left.id < right.id ? -1 : 1);

function hardestFirst(groups: readonly Group[], choices: (group: Group) => number): readonly Group[] {
  return groups
    .map((group) => ({ group, choices: choices(group), memoryMiB: sumOf(group, ({ memoryMiB }) => memoryMiB) }))
    .toSorted((left, right) => left.choices - right.choices || right.memoryMiB - left.memoryMiB)
    .map(({ group }) => group);
}

function blockedVm(vm: VmObservation, { fit, unfit }: Candidates, verdictOf: VerdictOf): BlockedVm {
  const refusing = fit.map(({ host }) => ({
    host,
    checks: verdictOf(vm.id, host)?.checks.filter((check) => check.severity === "block") ?? [],
  }));
  // The obstacle on the target of an accepted plan is the cause, so it comes first.
  const isNotShown = ({ checks }: BlockedVm["candidates"][number]): number =>
    Number(checks[0]?.rule === "plan.changed");
  const candidates = [...refusing, ...unfit.map(({ host, check }) => ({ host, checks: [check] }))].toSorted(
    (one, other) => isNotShown(one) - isNotShown(other),
  );
  return { vm: vm.id, name: vm.name, candidates, why: whyNowhere(vm, candidates) };
}
