/**
 * Keeps the downtime of a copy that is compressed outside QEMU.
 *
 * QEMU pauses the guest when the rest fits into the downtime limit at the rate that it has just measured. Behind a relay,
 * this rate is a multiple of the link's, although the last pages may not compress at all. So the switch-over is held
 * back until QEMU is limited to the rate of the link, and has measured again.
 */
import { shareMs } from "./rate-shares.ts";
import type { CopyEnd } from "./switch-over-hold.ts";

/** The relay compresses at most this much at a time. Its buffers are multiples of this size. */
export const relayChunkBytes = (wireBps: number): number =>
  Math.round(Math.min(Math.max((wireBps / 8_000) * chunkMs, leastChunkBytes), mostChunkBytes));

/** Longest time that the link needs for the data in the relay's buffers, which QEMU counts as sent. */
export const relayBufferMs = (wireBps: number): number =>
  Math.ceil((bufferedChunks * relayChunkBytes(wireBps) * 8_000) / wireBps);

/** True from the end of the second round on. Later rounds are small, or belong to a guest that must be slowed down. */
export const isRelayEnding = ({ round, memoryRemainingBytes, rateBps = 0 }: CopyEnd): boolean =>
  round > 2 || (round === 2 && memoryRemainingBytes * 8_000 <= rateBps * shareMs);

/** Time after which QEMU's measured rate reflects a new limit. */
export const remeasureMs = shareMs;

const chunkMs = 4;
const leastChunkBytes = 32 * 1024;
const mostChunkBytes = 512 * 1024;
/** In QEMU's socket, in both sockets of the sender, and in the sender itself. */
const bufferedChunks = 12;
