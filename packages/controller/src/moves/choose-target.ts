/**
 * Chooses the target of a migration that names none: the host with the most free capacity and no blocking check. Warnings decide only between hosts with
 * nearly the same capacity.
 */
import { candidatesFor, withoutRoom } from "@trunkline/scheduler";
import type { Arrival, Candidate } from "@trunkline/scheduler";
import { TrunklineError, isBlocked, unknownsOf, unknownsText, memoryText } from "@trunkline/model";
import type {
  CheckResult,
  HostName,
  MoveOptions,
  MoveRequest,
  OtherTarget,
  Snapshot,
  TargetChoice,
  VmObservation,
} from "@trunkline/model";
import { chooseVm } from "../state/choose-vm.ts";
import type { MoveSpec } from "../plane/control-plane.ts";
import { HostsWithoutVlans } from "./hosts-without-vlans.ts";
import { moveRequest } from "./move-request.ts";
import type { Requester } from "./move-request.ts";
import { moveVerdicts } from "./planned-verdict.ts";
import type { VerdictOptions } from "./planned-verdict.ts";
import { withoutCarriedRules } from "./managed/partner-moves.ts";

const limits = {
  /** Number of candidate hosts that are checked in parallel when the request names no target. */
  targetsAskedAtOnce: 8,
} as const;

interface ChoiceContext extends VerdictOptions {
  readonly arrivals: readonly Arrival[];
}

/** @throws move.refused if no host can take the VM, and all errors of `moveRequest`. */
export async function requestWithTarget(
  context: ChoiceContext,
  spec: MoveSpec,
  asked: Requester,
  signal: AbortSignal,
): Promise<MoveRequest> {
  const { world, snapshot } = context;
  if (spec.target !== undefined) return moveRequest(world, snapshot, { ...spec, target: spec.target }, asked);
  const vm = chooseVm(snapshot, spec.vm, undefined);
  const { target, choice } = await chooseTarget(context, vm, spec, signal);
  return { ...moveRequest(world, snapshot, { ...spec, vm: vm.id, target }, asked), choice };
}

interface Judged {
  readonly candidate: Candidate;
  /** CPU load of the host. Null until two CPU readings of the host exist. */
  readonly cpuRatio: number | null;
  readonly checks: readonly CheckResult[];
}

async function chooseTarget(
  context: ChoiceContext,
  vm: VmObservation,
  options: MoveOptions,
  signal: AbortSignal,
): Promise<{ readonly target: HostName; readonly choice: TargetChoice }> {
  const isOff = vm.power === "shutoff" && options.allowOffline === true;
  if (vm.power !== "running" && vm.power !== "paused" && !isOff)
    throw new TrunklineError("move.refused", `${vm.name} is not running (${vm.power}), so it cannot be migrated live`, {
      hint: `Find the best host to start the VM with: trunkline vm place ${vm.name}`,
    });
  const { fit, unfit } = candidatesFor(
    withoutRoom(vm),
    withoutCarriedRules(context.world, context.snapshot, vm),
    context.arrivals,
  );
  const verdicts = moveVerdicts(context, options, "operator");
  const { described, fabric } = await verdicts.planView.at([vm], signal);
  const description = described.get(vm.id);
  const names = context.snapshot.hosts.map(({ name }) => name);
  const withoutVlans = description && new HostsWithoutVlans(names).of(description, fabric);
  const lacks = ({ host }: Candidate): number => Number(withoutVlans?.has(host) === true);
  const candidates = [...fit, ...unfit.flatMap(({ mayFit }) => mayFit ?? [])].toSorted(
    (one, other) => lacks(one) - lacks(other),
  );
  const judged: Judged[] = [];
  // Each host is asked a dozen questions, so the next hosts are asked only if none of these can take the VM.
  while (judged.length < candidates.length && judged.every(({ checks }) => isBlocked(checks))) {
    const next = candidates.slice(judged.length, judged.length + limits.targetsAskedAtOnce);
    const questions = next.map(({ host }) => ({ vm, target: host }));
    await verdicts.answer(() => questions.filter(({ target }) => verdicts.of(vm.id, target) === undefined), signal);
    judged.push(
      ...next.map((candidate) => ({
        candidate,
        cpuRatio: isLoadKnown(context.snapshot, candidate.host) ? candidate.cpuRatio : null,
        checks: verdicts.of(vm.id, candidate.host)?.checks ?? [],
      })),
    );
  }
  const closed = unfit.flatMap(({ host, check, mayFit }): readonly OtherTarget[] =>
    mayFit === undefined ? [{ host, canTake: false, why: [check.message] }] : [],
  );
  const [best, ...others] = judged.toSorted(bestFirst);
  if (best !== undefined && others.length + closed.length === 0)
    return { target: best.candidate.host, choice: { why: "the only possible target", others: [] } };
  if (best === undefined || isBlocked(best.checks)) throw nowhere(vm, [...judged.map(blockedOther), ...closed]);
  const unasked = candidates.slice(judged.length).map((candidate): OtherTarget => ({
    host: candidate.host,
    canTake: null,
    why: [
      lacks(candidate) === 1
        ? "not checked, because its uplinks do not carry the VLANs of the VM"
        : "not checked, because the host has less free capacity",
    ],
  }));
  const reported = others.map((other) => (isBlocked(other.checks) ? blockedOther(other) : openOther(other, best)));
  const choice = { why: reasonFor(best, others), others: [...reported, ...unasked, ...closed] };
  return { target: best.candidate.host, choice };
}

const isLoadKnown = ({ hosts }: Snapshot, host: HostName): boolean =>
  typeof hosts.find(({ name }) => name === host)?.figures?.cpuUsedRatio === "number";

const uncertaintiesOf = ({ checks }: Judged): readonly CheckResult[] =>
  checks.filter(({ severity }) => severity !== "pass");

const bestFirst = (one: Judged, other: Judged): number =>
  Number(isBlocked(one.checks)) - Number(isBlocked(other.checks)) ||
  Number(isFull(one)) - Number(isFull(other)) ||
  cost(one) - cost(other);

/** Load of the host's scarcer resource, memory or CPU, after the VM's arrival. */
const fullness = ({ cpuRatio, candidate }: Judged): number => Math.max(candidate.memoryRatio, cpuRatio ?? 0);

/** A host without reserve is chosen only if every other host is full, too. */
const isFull = (judged: Judged): boolean => fullness(judged) >= 0.95;

/** Each warning counts like 1 % of the host's capacity, all of them together like 5 %. */
const cost = (judged: Judged): number => fullness(judged) + Math.min(uncertaintiesOf(judged).length * 0.01, 0.05);

function roomOf({ cpuRatio, candidate: { memoryLeftMiB, memoryRatio } }: Judged): string {
  const percent = (ratio: number): string => `${Math.round(ratio * 100)} %`;
  const cpu = cpuRatio === null ? "" : `, CPU ${percent(cpuRatio)}`;
  return `${memoryText(memoryLeftMiB)} free, memory ${percent(memoryRatio)} taken${cpu} after the migration`;
}

function reasonFor(best: Judged, others: readonly Judged[]): string {
  const open = others.filter(({ checks }) => !isBlocked(checks));
  if (open.length === 0) return `the only compatible host: ${roomOf(best)}`;
  const hasMostRoom = open.every((other) => fullness(other) >= fullness(best));
  const why = hasMostRoom ? "most free capacity" : "nearly the most free capacity, and fewer warnings,";
  return `${why} of ${open.length + 1} hosts: ${roomOf(best)}`;
}

const blockedOther = ({ candidate, checks }: Judged): OtherTarget => ({
  host: candidate.host,
  canTake: false,
  why: checks.filter((check) => isBlocked([check])).map(({ message }) => message),
});

function openOther(other: Judged, best: Judged): OtherTarget {
  const rules = new Set(uncertaintiesOf(best).map(({ rule }) => rule));
  const uncertainties = uncertaintiesOf(other).filter(({ rule }) => !rules.has(rule));
  const hasLessRoom = uncertainties.length === 0 || fullness(other) > fullness(best);
  const shared = unknownsOf([{ vm: "the VM", checks: other.checks.filter(({ rule }) => rules.has(rule)) }]);
  const why = [
    ...(hasLessRoom ? [`less free capacity: ${roomOf(other)}`] : []),
    ...uncertainties.map(({ message }) => message),
    ...shared.filter(({ topic }) => topic !== "other").map((unknown) => unknownsText([unknown])),
  ];
  return { host: other.candidate.host, canTake: true, why };
}

function nowhere(vm: VmObservation, others: readonly OtherTarget[]): TrunklineError {
  const lines = others.map(({ host, why }) => `\n  ${host}: ${why.join("; ")}`);
  const message = others.length === 0 ? `${vm.host} is the only host` : `no host can take ${vm.name}:${lines.join("")}`;
  return new TrunklineError("move.refused", message, {
    hint:
      others.length === 0
        ? "Add another host with: trunkline host add NAME"
        : `Show how to solve the problems of a host with: trunkline migrate ${vm.name} --to HOST --dry-run`,
    details: { vm: vm.name, hosts: others.map(({ host, why }) => `${host}: ${why.join("; ")}`) },
  });
}
