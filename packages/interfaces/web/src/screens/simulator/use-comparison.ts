/** Runs one comparison at a time, and only on request, because it occupies a processor of the service. */
import { useMutation } from "@tanstack/react-query";
import { useEffect, useRef } from "react";
import type { AnswerOf } from "@trunkline/api";
import type { TrunklineError } from "@trunkline/model";
import { useService } from "../../data/service.ts";
import { requestOf } from "./run-spec.ts";
import type { Spec } from "./run-spec.ts";

export type Comparison = AnswerOf<"scenarios.compare">;

export function useComparison() {
  const client = useService();
  const running = useRef(new AbortController());
  const stop = (): void => running.current.abort();
  // Leaving the page cancels the comparison.
  useEffect(() => stop, []);
  const { mutate, reset, data, variables, error, isPending } = useMutation<Comparison, TrunklineError, Spec>({
    mutationFn: async (spec) => {
      running.current = new AbortController();
      return await client.call("scenarios.compare", requestOf(spec), { signal: running.current.signal });
    },
  });
  return {
    run: (spec: Spec) => mutate(spec),
    stop: () => {
      stop();
      reset();
    },
    data,
    asked: variables,
    error,
    isPending,
  };
}
