/** Sends random bytes from one host to another for a moment, with the two ends of a relay. */
import { randomBytes } from "node:crypto";
import type { PathTest } from "@trunkline/migration";
import type { PathTestOrder } from "@trunkline/ports";
import { HostProgram } from "../host-programs/host-program.ts";
import type { ProgramHost } from "../host-programs/host-program.ts";
import { systemClock } from "../system/system-clock.ts";

const limits = {
  shortestMs: 150,
  /** TCP reaches the rate of a distant path in the first half of these round trips. */
  roundTrips: 16,
  /** For the start of both ends. */
  startMs: 3_000,
  /** An end that was busy for more of its time may have slowed the test. */
  busyShare: 0.7,
  /** From this share of its rate limit on, the test has reached the limit. */
  reachedShare: 0.8,
} as const;

/** The receiver reports the rate of the path, and the sender its speed of compression. */
interface EndResult {
  readonly bps: number;
  readonly busyShare: number;
}

export async function testPath(
  source: ProgramHost,
  target: ProgramHost,
  { address, port, maxRateBps, roundTripMs = 0 }: PathTestOrder,
  signal: AbortSignal,
): Promise<PathTest> {
  const durationMs = Math.max(limits.shortestMs, limits.roundTrips * roundTripMs);
  const bounded = AbortSignal.any([signal, systemClock.deadline(limits.startMs + 2 * durationMs)]);
  const settings = { secret: randomBytes(32).toString("hex"), testBps: maxRateBps };
  const sender = new HostProgram<EndResult>(source, { name: "relay", label: ["test"] });
  const receiver = new HostProgram<EndResult>(target, { name: "relay", label: ["test"] });
  try {
    const [received, sent] = await Promise.all([
      receiver.ask({ settings, receiveTest: { address, port, seconds: durationMs / 1_000 } }, bounded),
      sender.ask({ settings, sendTest: { address, port } }, bounded),
    ]);
    const wasBusy = Math.max(received.busyShare, sent.busyShare) > limits.busyShare;
    const hasReachedLimit = received.bps >= (maxRateBps ?? Infinity) * limits.reachedShare;
    const bottleneck = hasReachedLimit ? "limit" : wasBusy ? "hosts" : "path";
    return { bps: received.bps, bottleneck, compressionBps: sent.bps };
  } finally {
    void Promise.all([sender.close(), receiver.close()]);
  }
}
