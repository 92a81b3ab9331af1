/** Writes the events of moves to the event log. Errors are logged and never end a move. */
import { messageOf } from "@trunkline/model";
import type { ClusterEvent, MoveId, MoveReport, MoveRequest } from "@trunkline/model";
import type { DiskCopyProgress, EventLog, ServiceLog, TransferProgress } from "@trunkline/ports";
import { Signal } from "../concurrency/signal.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import { observedWorld } from "../metrics/measured-ports.ts";
import type { MoveObserver } from "./move-observer.ts";

export interface MoveProgress {
  readonly move: MoveId;
  readonly progress: TransferProgress;
  readonly predictedMs?: number | undefined;
}

const noMemory = {
  memoryTotalBytes: 0,
  memoryRemainingBytes: 0,
  memorySentBytes: 0,
  rateBps: undefined,
  round: 0,
  dirtyRateBps: undefined,
} as const;

/** The progress of work that copies only disks. */
export const diskProgress = (
  elapsedMs: number,
  { copiedBytes, totalBytes }: Pick<DiskCopyProgress, "copiedBytes" | "totalBytes">,
): TransferProgress => ({ ...noMemory, elapsedMs, disks: { totalBytes, remainingBytes: totalBytes - copiedBytes } });

export class MoveEvents {
  readonly progress = new Signal<MoveProgress>();
  readonly #events: EventLog;
  readonly #log: ServiceLog;

  constructor(events: EventLog, log: ServiceLog) {
    this.#events = events;
    this.#log = log;
  }

  /** @param onProgress returns the predicted duration of the whole move. */
  observerOf(request: MoveRequest, onProgress: (progress: TransferProgress) => number | undefined): MoveObserver {
    const { id, vmName } = request;
    return {
      // The journal creates its own event for each state. The log also works without the journal.
      phase: (phase, state) => {
        const step = "step" in state ? { step: state.step } : {};
        this.#log.transition?.(`migration of ${vmName}: ${phase}`, { move: id, phase, ...step });
      },
      progress: (progress) => {
        this.progress.emit({ move: id, progress, predictedMs: onProgress(progress) });
      },
      remark: (text) => this.remark(request, text),
    };
  }

  remark({ id, vmName }: Pick<MoveRequest, "id" | "vmName">, text: string): void {
    this.#log.info(text, { move: id });
    void this.publish({ kind: "move-remark", move: id, vmName, text });
  }

  log(text: string, move: MoveId): void {
    this.#log.info(text, { move });
  }

  copies(move: MoveId, elapsedMs: number, copy: DiskCopyProgress): void {
    this.progress.emit({ move, progress: diskProgress(elapsedMs, copy) });
  }

  worldOf(world: InformedWorld, { id }: MoveRequest): InformedWorld {
    const { call } = this.#log;
    if (call === undefined) return world;
    return observedWorld(world, (name, seconds, isFailed, host) => {
      const where = host === undefined ? {} : { host };
      call(`libvirt: ${name}`, { move: id, ...where, call: name, ms: Math.round(seconds * 1_000), failed: isFailed });
    });
  }

  report({ outcome, failure, vm, source, target }: MoveReport, request: MoveRequest): void {
    const why = failure === null ? "" : `, ${failure.message}`;
    this.#log.info(`migration of ${vm} from ${source} to ${target}: ${outcome}${why}`, { move: request.id });
  }

  warn(text: string, request: Pick<MoveRequest, "id">): void {
    this.#log.warn(text, { move: request.id });
  }

  /** Logs store errors instead of throwing them, because they must not end a move. */
  async publish(event: ClusterEvent): Promise<void> {
    try {
      await this.#events.append(event);
    } catch (error) {
      this.#log.warn(`could not store an event: ${messageOf(error)}`, { kind: event.kind });
    }
  }
}
