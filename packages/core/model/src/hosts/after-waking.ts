import { TrunklineError } from "../errors.ts";

/** Together 15 minutes. A host that is late ends the wait earlier, because no request then waits for it. */
const limits = { attempts: 180, pauseMs: 5_000 } as const;

/**
 * Repeats a request while a host wakes from standby for it.
 * @param onWait receives the reason once.
 */
export async function afterWaking<Answer>(
  request: () => Promise<Answer>,
  sleep: (ms: number) => Promise<unknown>,
  onWait?: (why: string) => void,
): Promise<Answer> {
  for (let attempt = 1; ; attempt += 1)
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof TrunklineError) || error.code !== "host.waking" || attempt >= limits.attempts) throw error;
      if (attempt === 1) onWait?.(error.message);
      await sleep(limits.pauseMs);
    }
}
