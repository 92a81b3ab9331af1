/**
 * Chooses the target of a migration that names none: the cheapest host without a blocking check, and a proven one if possible.
 */
import {
  candidatesFor,
  choiceText,
  isBlockedEverywhere,
  provenFirst,
  withoutRoom,
  worseText,
} from "@trunkline/scheduler";
import type { Arrival, Candidate } from "@trunkline/scheduler";
import { TrunklineError, commandLine, doubtsOf, isBlocked, unknownsOf, unknownsText } from "@trunkline/model";
import type {
  CheckResult,
  HostName,
  MoveOptions,
  MoveRequest,
  OtherTarget,
  TargetChoice,
  VmObservation,
} from "@trunkline/model";
import { chooseVm } from "../state/choose-vm.ts";
import type { MoveSpec } from "../plane/control-plane.ts";
import { moveRequest } from "./move-request.ts";
import type { Requester } from "./move-request.ts";
import { moveVerdicts } from "./planned-verdict.ts";
import type { VerdictOptions } from "./planned-verdict.ts";
import { withoutCarriedRules } from "./managed/partner-moves.ts";
import type { WakeFor } from "../state/wake-for.ts";

const limits = {
  /** Number of candidate hosts that are checked in parallel when the request names no target. */
  targetsAskedAtOnce: 8,
} as const;

interface ChoiceContext extends VerdictOptions {
  readonly arrivals: readonly Arrival[];
  /** Absent in a dry run. */
  readonly wakeFor?: WakeFor;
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
      hint: `Find the best host to start the VM with: ${commandLine`trunkline vm place ${vm.name}`}`,
    });
  const { fit, unfit, asleep } = candidatesFor(
    withoutRoom(vm),
    withoutCarriedRules(context.world, context.snapshot, vm),
    context.arrivals,
  );
  const verdicts = moveVerdicts({ ...context, choosesTarget: true }, options, "operator");
  await verdicts.describe([vm], signal);
  const lacks = ({ host }: Candidate): number => Number(verdicts.isUnlikely(vm.id, host));
  const candidates = fit.toSorted((one, other) => lacks(one) - lacks(other));
  const judged: Judged[] = [];
  // Each host is asked a dozen questions, so the next hosts are asked only if none of these can take the VM.
  while (judged.length < candidates.length && judged.every(({ checks }) => isBlocked(checks))) {
    const next = candidates.slice(judged.length, judged.length + limits.targetsAskedAtOnce);
    const questions = next.map(({ host }) => ({ vm, target: host }));
    await verdicts.ask(questions, signal);
    judged.push(
      ...next.map((candidate) => ({
        candidate,
        checks: verdicts.of(vm.id, candidate.host)?.checks ?? [],
      })),
    );
  }
  const closed = unfit.map(({ host, check }): OtherTarget => ({ host, canTake: false, why: [check.message] }));
  const open = judged.flatMap(({ candidate, checks }) => (isBlocked(checks) ? [] : [candidate]));
  const chosen = provenFirst(open, ({ host }) => doubtsOf(verdicts.of(vm.id, host)?.checks ?? []).length);
  const best = judged.find(({ candidate }) => candidate === chosen);
  const [only] = judged;
  // The migration then reports the checks of this host. A ban is not among them.
  if (
    only !== undefined &&
    judged.length + closed.length === 1 &&
    only.checks.every(({ rule }) => rule !== "host.cuts-off")
  )
    return { target: only.candidate.host, choice: { why: "the only possible target", others: [] } };
  if (best === undefined) {
    const blocks = judged.map(({ candidate: { host }, checks }) => ({
      host,
      checks: checks.filter((check) => isBlocked([check])),
    }));
    const [spare] = isBlockedEverywhere({ candidates: blocks }) ? [] : asleep;
    if (spare !== undefined && context.wakeFor !== undefined) throw await context.wakeFor([spare.host], vm.name);
    throw nowhere(vm, [...judged.map(blockedOther), ...closed], spare?.host);
  }
  const others = judged
    .filter((one) => one !== best)
    .toSorted((one, other) => Number(isBlocked(one.checks)) - Number(isBlocked(other.checks)));
  const unasked = candidates.slice(judged.length).map((candidate): OtherTarget => ({
    host: candidate.host,
    canTake: null,
    why: [
      lacks(candidate) === 1
        ? "not checked, because its uplinks do not carry the VLANs of the VM"
        : `not checked; ${worseText(candidate, best.candidate)}`,
    ],
  }));
  const reported = others.map((other) => (isBlocked(other.checks) ? blockedOther(other) : openOther(other, best)));
  const choice = { why: choiceText(best.candidate, open), others: [...reported, ...unasked, ...closed] };
  return { target: best.candidate.host, choice };
}

const uncertaintiesOf = ({ checks }: Judged): readonly CheckResult[] =>
  checks.filter(({ severity }) => severity !== "pass");

const blockedOther = ({ candidate, checks }: Judged): OtherTarget => ({
  host: candidate.host,
  canTake: false,
  why: checks.filter((check) => isBlocked([check])).map(({ message }) => message),
});

function openOther(other: Judged, best: Judged): OtherTarget {
  const rules = new Set(uncertaintiesOf(best).map(({ rule }) => rule));
  const uncertainties = uncertaintiesOf(other).filter(({ rule }) => !rules.has(rule));
  const isCostlier = doubtsOf(other.checks).length <= doubtsOf(best.checks).length;
  const shared = unknownsOf([{ vm: "the VM", checks: other.checks.filter(({ rule }) => rules.has(rule)) }]);
  const why = [
    ...(isCostlier ? [worseText(other.candidate, best.candidate)] : []),
    ...uncertainties.map(({ message }) => message),
    ...shared.filter(({ topic }) => topic !== "other").map((unknown) => unknownsText([unknown])),
  ];
  return { host: other.candidate.host, canTake: true, why };
}

function nowhere(vm: VmObservation, others: readonly OtherTarget[], spare: HostName | undefined): TrunklineError {
  const lines = others.map(({ host, why }) => `\n  ${host}: ${why.join("; ")}`);
  const message = others.length === 0 ? `${vm.host} is the only host` : `no host can take ${vm.name}:${lines.join("")}`;
  return new TrunklineError("move.refused", message, {
    hint:
      spare !== undefined
        ? `${spare} has room, but cannot be checked in standby. Without --dry-run, Trunkline wakes it.`
        : others.length === 0
          ? "Add another host with: trunkline host add NAME"
          : `Show how to solve the problems of a host with: ${commandLine`trunkline migrate ${vm.name} --to HOST --dry-run`}`,
    details: { vm: vm.name, hosts: others.map(({ host, why }) => `${host}: ${why.join("; ")}`) },
  });
}
