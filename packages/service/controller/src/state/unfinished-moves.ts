/** Unfinished moves in memory. If memory and journal differ, the journal is right. */
import type { CopyCurve, MoveState } from "@trunkline/migration";
import type { MoveId, MoveRequest, Prediction, WaitReason, VmId } from "@trunkline/model";
import type { JournalMove, TransferProgress } from "@trunkline/ports";
import type { MoveInFlight, VmFacts } from "@trunkline/scheduler";
import type { MoveQueueStatus } from "../plane/control-plane.ts";
import { copiedRatio } from "@trunkline/model";

export interface WaitingMove {
  readonly request: MoveRequest;
  /** Time of the request, ISO 8601. With equal priority, the earlier request starts first. */
  readonly askedAt: string;
  /** Number that orders requests of the same millisecond. */
  readonly sequence: number;
  waitsFor: readonly WaitReason[];
  notBeforeMs: number;
}

export interface RunningMove {
  request: MoveRequest;
  readonly shareBps?: number;
  maxRateBps?: number;
  readonly cancel: AbortController;
  progress: TransferProgress | null;
  predicted: Prediction | null;
  readonly curve: CopyCurve;
  hasBegun: boolean;
  /** True until the first state after `queued`. No host has been asked to migrate until then. */
  isQueued: boolean;
  /** The VM was known to write little when the move was admitted. Later, its load includes the migration. */
  readonly isQuiet: boolean;
  /** Set from the last pass on, when the next move may be checked. Resolves to false if it fails, or cuts its VM off. */
  succeeds?: Promise<boolean>;
  /** Set when the report is published. Resolves when the snapshot shows the result, and the move is no longer listed. */
  ends?: Promise<void>;
}

export interface InterruptedMove {
  readonly request: MoveRequest;
  state: MoveState;
  readonly cancel: AbortController;
  predicted: Prediction | null;
  isBeingSettled: boolean;
  againAtMs: number;
  tries: number;
}

type MoveJob = NonNullable<VmFacts["move"]>;

export class UnfinishedMoves {
  /** Accepted requests that are being written to the journal. */
  readonly entering = new Set<MoveRequest>();
  readonly waiting = new Map<MoveId, WaitingMove>();
  readonly running = new Map<MoveId, RunningMove>();
  readonly interrupted = new Map<MoveId, InterruptedMove>();
  #count = 0;

  enqueue({ request, createdAt }: Pick<JournalMove, "request" | "createdAt">): void {
    this.#count += 1;
    this.waiting.set(request.id, { request, askedAt: createdAt, sequence: this.#count, waitsFor: [], notBeforeMs: 0 });
  }

  admitted(): readonly MoveRequest[] {
    return [...this.interrupted.values(), ...this.running.values()].map((move) => move.request);
  }

  /** Lets a request that follows the report of a move wait until that move has ended. @param vm its ID or name. */
  async afterReported(vm: string): Promise<void> {
    for (const { request, ends } of this.running.values()) if (request.vm === vm || request.vmName === vm) await ends;
  }

  unsettled(): readonly MoveRequest[] {
    return [...this.interrupted.values()].map(({ request }) => request);
  }

  all(): readonly MoveRequest[] {
    return [...this.admitted(), ...[...this.waiting.values()].map(({ request }) => request)];
  }

  inFlight(): readonly (MoveRequest & MoveInFlight)[] {
    const of =
      (isUnsettled: boolean) =>
      ({ request, shareBps, succeeds }: Pick<RunningMove, "request" | "shareBps" | "succeeds">) => ({
        ...request,
        ...(shareBps === undefined ? {} : { maxRateBps: shareBps }),
        isUnsettled,
        hasArrived: succeeds !== undefined,
      });
    return [...[...this.interrupted.values()].map(of(true)), ...[...this.running.values()].map(of(false))];
  }

  admittedBefore(id: MoveId): readonly MoveRequest[] {
    const admitted = this.admitted();
    const at = admitted.findIndex((request) => request.id === id);
    return at < 0 ? admitted : admitted.slice(0, at);
  }

  queueStatusOf(id: MoveId): MoveQueueStatus {
    const running = this.running.get(id);
    const waiting = this.waiting.get(id);
    return {
      waitsFor: waiting?.waitsFor ?? [],
      maxRateBps: running?.maxRateBps ?? (running ?? waiting)?.request.maxRateBps ?? null,
      progress: running?.progress ?? null,
      predicted: running?.predicted ?? null,
      curve: running?.curve.points() ?? [],
    };
  }

  /** Returns the foremost migration of each VM: an unsettled one, else a running one, else the first in the queue. */
  jobs(): ReadonlyMap<VmId, MoveJob> {
    const jobs = new Map<VmId, MoveJob>();
    const add = (request: MoveRequest, job: Omit<MoveJob, "request">): void => {
      const isAutomatic = request.asked.origin !== "operator";
      const { id, source, target } = request;
      if (!jobs.has(request.vm)) jobs.set(request.vm, { ...job, request: { id, source, target, isAutomatic } });
    };
    for (const { request, state } of this.interrupted.values())
      if (state.phase === "reconciling") add(request, { phase: "unsettled", why: state.why, progress: null });
      else add(request, { phase: "running", why: null, progress: null });
    for (const { request, progress } of this.running.values())
      add(request, { phase: "running", why: null, progress: copiedRatio(progress) });
    for (const { request, waitsFor } of this.waiting.values())
      add(request, { phase: "queued", why: waitsFor[0]?.message ?? null, progress: null });
    for (const request of this.entering) add(request, { phase: "queued", why: null, progress: null });
    return jobs;
  }

  isIdle(): boolean {
    return this.waiting.size + this.running.size + this.interrupted.size === 0;
  }
}

export const interruptedMove = ({ request, state, report }: JournalMove): InterruptedMove => ({
  request,
  state,
  cancel: new AbortController(),
  predicted: report?.predicted ?? null,
  isBeingSettled: false,
  againAtMs: 0,
  tries: 0,
});
