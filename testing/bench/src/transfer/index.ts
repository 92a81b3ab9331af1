/**
 * `transfer [--rounds N] [--memory files|database|random|disk|evacuation,…] [--link MBITS|unlimited,…] [--size MIB]
 * [--release NAME] [--transport NAME]`
 *
 * Compares whole commands: `trunkline migrate` with a running controller, and default `virsh migrate --live`. With
 * `--transport` or on Debian testing, virsh also runs with the options that suit the case best. The methods take turns,
 * and the guest's memory is verified after each of Trunkline's migrations. `disk` is a small guest with a half-full local
 * disk. An evacuation of six VMs is compared with a loop over virsh. Both use only the first link.
 */
import { TrunklineError } from "@trunkline/model";
import type { MoveReport } from "@trunkline/model";
import { atMost } from "../bench-result.ts";
import type { Bar, BenchOptions, BenchResult } from "../bench-result.ts";
import { numberOf } from "../number-of.ts";
import { quantile, ratios } from "../paired.ts";
import { tableOf } from "../table.ts";
import { GuestMemory, contentBytes, memoryKinds } from "./guest-memory.ts";
import type { MemoryKind } from "./guest-memory.ts";
import { LocalDisk, localTarget } from "./local-disk.ts";
import { TestBed, releaseOf, withHosts } from "./test-bed.ts";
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

interface Setting {
  readonly memory: (typeof subjects)[number];
  readonly rateBps: number | undefined;
}

interface Case extends Setting {
  readonly rounds: readonly Round[];
}

const subjects = [...memoryKinds, "disk", "evacuation"] as const;
/** Only this case has a client, whose session takes processor time from the migration. */
const outage = { memory: "files", rateBps: 250e6, limit: 0.6 } as const;
const parallel = ["--parallel", "--parallel-connections", "2"];
const zstd = [...parallel, "--compressed", "--comp-methods", "zstd"];
const usualRates = [250e6, 1e9, undefined];
const MiB = 1024 * 1024;

export async function run(options: BenchOptions): Promise<BenchResult> {
  const { quick, args } = options;
  const { memory = quick ? "files" : undefined, link = quick ? "250" : undefined } = args;
  const wanted: readonly string[] = memory?.split(",") ?? subjects;
  const kinds = memoryKinds.filter((kind) => wanted.includes(kind));
  if (wanted.some((word) => subjects.every((subject) => subject !== word)))
    throw new TrunklineError("usage.invalid", `--memory ${memory} is not one of ${subjects.join(", ")}`);
  const rates =
    link?.split(",").map((one) => (one === "unlimited" ? undefined : (numberOf({ link: one }, "link") ?? 0) * 1e6)) ??
    usualRates;
  const rounds = numberOf(args, "rounds") ?? (quick ? 1 : 5);
  const cases = [
    ...(kinds.length === 0 ? [] : await migrations(options, kinds, rates, rounds)),
    ...(wanted.includes("disk") ? [await diskCopies(options, rates[0], rounds)] : []),
    ...(wanted.includes("evacuation") ? [await evacuations(options, rates[0], rounds)] : []),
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
  const chosen = args["transport"] === undefined ? [] : ["--transport", args["transport"]];
  const comparesBest = releaseOf(options) === "testing" || (chosen.length > 0 && releaseOf(options) !== "bookworm");
  return await withHosts(options, { count: 1, memoryMiB }, async (lab) => {
    const guest = new GuestMemory(lab, "vm1", signal);
    const round = async (bed: TestBed, { memory, rateBps }: Setting): Promise<Round> => {
      const hasClient = memory === outage.memory && rateBps === outage.rateBps;
      const timed = async (migrate: () => Promise<Timed>): Promise<Timed> =>
        await (hasClient ? bed.withClient(migrate) : migrate());
      const virsh: Timed[] = [];
      // More connections cannot help while the link is the bottleneck.
      const best = rateBps === undefined ? [zstd, parallel] : [zstd];
      for (const more of [[], ...(comparesBest ? best : [])])
        virsh.push(await timed(async () => await bed.virsh(["vm1"], more)));
      const { source, target } = await bed.placeOf("vm1");
      const ours = await timed(async () => await bed.trunkline(source, ["migrate", "vm1", "--to", target, ...chosen]));
      return roundOf(ours, virsh, await guest.isIntact(), log);
    };
    const cases: Case[] = [];
    for (const memory of kinds) {
      await guest.fill(memory, contentBytes(memoryMiB));
      for (const rateBps of rates) {
        log(titleOf({ memory, rateBps }));
        const rounds = await TestBed.with(lab, rateBps, signal, async (bed) => {
          return await repeated(roundCount, async () => await round(bed, { memory, rateBps }));
        });
        cases.push({ memory, rateBps, rounds });
      }
    }
    return cases;
  });
}

function roundOf(ours: Timed, virsh: readonly Timed[], isIntact: boolean, log: BenchOptions["log"]): Round {
  const { predicted, measured } = JSON.parse(ours.stdout) as MoveReport;
  const predictionError = (predicted?.totalMs ?? Number.NaN) / (measured?.moveMs ?? Number.NaN) - 1;
  const transport = predicted?.transport;
  const parts = { ...measured?.phases, "first round": measured?.copy?.firstRoundMs, downtime: measured?.downtimeMs };
  log(`${timesText(ours, virsh)}; ${transport?.kind} × ${transport?.connections}: ${transport?.reason}`);
  log(
    `  ms: ${Object.entries(parts)
      .map(([name, ms]) => `${name} ${ms?.toFixed(0)}`)
      .join(", ")}`,
  );
  return { ours, virsh, damagedGuests: isIntact ? 0 : 1, transport: transport?.kind, predictionError };
}

async function diskCopies(options: BenchOptions, rateBps: number | undefined, roundCount: number): Promise<Case> {
  const { args, log, signal } = options;
  return await withHosts(options, { count: 1, memoryMiB: 256 }, async (lab) => {
    const disk = await new LocalDisk(lab, signal).attach("vm1", "kvm1", 2 * (numberOf(args, "size") ?? 768));
    const round = async (bed: TestBed): Promise<Round> => {
      const virsh = [await bed.virsh(["vm1"], ["--copy-storage-all", "--migrate-disks", localTarget])];
      const { source, target } = await bed.placeOf("vm1");
      await disk.removeFrom(target);
      const ours = await bed.trunkline(source, ["migrate", "vm1", "--to", target, "--copy-storage", "full"]);
      await disk.removeFrom(source);
      const isMemoryIntact = (await lab.guestStatus("vm1", { verify: true }))?.memoryErrors === 0;
      return roundOf(ours, virsh, isMemoryIntact && (await disk.isIntactOn(target)), log);
    };
    const rounds = await TestBed.with(lab, rateBps, signal, async (bed) => {
      return await repeated(roundCount, async () => await round(bed));
    });
    return { memory: "disk", rateBps, rounds };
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
  { memory: "files", rateBps: 250e6, limit: 0.45 },
  { memory: "files", rateBps: 1e9, limit: 0.9 },
  { memory: "disk", rateBps: 250e6, limit: 0.4 },
  { memory: "evacuation", rateBps: 250e6, limit: 0.4 },
] as const;
const limitToBest = 1.2;
const firstErrorLimit = 25;
const limitOf = ({ memory, rateBps }: Setting): number =>
  targets.find((target) => target.memory === memory && target.rateBps === rateBps)?.limit ?? 1.1;

function resultOf(cases: readonly Case[]): BenchResult {
  const figures = cases.map(figuresOf);
  const bars = figures.flatMap(
    ({ title, memory, rateBps, toDefault, toBest, hasBest, outageToDefault }): readonly Bar[] => [
      atMost(`${title}, ours to default virsh`, toDefault.median, "", limitOf({ memory, rateBps })),
      ...(hasBest ? [atMost(`${title}, ours to the best virsh`, toBest.median, "", limitToBest)] : []),
      ...(Number.isNaN(outageToDefault)
        ? []
        : [atMost(`${title}, our client outage to virsh's`, outageToDefault, "", outage.limit)]),
    ],
  );
  const damaged = cases.flatMap(({ rounds }) => rounds).reduce((sum, { damagedGuests }) => sum + damagedGuests, 0);
  const firstErrors = figures.map(({ firstError }) => Math.abs(firstError) * 100).filter(Number.isFinite);
  if (firstErrors.length > 0)
    bars.push(atMost("error of the first prediction, median", quantile(firstErrors, 0.5), "%", firstErrorLimit));
  const percent = (ratio: number): string => (Number.isNaN(ratio) ? "" : `${Math.round(ratio * 100)} %`);
  return {
    figures: { cases: figures },
    bars: [...bars, atMost("guests with damaged memory or disk", damaged, "", 0)],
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
    hasBest: toEach.length > 1,
    outageToDefault: ratios(pairsWith(0), ({ outageMs = Number.NaN }) => outageMs).median,
    bytesToDefault: ratios(pairsWith(0), ({ wireBytes }) => wireBytes).median,
    firstError,
    laterError: median(later.map((error) => Math.abs(error))),
    transports: rounds.flatMap(({ transport }) => transport ?? []),
  };
}

const titleOf = ({ memory, rateBps }: Setting): string =>
  `${memory}, ${rateBps === undefined ? "unlimited" : `${rateBps / 1e6} Mbit/s`}`;

function timesText(ours: Timed, virsh: readonly Timed[]): string {
  const text = ({ wallMs, wireBytes, outageMs }: Timed): string =>
    `${(wallMs / 1000).toFixed(1)} s, ${Math.round(wireBytes / MiB)} MiB${outageMs === undefined ? "" : `, outage ${Math.round(outageMs)} ms`}`;
  return `virsh ${virsh.map(text).join(" / ")}; ours ${text(ours)}`;
}
