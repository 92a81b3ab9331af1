/**
 * Keeps the downtime of a copy that is compressed outside QEMU.
 *
 * QEMU pauses the guest when the rest fits into the downtime limit at the rate that it has just measured. Behind a relay,
 * this rate is a multiple of the link's, although the last pages may not compress at all. So the switch-over is held
 * back until QEMU is limited to the rate of the link, and has measured again.
 */
import type { CopySample } from "./copy-trace.ts";
import { shareMs } from "./rate-shares.ts";
import type { CopyEnd } from "./switch-over-hold.ts";

/** Longest time that the link needs for the data in the relay's buffers, which QEMU counts as sent. */
export const relayBufferMs = (wireBps: number): number => Math.ceil(queueMs + (socketBytes * 8_000) / wireBps);

/** False once the first round has shown that the relay sends the memory as it is. */
export const isRateInflated = ({ memorySentBytes, pageBytes = Infinity }: CopySample): boolean =>
  memorySentBytes < leastSampleBytes || pageBytes > leastInflation * memorySentBytes;

/** True from the end of the second round on. Later rounds are small, or belong to a guest that must be slowed down. */
export const isRelayEnding = ({ round, memoryRemainingBytes, rateBps = 0 }: CopyEnd): boolean =>
  round > 2 || (round === 2 && memoryRemainingBytes * 8_000 <= rateBps * shareMs);

/** Time after which QEMU's measured rate reflects a new limit. */
export const remeasureMs = shareMs;

/**
 * Time after which QEMU is no longer limited to the rate of the link, which may have been measured in a bad moment. It
 * then sends only pages that the guest rewrites, and these compress like those of the last pass.
 */
export const linkLimitMs = 2_000;

/** The sender's queue for the link, and the frame that it works on (`QUEUE_S` of relay.py). */
const queueMs = 15;
/** Linux's default for the send buffer of QEMU's socket. */
const socketBytes = 208 * 1024;
const leastSampleBytes = 16 * 2 ** 20;
const leastInflation = 1.15;
