/**
 * `migrate-command [--pairs N] [--part migration|evacuation] [--vms N]`
 *
 * Compares whole commands with virsh, on hosts with ssh, Linux bridges and unlimited links: one migration of a guest
 * that uses 512 MiB, and the evacuation of 12 and of 40 small VMs. Only Trunkline checks and verifies the migrations.
 */
import type { Lab } from "@trunkline/lab";
import { TrunklineError } from "@trunkline/model";
import { withTopology } from "../bench-lab.ts";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { ratios, spreadOf } from "../paired.ts";
import type { Pair } from "../paired.ts";
import { tableOf } from "../table.ts";
import { Administrator, sshTopology } from "./administrator.ts";
import { inTurn } from "./in-turn.ts";

export const description = "duration of migrations and evacuations on fast links, compared with virsh";

interface Row {
  readonly work: string;
  readonly limit: number;
  /** Milliseconds of virsh and of Trunkline. */
  readonly pairs: readonly Pair<number>[];
}

interface Bed extends Pick<BenchOptions, "log"> {
  readonly lab: Lab;
  readonly administrator: Administrator;
  readonly pairCount: number;
}

const quiet = { bufferMiB: 512, workingSetMiB: 512, rateMiBps: 1 } as const;
/** The guest writes as fast as its processor can. Few pages change, because virsh would otherwise never finish. */
const busy = { bufferMiB: 512, workingSetMiB: 16, rateMiBps: 1_000 } as const;

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { quick, args, log, signal } = options;
  const { part } = args;
  if (part !== undefined && part !== "migration" && part !== "evacuation")
    throw new TrunklineError("usage.invalid", `--part ${part} is neither migration nor evacuation`);
  const pairCount = numberOf(args, "pairs") ?? (quick ? 1 : 5);
  const vms = numberOf(args, "vms") ?? (quick ? 4 : undefined);
  return await withTopology(options, sshTopology(), async (lab) => {
    const bed = { lab, log, pairCount, administrator: new Administrator(lab, signal) };
    await bed.administrator.addHosts();
    const rows = part === "evacuation" ? [] : [...(await migrations(bed))];
    if (part !== "migration")
      for (const count of vms === undefined ? [12, 40] : [vms]) rows.push(...(await evacuations(bed, count)));
    return resultOf(rows);
  });
}

async function migrations({ lab, log, administrator, pairCount }: Bed): Promise<readonly Row[]> {
  const measure = async (work: string, limit: number, load: Parameters<Lab["loadGuest"]>[1]): Promise<Row> => {
    if ((await lab.loadGuest("vm1", load)) === undefined) throw new TrunklineError("lab.failed", "vm1 does not answer");
    const pairs = await inTurn(pairCount, async (name, title) => {
      const wallMs = await (name === "virsh" ? administrator.byVirsh(1) : administrator.migrate());
      log(`${work}, ${title}: ${name} ${wallMs} ms`);
      return wallMs;
    });
    return { work, limit, pairs };
  };
  const alone = await measure("one migration without a controller", 1.3, quiet);
  return await administrator.withController(async () => [
    alone,
    await measure("one migration", 1.05, quiet),
    await measure("one migration of a busy guest", 1.05, busy),
  ]);
}

/** virsh runs without the controller, whose reactions would take processor time from it. */
async function evacuations({ log, administrator, pairCount }: Bed, count: number): Promise<readonly Row[]> {
  await administrator.useSmallVms(count);
  const rounds = [];
  for (let round = 0; round < pairCount; round += 1) {
    const [loopMs, fourMs] = [await administrator.byVirsh(1), await administrator.byVirsh(4)];
    const oursMs = await administrator.withController(async () => await administrator.evacuate());
    log(`${count} VMs: loop ${loopMs} ms, xargs -P4 ${fourMs} ms, ours ${oursMs} ms`);
    rounds.push({ loopMs, fourMs, oursMs });
  }
  const work = `evacuation of ${count} VMs, against`;
  return [
    { work: `${work} a loop`, limit: 0.6, pairs: rounds.map(({ loopMs, oursMs }) => ({ a: loopMs, b: oursMs })) },
    { work: `${work} xargs -P4`, limit: 1.15, pairs: rounds.map(({ fourMs, oursMs }) => ({ a: fourMs, b: oursMs })) },
  ];
}

function resultOf(rows: readonly Row[]): BenchResult {
  const cases = rows.map(({ work, limit, pairs }) => ({
    work,
    limit,
    ratio: ratios(pairs, (ms) => ms),
    virshMs: spreadOf(pairs.map(({ a }) => a)),
    oursMs: spreadOf(pairs.map(({ b }) => b)),
  }));
  return {
    figures: { cases },
    bars: cases.map(({ work, ratio, limit }) => atMost(`${work}, ours to virsh`, ratio.median, "", limit)),
    table: tableOf([
      ["whole commands, medians", "virsh, ms", "ours, ms", "ratio", "min", "max"],
      ...cases.map(({ work, ratio, virshMs, oursMs }) => [
        work,
        ...[virshMs, oursMs].map(({ median }) => median.toFixed(0)),
        ...[ratio.median, ratio.min, ratio.max].map((value) => value.toFixed(2)),
      ]),
    ]),
  };
}
