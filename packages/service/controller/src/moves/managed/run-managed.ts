/**
 * Runs the state machine of a migration that a manager carries out, and writes its report.
 *
 * INVARIANT: no effect runs whose state is not in the journal.
 */
import { managedStep } from "@trunkline/migration";
import type { ManagedEffect, ManagedEvent, ManagedStart, MoveState } from "@trunkline/migration";
import { TrunklineError, assert, defined, hostName, managerProductNames, messageOf } from "@trunkline/model";
import type { CheckResult, MoveReport, MoveRequest, NetworkReport, Prediction, VmPlace } from "@trunkline/model";
import type { Journal, ManagedMove, ManagerMigrations, ManagerTask } from "@trunkline/ports";
import type { InformedWorld } from "../../knowledge/knowledge.ts";
import type { MoveObserver } from "../../state/move-observer.ts";
import { autoCancelFailure, reportOf } from "../report.ts";
import { clusterOfMove } from "./judge-managed.ts";
import { PartnerWatch } from "./partner-moves.ts";

const limits = {
  pollMs: 1_000,
  /** Timeout of one call. Proxmox VE gives up on a silent node after 30 s. */
  callMs: 40_000,
} as const;

export interface ManagedRun {
  readonly world: InformedWorld;
  readonly journal: Journal;
  readonly observer: MoveObserver;
  /** Aborting requests a cancellation. The result still arrives when the move is over. */
  readonly cancel: AbortSignal;
  /** Aborting makes the run reject. The manager continues, and the next controller follows its task. */
  readonly leave?: AbortSignal;
  readonly request: MoveRequest;
  readonly checks: readonly CheckResult[];
  readonly predicted: Prediction | null;
  readonly network?: NetworkReport;
  /** Returns evidence that the network has followed the VM to its target. */
  readonly verify?: () => Promise<readonly CheckResult[]>;
}

/** @throws manager.unknown, manager.read-only, manager.login. */
export function migrationsOf(world: InformedWorld, request: MoveRequest): ManagerMigrations {
  const cluster = clusterOfMove(world, request);
  const { migrations } = cluster.manager();
  if (migrations !== undefined) return migrations;
  const product = managerProductNames[cluster.added.access.product];
  throw new TrunklineError("manager.read-only", `Trunkline cannot migrate with ${product}`);
}

export function managedMoveOf({ storage, manager, source, target }: MoveRequest): ManagedMove {
  assert(manager !== undefined, "a managed move names its VM");
  return {
    vm: manager.vm,
    source,
    target,
    partners: manager.partners?.map(({ key }) => key),
    copiesDisks: manager.disks !== undefined,
    targetStorage: storage?.[0]?.to,
  };
}

/**
 * @param first `marked` starts a queued move; `restarted` continues one from the journal.
 * @throws store.failed. The move must then be continued from the journal.
 */
export async function runManagedMove(run: ManagedRun, from: MoveState, first: ManagedEvent): Promise<MoveReport> {
  const { world, journal, observer, request } = run;
  const effects = new ManagedEffects(run);
  const startedMs = world.clock.nowMs();
  let state = from;
  let event: ManagedEvent | undefined = first;
  while (event !== undefined) {
    const step = managedStep(request, state, event);
    if (step.state !== state) {
      await journal.append(request.id, event, step.state);
      observer.phase(step.state.phase, step.state);
    }
    state = step.state;
    event = undefined;
    if (step.effects.length > 0) run.leave?.throwIfAborted();
    for (const effect of step.effects) event = await effects.run(effect);
  }
  const moveMs = Math.round(world.clock.nowMs() - startedMs);
  const base = reportOf({ request, checks: run.checks, predicted: run.predicted, network: run.network, state });
  const { transferredBytes: bytesSent, downtimeMs } = effects.task ?? {};
  const elsewhere = base.failure?.details?.["host"];
  const report: MoveReport = {
    ...base,
    ...(state.phase === "cancelled" && effects.task !== undefined && { runsOn: request.source }),
    ...(state.phase === "cancelled" && effects.isOverdue && { failure: autoCancelFailure.deadline(request) }),
    ...(typeof elsewhere === "string" && { runsOn: hostName(elsewhere) }),
    ...(first.kind === "marked" && { measured: { moveMs, phases: {}, ...defined({ bytesSent, downtimeMs }) } }),
    evidence: [
      ...base.evidence,
      ...effects.partners.evidence(),
      ...(state.phase === "completed" ? ((await run.verify?.()) ?? []) : []),
    ],
  };
  await journal.addReport(request.id, report);
  return report;
}

/** Never rejects: every error becomes an event. */
class ManagedEffects {
  /** The last answer about the task. */
  task: ManagerTask | undefined;
  /** The deadline, and no user, has cancelled the migration. */
  isOverdue = false;
  readonly partners: PartnerWatch;
  readonly #run: ManagedRun;
  readonly #cancel: AbortSignal;
  readonly #startedMs: number;
  #quiet: { readonly state: string; readonly sinceMs: number } | undefined;
  #isCancelReported = false;
  #hasAsked = false;

  constructor(run: ManagedRun) {
    const { world, request, cancel } = run;
    this.#run = run;
    this.partners = new PartnerWatch(run);
    this.#startedMs = world.clock.nowMs();
    const { deadlineMs } = request;
    this.#cancel = deadlineMs === undefined ? cancel : AbortSignal.any([cancel, world.clock.deadline(deadlineMs)]);
  }

  async run(effect: ManagedEffect): Promise<ManagedEvent | undefined> {
    switch (effect.kind) {
      case "start":
        return await this.#start();
      case "cancel": {
        const why = await this.#call(async (migrations, signal) => await migrations.cancel(effect.task, signal)).catch(
          messageOf,
        );
        if (why !== undefined) this.#run.observer.remark(`the migration could not be cancelled: ${why}`);
        return undefined;
      }
      case "observe":
        return await this.#observe(effect.start);
    }
  }

  async #start(): Promise<ManagedEvent> {
    const { request } = this.#run;
    try {
      const answer = await this.#call(
        async (migrations, signal) => await migrations.start(managedMoveOf(request), request.manager?.rateBps, signal),
      );
      if (answer.kind === "refused") return { kind: "start-failed", why: answer.why, isRefused: true };
      return { kind: "task-started", task: answer.task };
    } catch (error) {
      return { kind: "start-failed", why: messageOf(error), isRefused: false };
    }
  }

  async #observe({ mark, task: id, isRefused }: ManagedStart): Promise<ManagedEvent> {
    const { world, request } = this.#run;
    const wake = this.#isCancelReported ? new AbortController().signal : this.#cancel;
    if (this.#hasAsked) await world.clock.sleep(limits.pollMs, wake).catch(() => undefined);
    this.#hasAsked = true;
    if (this.#cancel.aborted && !this.#isCancelReported) {
      this.#isCancelReported = true;
      this.isOverdue = !this.#run.cancel.aborted;
      if (request.manager?.isHaManaged !== true) return { kind: "cancel-requested" };
    }
    try {
      if (id !== undefined) {
        this.task = await this.#call(async (migrations, signal) => await migrations.follow(id, signal));
        if (this.task.state === "running") this.#reportProgress(this.task);
        const awaitsPartners =
          this.task.state === "ended" && (await this.partners.poll(async (key) => await this.#locate(key)));
        return await this.#observed(awaitsPartners ? "running" : this.task.state, this.task.error);
      }
      const move = managedMoveOf(request);
      const task =
        isRefused === true
          ? undefined
          : await this.#call(async (migrations, signal) => await migrations.find(move, mark, signal));
      return task === undefined ? await this.#observed("missing") : { kind: "task-started", task };
    } catch (error) {
      return await this.#observed("unknown", messageOf(error));
    }
  }

  async #observed(task: ManagerTask["state"] | "missing" | "unknown", error?: string): Promise<ManagedEvent> {
    const place = task === "running" ? notAsked : await this.#locate();
    const nowMs = this.#run.world.clock.nowMs();
    const state = `${task} ${place.kind}`;
    if (this.#quiet?.state !== state) this.#quiet = { state, sinceMs: nowMs };
    return { kind: "task-observed", task, ...defined({ error }), place, quietMs: nowMs - this.#quiet.sinceMs };
  }

  async #locate(key = managedMoveOf(this.#run.request).vm): Promise<VmPlace> {
    const { world, request } = this.#run;
    try {
      const manager = clusterOfMove(world, request).manager();
      return await manager.locate(key, world.clock.deadline(limits.callMs));
    } catch (error) {
      return { kind: "unknown", why: messageOf(error) };
    }
  }

  #reportProgress({ transferredBytes, totalBytes, rateBps }: ManagerTask): void {
    if (transferredBytes === undefined || totalBytes === undefined) return;
    this.#run.observer.progress({
      elapsedMs: Math.round(this.#run.world.clock.nowMs() - this.#startedMs),
      memoryTotalBytes: totalBytes,
      memoryRemainingBytes: Math.max(0, totalBytes - transferredBytes),
      memorySentBytes: transferredBytes,
      rateBps,
      round: 1,
      dirtyRateBps: undefined,
    });
  }

  /** Finds the manager for each call, because its login may be replaced during a migration. */
  async #call<T>(call: (migrations: ManagerMigrations, signal: AbortSignal) => Promise<T>): Promise<T> {
    const { world, request } = this.#run;
    return await call(migrationsOf(world, request), world.clock.deadline(limits.callMs));
  }
}

const notAsked: VmPlace = { kind: "unknown", why: "the migration is running" };
