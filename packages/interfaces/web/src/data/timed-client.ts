/**
 * Limits the duration of every request, and reports all failures as `TrunklineError`, because pages rely on the error
 * code. Without this, a timeout is a `DOMException`, whose `code` is a number.
 */
import type { AnswerOf, CallOptions, Client, InputOf, OperationId } from "@trunkline/api";
import { longestPowerActionMs, messageOf, TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";

export interface PageClient extends Pick<Client, "followEvents"> {
  readonly call: <Id extends Exclude<OperationId, "events.follow" | "vms.console">>(
    id: Id,
    input: InputOf<Id>,
    options?: Partial<CallOptions>,
  ) => Promise<AnswerOf<Id>>;
}

/** True for a start or a power-off, whose time limit is the controller's. */
function growsWithVm(input: unknown): boolean {
  const { action } = (input as InputOf<"vms.power">).body;
  return action === "start" || action === "power-off";
}

export function timedClient(client: Client, usualMs: number = limits.requestTimeoutMs): PageClient {
  return {
    followEvents: client.followEvents,
    call: async (id, input, { signal, idempotencyKey } = {}) => {
      const timeoutMs = id === "vms.power" && growsWithVm(input) ? longestPowerActionMs : usualMs;
      const timeout = new AbortController();
      const late = new TrunklineError("service.timeout", `the server did not answer within ${timeoutMs / 1_000} s`);
      const timer = setTimeout(() => timeout.abort(late), timeoutMs);
      const either = signal === undefined ? timeout.signal : AbortSignal.any([signal, timeout.signal]);
      try {
        return await client.call(id, input, { signal: either, idempotencyKey });
      } catch (error) {
        // Browsers may report an aborted answer with another error than the reason for the abort.
        if (timeout.signal.aborted) throw late;
        if (error instanceof TrunklineError || signal?.aborted === true) throw error;
        throw new TrunklineError("internal.defect", messageOf(error), { cause: error });
      } finally {
        clearTimeout(timer);
      }
    },
  };
}
