/**
 * `copy [--rounds N] [--only files-250,files-1000,files-unlimited,random-250,random-1000] [--size MIB] [--release NAME]`
 *
 * Compares the copy alone, from libvirt's event for the first round to the one for the guest's start on the target.
 * Trunkline has its default options, and so encrypts. On limited links virsh sends clear text, and on the unlimited one
 * it uses QEMU's TLS. With files on fast links, Trunkline also migrates without the relay, which shows what the relay
 * adds to the pause. The methods take turns, and the guest's memory is verified after each round.
 */
import type { MoveReport } from "@trunkline/model";
import { atMost } from "../bench-result.ts";
import type { Bar, BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { quantile, ratios } from "../paired.ts";
import { tableOf } from "../table.ts";
import { GuestMemory, contentBytes } from "../transfer/guest-memory.ts";
import { TestBed, withHosts } from "../transfer/test-bed.ts";
import { watchCopy } from "./watch-copy.ts";
import type { Copy } from "./watch-copy.ts";

export const description = "duration, processor time and pause of the encrypted copy alone, compared with virsh";

const settings = [
  { name: "files-250", memory: "files", rateBps: 250e6, limit: 0.35 },
  { name: "files-1000", memory: "files", rateBps: 1e9, limit: 0.5 },
  { name: "files-unlimited", memory: "files", rateBps: undefined, limit: 0.7 },
  { name: "random-250", memory: "random", rateBps: 250e6, limit: 1.03 },
  { name: "random-1000", memory: "random", rateBps: 1e9, limit: 1.03 },
] as const;
type Setting = (typeof settings)[number];

const limits = { processorRatio: 0.5, addedPauseMs: 10 } as const;
const withoutRelay = ["--tls", "off", "--transport", "plain"];

interface Round {
  /** virsh. */
  readonly a: Copy;
  readonly b: Copy;
  /** Absent: not measured. */
  readonly addedPauseMs?: number;
  readonly isIntact: boolean;
}

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { quick, args, log, signal } = options;
  const wanted = args["only"]?.split(",") ?? (quick ? ["files-1000"] : undefined);
  const chosen = settings.filter(({ name }) => wanted?.includes(name) ?? true);
  const [roundCount, memoryMiB] = [numberOf(args, "rounds") ?? (quick ? 1 : 5), numberOf(args, "size") ?? 768];
  const cases = await withHosts(options, { count: 1, memoryMiB }, async (lab) => {
    const guest = new GuestMemory(lab, "vm1", signal);
    const round = async (bed: TestBed, { memory, rateBps }: Setting): Promise<Round> => {
      const copy = async (migrate: (source: string, target: string) => Promise<{ readonly stdout: string }>) => {
        const { source, target } = await bed.placeOf("vm1");
        return await watchCopy(lab, "vm1", [source, target], async () => await migrate(source, target));
      };
      const ours = async (...more: readonly string[]) =>
        await copy(async (source, target) => await bed.trunkline(source, ["migrate", "vm1", "--to", target, ...more]));
      const tls = (target: string): readonly string[] =>
        rateBps === undefined ? ["--tls", "--tls-destination", target] : [];
      const [a, b] = [await copy(async (_, target) => await bed.virsh(["vm1"], tls(target))), await ours()];
      const direct = memory === "files" && (rateBps ?? Infinity) >= 1e9 ? await ours(...withoutRelay) : undefined;
      const pauses = [b, direct].map((one) => one && (JSON.parse(one.stdout) as MoveReport).measured?.downtimeMs);
      const [pauseMs = Number.NaN, directMs] = pauses;
      log(
        `virsh ${textOf(a)}; ours ${textOf(b)}; pause ${pauseMs} ms, without the relay ${directMs ?? "not measured"}`,
      );
      return {
        a,
        b,
        isIntact: await guest.isIntact(),
        ...(directMs !== undefined && { addedPauseMs: pauseMs - directMs }),
      };
    };
    const done: (Setting & { readonly rounds: readonly Round[] })[] = [];
    for (const setting of chosen) {
      if (done.at(-1)?.memory !== setting.memory) await guest.fill(setting.memory, contentBytes(memoryMiB));
      log(setting.name);
      const rounds: Round[] = [];
      await TestBed.with(lab, setting.rateBps, signal, async (bed) => {
        while (rounds.length < roundCount) rounds.push(await round(bed, setting));
      });
      done.push({ ...setting, rounds });
    }
    return done;
  });
  return resultOf(cases);
}

const textOf = ({ copyMs, busiestMs }: Copy): string => `${Math.round(copyMs)} ms, busiest process ${busiestMs} ms`;

function resultOf(cases: readonly (Setting & { readonly rounds: readonly Round[] })[]): BenchResult {
  const median = (values: readonly number[]): number => quantile(values, 0.5);
  const figures = cases.map(({ name, rateBps, limit, rounds }) => ({
    name,
    limit,
    virshMs: median(rounds.map(({ a }) => a.copyMs)),
    oursMs: median(rounds.map(({ b }) => b.copyMs)),
    toVirsh: ratios(rounds, ({ copyMs }) => copyMs),
    processorRatio: rateBps === undefined ? ratios(rounds, ({ busiestMs }) => busiestMs).median : Number.NaN,
    addedPauseMs: median(rounds.flatMap(({ addedPauseMs }) => addedPauseMs ?? [])),
  }));
  const bars = figures.flatMap(({ name, limit, toVirsh, processorRatio, addedPauseMs }): readonly Bar[] =>
    [
      [`${name}, ours to virsh`, toVirsh.median, "", limit] as const,
      [`${name}, busiest process to that of QEMU's TLS`, processorRatio, "", limits.processorRatio] as const,
      [`${name}, pause that the relay adds`, addedPauseMs, "ms", limits.addedPauseMs] as const,
    ].flatMap(([title, value, unit, most]) => (Number.isNaN(value) ? [] : atMost(title, value, unit, most))),
  );
  const damaged = cases.flatMap(({ rounds }) => rounds).filter(({ isIntact }) => !isIntact).length;
  return {
    figures: { cases: figures },
    bars: [...bars, atMost("guests with damaged memory", damaged, "", 0)],
    table: tableOf([
      ["medians", "virsh, s", "ours, s", "to virsh"],
      ...figures.map(({ name, virshMs, oursMs, toVirsh: { min, median: middle, max } }) => [
        name,
        ...[virshMs, oursMs].map((ms) => (ms / 1000).toFixed(2)),
        `${middle.toFixed(2)} (${min.toFixed(2)}-${max.toFixed(2)})`,
      ]),
    ]),
  };
}
