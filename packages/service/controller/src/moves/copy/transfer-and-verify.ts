import { TrunklineError, noHandoverRemark, renamedVm } from "@trunkline/model";
import type { CheckResult, MoveReport, MoveRequest, TransferFigures } from "@trunkline/model";
import { lostSnapshots, observationsOfReport } from "@trunkline/migration";
import type { MoveState } from "@trunkline/migration";
import type { HandoverFigures, Journal } from "@trunkline/ports";
import { listenMs } from "../../facts/network/guest-traffic.ts";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import type { JudgedMove } from "../judged-move.ts";
import { refusalOf, reportOf } from "../report.ts";
import { startMeter } from "../verify/link-meter.ts";
import { startVerification } from "../verify/verification.ts";
import type { Verification } from "../verify/verification.ts";
import { runStateMachine } from "./run-state-machine.ts";
import type { RunOptions } from "./run-state-machine.ts";
import type { MoveObserver } from "../../state/move-observer.ts";
import { restoreCarried } from "../carried-descriptions.ts";
import { noteDefinition } from "../stored-definition.ts";
import type { DefinitionBefore } from "../stored-definition.ts";
import { onLinks } from "./sent-bytes.ts";
import { endStoppedCopies } from "./stopped-disks.ts";
import { openHandover } from "./switch-over.ts";
import { TargetNetwork } from "./target-network.ts";
import { cleanUpDisks } from "./clean-up-disks.ts";
import { moveLimits } from "../limits.ts";
import type { RateLimiter } from "./rate-limiter.ts";
import { sharedLimits } from "@trunkline/ports";

const limits = {
  queuesMs: 5_000,
  /** After a longer pause, the guest's clock is set. */
  harmlessPauseMs: 2_000,
} as const;

/** The journal must contain the request as `queued`. @returns the report, which is also in the journal. */
export async function transferAndVerify(
  world: InformedWorld,
  journal: Journal,
  judged: JudgedMove,
  observer: MoveObserver,
  { rates, ...signals }: Pick<RunOptions, "cancel" | "leave"> & { readonly rates: RateLimiter },
): Promise<MoveReport> {
  const { facts } = judged;
  const { snapshotCount, hasCheckpoints } = facts.vm;
  const never = new AbortController().signal;
  const { request, before } = await noteDefinition(world, journal, judged.request, {
    snapshotCount,
    hasCheckpoints,
    onSourceOnly: lostSnapshots(facts).map(({ name }) => name),
  });
  const isIdle = request.guest !== undefined;
  const opened = openHandover(world, request, facts.vm);
  const handover = typeof opened === "string" ? undefined : opened;
  const metered = startMeter(world, judged.network.links, world.clock.deadline(moveLimits.meterMs));
  const ready = Promise.all([metered, addQueues(world, request, observer)]);
  let removal: Promise<HandoverFigures | string> | undefined;
  const removeHandover = async (): Promise<HandoverFigures | string | undefined> =>
    await (removal ??= handover?.remove());
  let arrival: Promise<ArrivedMemory> | undefined;
  const readArrival = async (): Promise<ArrivedMemory> => await (arrival ??= arrivedWith(world, request));
  // A guest that does not run answers no client.
  const verification = isIdle
    ? undefined
    : Promise.all([startVerification(world, judged, never), ready] as const).then(([started]) =>
        followedBy(started, async () => await Promise.all([removeHandover(), readArrival()])),
      );
  const checked = Promise.all([refuseIfBlocked(judged), verification]);
  // Prevents an unhandled rejection before Prepare has ended.
  checked.catch(() => undefined);
  try {
    const run = await runStateMachine({
      world,
      journal,
      request,
      verification,
      ...(outlastsListening(judged) ? { beforeCopy: ready, verdict: checked } : { beforeCopy: checked }),
      before,
      handover,
      observer,
      disks: renamedVm(facts.vm, request.renames).disks,
      network: new TargetNetwork(world, request, judged),
      ...signals,
    });
    const [handedOver, figures, links, arrived, disks, descriptions] = await Promise.all([
      typeof opened === "string" ? opened : removeHandover(),
      run.figures ?? figuresFromTarget(world, request, run.state),
      metered.then(async (meter) => await meter(world.clock.deadline(moveLimits.meterMs))),
      run.copy === undefined || run.state.phase !== "completed" ? {} : readArrival(),
      cleanUpDisks(world, journal, request, run, observer.fileLeft),
      restoreOnSource(world, journal, request, run.state, before),
    ]);
    if (typeof handedOver === "string") observer.remark(`${noHandoverRemark}: ${handedOver}`);
    const { checks, predicted, network } = (await judged.refined?.catch(() => undefined)) ?? judged;
    const copy = run.copy === undefined ? undefined : { ...run.copy, ...arrived, ...rates.changedLimits(request.id) };
    const measured = { ...network, links };
    const sent = figures === undefined ? undefined : onLinks(figures, request.plan?.disks, run.relayedBytes);
    const reportInput = { ...run, figures: sent, copy };
    const report = reportOf({
      request,
      checks,
      predicted,
      network: measured,
      run: reportInput,
      handedOver,
      after: [...disks, ...descriptions],
    });
    world.knowledge.networks.add(observationsOfReport(facts, report, world.clock.timestamp()));
    // The pause of a failed migration has no figure. It lies within these two phases.
    const pausedMs = sent?.downtimeMs ?? (run.phases["switching"] ?? 0) + (run.phases["reconciling"] ?? 0);
    if (pausedMs > limits.harmlessPauseMs) await catchUpClock(world, request, report);
    await journal.addReport(request.id, report);
    return report;
  } finally {
    const started = await verification?.catch(() => undefined);
    await Promise.all([started?.stop(), removeHandover(), world.removeQueues(request.source, request.id)]);
  }
}

/** Post-copy would let the guest leave before the copy has ended. */
const outlastsListening = ({ request, predicted, late }: JudgedMove): boolean =>
  late !== undefined && request.plan?.postCopy === undefined && (predicted.ranges?.totalMs.low ?? 0) >= listenMs;

/** @throws move.refused. */
async function refuseIfBlocked({ late }: JudgedMove): Promise<void> {
  const refusal = refusalOf((await late)?.checks ?? []);
  if (refusal !== null) throw new TrunklineError("move.refused", refusal.message);
}

/** Starts `next` as soon as the result is known, without waiting for it. */
const followedBy = (verification: Verification, next: () => Promise<unknown>): Verification => ({
  ...verification,
  result: async (signal) => {
    const result = await verification.result(signal);
    next().catch(() => undefined);
    return result;
  },
});

async function addQueues(world: InformedWorld, { source, id }: MoveRequest, observer: MoveObserver): Promise<void> {
  const { ports, problems } = await world.addQueues(source, id, world.clock.deadline(limits.queuesMs));
  for (const why of problems)
    observer.remark(`the migration shares an uplink with other traffic without a separate queue: ${why}`);
  observer.queuesAdded?.(ports);
}

export async function settleInterrupted(
  world: InformedWorld,
  journal: Journal,
  { request, state, predicted }: { request: MoveRequest; state: MoveState; predicted: JudgedMove["predicted"] | null },
  observer: MoveObserver,
  signals: Pick<RunOptions, "cancel" | "leave">,
): Promise<MoveReport> {
  // Removes the hand-over first, because the source's copy may be resumed and then needs its frames.
  await world.clearHandover(request.source, request.target, request.id);
  await world.removeQueues(request.source, request.id);
  await endStoppedCopies(world, request);
  const none = { verification: undefined, handover: undefined };
  const run = await runStateMachine({ world, journal, request, ...none, observer, ...signals, resumeFrom: state });
  // `measured` is null because these times do not belong to the move itself.
  const after = [
    ...(await cleanUpDisks(world, journal, request, run, observer.fileLeft)),
    ...(await restoreOnSource(world, journal, request, run.state)),
  ];
  const report = { ...reportOf({ request, checks: [], predicted, run, after }), measured: null };
  await catchUpClock(world, request, report);
  await journal.addReport(request.id, report);
  return report;
}

/** The guest runs, whether or not its agent can set the clock. */
async function catchUpClock(world: InformedWorld, { vm, guest }: MoveRequest, { runsOn }: MoveReport): Promise<void> {
  if (runsOn === null || guest !== undefined) return;
  await world
    .hypervisor(runsOn)
    .catchUpClock?.(vm, world.clock.deadline(sharedLimits.questionMs))
    .catch(() => undefined);
}

async function restoreOnSource(
  world: InformedWorld,
  journal: Journal,
  { vm, source }: MoveRequest,
  state: MoveState,
  before?: DefinitionBefore,
): Promise<readonly CheckResult[]> {
  const isOnSource =
    state.phase === "cancelled" || state.phase === "refused" || (state.phase === "failed" && state.runsOn === "source");
  if (!isOnSource) return [];
  const signal = world.clock.deadline(moveLimits.descriptionsMs);
  return await restoreCarried(journal, [world.hypervisor(source)], vm, signal, before);
}

async function figuresFromTarget(
  world: InformedWorld,
  request: MoveRequest,
  state: MoveState,
): Promise<TransferFigures | undefined> {
  if (state.phase !== "completed") return undefined;
  const signal = world.clock.deadline(sharedLimits.questionMs);
  return await world
    .hypervisor(request.target)
    .lastTransfer(request.vm, signal)
    .catch(() => undefined);
}

interface ArrivedMemory {
  readonly memoryInUseBytes?: number;
}

async function arrivedWith(world: InformedWorld, { vm, target }: MoveRequest): Promise<ArrivedMemory> {
  try {
    const described = await world.hypervisor(target).describeVm(vm, world.clock.deadline(sharedLimits.questionMs));
    return described?.memoryInUseBytes === undefined ? {} : { memoryInUseBytes: described.memoryInUseBytes };
  } catch {
    return {};
  }
}
