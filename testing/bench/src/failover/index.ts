/**
 * `failover [--rounds N]`
 *
 * Cuts the power of one of three hosts, and waits until its four VMs answer elsewhere. It runs the first case of
 * failover.lab.test.ts, which fails if a VM runs twice or has lost a record, and reads the times that the case prints.
 */
import { fileURLToPath } from "node:url";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { numberOf } from "../number-of.ts";
import { spreadOf } from "../paired.ts";
import { tableOf } from "../table.ts";

export const description = "time from the power loss of a host until its VMs answer on other hosts";

const root = fileURLToPath(new URL("../../../../", import.meta.url));
const test = ["testing/end-to-end/src/failover.lab.test.ts", "-t", "VMs of one host are restarted once"];
const roundMs = 600_000;

export async function run({ quick, args, signal }: BenchOptions): Promise<BenchResult> {
  const rounds = numberOf(args, "rounds") ?? (quick ? 1 : 5);
  const inRoot = ["env", "-C", root, `TRUNKLINE_FAILOVER_ROUNDS=${rounds}`];
  const vitest = ["npx", "vitest", "run", "--project", "lab", ...test];
  const { stdout } = await runCommand([...inRoot, ...vitest], signal, (rounds + 1) * roundMs);
  const answersS = [...stdout.matchAll(/answers of .* after (.*) s$/gm)].map(([, all = ""]) =>
    all.split(", ").map(Number),
  );
  const firstS = spreadOf(answersS.map((times) => Math.min(...times)));
  const lastS = spreadOf(answersS.map((times) => Math.max(...times)));
  return {
    figures: { firstS, lastS },
    bars: [atMost("rounds without a result", rounds - answersS.length, "rounds", 0)],
    table: tableOf([
      ["answers after, s", "min", "median", "max"],
      ...Object.entries({ "first VM": firstS, "last VM": lastS }).map(([which, { min, median, max }]) => [
        which,
        ...[min, median, max].map((seconds) => seconds.toFixed(1)),
      ]),
    ]),
  };
}
