/** Takes an admitted migration in the cluster of a manager to its report. An error before the request to the manager is a refusal. */
import { initialState } from "@trunkline/migration";
import { TrunklineError, assert, isBlocked } from "@trunkline/model";
import type { MoveFailure, MoveReport, MoveRequest } from "@trunkline/model";
import { refuseReadOnly, sharedLimits, timelineOf } from "@trunkline/ports";
import { chooseVm } from "../../state/choose-vm.ts";
import {
  alreadyOnTarget,
  cancelledReport,
  checkedEvent,
  endBeforeTransfer,
  isThere,
  runningOn,
} from "../execute-move.ts";
import type { ExecuteOptions, Postponed } from "../execute-move.ts";
import { reportOf } from "../report.ts";
import { watchLearning } from "../verify/mac-learning.ts";
import { clusterOfMove, judgeManagedMove, taggedNics } from "./judge-managed.ts";
import type { JudgedManagedMove } from "./judge-managed.ts";
import { managedMoveOf, migrationsOf, runManagedMove } from "./run-managed.ts";
import { asTakenAlong, partnersOf, withPartnerIds } from "./partner-moves.ts";

const limits = {
  /** Pause before a migration asks again whether that of its HA partner has ended. */
  partnerMs: 2_000,
} as const;

export interface ExecuteManagedOptions extends Omit<ExecuteOptions, "onBegin"> {
  /** Called after the checks, when the move is in the journal and before the manager is asked to start it. */
  readonly onBegin: (judged: JudgedManagedMove) => void;
}

/** @throws store.failed if the journal cannot be written. If `onBegin` was called before, continue from the journal. */
export async function executeManagedMove(options: ExecuteManagedOptions): Promise<MoveReport | Postponed> {
  const { world, journal, observer, cancel, signal } = options;
  const prepared = await prepare(options).catch(async (error: unknown) => await refuse(options, error));
  if (!("mark" in prepared)) return prepared;
  const { mark } = prepared;
  const judged = { ...prepared.judged, request: withPartnerIds(world, prepared.judged.request, options.planned()) };
  const { request, fabric, vm } = judged;
  if (cancel.aborted) {
    const report = cancelledReport(request, runningOn(options.snapshot(), request));
    return await endBeforeTransfer(journal, { kind: "cancel-requested" }, report);
  }
  await journal.amend(request.id, request);
  options.onBegin(judged);
  const verify = async (): Promise<MoveReport["evidence"]> => {
    const learning = await watchLearning(world, fabric, taggedNics(fabric, vm), request.target, signal).catch(
      () => undefined,
    );
    // The fixes are commands for libvirt.
    return learning?.evidence.map((check) => ({ ...check, fix: undefined })) ?? [];
  };
  const run = { ...judged, world, journal, observer, cancel, leave: options.signal, verify };
  return await runManagedMove(run, initialState("manager"), { kind: "marked", mark });
}

async function prepare(
  options: ExecuteManagedOptions,
): Promise<MoveReport | Postponed | { readonly judged: JudgedManagedMove; readonly mark: string }> {
  const { world, journal, request, signal } = options;
  const cluster = clusterOfMove(world, request);
  refuseReadOnly(world, request.target);
  const partners = partnersOf(world, { id: request.vm, host: request.source });
  const leader = options.alongside().find(({ vm }) => partners.some(({ id }) => id === vm));
  if (leader !== undefined && !options.cancel.aborted)
    return {
      postponedMs: limits.partnerMs,
      why: `the HA manager moves ${request.vmName} together with ${leader.vmName}`,
    };
  await cluster.refresh(request.manager?.vm);
  const snapshot = options.snapshot();
  const observed = chooseVm(snapshot, request.vm, request.target);
  if (isThere(observed, request)) {
    const done = (await asTakenAlong(journal, request, timelineOf(world.clock))) ?? {
      ...request,
      source: observed.host,
    };
    await journal.amend(request.id, done);
    return await endBeforeTransfer(
      journal,
      { kind: "already-there" },
      { ...alreadyOnTarget(request, observed), source: done.source },
    );
  }
  const context = { snapshot, alongside: options.alongside(), planned: options.planned(), shareBps: options.shareBps };
  const judged = await judgeManagedMove(world, journal, request, context, signal);
  const { checks, blockedForMs } = judged;
  if (blockedForMs !== undefined && options.waits && isBlocked(checks) && !options.cancel.aborted)
    return { postponedMs: blockedForMs, why: checks.find(({ severity }) => severity === "block")?.message ?? "" };
  await options.moveEvents.publish(checkedEvent(judged.request, judged));
  if (!isBlocked(checks)) return { judged, mark: await markOf(options, judged.request) };
  const runsOn = observed.power === "shutoff" || observed.isLastSeen ? null : observed.host;
  const report = reportOf({ ...judged, outcome: "refused", runsOn });
  assert(report.failure !== null, "a refusal says why");
  return await endBeforeTransfer(journal, { kind: "refused", failure: report.failure }, report);
}

async function markOf({ world }: ExecuteManagedOptions, request: MoveRequest): Promise<string> {
  const deadline = world.clock.deadline(sharedLimits.questionMs);
  try {
    return await migrationsOf(world, request).mark(managedMoveOf(request), deadline);
  } catch (cause) {
    if (cause instanceof TrunklineError || !deadline.aborted) throw cause;
    throw new TrunklineError("manager.unreachable", `the tasks of ${request.vmName} could not be read in time`, {
      cause,
    });
  }
}

async function refuse({ journal, request }: ExecuteManagedOptions, error: unknown): Promise<MoveReport> {
  if (!(error instanceof TrunklineError) || error.code === "store.failed") throw error;
  const failure: MoveFailure = { code: error.code, message: error.message, details: error.details };
  const report = reportOf({ request, checks: [], predicted: null, outcome: "refused", runsOn: null, failure });
  return await endBeforeTransfer(journal, { kind: "refused", failure }, report);
}
