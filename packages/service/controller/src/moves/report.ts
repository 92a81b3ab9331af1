import { commandLine, countText, defined } from "@trunkline/model";
import type {
  HostName,
  CheckResult,
  Measured,
  MoveFailure,
  MoveReport,
  MoveRequest,
  NetworkReport,
  Outcome,
  Prediction,
  VmLocation,
} from "@trunkline/model";
import type { MoveState } from "@trunkline/migration";
import type { HandoverFigures } from "@trunkline/ports";
import { coldStartOffer } from "./cold-start.ts";
import type { AutoCancelReason, MoveRun } from "./copy/run-state-machine.ts";
import { unguarded } from "./copy/switch-over.ts";
import { judgeReach } from "./verify/reach.ts";
import type { VerificationResult } from "./verify/verification.ts";

export type ReportInput = {
  readonly request: MoveRequest;
  readonly checks: readonly CheckResult[];
  readonly predicted: Prediction | null;
  readonly network?: NetworkReport;
  /** A string is the reason why frames were not handed over. Undefined: not requested. */
  readonly handedOver?: HandoverFigures | string | undefined;
  /** Results of the work after the transfer: left disk files, restored snapshots. */
  readonly after?: readonly CheckResult[];
} &
  /** The transfer never began. `failure` is the reason if no check gives one. */
  (
    | {
        readonly outcome: "refused" | "cancelled" | "completed";
        readonly runsOn: HostName | null;
        readonly failure?: MoveFailure;
        readonly run?: never;
      }
    | { readonly run: MoveRun; readonly outcome?: never }
    | { readonly state: MoveState; readonly run?: never; readonly outcome?: never }
  );

export function reportOf(input: ReportInput): MoveReport {
  const { request, checks, predicted } = input;
  const base = {
    moveId: request.id,
    vm: request.vmName,
    source: request.source,
    target: request.target,
    guest: hasShutDown("state" in input ? input.state : input.run?.state) ? ("off" as const) : request.guest,
    choice: request.choice,
    checks,
    predicted,
    network: input.network,
  };
  if ("state" in input) {
    const { state } = input;
    const failure = failureIn(state);
    const reach = reachOf(state, request, undefined);
    const evidence = [...placeEvidence(state, request), ...reach.evidence, ...(input.after ?? [])];
    // If the move was cancelled or refused while it waited, the VM's host is unknown.
    const isAsked = state.phase === "completed" || state.phase === "failed";
    const runsOn = isAsked ? hostOf(locationOf(state), request) : null;
    return { ...base, outcome: outcomeOf(state), runsOn, ...reach.field, measured: null, evidence, failure };
  }
  if (input.run === undefined)
    return {
      ...base,
      outcome: input.outcome,
      runsOn: input.runsOn,
      measured: null,
      evidence: [],
      failure: input.failure ?? refusalOf(checks),
    };
  const { run } = input;
  const runsOn = hostOf(locationOf(run.state), request);
  const reach = reachOf(run.state, request, run.verified);
  return {
    ...base,
    outcome: outcomeOf(run.state),
    runsOn,
    ...reach.field,
    measured: run.state.phase === "refused" ? null : measuredOf(run, request, input.handedOver),
    evidence: [
      ...placeEvidence(run.state, request),
      ...reach.evidence,
      ...encryptionEvidence(run, request),
      ...transportEvidence(run, request),
      ...(run.guardProblem === undefined ? [] : [unguarded(request, run.guardProblem)]),
      ...(run.state.phase === "completed" ? handoverEvidence(input.handedOver, request) : []),
      ...(run.state.phase === "completed" ? run.definition : []),
      ...(input.after ?? []),
    ],
    failure: (run.state.phase === "cancelled" ? autoCancelledBy(run, request) : undefined) ?? failureIn(run.state),
  };
}

/**
 * Returns whether the network reaches the VM on its target. This is unknown for interrupted moves that were settled
 * later, because their traffic was not measured.
 */
function reachOf(
  state: MoveState,
  request: MoveRequest,
  verified: VerificationResult | undefined,
): { readonly field: Pick<MoveReport, "reached" | "unreached">; readonly evidence: readonly CheckResult[] } {
  if (state.phase !== "completed" || request.guest !== undefined)
    return { field: {}, evidence: verified?.evidence ?? [] };
  if (verified !== undefined) {
    const { reached, unreached, evidence } = verified;
    return { field: { reached, ...(unreached && { unreached }) }, evidence };
  }
  const { reached, check } = judgeReach(
    request,
    [],
    request.manager === undefined
      ? "the controller was restarted during the migration, so the VM was not monitored"
      : "Trunkline sends no packets from the hosts of a manager",
  );
  return { field: { reached }, evidence: [check] };
}

function encryptionEvidence({ encryption, state }: MoveRun, request: MoveRequest): readonly CheckResult[] {
  if (encryption === undefined || state.phase !== "completed") return [];
  const known = { rule: "stream-encrypted", subject: `${request.source} to ${request.target}` } as const;
  const { by, why } = encryption;
  const hasDisks = request.plan?.disks !== undefined;
  const sent = request.guest === "off" ? "the disks were" : hasDisks ? "memory and disks were" : "the memory was";
  if (by !== "none")
    return [
      {
        ...known,
        severity: "pass",
        message: `${sent} encrypted with TLS, by ${by === "relay" ? "the relay" : "QEMU"}`,
      },
    ];
  const fix = "give both hosts a shell with python3 (trunkline help security, Encrypt migrations)";
  return why === undefined ? [] : [{ ...known, severity: "warn", message: `${sent} not encrypted: ${why}`, fix }];
}

function transportEvidence({ transportProblem }: MoveRun, { vmName, plan }: MoveRequest): readonly CheckResult[] {
  if (transportProblem === undefined) return [];
  const message = `the memory was sent without ${plan?.transport ?? "its transport"}: ${transportProblem}`;
  return [{ rule: "transport", severity: "warn", subject: vmName, message }];
}

export const autoCancelFailure: Readonly<Record<AutoCancelReason, (request: MoveRequest) => MoveFailure>> = {
  deadline: ({ deadlineMs = 0 }) => ({
    code: "move.deadline",
    message: `the copy did not end within ${deadlineMs / 1000} s, so the migration was cancelled. The VM stays on its host`,
  }),
  endless: () => ({
    code: "move.endless",
    message:
      "the guest changes its memory as fast as it is sent, so the migration was cancelled. The VM stays on its host",
  }),
  storage: ({ target }) => ({
    code: "move.storage-lost",
    message: `${target} lost the storage of the VM's disks, so the migration was cancelled. The VM stays on its host`,
  }),
  network: ({ target }) => ({
    code: "move.network-lost",
    message: `${target} lost a network of the VM or did not finish its test in time, so the migration was cancelled. The VM stays on its host`,
  }),
  stalled: ({ target }) => ({
    code: "move.stalled",
    message: `${target} received no more data, so the migration was cancelled. The VM stays on its host`,
  }),
};

const autoCancelledBy = (
  { roomFailure, autoCancelReason }: Pick<MoveRun, "roomFailure" | "autoCancelReason">,
  request: MoveRequest,
): MoveFailure | undefined => roomFailure ?? (autoCancelReason && autoCancelFailure[autoCancelReason](request));

const hasShutDown = (state: MoveState | undefined): boolean =>
  state?.phase === "cancelled" && state.isGuestOff === true;

function outcomeOf(state: MoveState): Outcome {
  switch (state.phase) {
    case "completed":
    case "failed":
    case "cancelled":
    case "refused":
      return state.phase;
    default:
      return "unsettled";
  }
}

function locationOf(state: MoveState): VmLocation {
  if (state.phase === "completed") return "target";
  if (state.phase === "refused") return "source";
  if (state.phase === "cancelled") return state.isGuestOff === true ? "nowhere" : "source";
  return state.phase === "failed" ? state.runsOn : "unknown";
}

function hostOf(where: VmLocation, request: MoveRequest): HostName | null {
  if (request.guest === "off") return null;
  if (where === "source") return request.source;
  return where === "target" ? request.target : null;
}

export function refusalOf(checks: readonly CheckResult[]): MoveFailure | null {
  const blocks = checks.filter((check) => check.severity === "block");
  if (blocks.length === 0) return null;
  const message = `${countText(blocks.length, "check blocks", "checks block")} the migration: ${blocks.map((check) => check.rule).join(", ")}`;
  return { code: "move.refused", message };
}

function failureIn(state: MoveState): MoveFailure | null {
  if (state.phase === "failed" || state.phase === "refused") return state.failure;
  if (hasShutDown(state))
    return {
      code: "move.cancelled",
      message: "the guest shut down during the migration, and the VM is off on the source",
    };
  if (state.phase === "reconciling") return { code: "move.unsettled", message: state.why };
  return null;
}

function placeEvidence(state: MoveState, request: MoveRequest): readonly CheckResult[] {
  const alarm = "alarm" in state && state.alarm !== null ? [alarmOf(state.alarm, request)] : [];
  if (state.phase === "failed" && state.startOn !== undefined)
    return [...alarm, coldStartOffer(request, state.startOn)];
  if (state.phase !== "completed") return alarm;
  const { vmName, source, target, guest } = request;
  const place = {
    running: `${vmName} runs on ${target}, and ${source} has no copy`,
    paused: `${vmName} is paused on ${target}, and ${source} has no copy`,
    off: `${vmName} is off, and only ${target} has its definition`,
  }[guest ?? "running"];
  const note = state.note === null ? "" : ` (${state.note})`;
  if (state.pauseReason !== undefined)
    return [
      ...alarm,
      {
        rule: "runs-once",
        severity: "warn",
        subject: vmName,
        message: `${vmName} ran before the migration, but is paused on ${target} (${state.pauseReason}). ${source} has no copy${note}`,
        fix: `remove the cause of the pause, then run: ${commandLine`trunkline vm resume ${vmName}`}`,
      },
    ];
  const message = (request.manager === undefined ? place : `the manager reports ${vmName} on ${target}`) + note;
  return [...alarm, { rule: "runs-once", severity: "pass", subject: vmName, message }];
}

const alarmOf = (alarm: string, request: MoveRequest): CheckResult => ({
  rule: "split-brain",
  severity: "block",
  subject: request.vmName,
  message: alarm,
  fix: "check the file systems of the VM, because two copies of it wrote to the same disks",
});

function handoverEvidence(handedOver: ReportInput["handedOver"], request: MoveRequest): readonly CheckResult[] {
  // A string says why the hosts cannot forward frames. The move's remarks contain it.
  if (handedOver === undefined || typeof handedOver === "string") return [];
  const rule = "frames-handed-over";
  const subject = `${request.source} to ${request.target}`;
  const { engaged, frames, problem } = handedOver;
  if (problem !== undefined)
    return [
      {
        rule,
        severity: "warn",
        subject,
        message: `packets for the paused guest were not forwarded correctly: ${problem}`,
      },
    ];
  if (!engaged)
    return [
      {
        rule,
        severity: "unknown",
        subject,
        message: "no packets were forwarded, because the switchover was not observed",
      },
    ];
  const count = frames === undefined ? "packets" : countText(frames, "packet");
  return [
    {
      rule,
      severity: "pass",
      subject,
      message: `${count} for the paused guest arrived at the target instead of being lost`,
    },
  ];
}

function savedByCompressionMs({ copy }: MoveRun, { plan }: MoveRequest): number | undefined {
  if (copy?.compressedBytes === undefined || plan?.linkBps === undefined) return undefined;
  const bps = Math.min(plan.linkBps, Math.max(plan.rateBps ?? Infinity, copy.highestLimitBps ?? 0));
  return Math.round((copy.firstRoundBytes * 8 * 1000) / bps - copy.firstRoundMs);
}

function measuredOf(run: MoveRun, request: MoveRequest, handedOver: ReportInput["handedOver"]): Measured {
  const { figures, verified } = run;
  const framesHandedOver = typeof handedOver === "string" ? undefined : handedOver?.frames;
  return {
    moveMs: run.moveMs,
    phases: run.phases,
    copy: run.copy,
    ...defined({ savedByCompressionMs: savedByCompressionMs(run, request), encryption: run.encryption?.by }),
    ...(run.curve.length === 0 ? {} : { curve: run.curve }),
    ...figures,
    ...verified?.client,
    framesHandedOver,
    ...(verified?.switchLearnedMs === undefined ? {} : { switchLearnedMs: verified.switchLearnedMs }),
  };
}
