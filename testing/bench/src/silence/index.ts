/**
 * `silence [--pairs N] [--handover off] [--mode MODE]`
 *
 * Compares the interruption for a client during migrations by Trunkline and by virsh: the longest silence of its TCP
 * session, and lost pings (one every 5 ms) at the switch-over and during the copy. Trunkline uses its default migration
 * mode and forwards frames while the guest is paused. virsh uses its defaults.
 */
import { join } from "node:path";
import { realWorld } from "@trunkline/adapters";
import { LabError } from "@trunkline/lab";
import type { Lab } from "@trunkline/lab";
import { withLab } from "../bench-lab.ts";
import { atLeast, atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { inTurn } from "../migration-overhead/in-turn.ts";
import type { InTurn } from "../migration-overhead/in-turn.ts";
import { MoveWatch } from "../migration-overhead/measured-move.ts";
import { byTrunkline, byVirsh } from "../migration-overhead/movers.ts";
import type { Choices, Mover } from "../migration-overhead/movers.ts";
import { numberOf } from "../number-of.ts";
import { quantile } from "../paired.ts";
import type { Pair } from "../paired.ts";
import { noticedMove } from "./noticed-move.ts";
import type { NoticedMove } from "./noticed-move.ts";
import { pageOf } from "./page.ts";
import { firstEchoes } from "./unmoved-guest.ts";
import type { FirstEchoes } from "./unmoved-guest.ts";

export const description = "interruption of a TCP session and lost pings during live migrations by virsh and Trunkline";

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { quick, args } = options;
  const pairCount = numberOf(args, "pairs") ?? (quick ? 2 : 20);
  const mode = args["mode"] === "precopy" ? "precopy" : "auto";
  const choices: Choices = { mode, handover: args["handover"] !== "off" };
  return await withLab(options, async (lab) => {
    const inventory = lab.inventory();
    const world = realWorld(inventory);
    const ours = await byTrunkline(inventory, args["state"] ?? join(lab.plan.folder, "bench-state"), choices);
    try {
      const watch = await MoveWatch.open(lab, world, vm, options.signal);
      const movers = { virsh: byVirsh(inventory), ours };
      let moves: InTurn<NoticedMove>;
      try {
        moves = await measure(lab, watch, movers, pairCount, options);
      } finally {
        await watch.close();
      }
      const { pairs, others } = moves;
      return resultOf(pairs, others, { quick, echoes: await firstEchoes(lab, vm, quick ? 1 : 15, options) });
    } finally {
      await Promise.all([ours.close(), world.close()]);
    }
  });
}

async function measure(
  lab: Lab,
  watch: MoveWatch,
  movers: { readonly virsh: Mover; readonly ours: Mover },
  pairCount: number,
  { log, signal }: BenchOptions,
): Promise<InTurn<NoticedMove>> {
  return await inTurn(pairCount, async (name, title) => {
    const noticed = await retryVirsh(name, log, async () => await noticedMove(lab, watch, vm, movers[name], signal));
    const { source, target, totalMs, silenceMs, downtimeMs, framesHandedOver } = noticed;
    const [total, silence, downtime] = [totalMs, silenceMs, downtimeMs].map(Math.round);
    const lost = `${noticed.pingsLostAtSwitchOver} + ${noticed.pingsLostBesides}`;
    const handed = framesHandedOver === undefined ? "" : `, ${framesHandedOver} frames handed over`;
    const summary = `silence ${silence} ms, downtime ${downtime} ms, ${lost} pings lost${handed}`;
    log(`${title}: ${name}, ${source} to ${target}: ${total} ms, ${summary}`);
    return noticed;
  });
}

/** Repeats migrations by virsh that fail, because one failure would discard all results. Trunkline must not fail. */
async function retryVirsh<T>(name: "virsh" | "ours", log: (line: string) => void, move: () => Promise<T>): Promise<T> {
  for (let failures = 0; ; failures += 1)
    try {
      return await move();
    } catch (error) {
      if (name === "ours" || !(error instanceof LabError) || failures >= virshFailuresMax) throw error;
      log(`virsh failed and is repeated: ${error.message}`);
    }
}

function resultOf(
  pairs: readonly Pair<NoticedMove>[],
  others: readonly NoticedMove[],
  { quick, echoes }: { readonly quick: boolean; readonly echoes: FirstEchoes },
): BenchResult {
  const [virsh, ours] = [pairs.map(({ a }) => a), pairs.map(({ b }) => b)];
  const of = (moves: readonly NoticedMove[], figure: keyof NoticedMove, share: number): number =>
    quantile(
      moves.map((move) => Number(move[figure])),
      share,
    );
  const all = [...virsh, ...ours, ...others];
  const damage = all.reduce((sum, { memoryErrors, diskWritesLost }) => sum + memoryErrors + diskWritesLost, 0);
  const lossless = ours.filter(({ pingsLostAtSwitchOver }) => pingsLostAtSwitchOver === 0).length / ours.length;
  const median = { virsh: of(virsh, "silenceMs", 0.5), ours: of(ours, "silenceMs", 0.5) };
  const p90 = { virsh: of(virsh, "silenceMs", 0.9), ours: of(ours, "silenceMs", 0.9) };
  const beyondDowntimeMs = median.ours - of(ours, "downtimeMs", 0.5);
  const unmoved = { sameMs: quantile(echoes.same, 0.5), newMs: quantile(echoes.new, 0.5) };
  const [least, most] = [0, 1].map((share) => quantile(echoes.new, share).toFixed(0));
  return {
    figures: { pairs, median, p90, lossless, beyondDowntimeMs, unmoved },
    bars: [
      atMost("median silence, ours to virsh's", median.ours / median.virsh, "", 0.6),
      atMost("90th percentile of the silence, ours to virsh's", p90.ours / p90.virsh, "", 0.7),
      // Under emulation, a new QEMU process must translate the guest's code again, whoever has started it.
      atMost(
        "our silence beyond QEMU's downtime, to that of an unmoved guest",
        beyondDowntimeMs / unmoved.newMs,
        "",
        1.5,
      ),
      ...(quick ? [] : [atLeast("our moves that lose no ping at the switch-over", lossless, "", 0.9)]),
      atMost("wrong pages and lost or damaged records in the guest, all moves", damage, "", 0),
    ],
    table: [
      pageOf(virsh, ours),
      "",
      `not moved at all, from its resume to the first echo: ${unmoved.sameMs.toFixed(0)} ms in the same process, ` +
        `${unmoved.newMs.toFixed(0)} ms (${least} to ${most}) in a new one`,
    ].join("\n"),
  };
}

const vm = "vm1";
const virshFailuresMax = 2;
