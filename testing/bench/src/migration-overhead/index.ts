/**
 * `migration-overhead [--pairs N] [--handover off] [--max-downtime MS]`
 *
 * Compares migrations by Trunkline and by virsh: total duration, and interruption for a client. Both migrate the same
 * VM alternately. After each migration, the guest's memory and disk are verified.
 */
import { join } from "node:path";
import { realWorld } from "@trunkline/adapters";
import type { Inventory } from "@trunkline/model";
import { withLab } from "../bench-lab.ts";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { ratios, spreadOf } from "../paired.ts";
import { inTurn } from "./in-turn.ts";
import type { InTurn } from "./in-turn.ts";
import { MoveWatch } from "./measured-move.ts";
import type { MeasuredMove } from "./measured-move.ts";
import { pageOf } from "./page.ts";
import { byTrunkline, byVirsh } from "./movers.ts";
import type { Mover } from "./movers.ts";

export const description =
  "live migrations by virsh and Trunkline: duration, and the parts of the interruption for a client";

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { quick, args } = options;
  const pairCount = numberOf(args, "pairs") ?? (quick ? 1 : 10);
  const maxDowntimeMs = numberOf(args, "max-downtime");
  // The same copy mode as virsh. The benchmark `silence` measures Trunkline's default mode.
  const choices = {
    mode: "precopy" as const,
    handover: args["handover"] !== "off",
    maxDowntimeMs,
  };
  return await withLab(options, async (lab) => {
    const inventory: Inventory = lab.inventory();
    const stateFolder = args["state"] ?? join(lab.plan.folder, "bench-state");
    const world = realWorld(inventory);
    const ours = await byTrunkline(inventory, stateFolder, choices);
    const movers = { virsh: byVirsh(inventory), ours };
    try {
      const watch = await MoveWatch.open(lab, world, vm, options.signal);
      const measured = await measure(watch, movers, pairCount, options).catch(async (error: unknown) => {
        await watch.close();
        throw error;
      });
      const session = await watch.close();
      return resultOf(measured, session);
    } finally {
      await Promise.all([ours.close(), world.close()]);
    }
  });
}

async function measure(
  watch: MoveWatch,
  movers: { readonly virsh: Mover; readonly ours: Mover },
  pairCount: number,
  { log, signal }: BenchOptions,
): Promise<InTurn<MeasuredMove>> {
  return await inTurn(pairCount, async (name, title) => {
    const moved = await watch.measure(movers[name], signal);
    const { source, target, totalMs, silenceMs, downtimeMs } = moved;
    const [total, silence, downtime] = [totalMs, silenceMs, downtimeMs].map(Math.round);
    log(`${title}: ${name}, ${source} to ${target}: ${total} ms, silence ${silence} ms, downtime ${downtime} ms`);
    return moved;
  });
}

function resultOf(
  { pairs, others }: InTurn<MeasuredMove>,
  session: { readonly sessionSurvived: boolean; readonly bytesLost: number },
): BenchResult {
  const all = [...others, ...pairs.flatMap(({ a, b }) => [a, b])];
  const totalRatio = ratios(pairs, (move) => move.totalMs);
  const silenceRatio = ratios(pairs, (move) => move.silenceMs);
  const damage = all.reduce((sum, move) => sum + move.memoryErrors + move.diskWritesLost, 0);
  const unchecked = all.filter((move) => move.memoryPagesChecked === 0).length;
  const lost = session.bytesLost + Number(!session.sessionSurvived);
  const shares = pairs.flatMap(({ b }) => (b.share === undefined ? [] : [b.share]));
  const ownShare = {
    performToFinishMs: spreadOf(shares.map((share) => share.performToFinishMs)),
    finishToConfirmMs: spreadOf(shares.map((share) => share.finishToConfirmMs)),
    journalAppendMs: spreadOf(shares.flatMap((share) => share.appendsMs)),
  };
  const figures = { moves: all.length, totalRatio, silenceRatio, ownShare, session, pairs };
  return {
    figures,
    bars: [
      atMost("time taken, ours to virsh, median of pairs", totalRatio.median, "", ratioLimit),
      atMost("client's silence, ours to virsh, median of pairs", silenceRatio.median, "", ratioLimit),
      atMost("wrong pages and lost or damaged records in the guest, all moves", damage, "", 0),
      atMost("moves after which the guest had checked no memory", unchecked, "", 0),
      atMost("bytes that the client's session lost, or its end", lost, "", 0),
    ],
    table: pageOf(figures),
  };
}

const vm = "vm1";

const ratioLimit = 1.1;
