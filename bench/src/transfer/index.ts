/**
 * `transfer [--rounds N] [--memory files|database|random|evacuation] [--link MBITS|unlimited] [--size MIB]`
 *
 * Compares whole commands: `trunkline migrate` with a running controller, default `virsh migrate --live`, and virsh
 * with the options that suit the case best. The methods take turns, and the guest's memory is verified after each of
 * Trunkline's migrations. An evacuation of six VMs is compared with a loop over virsh.
 */
import { TrunklineError } from "@trunkline/model";
import type { MoveReport } from "@trunkline/model";
import { atMost } from "../bench-result.ts";
import type { Bar, BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { quantile, ratios } from "../paired.ts";
import { tableOf } from "../table.ts";
import { GuestMemory, memoryKinds } from "./guest-memory.ts";
import type { MemoryKind } from "./guest-memory.ts";
import { TestBed, withHosts } from "./test-bed.ts";
import type { Timed } from "./test-bed.ts";

export const description = "duration of migrations and evacuations of guests with real memory, compared with virsh";

interface Round {
  readonly ours: Timed;
  /** Default virsh comes first. */
  readonly virsh: readonly Timed[];
  readonly damagedGuests: number;
  readonly transport?: string | undefined;
  /** Of the migration's duration, relative to the measured one. */
  readonly predictionError?: number;
}

interface Case {
  readonly memory: MemoryKind | "evacuation";
  readonly rateBps: number | undefined;
  readonly rounds: readonly Round[];
}

const parallel = ["--parallel", "--parallel-connections", "2"];
const zstd = [...parallel, "--compressed", "--comp-methods", "zstd"];
const usualRates = [250e6, 1e9, undefined];
const MiB = 1024 * 1024;
/** The rest is for the guest's kernel and programs, and for the buffers of the connection that fills it. */
const contentBytes = (memoryMiB: number): number => Math.round(memoryMiB * 0.9 - 160) * MiB;

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { quick, args } = options;
  const { memory = quick ? "files" : undefined, link = quick ? "250" : undefined } = args;
  const kinds = memoryKinds.filter((kind) => memory === undefined || kind === memory);
  if (kinds.length === 0 && memory !== "evacuation")
    throw new TrunklineError("usage.invalid", `--memory ${memory} is not one of ${memoryKinds.join(", ")}, evacuation`);
  const rates =
    link === undefined ? usualRates : [link === "unlimited" ? undefined : (numberOf({ link }, "link") ?? 0) * 1e6];
  const rounds = numberOf(args, "rounds") ?? (quick ? 1 : 5);
  const cases = [
    ...(kinds.length === 0 ? [] : await migrations(options, kinds, rates, rounds)),
    ...(memory === undefined || memory === "evacuation" ? [await evacuations(options, rates[0], rounds)] : []),
  ];
  return resultOf(cases);
}

async function migrations(
  options: BenchOptions,
  kinds: readonly MemoryKind[],
  rates: readonly (number | undefined)[],
  roundCount: number,
): Promise<readonly Case[]> {
  const { quick, args, log, signal } = options;
  const memoryMiB = numberOf(args, "size") ?? (quick ? 384 : 1024);
  return await withHosts(options, { count: 1, memoryMiB }, async (lab) => {
    const guest = new GuestMemory(lab, "vm1", signal);
    const round = async (bed: TestBed, rateBps: number | undefined): Promise<Round> => {
      const virsh: Timed[] = [];
      // More connections cannot help while the link is the bottleneck.
      for (const more of rateBps === undefined ? [[], zstd, parallel] : [[], zstd])
        virsh.push(await bed.virsh(["vm1"], more));
      const { source, target } = await bed.placeOf("vm1");
      const ours = await bed.trunkline(source, ["migrate", "vm1", "--to", target]);
      const { predicted, measured } = JSON.parse(ours.stdout) as MoveReport;
      const predictionError = (predicted?.totalMs ?? Number.NaN) / (measured?.moveMs ?? Number.NaN) - 1;
      const transport = predicted?.transport;
      log(`${timesText(ours, virsh)}; ${transport?.kind} × ${transport?.connections}: ${transport?.reason}`);
      const damagedGuests = (await guest.isIntact()) ? 0 : 1;
      return { ours, virsh, damagedGuests, transport: transport?.kind, predictionError };
    };
    const cases: Case[] = [];
    for (const memory of kinds) {
      await guest.fill(memory, contentBytes(memoryMiB));
      for (const rateBps of rates) {
        log(titleOf({ memory, rateBps }));
        const rounds = await TestBed.with(lab, rateBps, signal, async (bed) => {
          return await repeated(roundCount, async () => await round(bed, rateBps));
        });
        cases.push({ memory, rateBps, rounds });
      }
    }
    return cases;
  });
}

async function evacuations(options: BenchOptions, rateBps: number | undefined, roundCount: number): Promise<Case> {
  const { args, log, signal } = options;
  const memoryMiB = numberOf(args, "size") ?? 384;
  return await withHosts(options, { count: 6, memoryMiB }, async (lab) => {
    const vms = lab.plan.vms.map(({ name }) => name);
    const guests = vms.map((vm) => new GuestMemory(lab, vm, signal));
    for (const guest of guests) await guest.fill("files", contentBytes(memoryMiB));
    const round = async (bed: TestBed): Promise<Round> => {
      const virsh = [await bed.virsh(vms, [])];
      const { source } = await bed.placeOf("vm1");
      const ours = await bed.trunkline(source, ["host", "maintenance", "enter", source]);
      await bed.untimed(["host", "maintenance", "exit", source]);
      log(timesText(ours, virsh));
      let damagedGuests = 0;
      for (const guest of guests) if (!(await guest.isIntact())) damagedGuests += 1;
      return { ours, virsh, damagedGuests };
    };
    const rounds = await TestBed.with(lab, rateBps, signal, async (bed) => {
      return await repeated(roundCount, async () => await round(bed));
    });
    return { memory: "evacuation", rateBps, rounds };
  });
}

async function repeated(count: number, round: () => Promise<Round>): Promise<readonly Round[]> {
  const rounds: Round[] = [];
  while (rounds.length < count) rounds.push(await round());
  return rounds;
}

const targets = [
  { memory: "files", rateBps: 250e6, limit: 0.4 },
  { memory: "files", rateBps: 1e9, limit: 0.9 },
  { memory: "evacuation", rateBps: 250e6, limit: 0.4 },
] as const;
const limitToBest = 1.2;

function resultOf(cases: readonly Case[]): BenchResult {
  const figures = cases.map(figuresOf);
  const bars = figures.flatMap(({ title, memory, rateBps, toDefault, toBest }): readonly Bar[] => [
    ...targets
      .filter((target) => target.memory === memory && target.rateBps === rateBps)
      .map(({ limit }) => atMost(`${title}, ours to default virsh`, toDefault.median, "", limit)),
    ...(memory === "evacuation" ? [] : [atMost(`${title}, ours to the best virsh`, toBest.median, "", limitToBest)]),
  ]);
  const damaged = cases.flatMap(({ rounds }) => rounds).reduce((sum, { damagedGuests }) => sum + damagedGuests, 0);
  const percent = (ratio: number): string => (Number.isNaN(ratio) ? "" : `${Math.round(ratio * 100)} %`);
  return {
    figures: { cases: figures },
    bars: [...bars, atMost("guests with damaged memory", damaged, "", 0)],
    table: tableOf([
      ["medians", "virsh, s", "ours, s", "to virsh", "to best", "bytes", "error, first", "later", "transports"],
      ...figures.map((one) => [
        one.title,
        ...[one.virshMs, one.oursMs].map((ms) => (ms / 1000).toFixed(1)),
        ...[one.toDefault, one.toBest].map(
          ({ min, median, max }) => `${median.toFixed(2)} (${min.toFixed(2)}-${max.toFixed(2)})`,
        ),
        one.bytesToDefault.toFixed(2),
        percent(one.firstError),
        percent(one.laterError),
        one.transports.join(" "),
      ]),
    ]),
  };
}

function figuresOf({ memory, rateBps, rounds }: Case) {
  const pairsWith = (at: number) =>
    rounds.flatMap(({ ours, virsh }) => virsh.slice(at, at + 1).map((a) => ({ a, b: ours })));
  const wallMs = (timed: Timed): number => timed.wallMs;
  const median = (values: readonly number[]): number => quantile(values, 0.5);
  const toEach = (rounds[0]?.virsh ?? []).map((_, at) => ratios(pairsWith(at), wallMs));
  const toDefault = ratios(pairsWith(0), wallMs);
  const [firstError = Number.NaN, ...later] = rounds.map(({ predictionError }) => predictionError ?? Number.NaN);
  return {
    title: titleOf({ memory, rateBps }),
    memory,
    rateBps,
    virshMs: median(pairsWith(0).map(({ a }) => a.wallMs)),
    oursMs: median(rounds.map(({ ours }) => ours.wallMs)),
    toDefault,
    toBest: toEach.reduce((worst, one) => (one.median > worst.median ? one : worst), toDefault),
    bytesToDefault: ratios(pairsWith(0), ({ wireBytes }) => wireBytes).median,
    firstError,
    laterError: median(later.map((error) => Math.abs(error))),
    transports: rounds.flatMap(({ transport }) => transport ?? []),
  };
}

const titleOf = ({ memory, rateBps }: Pick<Case, "memory" | "rateBps">): string =>
  `${memory}, ${rateBps === undefined ? "unlimited" : `${rateBps / 1e6} Mbit/s`}`;

function timesText(ours: Timed, virsh: readonly Timed[]): string {
  const text = ({ wallMs, wireBytes }: Timed): string =>
    `${(wallMs / 1000).toFixed(1)} s, ${Math.round(wireBytes / MiB)} MiB`;
  return `virsh ${virsh.map(text).join(" / ")}; ours ${text(ours)}`;
}
