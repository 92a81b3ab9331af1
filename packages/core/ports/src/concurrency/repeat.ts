import type { Clock } from "../clock.ts";

export interface RepeatOptions {
  readonly clock: Pick<Clock, "sleep">;
  readonly signal: AbortSignal;
  readonly pauseMs: number | (() => number);
  /** Pauses before the first run as well. Default: false. */
  readonly isLater?: boolean;
  /** The loop continues after an error. */
  readonly onError: (error: unknown) => void;
}

/** Repeats work with pauses in between until the signal aborts. Never rejects. */
export async function repeat(work: () => unknown, rhythm: RepeatOptions): Promise<void> {
  const { clock, signal, pauseMs, isLater = false, onError } = rhythm;
  const pause = async (): Promise<void> => {
    await clock.sleep(typeof pauseMs === "number" ? pauseMs : pauseMs(), signal).catch(() => undefined);
  };
  if (isLater) await pause();
  while (!signal.aborted) {
    try {
      await work();
    } catch (error) {
      if (!signal.aborted) onError(error);
    }
    await pause();
  }
}
