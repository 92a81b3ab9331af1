import { accuracyOf, isCancellable, networkChoicesOf } from "@trunkline/migration";
import type { PredictedMove } from "@trunkline/migration";
import { TrunklineError, acceptedIn, defined, isBlocked, taskId, unknownsOf, vmsNamed } from "@trunkline/model";
import type {
  Accuracy,
  ErrorCode,
  MoveId,
  MovePreview,
  MoveReport,
  MoveRequest,
  VmId,
  VmObservation,
  VmTargets,
} from "@trunkline/model";
import { refuseManaged, sharedLimits, unlessAborted } from "@trunkline/ports";
import type { JournalMove, MovePage, Transition } from "@trunkline/ports";
import { targetsOf, vmRefusal } from "@trunkline/scheduler";
import { checkSwitchOver } from "./copy/switch-over.ts";
import type { ClusterView } from "../hosts/cluster-view.ts";
import type { MovePlane, MoveSpec, MoveView } from "../plane/control-plane.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import { freeMemoryOf } from "../facts/host/free-memory.ts";
import { cheaperTimeOf } from "./cheaper-time.ts";
import { requestWithTarget } from "./choose-target.ts";
import { chooseVm } from "../state/choose-vm.ts";
import { alreadyOnTarget, isThere } from "./execute-move.ts";
import { judgeMove } from "./judge-move.ts";
import type { MoveEvents } from "../state/move-events.ts";
import type { MoveQueue } from "./move-queue.ts";
import { defaultMoveOptions, moveVerdicts } from "./planned-verdict.ts";
import type { VerdictOptions } from "./planned-verdict.ts";
import { reportOf } from "./report.ts";
import type { UnfinishedMoves } from "../state/unfinished-moves.ts";
import { clusterOfMove, judgeManagedMove } from "./managed/judge-managed.ts";
import { RecentPreviews } from "../state/recent-previews.ts";
import type { TaskLog } from "../state/task-log.ts";
import type { WakeFor } from "../state/wake-for.ts";
import type { Activities } from "../state/activities.ts";

export interface MoveRequestsOptions {
  readonly cluster: ClusterView;
  readonly intents: CurrentIntents;
  readonly activities: Activities;
  readonly moves: MoveQueue;
  readonly moveEvents: MoveEvents;
  readonly taskLog: TaskLog;
  readonly context: () => VerdictOptions;
  readonly outlivesProcess: boolean;
  readonly wakeFor: WakeFor;
  /** Aborts when the controller stops. */
  readonly stopSignal: AbortSignal;
}

export class MoveRequests implements MovePlane {
  readonly unfinished: UnfinishedMoves;
  readonly #options: MoveRequestsOptions;
  #knownPreviews: RecentPreviews | undefined;

  constructor(options: MoveRequestsOptions) {
    this.#options = options;
    this.unfinished = options.moves.unfinished;
  }

  async request(spec: MoveSpec, actor: string, signal = this.#options.stopSignal): Promise<MoveView> {
    const { cluster, intents, moves } = this.#options;
    cluster.requireReady();
    await unlessAborted(this.unfinished.afterReported(spec.vm), signal);
    this.#refuseBusy(spec);
    const request = this.#comparedWithPreview(await this.#requestOf(spec, actor, signal, this.#options.wakeFor));
    intents.refuseArrival(request.target);
    await moves.request(await this.#withAccepted(request, signal), spec.queue === true);
    return await this.find(request.id);
  }

  async preview(spec: MoveSpec, signal: AbortSignal): Promise<MovePreview> {
    await this.#options.cluster.observe(signal);
    const asked = await this.#requestOf(spec, "preview", signal);
    if (asked.choice !== undefined) this.#previews.add(asked.vm, [asked]);
    const { world, store, snapshot } = await this.#contextOf(asked);
    const vm = chooseVm(snapshot, asked.vm, asked.target);
    if (isThere(vm, asked)) return alreadyOnTarget(asked, vm);
    const judged = await this.#judge(asked, vm, signal);
    const lacks =
      "facts" in judged && !isBlocked(judged.checks)
        ? await checkSwitchOver(world, judged.request, judged.facts.vm, signal)
        : [];
    const report = reportOf({ ...judged, checks: [...judged.checks, ...lacks], outcome: "refused", runsOn: vm.host });
    const nowMs = Date.parse(world.clock.timestamp());
    const cheaper = "facts" in judged ? await cheaperTimeOf(store.loads, vm, judged, nowMs) : undefined;
    const freeMemory =
      "facts" in judged ? await freeMemoryOf(world.hypervisor(vm.host), judged.facts.vm, signal) : undefined;
    const networkChoices = "facts" in judged ? networkChoicesOf(judged.facts) : undefined;
    const unknowns = unknownsOf([report]);
    return {
      ...report,
      ...defined({ cheaper, freeMemory, networkChoices }),
      unknowns,
      outcome: isBlocked(report.checks) ? "refused" : "ready",
    };
  }

  async targets(id: VmId, signal: AbortSignal): Promise<VmTargets> {
    await this.#options.cluster.observe(signal);
    await this.#options.cluster.preparePlacement();
    const context = this.#options.context();
    const vm = chooseVm(context.snapshot, id, undefined);
    const input = { snapshot: context.snapshot, arrivals: this.unfinished.all(), resting: new Map() };
    const open = targetsOf(input, id)?.targets.filter(({ obstacle }) => obstacle === null) ?? [];
    const verdicts = moveVerdicts({ ...context, choosesTarget: true }, defaultMoveOptions, "operator");
    await verdicts.ask(
      open.map(({ host }) => ({ vm, target: host })),
      signal,
    );
    const found = targetsOf(input, id, verdicts.of);
    if (found === undefined) throw new TrunklineError("vm.unknown", `no reachable host runs a VM "${vm.name}"`);
    return found;
  }

  async cancel(id: MoveId, actor: string): Promise<MoveView> {
    const { moves, moveEvents, taskLog } = this.#options;
    const { state, request } = await this.find(id);
    if (isCancellable(state)) moveEvents.remark(request, `${actor} cancels the migration`);
    // The copy ends without waiting for the store, which may hang.
    const [, isDone] = isCancellable(state)
      ? await Promise.all([taskLog.markCancelled(taskId("move", id), actor), moves.cancel(id)])
      : [undefined, false];
    return await this.#changed(id, isDone, "move.too-late", "can no longer be cancelled");
  }

  async setPriority(id: MoveId, priority: number, actor: string): Promise<MoveView> {
    const isDone = await this.#options.moves.reprioritise(id, priority);
    const move = await this.#changed(id, isDone, "move.not-waiting", "is no longer queued");
    this.#options.moveEvents.remark(move.request, `${actor} sets the priority to ${priority}`);
    return move;
  }

  async limitRate(id: MoveId, maxRateBps: number, actor: string): Promise<MoveView> {
    const running = this.unfinished.running.get(id)?.request;
    if (running !== undefined)
      refuseManaged(this.#options.context().world, running.source, "the rate of a running migration");
    const isDone = await this.#options.moves.limitRate(id, maxRateBps);
    const move = await this.#changed(id, isDone, "move.too-late", "no longer sends memory");
    this.#options.moveEvents.remark(move.request, `${actor} limits the rate to ${maxRateBps / 1e6} Mbit/s`);
    return move;
  }

  async find(id: MoveId): Promise<MoveView> {
    const move = await this.#options.context().store.journal.findMove(id);
    if (move === undefined) throw new TrunklineError("move.unknown", `there is no migration ${id}`);
    return this.#viewOf(move);
  }

  async page(page: MovePage): Promise<readonly MoveView[]> {
    const moves = await this.#options.context().store.journal.pageMoves(page);
    return moves.map((move) => this.#viewOf(move));
  }

  async accuracy(of: Pick<MovePage, "vm" | "host">): Promise<Accuracy> {
    const moves = await this.page({ ...of, isOver: true, limit: sharedLimits.journalRows });
    return accuracyOf(moves.flatMap(({ report }) => (report === null ? [] : predictedMove(report))));
  }

  async transitions(id: MoveId): Promise<readonly Transition[]> {
    await this.find(id);
    return await this.#options.context().store.journal.transitions(id);
  }

  async #changed(id: MoveId, isDone: boolean, code: ErrorCode, why: string): Promise<MoveView> {
    const move = await this.find(id);
    if (isDone) return move;
    throw new TrunklineError(code, `the migration ${id} of ${move.request.vmName} is ${move.state.phase} and ${why}`);
  }

  async #requestOf(spec: MoveSpec, by: string, signal: AbortSignal, wakeFor?: WakeFor): Promise<MoveRequest> {
    const { context, outlivesProcess, cluster } = this.#options;
    if (spec.target === undefined) await cluster.preparePlacement();
    const asked = { by, origin: "operator", outlivesProcess } as const;
    return await requestWithTarget({ ...context(), arrivals: this.unfinished.all(), wakeFor }, spec, asked, signal);
  }

  async #contextOf(asked: MoveRequest): Promise<VerdictOptions> {
    if (asked.manager !== undefined)
      await clusterOfMove(this.#options.context().world, asked).refresh(asked.manager.vm);
    return this.#options.context();
  }

  async #judge(asked: MoveRequest, vm: VmObservation, signal: AbortSignal) {
    const { world, store, ...context } = this.#options.context();
    return await (asked.manager === undefined
      ? judgeMove({ ...context, world, store }, asked, vm, signal)
      : judgeManagedMove(world, store.journal, asked, context, signal));
  }

  /** A migration that may have to wait notes the findings of now, because the person has not seen later ones. */
  async #withAccepted(request: MoveRequest, signal: AbortSignal): Promise<MoveRequest> {
    if ((request.accept ?? []).length === 0 || this.unfinished.all().length === 0) return request;
    const vm = chooseVm((await this.#contextOf(request)).snapshot, request.vm, request.target);
    const checks = isThere(vm, request) ? [] : (await this.#judge(request, vm, signal)).checks;
    return { ...request, accepted: acceptedIn(checks) };
  }

  /** The targets that dry runs have chosen, by VM. */
  get #previews(): RecentPreviews {
    return (this.#knownPreviews ??= new RecentPreviews(this.#options.context().world.clock));
  }

  #comparedWithPreview(request: MoveRequest): MoveRequest {
    const { vm, target, choice } = request;
    const shown = this.#previews.take(vm)?.[0]?.target ?? target;
    if (choice === undefined || shown === target) return request;
    const [reason = "it is no longer a candidate"] = choice.others.find(({ host }) => host === shown)?.why ?? [];
    return { ...request, choice: { ...choice, why: `${choice.why}; the dry run showed ${shown} (${reason})` } };
  }

  /** @throws move.unsettled, vm.busy. */
  #refuseBusy({ vm, target, queue = false }: MoveSpec): void {
    const view = this.#options.activities.now();
    const [first, ...others] = vmsNamed(view.snapshot.vms, vm);
    // The choice of the VM reports an unknown or ambiguous name.
    if (first === undefined || others.some(({ id }) => id !== first.id)) return;
    const facts = view.factsOf(first);
    const refusal = vmRefusal(facts, "migrate");
    if (facts.move === undefined || refusal?.kind !== "blocked") return;
    const other = facts.move.request;
    // A request may follow another migration, or repeat it.
    if (refusal.code === "vm.busy" && (queue || target === other.target)) return;
    const details = { moveId: other.id, source: other.source, target: other.target };
    throw new TrunklineError(refusal.code, refusal.message, { details, ...defined({ hint: refusal.hint }) });
  }

  #viewOf(move: JournalMove): MoveView {
    return { ...move, ...this.unfinished.queueStatusOf(move.request.id) };
  }
}

/** Excludes cancelled moves: their copy might never have ended. */
function predictedMove({ outcome, predicted, measured }: MoveReport): readonly PredictedMove[] {
  if (outcome !== "completed" || predicted === null) return [];
  if (measured?.downtimeMs === undefined || measured.bytesSent === undefined) return [];
  const { moveMs: totalMs, downtimeMs, bytesSent: bytes } = measured;
  return [{ predicted, measured: { totalMs, downtimeMs, bytes } }];
}
