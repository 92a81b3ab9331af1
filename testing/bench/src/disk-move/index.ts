/**
 * `disk-move [--rounds N] [--filled MIB]`
 *
 * Copies the half-full disk of a running VM on one host, in turn with `qemu-img convert` (which only copies), `virsh
 * blockcopy --wait --pivot` and `trunkline disk move`. The guest writes and flushes a record 200 times per second.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Lab } from "@trunkline/lab";
import type { DiskMoveReport } from "@trunkline/model";
import { withLab } from "../bench-lab.ts";
import { atMost } from "../bench-result.ts";
import type { BenchOptions, BenchResult } from "../bench-result.ts";
import { runCommand } from "../command.ts";
import { numberOf } from "../number-of.ts";
import { spreadOf } from "../paired.ts";
import type { Spread } from "../paired.ts";
import { ServiceProcess } from "../service-process.ts";
import { tableOf } from "../table.ts";
import { DiskHost } from "./disk-host.ts";

export const description = "duration of trunkline disk move, compared with qemu-img convert and virsh blockcopy";

interface Round {
  readonly convertMs: number;
  readonly virshMs: number;
  readonly oursMs: number;
  readonly aloneFlushMs: number;
  readonly virshFlushMs: number;
  readonly oursFlushMs: number;
  readonly heldBefore: number;
  readonly heldAfter: number;
  readonly report: DiskMoveReport;
}

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { quick, args, log, signal } = options;
  const rounds = numberOf(args, "rounds") ?? (quick ? 2 : 5);
  const filledMiB = numberOf(args, "filled") ?? (quick ? 256 : diskMiB / 2);
  const topology = fileURLToPath(new URL("one-host.yaml", import.meta.url));
  return await withLab(
    options,
    async (lab) => {
      const stateFolder = join(lab.plan.folder, "bench-disk");
      mkdirSync(stateFolder, { recursive: true });
      const host = new DiskHost(lab, vm, signal);
      await host.prepare(filledMiB, stateFolder);
      const service = await ServiceProcess.start(lab.name, stateFolder, signal);
      try {
        for (let move = 0; move < (quick ? 1 : teachingRounds); move += 1)
          await oneRound(lab, host, stateFolder, signal);
        const all: Round[] = [];
        for (let number = 1; number <= rounds; number += 1) {
          const round = await oneRound(lab, host, stateFolder, signal);
          all.push(round);
          const times = [round.convertMs, round.virshMs, round.oursMs].map((ms) => `${Math.round(ms)} ms`);
          const { predicted, measured } = round.report;
          log(
            `round ${number} of ${rounds}: qemu-img ${times[0]}, virsh ${times[1]}, trunkline ${times[2]}; the move ${measured?.moveMs} ms, predicted ${predicted?.totalMs} ms`,
          );
        }
        const status = await lab.guestStatus(vm, { verify: true });
        return resultOf(all, (status?.diskVerifyErrors ?? 1) + (status?.writeErrors ?? 1));
      } finally {
        await service.stop();
      }
    },
    topology,
  );
}

async function oneRound(lab: Lab, host: DiskHost, stateFolder: string, signal: AbortSignal): Promise<Round> {
  const alone = await host.flushMs(async () => await pause(aloneMs, undefined, { signal }));
  const convertMs = await host.convert();
  const byVirsh = await host.flushMs(async () => await host.blockcopy());
  const heldBefore = await host.heldBytes();
  const ours = await moveBack(lab, host, stateFolder, signal);
  return {
    convertMs,
    virshMs: byVirsh.result,
    oursMs: ours.wallMs,
    aloneFlushMs: alone.flushMs,
    virshFlushMs: byVirsh.flushMs,
    oursFlushMs: ours.flushMs,
    heldBefore,
    heldAfter: await host.heldBytes(),
    report: ours.report,
  };
}

interface MoveBack {
  readonly wallMs: number;
  readonly flushMs: number;
  readonly report: DiskMoveReport;
}

async function moveBack(lab: Lab, host: DiskHost, stateFolder: string, signal: AbortSignal): Promise<MoveBack> {
  const words = ["disk", "move", vm, disk, "--to", pool, "--json", "--lab", lab.name, "--state", stateFolder];
  const { result, flushMs } = await host.flushMs(async () => await runCommand([launcher, ...words], signal));
  const report = JSON.parse(result.stdout) as DiskMoveReport;
  await host.remove(report.from.path);
  return { wallMs: result.wallMs, flushMs, report };
}

function resultOf(all: readonly Round[], lost: number): BenchResult {
  const spread = (value: (round: Round) => number): Spread => spreadOf(all.map(value));
  const figures = {
    convertMs: spread(({ convertMs }) => convertMs),
    virshMs: spread(({ virshMs }) => virshMs),
    oursMs: spread(({ oursMs }) => oursMs),
    moveMs: spread(({ report }) => report.measured?.moveMs ?? Number.NaN),
    pauseMs: spread(({ report }) => report.measured?.pauseMs ?? Number.NaN),
    aloneFlushMs: spread(({ aloneFlushMs }) => aloneFlushMs),
    virshFlushMs: spread(({ virshFlushMs }) => virshFlushMs),
    oursFlushMs: spread(({ oursFlushMs }) => oursFlushMs),
    heldBeforeMiB: spread(({ heldBefore }) => heldBefore / 2 ** 20),
    heldAfterMiB: spread(({ heldAfter }) => heldAfter / 2 ** 20),
    predictionError: spread(({ report: { predicted, measured } }) =>
      predicted === null || measured === null ? Number.NaN : Math.abs(predicted.totalMs / measured.moveMs - 1),
    ),
  };
  const ratio = spread(({ virshMs, oursMs }) => oursMs / virshMs);
  const slower = spread(({ aloneFlushMs, oursFlushMs }) => oursFlushMs / aloneFlushMs);
  const row = (title: string, { min, median, max }: Spread, digits = 0): readonly string[] => [
    title,
    ...[min, median, max].map((value) => value.toFixed(digits)),
  ];
  return {
    figures: { ...figures, ratio, slower },
    bars: [
      atMost("pause of the guest, median", figures.pauseMs.median, "ms", 500),
      atMost("lost or damaged records of the guest", lost, "", 0),
    ],
    table: tableOf([
      ["", "min", "median", "max"],
      row("qemu-img convert and sync, ms", figures.convertMs),
      row("virsh blockcopy --wait --pivot, ms", figures.virshMs),
      row("trunkline disk move, ms", figures.oursMs),
      row("of which the move itself, ms", figures.moveMs),
      row("trunkline disk move to virsh blockcopy", ratio, 2),
      row("pause of the guest, ms", figures.pauseMs),
      row("flush alone, ms", figures.aloneFlushMs, 1),
      row("flush during virsh blockcopy, ms", figures.virshFlushMs, 1),
      row("flush during trunkline disk move, ms", figures.oursFlushMs, 1),
      row("held before, MiB", figures.heldBeforeMiB),
      row("held after, MiB", figures.heldAfterMiB),
      row("error of the prediction, %", percent(figures.predictionError)),
    ]),
  };
}

const percent = ({ min, median, max }: Spread): Spread => ({ min: 100 * min, median: 100 * median, max: 100 * max });

const launcher = fileURLToPath(new URL("../../../../trunkline", import.meta.url));
const vm = "vm1";
const disk = "vda";
const pool = "images";
/**
 * Rounds before the measurement, from which predictions learn. They are whole rounds, because the other copies change
 * the host's caches.
 */
const teachingRounds = 3;
/** As in one-host.yaml. */
const diskMiB = 2_048;
const aloneMs = 4_000;
