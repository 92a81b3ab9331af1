/**
 * The exchange of test frames: some hosts send labelled frames again and again, until the listeners are done. The matrix,
 * the checks of a migration and running copies all use it.
 */
import { unknown } from "@trunkline/migration";
import type { Known } from "@trunkline/migration";
import type { HostName } from "@trunkline/model";
import { noShell } from "@trunkline/ports";
import type { LabelledFrames, TestFrame, TestFrameRequest, World } from "@trunkline/ports";
import { tryRead } from "../../concurrency/try-read.ts";

const limits = {
  /** The pause between two rounds of frames doubles from the first to the longest. */
  pausesMs: { quick: [25, 400], steady: [200, 700] },
  rounds: 200,
  /** Rounds that must have been sent or received before a missing frame counts as lost. */
  confirmations: 3,
  /** Longest listening times in seconds between two hosts. The second confirms a loss, or waits for a slow sender. */
  pairListenS: [4, 16],
} as const;

export type ExchangeWorld = Pick<World, "packets" | "clock">;
export type LabelledFrame = TestFrame & { readonly label: string };

export interface Senders {
  readonly frames: ReadonlyMap<HostName, readonly LabelledFrame[]>;
  readonly pace: keyof typeof limits.pausesMs;
  /** Waits for a running command at the end, so that no frame leaves later. */
  readonly isTurn?: boolean;
}

export interface Sending {
  /** Start times of the rounds that each host has confirmed so far. */
  readonly times: ReadonlyMap<HostName, readonly number[]>;
  readonly failures: ReadonlyMap<HostName, string>;
  /** Aborts early if no host can send. */
  readonly until: AbortSignal;
}

export interface Capture {
  readonly arrivals: Known<readonly LabelledFrames[]>;
  /** The hosts that sent often enough during the whole listening time. A busy host may start too late. */
  readonly activeSenders: readonly HostName[];
}

export async function whileSending<T>(
  world: ExchangeWorld,
  { frames, pace, isTurn = false }: Senders,
  signal: AbortSignal,
  listen: (sending: Sending) => Promise<T>,
): Promise<T> {
  const { clock } = world;
  const [firstMs, longestMs] = limits.pausesMs[pace];
  const done = new AbortController();
  const until = AbortSignal.any([signal, done.signal]);
  const [times, failures] = [new Map<HostName, number[]>(), new Map<HostName, string>()];
  const sendFrom = async (host: HostName, own: readonly TestFrame[]): Promise<void> => {
    const confirmed: number[] = [];
    times.set(host, confirmed);
    for (let round = 0; round < limits.rounds; round += 1) {
      await clock.sleep(Math.min(longestMs, firstMs * 2 ** round), until);
      const startMs = clock.nowMs();
      const sent = (await world.packets(host)?.sendReverseArp(own, isTurn ? signal : until)) ?? unknown(noShell);
      if (until.aborted) return;
      if (!sent.known) {
        if (failures.set(host, sent.why).size === frames.size) done.abort();
        return;
      }
      confirmed.push(startMs);
    }
  };
  const sending = [...frames].map(async ([host, own]) => await tryRead(sendFrom(host, own)));
  try {
    return await listen({ times, failures, until });
  } finally {
    done.abort();
    await Promise.all(sending);
  }
}

export async function captureAt(
  world: ExchangeWorld,
  host: HostName,
  request: TestFrameRequest,
  { times, until }: Sending,
): Promise<Capture> {
  const arrivals = (await world.packets(host)?.captureTestFrames(request, until)) ?? unknown(noShell);
  const sinceMs = world.clock.nowMs() - request.seconds * 1000;
  const isActive = (rounds: readonly number[]): boolean =>
    rounds.filter((atMs) => atMs >= sinceMs).length >= limits.confirmations;
  return { arrivals, activeSenders: [...times].flatMap(([sender, rounds]) => (isActive(rounds) ? [sender] : [])) };
}

export interface FramePath {
  readonly from: HostName;
  readonly frames: readonly LabelledFrame[];
  readonly to: HostName;
  readonly devices: readonly string[];
  /** True if no further frame is needed. */
  readonly isComplete: (arrivals: readonly LabelledFrames[]) => boolean;
}

export interface Passage {
  readonly arrivals: readonly LabelledFrames[];
  /** Set if a missing frame proves nothing. */
  readonly doubt?: Known<never> | undefined;
}

/** Sends frames from one host to another. Ends as soon as all have arrived. */
export async function passFrames(world: ExchangeWorld, path: FramePath, signal: AbortSignal): Promise<Passage> {
  const { from, to, frames, devices, isComplete } = path;
  const labels = [...new Set(frames.map(({ label }) => label))];
  return await whileSending(world, { frames: new Map([[from, frames]]), pace: "quick" }, signal, async (sending) => {
    const arrivals: LabelledFrames[] = [];
    for (const [at, seconds] of limits.pairListenS.entries()) {
      const maxFrames = frames.length * (at === 0 ? 1 : limits.confirmations);
      const captures = devices.map(
        async (device) => await captureAt(world, to, { devices: [device], seconds, labels, maxFrames }, sending),
      );
      const capture = await mostTelling(captures);
      const failure = sending.failures.get(from);
      if (failure !== undefined) return { arrivals, doubt: unknown(`${from} could not send a test frame: ${failure}`) };
      if (!capture.arrivals.known) return { arrivals, doubt: capture.arrivals };
      arrivals.push(...capture.arrivals.value);
      const count = capture.arrivals.value.reduce((sum, one) => sum + one.frames, 0);
      const isConfirmed = count < maxFrames ? capture.activeSenders.includes(from) : at > 0;
      if (isComplete(arrivals) || isConfirmed) return { arrivals };
    }
    return { arrivals, doubt: unknown(`${from} was too slow to send test frames while ${to} listened`) };
  });
}

/** Only one uplink leads to the other host, so the first capture with frames is enough. */
async function mostTelling(captures: readonly Promise<Capture>[]): Promise<Capture> {
  const withFrames = captures.map(async (pending) => {
    const capture = await pending;
    if (capture.arrivals.known && capture.arrivals.value.length > 0) return capture;
    throw new Error("no frame was captured");
  });
  return await Promise.any(withFrames).catch(async () => {
    const all = await Promise.all(captures);
    const none = { arrivals: unknown("no uplink forwards the frames"), activeSenders: [] };
    return all.find(({ arrivals }) => !arrivals.known) ?? all[0] ?? none;
  });
}
