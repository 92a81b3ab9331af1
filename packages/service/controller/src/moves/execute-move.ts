/** Takes an admitted move to its report. An error before the first libvirt call is a refusal; afterwards the state machine decides. */
import { initialState, isAtRest, step } from "@trunkline/migration";
import type { MoveEvent } from "@trunkline/migration";
import { TrunklineError, assert, isBlocked, listText, messageOf } from "@trunkline/model";
import type {
  ClusterEvent,
  HostName,
  MoveFailure,
  MoveReport,
  MoveRequest,
  NameChanges,
  Snapshot,
  VmObservation,
} from "@trunkline/model";
import { refuseHeld } from "@trunkline/scheduler";
import type { Arrival } from "@trunkline/scheduler";
import type { Journal } from "@trunkline/ports";
import { provenNames } from "../hosts/proven-names.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { transferAndVerify } from "./copy/transfer-and-verify.ts";
import type { MoveObserver } from "../state/move-observer.ts";
import { liftBlocks } from "./hold-blocks.ts";
import { judgeMove } from "./judge-move.ts";
import type { AutomationPolicy, Expectation, JudgedMove, MoveContext } from "./judged-move.ts";
import type { DirtyRateWatch } from "../facts/dirty-rate-watch.ts";
import type { PacketTests } from "../facts/network/packet-tests.ts";
import { reportOf } from "./report.ts";
import { chooseVm } from "../state/choose-vm.ts";
import type { MoveEvents } from "../state/move-events.ts";
import { refuseCutOff } from "./refuse-cut-off.ts";
import type { RateLimiter } from "./copy/rate-limiter.ts";

const trialWaitMs = 15_000;
/** Time in which a batch can cancel the moves that a failure rules out. */
const afterFailureMs = 2_000;
/** Longest wait between the checks and the start. A VLAN or a disk can be lost within seconds. */
const checksFreshMs = 3_000;

export interface ExecuteOptions extends Pick<MoveContext, "store"> {
  readonly world: InformedWorld;
  readonly journal: Journal;
  readonly snapshot: () => Snapshot;
  /** Never rejects. */
  readonly refreshHosts: (hosts: readonly HostName[]) => Promise<void>;
  readonly dirtyRate: DirtyRateWatch;
  readonly vlanProofs: PacketTests;
  readonly rates: RateLimiter;
  readonly moveEvents: MoveEvents;
  readonly request: MoveRequest;
  readonly shareBps?: number;
  readonly policy: AutomationPolicy;
  readonly isObsolete?: (request: MoveRequest) => Promise<boolean>;
  readonly setNames: (host: HostName, changes: NameChanges, signal: AbortSignal) => Promise<void>;
  readonly alongside: () => readonly MoveRequest[];
  readonly planned: () => readonly Arrival[];
  readonly observer: MoveObserver;
  readonly cancel: AbortSignal;
  /** Resolves when the moves whose slots this move took have their reports. False: one of them has gone wrong. */
  readonly earlierSucceeded?: Promise<boolean>;
  /** True if a temporary block postpones the move instead of refusing it. */
  readonly waits: boolean;
  /** Called after the checks, when the move is in the journal and before libvirt's first call. */
  readonly onBegin: (judged: JudgedMove) => void;
  readonly signal: AbortSignal;
}

/** The move has not begun and is due again after this time. */
export interface Postponed {
  readonly postponedMs: number;
  readonly why: string;
}

/** @throws store.failed if the journal cannot be written. If `onBegin` was called before, ask both hosts where the VM runs. */
export async function executeMove(options: ExecuteOptions): Promise<MoveReport | Postponed> {
  const { journal, cancel } = options;
  if ((await options.isObsolete?.(options.request)) === true) {
    const report = cancelledReport(
      options.request,
      runningOn(options.snapshot(), options.request),
      "the reason for the migration ended before it started",
    );
    return await endBeforeTransfer(journal, { kind: "cancel-requested" }, report);
  }
  const judged = await judge(options);
  if ("outcome" in judged) return judged;
  const { request } = "postponedMs" in judged ? options : judged;
  if (cancel.aborted) {
    const report = cancelledReport(request, runningOn(options.snapshot(), request));
    return await endBeforeTransfer(journal, { kind: "cancel-requested" }, report);
  }
  if ("postponedMs" in judged) return judged;
  await journal.amend(judged.request.id, judged.request);
  options.onBegin(judged);
  const report = await transfer(options, judged);
  if (report.outcome === "completed") await rememberNames(options, judged);
  return report;
}

/** Without the names, the VM could neither fail over nor leave its new host again. */
async function rememberNames(
  { world, setNames, observer, signal }: ExecuteOptions,
  { request, facts }: JudgedMove,
): Promise<void> {
  const networks = await provenNames(world, facts, signal);
  if (networks.length === 0) return;
  const { target } = request;
  const pairs = listText(networks.map(({ common, own }) => `${common} is called ${own}`));
  try {
    await setNames(target, { networks, storage: [] }, signal);
    observer.remark(`${target} now remembers that ${pairs} there`);
  } catch (error) {
    const hint = error instanceof TrunklineError && error.hint !== undefined ? `. ${error.hint}` : "";
    observer.remark(
      `${target} could not remember that ${pairs} there, which a failover needs: ${messageOf(error)}${hint}`,
    );
  }
}

async function transfer(options: ExecuteOptions, judged: JudgedMove): Promise<MoveReport> {
  const { world, journal, observer, cancel } = options;
  const { refined } = judged;
  const controls = { cancel, leave: options.signal, rates: options.rates };
  if (refined === undefined) return await transferAndVerify(world, journal, judged, observer, controls);
  const published = refined.then(async (expected) => {
    await options.moveEvents.publish(checkedEvent(judged.request, expected));
    return expected;
  });
  // Prevents an unhandled rejection while the copy runs.
  published.catch(() => undefined);
  return await transferAndVerify(world, journal, { ...judged, refined: published }, observer, controls);
}

export const checkedEvent = (
  { id: move, vmName, source, target, memoryMiB }: MoveRequest,
  { checks, predicted }: Expectation,
): ClusterEvent => ({ kind: "move-checked", move, vmName, source, target, memoryMiB, checks, predicted });

export async function endBeforeTransfer(journal: Journal, event: MoveEvent, report: MoveReport): Promise<MoveReport> {
  const { state } = step(initialState("client"), event);
  assert(isAtRest(state), "a move without a transfer ends in one step");
  await journal.append(report.moveId, event, state);
  await journal.addReport(report.moveId, report);
  return report;
}

/** @returns null if the VM is off. */
export const runningOn = ({ vms }: Snapshot, { vm, source }: MoveRequest): HostName | null =>
  vms.some((copy) => copy.id === vm && copy.host === source && isLiveCopy(copy)) ? source : null;

/** An earlier migration may have left a definition or a paused copy, which do not show where the VM runs. */
const isLiveCopy = ({ power, reason }: VmObservation): boolean => power !== "shutoff" && reason !== "migration";

/** @param runsOn null while another move of this VM is running, and if the VM is off. */
export function cancelledReport(
  request: MoveRequest,
  runsOn: HostName | null,
  message = "the migration was cancelled before it started",
): MoveReport {
  const failure = { code: "move.cancelled", message };
  return reportOf({ ...bare(request), outcome: "cancelled", runsOn, failure });
}

async function judge(options: ExecuteOptions): Promise<JudgedMove | MoveReport | Postponed> {
  const { world, journal, snapshot, request, moveEvents } = options;
  const isSecond = options.alongside().some(({ target }) => target === request.target);
  let vm: VmObservation;
  let judged: JudgedMove;
  try {
    refuseUnavailableTarget(snapshot(), request);
    if (request.asked.origin !== "operator" && request.asked.undoes === undefined)
      await refuseCutOff(world, journal, request.target, options.signal);
    vm = await find(options);
    if (isThere(vm, request)) {
      // After a crash, the next process writes the report from the stored request.
      await journal.amend(request.id, whereFound(request, vm));
      return await endBeforeTransfer(journal, { kind: "already-there" }, alreadyOnTarget(request, vm));
    }
    const { dirtyRate, vlanProofs, rates, shareBps, policy } = options;
    const share = shareBps === undefined ? {} : { shareBps };
    const context = {
      world,
      begins: true,
      store: options.store,
      snapshot: snapshot(),
      alongside: options.alongside(),
      planned: options.planned(),
      dirtyRate,
      vlanProofs,
      rates,
      policy,
      ...share,
    };
    judged = await judgeMove(context, request, vm, options.signal);
    liftBlocks(world, judged.facts, request.accept);
  } catch (error) {
    if (!(error instanceof TrunklineError) || error.code === "store.failed") throw error;
    const failure: MoveFailure = { code: error.code, message: error.message, details: error.details };
    const report = reportOf({ ...bare(request), outcome: "refused", runsOn: null, failure });
    return await endBeforeTransfer(journal, { kind: "refused", failure }, report);
  }
  const checkedMs = world.clock.nowMs();
  if ((await options.earlierSucceeded) === false)
    return { postponedMs: afterFailureMs, why: "the migration before it had a problem, so it is checked again" };
  if (world.clock.nowMs() - checkedMs > checksFreshMs)
    return { postponedMs: 0, why: "it has waited for the migration before it, so it is checked again" };
  const { checks, predicted, network, blockedForMs } = judged;
  if (blockedForMs !== undefined && options.waits && isBlocked(checks)) {
    const why = checks.find(({ severity }) => severity === "block")?.message ?? "";
    return { postponedMs: blockedForMs, why };
  }
  if (judged.request.isTrial === true && isSecond && !isBlocked(checks))
    return { postponedMs: trialWaitMs, why: `another VM first shows whether the network reaches ${request.target}` };
  if (judged.refined !== undefined && !isBlocked(checks)) return judged;
  await moveEvents.publish(checkedEvent(judged.request, judged));
  if (!isBlocked(checks)) return judged;
  const runsOn = isLiveCopy(vm) ? vm.host : null;
  const report = reportOf({ request: judged.request, checks, predicted, network, outcome: "refused", runsOn });
  assert(report.failure !== null, "a refusal says why");
  return await endBeforeTransfer(journal, { kind: "refused", failure: report.failure }, report);
}

/** Confirms the VM's host and state, since the VM may have been migrated by hand. Refreshes all hosts if the snapshot is outdated. */
async function find({ world, snapshot, refreshHosts, request, signal }: ExecuteOptions): Promise<VmObservation> {
  const known = copyToMove(snapshot(), request);
  const domainState = await world.hypervisor(known.host).domainState(request.vm, signal);
  if (domainState.kind === "present" && domainState.power === known.power) return known;
  await refreshHosts(world.inventory.hosts.map((host) => host.name));
  return copyToMove(snapshot(), request);
}

/** Several hosts may have a definition of a VM that is off. The request names the one to move. */
function copyToMove(snapshot: Snapshot, { vm, source, target }: MoveRequest): VmObservation {
  const best = chooseVm(snapshot, vm, target);
  const own = snapshot.vms.find((copy) => copy.id === best.id && copy.host === source);
  return best.power === "shutoff" && own !== undefined ? own : best;
}

function refuseUnavailableTarget({ hosts }: Snapshot, { target }: MoveRequest): void {
  const host = hosts.find((candidate) => candidate.name === target);
  if (host !== undefined) refuseHeld(host);
}

const bare = (request: MoveRequest): { request: MoveRequest; checks: readonly []; predicted: null } => ({
  request,
  checks: [],
  predicted: null,
});

export const isThere = (vm: VmObservation, { target, allowOffline }: MoveRequest): boolean =>
  vm.host === target && (vm.power !== "shutoff" || allowOffline === true) && !vm.isLastSeen;

const whereFound = (request: MoveRequest, { host, power }: VmObservation): MoveRequest => ({
  ...request,
  source: host,
  ...(power === "shutoff" ? { guest: "off" } : {}),
});

export function alreadyOnTarget(request: MoveRequest, vm: VmObservation): MoveReport {
  const isOff = vm.power === "shutoff";
  const message = `${vm.name} ${isOff ? "is already on" : "already runs on"} ${vm.host}`;
  const checks = [{ rule: "vm-location", severity: "pass", subject: vm.name, message }] as const;
  const runsOn = isOff ? null : vm.host;
  return reportOf({ request: whereFound(request, vm), checks, predicted: null, outcome: "completed", runsOn });
}
