/**
 * Predicts where the VMs of a host would start if the host failed now. Places the largest VMs first. Pure: the caller
 * answers the returned questions about hosts.
 *
 * Migrations to and from the failed host are ignored, because they would end with it.
 */
import { otherManager, otherManagerText } from "@trunkline/migration";
import { asRestarted, holdsMemory, isBlocked, propertiesOf } from "@trunkline/model";
import type {
  FailoverPlan,
  HostName,
  LostVm,
  PlannedRestart,
  Rule,
  RuleStatus,
  Snapshot,
  VmId,
  VmObservation,
} from "@trunkline/model";
import type { Arrival } from "../evacuation/arrival.ts";
import type { HostOrder, Placement, PlacementQuestion, VerdictOf } from "../placement/place-vms.ts";
import { placeByPriority } from "./place-by-priority.ts";
import { RuleIndex, placementRule } from "../rules/rule-index.ts";
import { whyNowhere } from "../evacuation/obstacle.ts";

export interface FailoverInput {
  readonly host: HostName;
  readonly snapshot: Snapshot;
  readonly arrivals: readonly Arrival[];
  readonly verdictOf: VerdictOf;
  readonly isUnlikely?: HostOrder["isUnlikely"];
  /** VMs with lower ranks get room first, and VMs without a rank last. */
  readonly ranks?: ReadonlyMap<VmId, number> | undefined;
}

export function planFailover(input: FailoverInput): FailoverPlan {
  const vms = new Map(vmsOfFailedHost(input).map((vm) => [vm.id, vm]));
  const { moves, blocked, questions } = placed(input);
  const broken = brokenRules(input, moves);
  const restarts = moves.map(({ vm, name, target, reason }): PlannedRestart => {
    const unpassed =
      input
        .verdictOf(vm, target)
        ?.checks.filter(({ severity, rule }) => severity !== "pass" && rule !== placementRule) ?? [];
    const memoryMiB = vms.get(vm)?.memoryMiB ?? 0;
    const ofRules = broken.flatMap(({ rule, why }) =>
      rule.vms.some(({ id }) => id === vm) && !keepsOnHost(rule, target)
        ? `rule ${rule.name} would be broken: ${why.join("; ")}`
        : [],
    );
    const warnings = [...unpassed.map(({ message }) => message), ...ofRules];
    const pathWarnings = unpassed
      .filter(({ rule, severity }) => severity === "warn" && propertiesOf(rule).topics.includes("paths"))
      .map(({ message }) => message);
    return { vm, name, memoryMiB, target, reason, warnings, ...(pathWarnings.length > 0 && { pathWarnings }) };
  });
  // A check that fails on the awake hosts, such as that of a local disk, would probably fail on a woken one, too.
  const waking = blocked.flatMap(({ vm, name, why, wakes, candidates }): readonly PlannedRestart[] =>
    wakes === undefined || candidates.some(({ host }) => isBlocked(input.verdictOf(vm, host)?.checks ?? []))
      ? []
      : [
          {
            vm,
            name,
            memoryMiB: vms.get(vm)?.memoryMiB ?? 0,
            target: wakes,
            reason: why,
            warnings: [`${wakes} is in standby, so the restart takes minutes longer`],
            wakesTarget: true,
          },
        ],
  );
  const { inventory } = input.snapshot;
  const managed = vmsOfFailedHost(input).flatMap((vm): readonly LostVm[] => {
    const manager = otherManager(vm, inventory);
    return manager === undefined
      ? []
      : [{ vm: vm.id, name: vm.name, memoryMiB: vm.memoryMiB, why: otherManagerText(manager) }];
  });
  const lost = [
    ...managed,
    ...blocked
      .filter(({ vm }) => !waking.some((one) => one.vm === vm))
      .map(({ vm, name, candidates }): LostVm => {
        const why = whyNowhere({ name }, candidates);
        const move = input.arrivals.find((arrival) => arrival.vm === vm);
        const reason = move === undefined ? why : `its migration to ${move.target} is not over yet; meanwhile ${why}`;
        return { vm, name, memoryMiB: vms.get(vm)?.memoryMiB ?? 0, why: reason };
      }),
    ...questions.map(({ vm, target }): LostVm => {
      const why = `it has not been checked yet whether ${target} can start ${vm.name}`;
      return { vm: vm.id, name: vm.name, memoryMiB: vm.memoryMiB, why };
    }),
  ];
  return {
    host: input.host,
    restarts: [...restarts, ...waking].toSorted(largestFirst),
    lost: lost.toSorted(largestFirst),
  };
}

export const failoverQuestions = (input: FailoverInput): readonly PlacementQuestion[] => placed(input).questions;

/** Another VM may break a rule about hosts that this one keeps. */
const keepsOnHost = ({ kind, hosts }: Rule, target: HostName): boolean =>
  (kind === "on" || kind === "off") && hosts.includes(target) === (kind === "on");

/** Judges the rules after all restarts, because a single restart breaks a rule that keeps VMs together. */
function brokenRules({ host, snapshot }: FailoverInput, moves: Placement["moves"]): readonly RuleStatus[] {
  if (snapshot.rules.length === 0) return [];
  const targets = new Map(moves.map(({ vm, target }) => [vm, target]));
  const vms = snapshot.vms.flatMap((vm) => {
    const place = vm.host === host ? targets.get(vm.id) : vm.host;
    return place === undefined ? [] : [{ ...vm, host: place }];
  });
  return new RuleIndex({ ...snapshot, vms }, []).statuses().filter(({ state }) => state === "broken");
}

function placed(input: FailoverInput): Placement {
  const { host, snapshot, arrivals, ranks, isUnlikely } = input;
  // A real failover does not check further hosts because of a doubt.
  const verdictOf: VerdictOf = (vm, target) => {
    const verdict = input.verdictOf(vm, target);
    return verdict && { ...verdict, checks: verdict.checks.filter(({ severity }) => severity === "block") };
  };
  const restartable = vmsOfFailedHost(input).filter((vm) => otherManager(vm, snapshot.inventory) === undefined);
  const ids = new Set(restartable.map(({ id }) => id));
  // The failed host stays in the list, as in a real failover. Without it, rules that need it would be suspended.
  const remaining: Snapshot = { ...snapshot, vms: snapshot.vms.filter((vm) => vm.host !== host) };
  const others = arrivals.filter(({ vm, target }) => target !== host && !ids.has(vm));
  return placeByPriority(restartable, { snapshot: remaining, arrivals: others, verdictOf, ranks, isUnlikely });
}

/** A VM that is still arriving would go on running on its source. */
function vmsOfFailedHost({ host, snapshot, arrivals }: FailoverInput): readonly VmObservation[] {
  const arriving = new Set(arrivals.flatMap(({ vm, target }) => (target === host ? [vm] : [])));
  return snapshot.vms
    .filter((vm) => vm.host === host && holdsMemory(vm) && (vm.power === "running" || !arriving.has(vm.id)))
    .map(asRestarted);
}

const largestFirst = (
  one: { readonly memoryMiB: number; readonly name: string },
  next: { readonly memoryMiB: number; readonly name: string },
): number => next.memoryMiB - one.memoryMiB || (one.name < next.name ? -1 : 1);
