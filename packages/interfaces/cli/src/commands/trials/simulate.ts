/**
 * `trunkline simulate SCENARIO`: runs the whole controller in virtual time. Seeded runs must satisfy the invariants. A
 * written scenario must also meet its expectations.
 */
import { Option } from "commander";
import type { Command } from "commander";
import { faultLevels } from "@trunkline/api";
import type { FaultLevel } from "@trunkline/api";
import { TrunklineError, commandLine, countText } from "@trunkline/model";
import { crashRuns, scenarioNames } from "@trunkline/crash-runs";
import {
  expectedLog,
  firstDifference,
  playScenario,
  readScenario,
  scenarioFolder,
  varyScenario,
  withPolicy,
} from "@trunkline/scenarios";
import type { GlobalOptions } from "../../context.ts";
import { exitCode, note, printJson, printText } from "../../output/print.ts";
import { compare } from "./compare.ts";

interface SimulateOptions extends GlobalOptions {
  readonly seed: string;
  readonly seeds: string;
  readonly compare: readonly string[];
  readonly policy?: string;
  readonly within?: string;
  readonly faults?: FaultLevel;
}

export function addSimulateCommand(program: Command): void {
  program
    .command("simulate")
    .argument("<scenario>", `${scenarioNames.join(", ")}, or the folder of a scenario`)
    .option("--seed <n>", "first seed", "1")
    .option("--seeds <n>", "number of seeds", "1")
    .addOption(
      new Option("--faults <how>", "simulated host failures in a scenario: none, some or many (default: none)").choices(
        faultLevels,
      ),
    )
    .option("--policy <changes>", "change the scenario's configuration, such as threshold=5,power=automatic")
    .option(
      "--compare <changes>",
      "compare two policies; if used once, compare with the policy of the scenario",
      collect,
      [],
    )
    .option("--within <seconds>", "start no more seeds after this time")
    .description("run the controller on a simulated cluster")
    .action(async (scenario: string, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<SimulateOptions>();
      const folder = scenarioNames.includes(scenario) ? undefined : scenarioFolder(scenario);
      await (folder === undefined ? simulate(scenario, options) : playFolder(folder, options));
    });
}

const collect = (value: string, before: readonly string[]): readonly string[] => [...before, value];

async function playFolder(folder: string, options: SimulateOptions): Promise<void> {
  const { policy, faults = "none" } = options;
  const [seed, seeds] = [numberOf("--seed", options.seed), numberOf("--seeds", options.seeds)];
  if (options.compare.length === 0) {
    if (seeds !== 1)
      throw new TrunklineError("usage.invalid", "a scenario runs once, so --seeds cannot be used", {
        hint: "Choose one seed with --seed, or compare two policies with --compare.",
      });
    await replay(folder, { seed, faults, policy: policy ?? "" }, options);
    return;
  }
  if (policy !== undefined)
    throw new TrunklineError("usage.invalid", "--policy and --compare cannot be used together", {
      hint: "Use --compare twice, once for each policy.",
    });
  await compare(folder, options.compare, { seed, seeds, faults, withinMs: withinMsOf(options) }, options);
}

const withinMsOf = ({ within }: SimulateOptions): number =>
  within === undefined ? Infinity : numberOf("--within", within) * 1_000;

interface Replay {
  readonly seed: number;
  readonly faults: FaultLevel;
  readonly policy: string;
}

async function replay(folder: string, { seed, faults, policy }: Replay, options: GlobalOptions): Promise<void> {
  const written = readScenario(folder);
  const scenario = { ...varyScenario(written, { seed, faults }), config: withPolicy(written.config, policy) };
  const isAsWritten = seed === 1 && faults === "none" && policy === "";
  const expected = isAsWritten ? written.expected : undefined;
  const { log, violations, unmet } = await playScenario(scenario, { seed, expected });
  const difference = isAsWritten ? firstDifference(log, expectedLog(folder)) : null;
  const { about } = scenario.cluster;
  if (options.json === true) printJson({ scenario: scenario.name, about, log, violations, unmet, difference });
  else {
    note(about);
    for (const line of log) printText(line);
    const unclear = scenario.cluster.hosts.filter(({ serves }) => serves === undefined).map(({ name }) => name);
    if (unclear.length > 0 && scenario.config.power.automation === "automatic") note(mayServe(unclear));
    for (const violation of violations) note(`violation: ${violation}`);
    for (const text of unmet) note(`not as expected: ${text}`);
    if (difference !== null) note(difference.split("\n"));
  }
  const isPassed = violations.length === 0 && unmet.length === 0 && difference === null;
  process.exitCode = isPassed ? exitCode.success : exitCode.failed;
}

const mayServe = (hosts: readonly string[]): string =>
  `Power saving keeps ${hosts.join(", ")} on, because cluster.yaml does not say whether other machines depend on them. Add serves: [ceph-osd] to a host, or serves: [] for nothing.`;

async function simulate(scenario: string, options: SimulateOptions): Promise<void> {
  if (!scenarioNames.includes(scenario))
    throw new TrunklineError("usage.invalid", `there is no scenario ${scenario}`, {
      hint: `Choose ${scenarioNames.join(" or ")}, or a folder with a cluster.yaml, such as scenarios/one-host-hot.`,
    });
  if (options.compare.length > 0 || options.policy !== undefined || options.faults !== undefined)
    throw new TrunklineError("usage.invalid", `${scenario} chooses its own policies and faults`, {
      hint: "--compare, --policy and --faults only work with the folder of a scenario, such as scenarios/one-host-hot.",
    });
  const first = numberOf("--seed", options.seed);
  const count = numberOf("--seeds", options.seeds);
  const withinMs = withinMsOf(options);
  const isOver = (): boolean => performance.now() > withinMs;
  const { runs, seeds, violations, metrics } = await crashRuns(first, count, scenario, isOver);
  const [only] = runs;
  if (options.json === true)
    printJson({
      scenario,
      seed: first,
      seeds,
      violations,
      metrics,
      replay: replayOf(scenario, violations[0]?.seed ?? first),
      ...(count === 1 && only !== undefined ? { story: only.story } : {}),
    });
  else {
    if (count === 1 && only !== undefined) for (const line of only.story) printText(line);
    for (const { seed, law, message } of violations) {
      note(`seed ${seed} violated ${law}: ${message}`);
      note(`  replay: ${replayOf(scenario, seed)}`);
    }
    const { moves, lives, outcomes } = metrics;
    const ends = Object.entries(outcomes).map(([outcome, times]) => `${times} ${outcome}`);
    printText(
      `${countText(seeds, "run")}, ${countText(lives, "controller")}, ${countText(moves, "move")} (${ends.join(", ")}): ${countText(violations.length, "violation")}`,
    );
  }
  process.exitCode = violations.length === 0 ? exitCode.success : exitCode.failed;
}

const replayOf = (scenario: string, seed: number): string => commandLine`trunkline simulate ${scenario} --seed ${seed}`;

function numberOf(option: string, text: string): number {
  if (!/^\d{1,9}$/.test(text))
    throw new TrunklineError("usage.invalid", `${option} ${text} is not a whole number of at most nine digits`);
  return Number(text);
}
