/**
 * Keeps the error of an answer until an attempt succeeds or the user retries. React Query clears it at the beginning of
 * each automatic attempt, so that the message about a slow server would disappear after a few seconds.
 */
import { useQueryClient } from "@tanstack/react-query";
import type { Query } from "@tanstack/react-query";
import { useState } from "react";
import type { TrunklineError } from "@trunkline/model";
import type { Answer } from "../data/use-answer.ts";

export interface LastingError {
  readonly error: TrunklineError | null;
  readonly retry: () => void;
}

export function useLastingError({ error, errorUpdateCount, isPending }: Answer<unknown>): LastingError {
  const queries = useQueryClient();
  const [last, setLast] = useState(error);
  const [retried, setRetried] = useState<TrunklineError | null>(null);
  if (error !== null && error !== last) setLast(error);
  const shown = error ?? (isPending && errorUpdateCount > 0 ? last : null);
  return {
    error: shown === retried ? null : shown,
    retry: () => {
      setRetried(shown);
      // Otherwise the new attempt would wait for an automatic one that may be stuck.
      void queries
        .cancelQueries({ predicate: isRetrying })
        .then(async () => await queries.refetchQueries({ type: "active", predicate: hasFailed }));
    },
  };
}

/** One click reloads all parts of a page that failed. */
const hasFailed = ({ state }: Query): boolean => state.status === "error";

const isRetrying = ({ state }: Query): boolean =>
  state.data === undefined && state.fetchStatus === "fetching" && state.errorUpdateCount > 0;
