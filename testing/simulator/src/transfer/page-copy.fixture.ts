/**
 * Simulates a copy page by page: a guest that writes, and QEMU's loop that sends ten times a second (migration_thread
 * in migration/migration.c). Much slower than the model of rounds in @trunkline/migration, which is verified with it.
 */
import { SeededRandom } from "../clock/seeded-random.ts";

export interface PageCopy {
  readonly habit: "walks" | "jumps";
  /** Memory that the guest writes to, and how fast. */
  readonly setMiB: number;
  readonly writesMiBps: number;
  readonly memoryMiB: number;
  readonly sendsMiBps: number;
  readonly maxDowntimeMs: number;
}

/** @returns the duration, or infinity if the copy has not ended after five times the duration for its memory. */
export function copyMsOf({ habit, setMiB, writesMiBps, memoryMiB, sendsMiBps, maxDowntimeMs }: PageCopy): number {
  const written = new Uint8Array(memoryMiB * pagesPerMiB);
  const toSend = new Uint8Array(written.length).fill(1);
  const set = setMiB * pagesPerMiB;
  const random = new SeededRandom(1);
  let [left, cursor, done, fits] = [toSend.length, 0, 0, 0];

  const readBitmap = (): void => {
    for (let page = 0; page < written.length; page += 1)
      if (written[page] === 1 && toSend[page] === 0) {
        toSend[page] = 1;
        left += 1;
      }
    written.fill(0);
  };
  const send = (): void => {
    while (toSend[cursor] === 0) cursor = (cursor + 1) % toSend.length;
    toSend[cursor] = 0;
    left -= 1;
  };
  const letGuestWrite = (untilMs: number): void => {
    // The guest's thread wakes up a little late.
    const due = (writesMiBps * pagesPerMiB * Math.max(0, untilMs - 25 * random.next())) / 1000;
    for (; done < due; done += 1) written[kernelPages + (habit === "walks" ? done % set : random.below(set))] = 1;
    written.fill(1, 0, busyKernelPages);
  };

  const share = Math.round((sendsMiBps * pagesPerMiB) / 10);
  const timeoutMs = (5 * memoryMiB * 1000) / sendsMiBps;
  for (let ms = 0; ms < timeoutMs; ms += 100) {
    for (let sent = 0; sent < share;) {
      if (left <= fits) readBitmap();
      if (left <= fits) return ms;
      const burst = Math.min(share - sent, left);
      for (let page = 0; page < burst; page += 1) send();
      sent += burst;
    }
    fits = (share * maxDowntimeMs) / 100;
    letGuestWrite(ms + 100);
  }
  return Number.POSITIVE_INFINITY;
}

/** MiB that this guest dirties within this time. */
export const dirtiedMiB = ({ habit, setMiB, writesMiBps }: PageCopy, ms: number): number =>
  Math.min(1, ms / 50) * (busyKernelPages / pagesPerMiB) +
  (habit === "walks"
    ? Math.min(setMiB, (writesMiBps * ms) / 1000)
    : setMiB * (1 - Math.exp((-writesMiBps * ms) / 1000 / setMiB)));

const pagesPerMiB = 256;
/** Pages that an idle Linux guest with one CPU dirties within 50 ms, measured with `calc-dirty-rate` of QEMU 10.0. */
const busyKernelPages = 46;
const kernelPages = 256;
