import { setTimeout as pause } from "node:timers/promises";
import type { Service } from "@trunkline/controller";
import type { Lab } from "@trunkline/lab";
import type { PredictedMove } from "@trunkline/migration";
import { hostName } from "@trunkline/model";
import type { MoveReport, Prediction } from "@trunkline/model";
import type { EventLog } from "@trunkline/ports";
import type { GridCase } from "./grid.ts";

export interface Figures {
  readonly totalMs: number;
  readonly downtimeMs: number;
  readonly bytes: number;
}

export interface CaseResult {
  readonly of: GridCase;
  readonly predicted: Prediction;
  /** `null` if the migration was cancelled after the timeout. */
  readonly measured: Figures | null;
  readonly memoryErrors: number;
  readonly recordsLost: number;
}

export interface Bench {
  readonly lab: Lab;
  readonly service: Service;
  readonly events: EventLog;
  readonly signal: AbortSignal;
}

export const vm = "vm1";

export async function tryCase({ lab, service, events, signal }: Bench, of: GridCase): Promise<CaseResult> {
  const { bufferMiB, workingSetMiB, dirtyMiBps } = of;
  const loaded = await lab.loadGuest(vm, { bufferMiB, workingSetMiB, rateMiBps: dirtyMiBps });
  if (loaded === undefined) throw new TypeError(`the guest ${vm} did not accept its load settings`);
  await pause(settleMs, undefined, { signal });
  const snapshot = await service.cluster.refresh(signal);
  const source = snapshot.vms.find(({ name, power }) => name === vm && power === "running")?.host;
  const target = snapshot.hosts.find(({ name }) => name !== source)?.name;
  if (source === undefined || target === undefined) throw new TypeError(`${vm} is not running on any host`);
  const report = await moved({ lab, service, events, signal }, of, target);
  if (report.predicted === null)
    throw new TypeError(`the migration has no prediction: ${report.failure?.message ?? ""}`);
  const { predicted, measured, outcome } = report;
  const isOver = outcome === "completed" && measured?.downtimeMs !== undefined && measured.bytesSent !== undefined;
  if (!isOver && outcome !== "cancelled")
    throw new TypeError(`the move ended ${outcome}: ${report.failure?.message ?? ""}`);
  const status = await lab.guestStatus(vm, { verify: true });
  if (status === undefined) throw new TypeError(`${vm} does not answer after its move`);
  return {
    of,
    predicted,
    measured: isOver
      ? { totalMs: measured.moveMs, downtimeMs: measured.downtimeMs ?? 0, bytes: measured.bytesSent ?? 0 }
      : null,
    memoryErrors: status.memoryErrors,
    recordsLost: status.diskVerifyErrors + status.writeErrors,
  };
}

/**
 * Timeout of a migration: several times the transfer time of the guest's memory. Auto-converge throttles the guest only
 * every few seconds and needs longer.
 */
const timeoutMsOf = ({ rateMiBps, mode }: GridCase): number =>
  baseTimeoutMs + (timeoutRounds[mode === "auto-converge" ? "slowed" : "free"] * memoryMiBMax * 1000) / rateMiBps;

/** If the predicted duration exceeds the timeout, the prediction counts as "does not converge". */
export const judgedWithinTimeout = ({ of, predicted, measured }: CaseResult): PredictedMove => ({
  predicted: { ...predicted, converges: predicted.converges && predicted.totalMs <= timeoutMsOf(of) },
  measured,
});

async function moved({ service, events, signal }: Bench, of: GridCase, target: string): Promise<MoveReport> {
  let resolveReported: () => void = () => undefined;
  const reported = new Promise<void>((resolve) => {
    resolveReported = resolve;
  });
  const { rateMiBps, maxDowntimeMs, mode } = of;
  const spec = {
    vm,
    target: hostName(target),
    driver: "client",
    mode,
    maxRateBps: rateMiBps * 1024 * 1024 * 8,
    maxDowntimeMs,
    handover: false,
    priority: 0,
  } as const;
  const { request } = await service.moves.request(spec, "bench");
  const stop = events.onAppend(({ event }) => {
    if (event.kind === "move-reported" && event.move === request.id) resolveReported();
  });
  const timeout = new AbortController();
  const givenUp = pause(timeoutMsOf(of), undefined, { signal: AbortSignal.any([timeout.signal, signal]) }).then(
    async () => await service.moves.cancel(request.id, "bench").catch(() => undefined),
    () => undefined,
  );
  try {
    const { report: early } = await service.moves.find(request.id);
    if (early === null) await reported;
    const { report } = await service.moves.find(request.id);
    if (report === null) throw new TypeError("a reported move has no report");
    return report;
  } finally {
    timeout.abort();
    stop();
    await givenUp;
  }
}

const settleMs = 1_500;
const baseTimeoutMs = 15_000;
const timeoutRounds = { free: 4, slowed: 8 } as const;
const memoryMiBMax = 190;
