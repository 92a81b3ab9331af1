/**
 * Runs the parts of `./test long` in two lanes: one part with real time limits at a time on the whole machine, and
 * simulations on the processors that remain idle. With --quick REVISION, runs `./test changed` instead.
 *
 * ./test installs and builds first, and passes the reasons to skip tests in NO_LAB and NO_BROWSER. This program writes
 * its counts and failures into the folder REPORTS.
 */
import { execFileSync, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { countRun, failuresOf, readText } from "../repo-checks/count-tests.ts";
import type { Counts } from "../repo-checks/count-tests.ts";
import { isTypeScript, listFiles, readFiles } from "../repo-checks/repository.ts";
import { affectedParts, filesOf, isManifest } from "./changes.ts";
import { outputTo, withLogs } from "./logs.ts";
import {
  isSimulation,
  namesOf,
  parseFailedSeeds,
  parseParts,
  parseSeedSubjects,
  partsNamed,
  testNameOf,
} from "./parts.ts";
import type { FailedSeed, Part, Step } from "./parts.ts";
import { quickCheck } from "./quick-check.ts";
import { aligned, resultTable, sumOf } from "./results.ts";
import type { PartResult } from "./results.ts";

type Environment = NodeJS.ProcessEnv;

const { NO_LAB = "", NO_BROWSER = "", REPORTS = ".", TRUNKLINE_SYSTEM_ROOT = "" } = process.env;
const { TRUNKLINE_SEED, TRUNKLINE_FIRST_SEED, TRUNKLINE_MINUTES } = process.env;

/** A folder, because Linux may refuse to open another user's file in /tmp. */
const labLock = `${TRUNKLINE_SYSTEM_ROOT}/tmp/trunkline-labs.lock`;
/** Each simulating process has its own range of seeds. `trunkline simulate` accepts nine digits. */
const seedsPerProcess = 100_000;
const firstSeedMax = 900_000_000;
/** Linux may divide the processors between sessions first, and the daemons of a lab have their own sessions. */
const atIdlePriority = ["bash", "-c", '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec chrt --idle 0 "$@"', "-"];
/** The exit code of a benchmark that only exceeded speed limits, which happens on a busy machine. */
const missedTarget = 3;
const lastOutputMs = 1_000;
const labBenchmarks = new Set(["controllers", "fabric-truth", "migrate-command", "split-brain"]);
const program = ["node", "dist/program/trunkline.mjs"];

const interruption = new AbortController();
const say = (text: string): void => void process.stdout.write(`${text}\n`);
const readList = (name: string): string => readFileSync(join(import.meta.dirname, name), "utf8");
const git = (...words: readonly string[]): string =>
  execFileSync("git", ["-c", `safe.directory=${process.cwd()}`, ...words], { encoding: "utf8", stdio: "pipe" }).trim();

async function main(): Promise<void> {
  const options = { list: { type: "boolean" }, changed: { type: "string" }, quick: { type: "string" } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => interruption.abort());
  if (values.quick !== undefined) return writeCounts(await checkChanges(values.quick));
  const parts = chooseParts(positionals, values.changed);
  if (parts.length === 0) say("The changes affect none of these parts.");
  if (values.list === true) return say(aligned(parts.map(listRow)));

  const results: PartResult[] = [];
  const runLane = async (isIdle: boolean): Promise<void> => {
    for (const part of parts.filter(({ steps }) => steps.some(isSimulation) === isIdle))
      results.push(await (isIdle ? runPart(part) : withLabLock(async () => await runPart(part))));
  };
  const lanes = await Promise.allSettled([runLane(false), runLane(true)]);
  const errors = lanes.flatMap((lane) => (lane.status === "rejected" ? [countOne(String(lane.reason), false)] : []));
  const names = parts.map(({ name }) => name);
  say(`\n${resultTable(names, results)}\n`);
  writeCounts([...results.map(({ counts }) => counts), ...errors]);
}

function writeCounts(counts: readonly Counts[]): void {
  const { passed, failed, skipped } = sumOf(counts);
  writeFileSync(join(REPORTS, "long-counts"), `${passed} ${failed} ${skipped}`);
}

const changedSince = (revision: string): readonly string[] =>
  [
    git("diff", "-z", "--name-only", "--no-renames", "--end-of-options", revision, "--"),
    git("ls-files", "-z", "--others", "--exclude-standard"),
  ].flatMap((listing) => listing.split("\0").filter((path) => path !== ""));

async function checkChanges(revision: string): Promise<readonly Counts[]> {
  const list = readList("failed-seeds.list");
  const { sources, unitTests, seeds } = quickCheck({
    changed: changedSince(revision),
    existing: listFiles(),
    failedSeeds: parseFailedSeeds(list),
    subjects: parseSeedSubjects(list),
  });
  say(`Since ${revision}: ${sources.length} sources, ${unitTests.length} test files, ${seeds.length} failed seeds`);
  const tool = async (title: string, ...words: readonly string[]): Promise<Counts> =>
    countOne(title, (await run(["npx", "--no-install", ...words])) === 0);
  const counts = [await tool("types (tsc -b)", "tsc", "-b")];
  if (sources.length > 0)
    counts.push(
      await tool("lint (oxlint)", "oxlint", "--type-aware", "--deny-warnings", ...sources),
      await tool("format (oxfmt)", "oxfmt", "--check", ...sources),
    );
  if (unitTests.length > 0) counts.push(await vitest("unit", unitTests, { TRUNKLINE_SEED: TRUNKLINE_SEED ?? "1" }));
  const { properties = [], scenarios = [] } = Object.groupBy(seeds, ({ test }) =>
    test === "properties" ? "properties" : "scenarios",
  );
  for (const { seed, cases = "" } of properties)
    counts.push(await vitest("unit", cases.split(","), { TRUNKLINE_SEED: String(seed) }));
  if (scenarios.length === 0) return counts;
  // One build is faster than a start from source for each seed.
  if ((await run(["npm", "run", "--silent", "build:program"])) !== 0) return [...counts, countOne("build", false)];
  const waiting = scenarios.values();
  await onEachProcessor(async () => {
    for (const failed of waiting) counts.push(await playScenario(replayOf(failed)));
  });
  return counts;
}

function chooseParts(names: readonly string[], revision: string | undefined): readonly Part[] {
  const all = parseParts(readList("long-tests.list"));
  const named = names.length === 0 ? all : partsNamed(all, names);
  if (revision === undefined) return named;
  const sources = readFiles((path) => isTypeScript(path) || isManifest(path));
  const affected = new Set(affectedParts(all, changedSince(revision), sources).flatMap(({ steps }) => steps));
  return named.filter(({ steps }) => steps.some((step) => affected.has(step)));
}

function listRow(part: Part): readonly string[] {
  const [, ...others] = namesOf(part);
  return [part.name, others.length === 0 ? part.description : `${part.description} [${others.join(" ")}]`];
}

/** flock holds the lock until its input ends, so the lock also ends if this program is killed. */
async function withLabLock<Result>(work: () => Promise<Result>): Promise<Result> {
  mkdirSync(labLock, { recursive: true });
  if ((await run(["flock", "--nonblock", labLock, "true"])) !== 0) say("Waiting for the lab of another ./test long.");
  const holder = spawn("flock", [labLock, "bash", "-c", "echo; read"], { signal: interruption.signal });
  const ended = once(holder, "exit");
  try {
    await Promise.race([once(holder.stdout, "data"), ended]);
    if (holder.exitCode !== null || holder.signalCode !== null) throw new Error(`flock could not lock ${labLock}`);
    return await work();
  } finally {
    holder.stdin.destroy();
    await ended;
  }
}

async function runPart(part: Part): Promise<PartResult> {
  const beganMs = performance.now();
  const seed = Number(TRUNKLINE_SEED ?? TRUNKLINE_FIRST_SEED ?? randomInt(1, firstSeedMax));
  const commit = git("describe", "--always", "--dirty", "--exclude=*");
  say(`== long part ${part.name}, seed ${seed}`);
  for (const list of part.packageLists) await run(["bash", ...installer(list, "install_distribution_packages")]);
  const ownsLab = part.sharesLab && NO_LAB === "" && process.env["TRUNKLINE_COMPLETE_LAB"] === undefined;
  const lab = `shared${process.pid}`;
  const environment = {
    TRUNKLINE_SEED: String(seed),
    TRUNKLINE_FIRST_SEED: String(seed),
    ...(part.release !== undefined && { TRUNKLINE_LAB_RELEASE: part.release }),
    ...(ownsLab && { TRUNKLINE_COMPLETE_LAB: lab }),
  };
  const counts: Counts[] = [];
  for (const step of part.steps) {
    let keepsLab = false;
    try {
      const title = `${part.name.split(" ")[0]}-${testNameOf(step)}`;
      counts.push(await withLogs(title, async (added) => await runStep(step, seed, { ...environment, ...added })));
      // A failed file may have left its faults in the lab.
      keepsLab = counts.at(-1)?.failed === 0 && step !== part.steps.at(-1);
    } finally {
      if (ownsLab && !keepsLab) await run([...program, "--lab", lab, "lab", "down"], {}, new AbortController().signal);
    }
  }
  const durationMs = performance.now() - beganMs;
  say(`-- long part ${part.name}: ${Math.round(durationMs / 1_000)} s`);
  return { part: part.name, commit, seed, durationMs, counts: sumOf(counts) };
}

async function runStep(step: Step, seed: number, environment: Environment): Promise<Counts> {
  const { kind, value } = step;
  const title = `${kind} ${value}`;
  const obstacle = obstacleOf(step);
  if (obstacle !== "") {
    say(`-- ${title}: SKIPPED, ${obstacle}`);
    return { passed: 0, failed: 0, skipped: 1 };
  }
  const minutes = Number(TRUNKLINE_MINUTES ?? step.minutes);
  const failed = parseFailedSeeds(readList("failed-seeds.list")).filter(({ test }) => test === testNameOf(step));
  switch (kind) {
    case "file":
      return await vitest(value.endsWith(".web.test.ts") ? "web" : "lab", [value], environment);
    case "generated":
    case "replay": {
      const replay = failed.map((one) => (one.cases === undefined ? one.seed : `${one.seed}:${one.cases}`)).join(" ");
      return await vitest("lab", [value], {
        ...environment,
        ...(kind === "replay" ? { TRUNKLINE_SEED: "1", TRUNKLINE_MINUTES: "0" } : { TRUNKLINE_MINUTES: `${minutes}` }),
        TRUNKLINE_REPLAY: replay,
      });
    }
    case "properties":
      return await drawProperties(filesOf(step, readFiles(isTypeScript)), failed, seed, minutes);
    case "simulate":
      return await simulate(value, failed, seed, minutes);
    case "seeds":
      return await replaySeeds(value, failed, step.seeds ?? 0);
    case "bench": {
      const exitCode = await run(["npm", "run", "--silent", "bench", "--", value, "--quick"]);
      return countOne(title, exitCode === 0 || exitCode === missedTarget);
    }
    case "package":
      return countOne(title, (await run([`tools/release/try-${value}`])) === 0);
    case "debian":
      return countOne(title, (await run(["tools/release/try-debian", value])) === 0);
  }
}

/** Returns the reason why this machine cannot run the step, or an empty text. */
function obstacleOf({ kind, value }: Step): string {
  if (kind === "package") return execFileSync("bash", installer("release.list", "lab_obstacle"), { encoding: "utf8" });
  if (value.endsWith(".web.test.ts") || value === "web") return NO_BROWSER;
  return value.endsWith(".lab.test.ts") || kind === "debian" || labBenchmarks.has(value) ? NO_LAB : "";
}

/** Returns the arguments with which bash calls a function of distribution.sh. */
const installer = (list: string, name: string): readonly string[] => [
  "-c",
  `root=$PWD packages_list=${list}; source tools/install/say.sh; source tools/install/distribution.sh; ${name}`,
];

async function simulate(scenario: string, failed: readonly FailedSeed[], first: number, minutes: number) {
  const counts: Counts[] = [];
  const waiting = failed.values();
  await onEachProcessor(async (at) => {
    for (const one of waiting) counts.push(await playScenario(replayOf(one), atIdlePriority));
    const seeds = `--seed ${first + at * seedsPerProcess} --seeds ${seedsPerProcess}`;
    counts.push(await playScenario(`${scenario} ${seeds} --within ${Math.ceil(minutes * 60)}`, atIdlePriority));
  });
  return sumOf(counts);
}

async function replaySeeds(scenario: string, failed: readonly FailedSeed[], count: number): Promise<Counts> {
  const counts: Counts[] = [];
  const share = Math.max(2, Math.ceil(count / availableParallelism()));
  const fixed = Array.from(
    { length: Math.ceil(count / share) },
    (_, at) => `${scenario} --seed ${1 + at * share} --seeds ${Math.min(share, count - at * share)}`,
  );
  const waiting = [...fixed, ...failed.map(replayOf)].values();
  await onEachProcessor(async () => {
    for (const words of waiting) counts.push(await playScenario(words, atIdlePriority));
  });
  return sumOf(counts);
}

/** Plays one seed. With "--seeds 1", the command would also print the whole log. */
const replayOf = ({ test, seed }: FailedSeed): string => `${test} --seed ${seed} --seeds 2 --within 0`;

async function playScenario(words: string, prefix: readonly string[] = []): Promise<Counts> {
  say(`== trunkline simulate ${words}`);
  const exitCode = await run([...prefix, ...program, "simulate", ...words.split(" ")]);
  return countOne(`trunkline simulate ${words}`, exitCode === 0);
}

async function onEachProcessor(work: (at: number) => Promise<void>): Promise<void> {
  await Promise.all(Array.from({ length: availableParallelism() }, async (_, at) => await work(at)));
}

async function drawProperties(files: readonly string[], failed: readonly FailedSeed[], first: number, minutes: number) {
  const counts: Counts[] = [];
  const play = async (seed: number, chosen: readonly string[]): Promise<void> => {
    say(`== property tests with TRUNKLINE_SEED=${seed}`);
    counts.push(await vitest("unit", chosen, { TRUNKLINE_SEED: String(seed) }));
  };
  for (const { seed, cases } of failed) await play(seed, cases?.split(",") ?? files);
  const endMs = performance.now() + minutes * 60_000;
  for (let seed = first; seed === first || performance.now() < endMs; seed += 1) await play(seed, files);
  return sumOf(counts);
}

async function vitest(project: string, files: readonly string[], environment: Environment): Promise<Counts> {
  const path = join(REPORTS, "long.json");
  rmSync(path, { force: true });
  // "verbose" prints each result at once. A file of a lab can take half an hour.
  const reporter = project === "unit" ? "default" : "verbose";
  const command = `npx --no-install vitest run --project ${project} --reporter=${reporter} --reporter=json`.split(" ");
  const exitCode = await run([...command, `--outputFile.json=${path}`, ...files], environment);
  const report = readText(path);
  for (const failure of failuresOf(report)) noteFailure(`${failure} (seed ${environment["TRUNKLINE_SEED"]})`);
  return countRun(report, exitCode);
}

const noteFailure = (title: string): void => appendFileSync(join(REPORTS, "failures"), `FAILED ${title}\n`);

function countOne(title: string, hasPassed: boolean): Counts {
  if (!hasPassed) noteFailure(title);
  return { passed: Number(hasPassed), failed: Number(!hasPassed), skipped: 0 };
}

/** Runs a command in its own session, and returns its exit code. An interruption also ends its children. */
async function run([command = "", ...words]: readonly string[], added: Environment = {}, signal = interruption.signal) {
  signal.throwIfAborted();
  const env = { ...process.env, ...added };
  const child = spawn(command, words, { env, detached: true, stdio: ["ignore", "pipe", "pipe"] });
  child.stdout.on("data", outputTo(process.stdout));
  child.stderr.on("data", outputTo(process.stderr));
  const interrupt = (): void => void (child.pid !== undefined && process.kill(-child.pid, "SIGTERM"));
  signal.addEventListener("abort", interrupt);
  const closed = once(child, "close").catch(() => undefined);
  await once(child, "exit").finally(() => signal.removeEventListener("abort", interrupt));
  // A daemon that the command has started may keep its output open.
  await Promise.race([closed, once(AbortSignal.timeout(lastOutputMs), "abort")]);
  for (const stream of child.stdio) stream?.destroy();
  signal.throwIfAborted();
  return child.exitCode ?? 1;
}

await main().catch((error: unknown) => {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 2;
});
