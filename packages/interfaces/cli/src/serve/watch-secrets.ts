/** Keeps the logins of a controller equal to those of the others, and logs the secrets that its key cannot decrypt. */
import { AllLogins, systemClock } from "@trunkline/adapters";
import type { Logger } from "@trunkline/config";
import { messageOf } from "@trunkline/model";
import type { StateStore } from "../access/state-store.ts";
import { restoreKeyFix, unreadableSecrets, wrongKeyText } from "../access/unreadable-secrets.ts";

const limits = {
  /** Interval between exchanges with the database. A login must reach the others long before one of them leads. */
  shareMs: 2_000,
} as const;

/** Resolves after the first exchange, and continues in the background until the signal aborts. Never rejects. */
export async function watchSecrets(
  folder: string,
  store: StateStore,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const logins = new AllLogins(folder);
  const shareLogin = store.shareLogin?.bind(store);
  let logged: string | undefined;
  const findProblem = async (): Promise<string | undefined> => {
    logins.removeOldFiles();
    if (shareLogin !== undefined) await logins.share({ logins: async () => await store.logins(), shareLogin });
    const names = (await unreadableSecrets(folder, store)).map(({ what }) => what);
    return names.length === 0 ? undefined : `${wrongKeyText(folder)}: ${names.join(", ")}. Fix: ${restoreKeyFix}`;
  };
  const exchange = async (): Promise<void> => {
    const problem = await findProblem().catch((error: unknown) => `could not exchange the logins: ${messageOf(error)}`);
    if (problem !== undefined && problem !== logged && !signal.aborted) logger.warn(problem);
    logged = problem;
  };
  const repeat = async (): Promise<void> => {
    for (;;) {
      await systemClock.sleep(limits.shareMs, signal).catch(() => undefined);
      if (signal.aborted) return;
      await exchange();
    }
  };
  await exchange();
  if (shareLogin !== undefined) void repeat();
}
