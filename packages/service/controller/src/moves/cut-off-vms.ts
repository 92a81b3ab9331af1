/** Decides whether a migration has cut its VM off, asks such VMs again until they answer, and undoes optional migrations. */
import { messageOf } from "@trunkline/model";
import type { Asked, MoveReport, MoveRequest, Snapshot, VmId } from "@trunkline/model";
import type { Journal, ServiceLog } from "@trunkline/ports";
import { tryRead } from "../concurrency/try-read.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { askAgain } from "./verify/ask-again.ts";

const limits = {
  /** The pause between two tests grows from the first to the longest. */
  firstPauseMs: 5_000,
  longestPauseMs: 60_000,
  pauseGrowth: 1.2,
  /** Time limit of one test. */
  askMs: 60_000,
  /** The first rounds each try to move the VM back. Later only some do, because each refusal leaves a record. */
  quickReturns: 12,
  roundsPerReturn: 10,
} as const;

/** The alarm, the ban of the target and the plans all follow this answer. */
export const hasCutOff = <Report extends Pick<MoveReport, "reached">>(
  report: Report | null,
): report is Report & { readonly reached: false } => report?.reached === false;

/** True for load balancing and standby, which take no risks. */
export const isOptionalMove = ({ origin, isOptional, undoes }: Asked): boolean =>
  (origin === "drs" || isOptional === true) && undoes === undefined;

/** True if a trial ended without a result, for example because the controller died. */
export const isUnverifiedTrial = ({ reached, evidence }: MoveReport, { isTrial }: MoveRequest): boolean =>
  isTrial === true &&
  reached === null &&
  !evidence.some(({ rule, severity }) => rule === "network-trial" && severity === "pass");

export type CorrectedJournal = Pick<Journal, "pageMoves" | "addReport" | "readOnly">;

/** Asks the VM again. If it answers, corrects the report, which ends the alarm and the ban. */
export async function isStillCutOff(
  world: InformedWorld,
  journal: CorrectedJournal,
  request: MoveRequest,
  report: MoveReport,
  signal: AbortSignal,
): Promise<boolean> {
  const corrected = await tryRead(
    askAgain(world, request, report, AbortSignal.any([signal, world.clock.deadline(limits.askMs)])),
  );
  if (!corrected.known || corrected.value === undefined || signal.aborted) return true;
  if (!journal.readOnly) await journal.addReport(request.id, corrected.value);
  return false;
}

export interface CutOffVmsOptions {
  readonly world: InformedWorld;
  readonly store: { readonly journal: CorrectedJournal & Pick<Journal, "summaries" | "findMove"> };
  readonly snapshot: () => Pick<Snapshot, "vms">;
  readonly log: Pick<ServiceLog, "warn">;
  readonly moveBack: (request: MoveRequest) => Promise<void>;
}

export class CutOffVms {
  readonly #options: CutOffVmsOptions;
  readonly #watched = new Map<VmId, MoveReport>();
  #stopped: AbortSignal | undefined;

  constructor(options: CutOffVmsOptions) {
    this.#options = options;
  }

  async start(stopped: AbortSignal): Promise<void> {
    this.#stopped = stopped;
    const { journal } = this.#options.store;
    const verified = (await journal.summaries()).filter(({ report }) => report?.reached !== undefined);
    for (const { request, report } of new Map(verified.toReversed().map((move) => [move.request.vm, move])).values()) {
      const move = hasCutOff(report) || request.isTrial === true ? await journal.findMove(request.id) : undefined;
      if (move !== undefined && move.report !== null) this.note(move.report, move.request);
    }
  }

  note(report: MoveReport, request: MoveRequest): void {
    if (report.reached === undefined || this.#stopped === undefined) return;
    this.#watched.delete(request.vm);
    if (!hasCutOff(report) && !isUnverifiedTrial(report, request)) return;
    this.#watched.set(request.vm, report);
    void tryRead(this.#watch(request, report, this.#stopped));
  }

  async #watch(request: MoveRequest, report: MoveReport, stopped: AbortSignal): Promise<void> {
    const { world, store, snapshot, log, moveBack } = this.#options;
    let attempts = 0;
    for (let round = 0; !stopped.aborted; round += 1) {
      await world.clock.sleep(
        Math.min(limits.longestPauseMs, limits.firstPauseMs * limits.pauseGrowth ** round),
        stopped,
      );
      if (this.#watched.get(request.vm) !== report) return;
      if (!snapshot().vms.some(({ id, host }) => id === request.vm && host === request.target)) continue;
      try {
        const isUrgent = attempts === 0 && request.isTrial === true;
        if (!isUrgent && !(await isStillCutOff(world, store.journal, request, report, stopped))) return;
        const isDue = attempts < limits.quickReturns || attempts % limits.roundsPerReturn === 0;
        attempts += 1;
        if (isDue && isOptionalMove(request.asked) && this.#watched.get(request.vm) === report) await moveBack(request);
      } catch (error) {
        log.warn(`could not test or move back ${request.vmName}, which may be cut off: ${messageOf(error)}`);
      }
    }
  }
}
