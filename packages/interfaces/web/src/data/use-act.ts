/** Runs API actions. Neither a second click nor the repetition of a request whose answer was lost acts twice. */
import { TrunklineError, afterWaking } from "@trunkline/model";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import type { UseMutationResult } from "@tanstack/react-query";
import { useRef } from "react";
import { operations } from "@trunkline/api";
import type { AnswerOf, InputOf } from "@trunkline/api";
import { limits } from "../limits.ts";
import { useService } from "./service.ts";
import type { ActId } from "./use-answer.ts";

export type Act<Id extends ActId> = UseMutationResult<AnswerOf<Id>, TrunklineError, InputOf<Id>>;

/** @param onWait is called if the action first waits for a host in standby. */
export function useAct<Id extends ActId>(id: Id, onWait?: (why: string) => void): Act<Id> {
  const client = useService();
  const queries = useQueryClient();
  const mutation = useMutation<AnswerOf<Id>, TrunklineError, InputOf<Id>>({
    mutationFn: async (input) => {
      const send = async (idempotencyKey?: string) => await client.call(id, input, { idempotencyKey });
      const request = async () =>
        operations[id].acts === "once-by-key" ? await sendOnce(`${id} ${JSON.stringify(input)}`, send) : await send();
      return await afterWaking(request, pause, onWait);
    },
    // Shows the change immediately instead of waiting for its event.
    onSuccess: async () => {
      // A new plan can take most of a minute, so the action does not wait for it.
      void queries.invalidateQueries({ queryKey: ["balance.show"] });
      await queries.invalidateQueries({ predicate: ({ queryKey }) => queryKey[0] !== "balance.show" });
    },
  });
  // React disables a button only at its next rendering, which a second click or key can precede.
  const running = useRef(new Map<string, Promise<AnswerOf<Id>>>());
  const mutateAsync: Act<Id>["mutateAsync"] = async (...given) => {
    const request = JSON.stringify(given[0]);
    const answer =
      running.current.get(request) ?? mutation.mutateAsync(...given).finally(() => running.current.delete(request));
    running.current.set(request, answer);
    return await answer;
  };
  return { ...mutation, mutateAsync, mutate: (...given) => void mutateAsync(...given).catch(() => undefined) };
}

const pause = async (ms: number): Promise<void> =>
  await new Promise((resolve) => {
    setTimeout(resolve, ms);
  });

/** Idempotency keys of requests without an answer, by request. They outlive the form that sent them. */
const unanswered = new Map<string, { readonly key: string; readonly atMs: number }>();

const withoutAnswer: ReadonlySet<string> = new Set(["service.unreachable", "service.timeout", "request.in-doubt"]);

/** Repeats an unanswered request with its first key, so that the service returns its first answer. */
async function sendOnce<Answer>(request: string, send: (key: string) => Promise<Answer>): Promise<Answer> {
  for (const [known, { atMs }] of unanswered)
    if (performance.now() - atMs > limits.unansweredMs) unanswered.delete(known);
  const sent = unanswered.get(request) ?? { key: crypto.randomUUID(), atMs: performance.now() };
  unanswered.delete(request);
  try {
    return await send(sent.key);
  } catch (error) {
    if (!(error instanceof TrunklineError) || !withoutAnswer.has(error.code)) throw error;
    unanswered.set(request, sent);
    const hint = "The request may have been carried out. You can repeat it: it takes effect only once.";
    throw new TrunklineError(error.code, error.message, { hint, cause: error });
  }
}
