import { paceOf } from "@trunkline/migration";
import type { InventoryHost } from "@trunkline/model";
import type { BulkPace } from "@trunkline/scheduler";
import type { JournalMove } from "@trunkline/ports";
import { finished } from "../moves/move-history.ts";

export function bulkPaceOf(
  withSlots: readonly InventoryHost[],
  recent: readonly JournalMove[],
  atOnce: number,
): BulkPace {
  const pace = paceOf(recent.flatMap((move) => finished(move)));
  const hosts = new Map(withSlots.map((host) => [host.name, host]));
  const fixedMs = pace.prepareMs + pace.stopMs + pace.closeMs;
  return {
    atOnce,
    budgetOf: (host) => hosts.get(host)?.moveBudget,
    durationMs: ({ host, memoryInUseMiB, memoryMiB }) => {
      const declared = hosts.get(host)?.migration?.rateBps;
      const rateBps = pace.unboundMoves > 0 ? pace.rateBps : (declared ?? pace.rateBps);
      return fixedMs + ((memoryInUseMiB ?? memoryMiB) * bitsPerMiB * msPerS) / rateBps;
    },
  };
}

const bitsPerMiB = 8 * 2 ** 20;
const msPerS = 1_000;
