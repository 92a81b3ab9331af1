/**
 * `migrate-command [--pairs N]`
 *
 * Compares the duration of `trunkline migrate VM --to HOST` (with a running controller) and `virsh migrate --live
 * --p2p`, from process start to end. Trunkline also checks the migration before and verifies it afterwards.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { TrunklineError } from "@trunkline/model";
import { withLab } from "../bench-lab.ts";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { inTurn } from "../migration-overhead/in-turn.ts";
import { byCommand, byVirsh } from "../migration-overhead/movers.ts";
import type { Moved, MoveTask } from "../migration-overhead/movers.ts";
import { numberOf } from "../number-of.ts";
import { ratios, spreadOf } from "../paired.ts";
import { ServiceProcess } from "../service-process.ts";
import { tableOf } from "../table.ts";

export const description = "duration of trunkline migrate with a running controller, compared with virsh migrate";

interface Timed {
  readonly wallMs: number;
  readonly moveMs?: number;
  readonly phases?: Moved["phases"];
}

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { quick, args, log, signal } = options;
  const pairCount = numberOf(args, "pairs") ?? (quick ? 2 : defaultPairs);
  return await withLab(options, async (lab) => {
    const stateFolder = join(lab.plan.folder, "bench-command");
    mkdirSync(stateFolder, { recursive: true });
    const virsh = byVirsh(lab.inventory());
    const sourceAndTarget = async (): Promise<MoveTask> => {
      const { vms, hosts } = await lab.status();
      const source = vms.find(({ name, state }) => name === vm && state === "running")?.host;
      const target = hosts.find(({ name }) => name !== source)?.name;
      if (typeof source === "string" && target !== undefined) return { vm, source, target };
      throw new TrunklineError("lab.failed", `${vm} is not running on any host of the lab`);
    };
    const service = await ServiceProcess.start(lab.name, stateFolder, signal);
    try {
      const { pairs } = await inTurn<Timed>(pairCount, async (name, title) => {
        const task = await sourceAndTarget();
        const timed: Timed =
          name === "virsh"
            ? { wallMs: (await virsh.move(task, signal)).totalMs }
            : await byCommand(["--state", stateFolder], task, signal);
        const phases = Object.entries(timed.phases ?? {}).map(([phase, ms]) => `, ${phase} ${Math.round(ms)}`);
        log(`${title}: ${name}, ${task.source} to ${task.target}: ${Math.round(timed.wallMs)} ms${phases.join("")}`);
        return timed;
      });
      const ratio = ratios(pairs, ({ wallMs }) => wallMs);
      const figures = {
        ratio,
        virshMs: spreadOf(pairs.map(({ a }) => a.wallMs)),
        oursMs: spreadOf(pairs.map(({ b }) => b.wallMs)),
        oursMoveMs: spreadOf(pairs.flatMap(({ b }) => b.moveMs ?? [])),
      };
      const row = (title: string, { min, median, max }: typeof ratio, digits = 0): readonly string[] => [
        title,
        ...[min, median, max].map((value) => value.toFixed(digits)),
      ];
      return {
        figures,
        bars: [atMost("the whole command, ours to virsh, median of pairs", ratio.median, "", ratioLimit)],
        table: tableOf([
          ["whole processes", "min", "median", "max"],
          row("virsh migrate, ms", figures.virshMs),
          row("trunkline migrate, ms", figures.oursMs),
          row("of which the move itself, ms", figures.oursMoveMs),
          row("ours to virsh", ratio, 2),
        ]),
      };
    } finally {
      await service.stop();
    }
  });
}

const vm = "vm1";

/**
 * Measures 30 pairs of migrations, because the ratios of single pairs differ by a fifth, and the median of ten still
 * varies by 0.05.
 */
const defaultPairs = 30;
const ratioLimit = 1.2;
