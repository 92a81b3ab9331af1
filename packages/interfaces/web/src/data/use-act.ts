/** Runs API actions. Each request has its own idempotency key, so that the client can repeat it safely. */
import { afterWaking } from "@trunkline/model";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import type { UseMutationResult } from "@tanstack/react-query";
import { operations } from "@trunkline/api";
import type { AnswerOf, InputOf } from "@trunkline/api";
import type { TrunklineError } from "@trunkline/model";
import { useService } from "./service.ts";
import type { ActId } from "./use-answer.ts";

export type Act<Id extends ActId> = UseMutationResult<AnswerOf<Id>, TrunklineError, InputOf<Id>>;

/** @param onWait is called if the action first waits for a host in standby. */
export function useAct<Id extends ActId>(id: Id, onWait?: (why: string) => void): Act<Id> {
  const client = useService();
  const queries = useQueryClient();
  return useMutation<AnswerOf<Id>, TrunklineError, InputOf<Id>>({
    mutationFn: async (input) =>
      await afterWaking(
        async () =>
          await client.call(id, input, {
            idempotencyKey: operations[id].acts === "once-by-key" ? crypto.randomUUID() : undefined,
          }),
        async (ms) =>
          await new Promise((resolve) => {
            setTimeout(resolve, ms);
          }),
        onWait,
      ),
    // Shows the change immediately instead of waiting for its event.
    onSuccess: async () => {
      // A new plan can take most of a minute, so the action does not wait for it.
      void queries.invalidateQueries({ queryKey: ["balance.show"] });
      await queries.invalidateQueries({ predicate: ({ queryKey }) => queryKey[0] !== "balance.show" });
    },
  });
}
