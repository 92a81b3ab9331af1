/** Reads API operations, caches the answers and refreshes them while they are shown. */
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import type { UseQueryResult } from "@tanstack/react-query";
import { operations } from "@trunkline/api";
import type { AnswerOf, InputOf, OperationId, Operations } from "@trunkline/api";
import type { TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";
import { useService } from "./service.ts";

type IdsThat<Acts extends string> = {
  [Id in OperationId]: Operations[Id]["acts"] extends Acts ? Id : never;
}[OperationId];

export type ReadId = Exclude<IdsThat<"no">, "events.follow">;
export type ActId = Exclude<IdsThat<"once-by-key" | "without-key">, "vms.console">;

export type Answer<T> = UseQueryResult<T, TrunklineError>;

export interface AnswerOptions {
  readonly everyMs?: number;
  readonly enabled?: boolean;
}

export const keyOf = (id: OperationId, input: unknown): readonly unknown[] => [id, input];

export function useAnswer<Id extends ReadId>(
  id: Id,
  input: InputOf<Id>,
  { everyMs = limits.measuredRefreshMs, enabled = true }: AnswerOptions = {},
): Answer<AnswerOf<Id>> {
  const client = useService();
  return useQuery<AnswerOf<Id>, TrunklineError>({
    queryKey: keyOf(id, input),
    queryFn: async ({ signal }) => await client.call(id, input, { signal }),
    refetchInterval: everyMs,
    enabled,
    // Lists stay visible while a filter changes. Pages of single objects never show the data of another object.
    ...(operations[id].path.includes(":") ? {} : { placeholderData: keepPreviousData }),
  });
}
