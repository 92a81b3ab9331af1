import type { BalancePlan, Recommendation } from "../records/balance.ts";
import { durationText } from "./duration-text.ts";
import { listText } from "./list-text.ts";
import { ratioText } from "./rate-text.ts";

export const moveCostText = ({ predicted: { totalMs, downtimeMs } }: Recommendation): string =>
  `takes ${durationText(totalMs)}, pauses the VM for ${durationText(downtimeMs)}`;

/** Names the hosts whose memory the plan fills, the fullest first. undefined: there are none. */
export function planCostText({ hosts }: Pick<BalancePlan, "hosts">): string | undefined {
  const filled = hosts
    .filter(({ before, after }) => after.memoryRatio > before.memoryRatio)
    .toSorted((one, other) => other.after.memoryRatio - one.after.memoryRatio)
    .map(({ host, after }) => `${ratioText(after.memoryRatio)} on ${host}`);
  return filled.length === 0 ? undefined : `assigned memory rises to ${listText(filled)}`;
}
