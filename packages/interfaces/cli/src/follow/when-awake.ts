import { setTimeout } from "node:timers/promises";
import { TrunklineError, afterWaking } from "@trunkline/model";
import { note } from "../output/print.ts";

/** Makes a request, and waits for a host in standby that it needs. */
export async function whenAwake<Answer>(request: () => Promise<Answer>, cancel?: AbortSignal): Promise<Answer> {
  const sleep = async (ms: number): Promise<void> =>
    await setTimeout(ms, undefined, { signal: cancel }).catch(() => {
      throw new TrunklineError("move.cancelled", "the migration was cancelled while a host was waking for it");
    });
  return await afterWaking(request, sleep, (why) => note(`${why}; waiting for it`));
}
