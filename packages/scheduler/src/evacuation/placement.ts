/**
 * Chooses a target for each of several VMs, for evacuations and batches. Pure: the caller runs checks and predictions
 * on the hosts. Moves without a result come back as questions.
 *
 * VMs with the fewest possible hosts are placed first, then the largest. Targets are spread over the hosts. If that
 * leaves VMs without a host, they are packed instead, if this places more VMs.
 */
import { isBlocked, memoryText } from "@trunkline/model";
import type { BlockedVm, CheckResult, HostName, PlannedMove, Prediction, VmId, VmObservation } from "@trunkline/model";
import type { Candidate, Candidates, Placing, FreeMemory } from "./candidates.ts";
import { whyNowhere } from "./obstacle.ts";

export interface MoveVerdict {
  readonly checks: readonly CheckResult[];
  readonly predicted: Prediction;
  /** Set if the VM can move only together with a copy of its disks. */
  readonly copiedDiskBytes?: number;
  /** Set if these disks must first move to storage that the target shares. */
  readonly diskMoves?: PlannedMove["diskMoves"];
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
type IsLastChoice = (vm: VmId, target: HostName) => boolean;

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
 * @param freeMemoryOf returns the hosts before any of the VMs is placed, as a new object for each call.
 * @param isLastChoice true for hosts that the VM gets only if no other is possible.
 */
export function placeVms(
  vms: readonly VmObservation[],
  freeMemoryOf: () => FreeMemory,
  verdictOf: VerdictOf,
  isLastChoice: IsLastChoice = () => false,
): Placement {
  const spread = placeAll(vms, freeMemoryOf(), { verdictOf, isLastChoice }, "spread");
  // Open questions must be answered first, because only then it is certain which VMs have no host.
  if (spread.blocked.length === 0 || spread.questions.length > 0) return spread;
  const packed = placeAll(vms, freeMemoryOf(), { verdictOf, isLastChoice }, "pack");
  return packed.questions.length > 0 || packed.blocked.length < spread.blocked.length ? packed : spread;
}

function placeAll(
  vms: readonly VmObservation[],
  freeMemory: FreeMemory,
  { verdictOf, isLastChoice }: { readonly verdictOf: VerdictOf; readonly isLastChoice: IsLastChoice },
  placing: Placing,
): Placement {
  // A move without a result counts as possible, so that its question is asked.
  const isOpen = (vm: VmObservation, target: HostName): boolean => !isBlocked(verdictOf(vm.id, target)?.checks ?? []);
  const moves: PlannedMove[] = [];
  const blocked: BlockedVm[] = [];
  const questions: PlacementQuestion[] = [];
  const order = hardestFirst(vms, (vm) =>
    freeMemory
      .candidatesFor(vm, placing)
      .fit.reduce((count, { host: target }) => count + Number(isOpen(vm, target)), 0),
  );
  for (const vm of order) {
    const candidates = freeMemory.candidatesFor(vm, placing);
    const open = candidates.fit.filter(({ host }) => isOpen(vm, host));
    const chosen = open.find(({ host }) => !isLastChoice(vm.id, host)) ?? open[0];
    if (chosen === undefined) {
      blocked.push(blockedVm(vm, candidates, verdictOf));
      continue;
    }
    freeMemory.place(vm, chosen.host);
    const verdict = verdictOf(vm.id, chosen.host);
    if (verdict === undefined) questions.push({ vm, target: chosen.host });
    else
      moves.push({
        vm: vm.id,
        name: vm.name,
        target: chosen.host,
        predicted: verdict.predicted,
        reason: reasonFor(chosen, candidates.fit, placing),
        copiedDiskBytes: verdict.copiedDiskBytes,
        diskMoves: verdict.diskMoves,
        shutsDown: verdict.shutsDown,
      });
  }
  return { moves, blocked, questions };
}

function hardestFirst(vms: readonly VmObservation[], choices: (vm: VmObservation) => number): readonly VmObservation[] {
  return vms
    .map((vm) => ({ vm, choices: choices(vm) }))
    .toSorted(
      (left, right) =>
        left.choices - right.choices ||
        right.vm.memoryMiB - left.vm.memoryMiB ||
        (left.vm.name < right.vm.name ? -1 : Number(left.vm.name > right.vm.name)) ||
        (left.vm.id < right.vm.id ? -1 : 1),
    )
    .map(({ vm }) => vm);
}

function blockedVm(vm: VmObservation, { fit, unfit }: Candidates, verdictOf: VerdictOf): BlockedVm {
  const refusing = fit.map(({ host }) => ({
    host,
    checks: verdictOf(vm.id, host)?.checks.filter((check) => check.severity === "block") ?? [],
  }));
  const candidates = [...refusing, ...unfit.map(({ host, check }) => ({ host, checks: [check] }))];
  return { vm: vm.id, name: vm.name, candidates, why: whyNowhere(vm, candidates) };
}

function reasonFor(chosen: Candidate, fit: readonly Candidate[], placing: Placing): string {
  const percent = (ratio: number): string => `${Math.round(ratio * 100)} %`;
  const left = `${memoryText(chosen.memoryLeftMiB)} left, memory ${percent(chosen.memoryRatio)} taken, CPU ${percent(chosen.cpuRatio)} afterwards`;
  const why = placing === "spread" ? "most free capacity" : "best fit";
  return fit.length === 1 ? `the only host with enough capacity: ${left}` : `${why} of ${fit.length} hosts: ${left}`;
}
