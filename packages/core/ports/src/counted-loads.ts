import type { LossRatios, PhysicalPortCounters, PortLoad } from "@trunkline/model";

export interface Counted {
  readonly atMs: number;
  /** The same moment as a timestamp. */
  readonly at?: string;
  readonly counters: readonly PhysicalPortCounters[];
}

const bitsPerByte = 8;
const msPerSecond = 1_000;
const narrow = 2 ** 32;

/**
 * A decreasing 32-bit counter is treated as one wrap-around. A decreasing 64-bit counter was reset, so the port has no
 * load value.
 */
export function loadsBetween(before: Counted, after: Counted): readonly PortLoad[] {
  const seconds = (after.atMs - before.atMs) / msPerSecond;
  if (seconds <= 0) return [];
  const known = new Map(before.counters.map((one) => [one.port, one]));
  return after.counters.flatMap((now) => {
    const then = known.get(now.port);
    if (then === undefined) return [];
    const grown = (from: number, to: number): number => (to < from && now.bits === 32 ? to + narrow : to) - from;
    const [received, sent] = [grown(then.receivedBytes, now.receivedBytes), grown(then.sentBytes, now.sentBytes)];
    if (received < 0 || sent < 0) return [];
    const rate = (bytes: number): number => Math.round((bytes * bitsPerByte) / seconds);
    return [{ port: now.port, receivedBps: rate(received), sentBps: rate(sent), ...lossBetween(then, now) }];
  });
}

/** Minimum number of errors or drops that count as loss. Fewer are not significant on a link with little traffic. */
const fewFrames = 10;

function lossBetween(before: PhysicalPortCounters, after: PhysicalPortCounters): LossRatios {
  if (before.faults === undefined || after.faults === undefined) return {};
  const errors = after.faults.errors - before.faults.errors;
  const drops = after.faults.drops - before.faults.drops;
  const passed = after.receivedFrames - before.receivedFrames + after.sentFrames - before.sentFrames;
  const all = passed + errors + drops;
  if (errors < 0 || drops < 0 || passed < 0) return {};
  return {
    ...(errors >= fewFrames && { errorRatio: errors / all }),
    ...(drops >= fewFrames && { dropRatio: drops / all }),
  };
}
