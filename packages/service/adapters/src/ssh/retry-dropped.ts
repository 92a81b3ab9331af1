import { messageOf } from "@trunkline/model";
import { systemClock } from "../system/system-clock.ts";
import { systemRandom } from "../system/system-random.ts";
import { isDropped } from "./ssh-failure.ts";

const limits = {
  /** Maximum number of attempts, and the pause before the first retry. */
  sshDroppedLogins: 5,
  sshDropPauseMs: 250,
} as const;

export async function retryDropped<T>(login: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (let drops = 1; ; drops += 1)
    try {
      return await login();
    } catch (error) {
      if (drops > limits.sshDroppedLogins || !isDropped(messageOf(error))) throw error;
      // Half of the pause is random, so that dropped logins are not repeated at the same time.
      const pauseMs = limits.sshDropPauseMs * 2 ** (drops - 1);
      await systemClock.sleep((pauseMs * (1 + systemRandom.next())) / 2, signal);
    }
}
