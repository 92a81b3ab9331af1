/** Previews an evacuation, which is a batch of all running VMs of the host without requested targets. Pure. */
import { holdsMemory, pauseText } from "@trunkline/model";
import type {
  BlockedVm,
  EvacuationPlan,
  HostName,
  PlannedMove,
  Snapshot,
  VmObservation,
  PlannedStep,
} from "@trunkline/model";
import { batchQuestions, planBatch } from "../batch/plan.ts";
import type { BatchInput } from "../batch/plan.ts";
import { stayOptions } from "./obstacle.ts";
import type { PlacementQuestion } from "../placement/place-vms.ts";
import { maintenanceHold } from "../host/record.ts";

export interface EvacuationInput extends Omit<BatchInput, "specs"> {
  readonly host: HostName;
  /** Further hosts that the same request empties. */
  readonly others?: readonly HostName[] | undefined;
  readonly movesStopped?: boolean;
}

/** Answer all questions first: a VM without a result for its best host is listed as blocked. */
export function planEvacuation(input: EvacuationInput): EvacuationPlan {
  const { steps, waves, blocked, predictedMs, network } = planBatch(asBatch(input));
  const hosts = hostsOf(input);
  const moveOf = ({ vm, name, source, target, predicted, reason, isOff, copiedDiskBytes }: PlannedStep) => {
    const verdict = input.verdictOf(vm, target);
    const { diskMoves, shutsDown } = (copiedDiskBytes === undefined ? undefined : verdict?.withCopy) ?? verdict ?? {};
    const move: PlannedMove = { vm, name, target, predicted, reason, isOff, copiedDiskBytes, diskMoves, shutsDown };
    return hosts.length > 1 ? { ...move, source } : move;
  };
  const { automation } = input.snapshot;
  const leaving = leavingVms(input);
  const off = new Set(leaving.flatMap((vm) => (holdsMemory(vm) ? [] : [vm.id])));
  const optionsOf = ({ vm: id, candidates }: BlockedVm): BlockedVm["options"] => {
    const vm = leaving.find((one) => one.id === id);
    return vm && stayOptions(vm, candidates, input.verdictOf);
  };
  return {
    host: input.host,
    ...(hosts.length > 1 && { hosts }),
    ...(automation.paused && { waitsFor: pauseText(automation) }),
    blocked: blocked.flatMap((vm) => (off.has(vm.vm) ? [] : [{ ...vm, options: optionsOf(vm) }])),
    waves: waves.map((wave) => wave.flatMap((step) => steps.filter((one) => one.step === step).map(moveOf))),
    stays: byName([
      ...staysOf(input),
      ...blocked.flatMap((one) => {
        const { vm, name, why } = one;
        return off.has(vm) ? [{ vm, name, why, options: optionsOf(one) }] : [];
      }),
    ]),
    predictedMs,
    network,
  };
}

export const evacuationQuestions = (input: EvacuationInput): readonly PlacementQuestion[] =>
  batchQuestions(asBatch(input));

const asBatch = (input: EvacuationInput): BatchInput => ({
  ...input,
  snapshot: whileEmptied(input),
  specs: leavingVms(input).map((vm) => ({ vm, after: [], mayBeOff: true })),
});

const hostsOf = ({ host, others = [] }: EvacuationInput): readonly HostName[] => [host, ...others];

/** Marks the hosts as in maintenance, so that rules ignore their VMs, and none of them is a target. */
function whileEmptied(input: EvacuationInput): Snapshot {
  const { snapshot } = input;
  const emptied = hostsOf(input);
  const hosts = snapshot.hosts.map((each) => {
    if (!emptied.includes(each.name) || each.maintenance !== "no") return each;
    const hold = { ...maintenanceHold(each.name, "", ""), why: "this request empties it", fix: "leave this host out" };
    const closed = emptied.length > 1 && { holds: [hold, ...(each.holds ?? [])] };
    return { ...each, maintenance: "entering" as const, ...closed };
  });
  return { ...snapshot, hosts };
}

function leavingVms(input: EvacuationInput): readonly VmObservation[] {
  const { snapshot, arrivals, movesStopped } = input;
  const hosts = hostsOf(input);
  const onTheirWay = new Set(arrivals.map((arrival) => arrival.vm));
  return snapshot.vms.filter(
    (vm) =>
      hosts.includes(vm.host) &&
      !onTheirWay.has(vm.id) &&
      (holdsMemory(vm) || whyStays(vm, snapshot, movesStopped) === undefined),
  );
}

function staysOf(input: EvacuationInput): EvacuationPlan["stays"] {
  const { snapshot, arrivals, movesStopped } = input;
  const hosts = hostsOf(input);
  const targets = new Map(arrivals.map((arrival) => [arrival.vm, arrival.target]));
  return snapshot.vms
    .filter((vm) => hosts.includes(vm.host))
    .flatMap((vm) => {
      const target = targets.get(vm.id);
      const stays = holdsMemory(vm) ? undefined : whyStays(vm, snapshot, movesStopped);
      if (stays !== undefined)
        return [{ vm: vm.id, name: vm.name, why: stays, options: stayOptions(vm, [], () => undefined) }];
      if (target === undefined) return [];
      const why = hosts.includes(target)
        ? "it is still arriving, and will be migrated away afterwards"
        : `its migration to ${target} is already requested`;
      return [{ vm: vm.id, name: vm.name, why }];
    });
}

const byName = (vms: EvacuationPlan["stays"]): EvacuationPlan["stays"] =>
  vms.toSorted((left, right) => (`${left.name} ${left.vm}` < `${right.name} ${right.vm}` ? -1 : 1));

/** @returns why a VM that does not run stays on its host. Undefined: its definition may move. */
export function whyStays(vm: VmObservation, { vms }: Snapshot, movesStopped = false): string | undefined {
  if (!movesStopped || vm.power !== "shutoff")
    return `it is not running (${vm.power}), so its definition stays on ${vm.host}`;
  const other = vms.find((copy) => copy.id === vm.id && copy.host !== vm.host);
  if (other === undefined) return undefined;
  return holdsMemory(other)
    ? `it runs on ${other.host}, and its definition on ${vm.host} is older`
    : `${other.host} has a definition of it, too, and one of them is older`;
}
