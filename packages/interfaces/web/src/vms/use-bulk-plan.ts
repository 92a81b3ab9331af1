import { useQuery } from "@tanstack/react-query";
import type { InputOf } from "@trunkline/api";
import type { BulkPlan, TrunklineError } from "@trunkline/model";
import type { Answer } from "../data/use-answer.ts";
import { useService } from "../data/service.ts";
import { limits } from "../limits.ts";
import { idsOf } from "./selection.ts";
import type { SelectedVms } from "./selection.ts";

export type BulkBody = Omit<InputOf<"bulk.create">["body"], "dryRun" | "vms">;

/** Numbers of selections, because a list of 20,000 UUIDs is too long for a query key. */
const numbers = new WeakMap<SelectedVms, number>();
let lastNumber = 0;

function numberOf(vms: SelectedVms): number {
  const known = numbers.get(vms);
  if (known !== undefined) return known;
  lastNumber += 1;
  numbers.set(vms, lastNumber);
  return lastNumber;
}

/** Plan of an action on many VMs. It reads no host, so it is fast for thousands of VMs. */
export function useBulkPlan(vms: SelectedVms, body: BulkBody, enabled = true): Answer<BulkPlan> {
  const client = useService();
  return useQuery<BulkPlan, TrunklineError>({
    queryKey: ["preview", "bulk.create", numberOf(vms), body],
    queryFn: async ({ signal }) => {
      const input = { body: { ...body, vms: [...idsOf(vms)], dryRun: true } };
      const answer = await client.call("bulk.create", input, { signal });
      if ("hosts" in answer) return answer;
      throw new TypeError("the service started a task instead of a preview");
    },
    staleTime: limits.previewRefreshMs,
    enabled,
  });
}
