import { useQueries, useQueryClient } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import type { FailoverPlan, HostName, TrunklineError } from "@trunkline/model";
import { useService } from "../../data/service.ts";
import { keyOf } from "../../data/use-answer.ts";
import { limits } from "../../limits.ts";

/** Number of plans that are read in parallel, because each of them queries other hosts about all VMs of a host. */
const plansAtOnce = 2;

export interface KnownPlan {
  readonly data: FailoverPlan | undefined;
  readonly error: TrunklineError | null;
}

/** Reads the restart plan of each host, a few at a time. */
export function usePlans(hosts: readonly HostName[]): ReadonlyMap<HostName, KnownPlan> {
  const client = useService();
  const [started, setStarted] = useState(plansAtOnce);
  const plans = useQueries({
    queries: hosts.map((name, at) => {
      const input = { params: { name } };
      return {
        queryKey: keyOf("failover.show", input),
        queryFn: async ({ signal }: { readonly signal: AbortSignal }): Promise<FailoverPlan> =>
          await client.call("failover.show", input, { signal }),
        staleTime: limits.planRefreshMs,
        refetchInterval: limits.planRefreshMs,
        enabled: at < started,
      };
    }),
  });
  const finished = plans.filter(({ isPending }) => !isPending).length;
  if (finished + plansAtOnce > started && started < hosts.length) setStarted(finished + plansAtOnce);
  return new Map(
    hosts.map((name, at) => [
      name,
      { data: plans[at]?.data, error: (plans[at]?.error ?? null) as TrunklineError | null },
    ]),
  );
}

/** Reads the plans again when the verdicts of the cluster change, so that both never contradict each other. */
export function useRefreshedPlans(verdicts: string): void {
  const queries = useQueryClient();
  const known = useRef<string>(undefined);
  useEffect(() => {
    if (known.current === verdicts) return;
    // Plans of an earlier visit may be outdated, too.
    void queries.invalidateQueries({ queryKey: ["failover.show"] }, { cancelRefetch: known.current !== undefined });
    known.current = verdicts;
  }, [queries, verdicts]);
}
