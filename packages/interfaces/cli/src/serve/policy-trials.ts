/**
 * Compares policies for the web pages. Comparisons run as `trunkline simulate` in a separate process, because they keep
 * a processor busy. The process has low priority and ends with the request. Only one comparison runs at a time.
 */
import { execFile } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { constants, setPriority } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { comparisonSchema } from "@trunkline/api";
import type { PolicyComparison } from "@trunkline/api";
import type { ComparisonSpec, PolicyTrials } from "@trunkline/server";
import { TrunklineError } from "@trunkline/model";
import { limits } from "../limits.ts";

const root = fileURLToPath(new URL("../../../../../", import.meta.url));

/** @param folder of scenarios. Without this folder, there are no trials. */
export function policyTrials(folder = join(root, "testing/scenarios/bundled")): PolicyTrials {
  const scenarios: PolicyTrials["scenarios"] = async () => {
    const { isScenarioFolder, readScenario } = await import("@trunkline/scenarios");
    return (existsSync(folder) ? readdirSync(folder) : [])
      .filter((name) => isScenarioFolder(join(folder, name)))
      .map((name) => ({ name, about: readScenario(join(folder, name)).cluster.about }));
  };
  let isBusy = false;
  return {
    scenarios,
    compare: async (name, spec, signal) => {
      if (!(await scenarios()).some((scenario) => scenario.name === name))
        throw new TrunklineError("scenario.unknown", `there is no scenario ${name}`);
      if (isBusy)
        throw new TrunklineError("request.too-many", "another comparison is running, and only one can run at a time", {
          hint: "Try again later, or run the comparison with: trunkline simulate",
          details: { retryAfterS: limits.trialRetryS },
        });
      isBusy = true;
      try {
        return comparisonIn(await run(argumentsOf(join("scenarios", name), spec), signal));
      } finally {
        isBusy = false;
      }
    },
  };
}

/** Arguments relative to the repository, so that the commands for replays also work there. */
const argumentsOf = (scenario: string, { a, b, seed, seeds, faults }: ComparisonSpec): readonly string[] => [
  "simulate",
  scenario,
  `--compare=${a}`,
  `--compare=${b}`,
  `--seed=${seed}`,
  `--seeds=${seeds}`,
  `--faults=${faults}`,
  `--within=${limits.trialS}`,
  "--json",
];

async function run(args: readonly string[], signal: AbortSignal): Promise<string> {
  const options = { cwd: root, signal, killSignal: "SIGKILL", maxBuffer: limits.trialBytes } as const;
  // The launcher replaces itself with Node, so that the signal reaches the simulation.
  const running = promisify(execFile)(join(root, "trunkline"), args, options);
  const { pid } = running.child;
  try {
    if (pid !== undefined) setPriority(pid, constants.priority.PRIORITY_LOW);
    return (await running).stdout;
  } catch (error) {
    if (signal.aborted)
      throw new TrunklineError("service.unavailable", "the comparison exceeded the time limit of a request", {
        hint: "Use fewer seeds, or run trunkline simulate, which has no time limit.",
        cause: error,
      });
    // Exit code 1 reports a violated invariant, which is part of the answer.
    if (error instanceof Error && "stdout" in error && typeof error.stdout === "string" && error.stdout !== "")
      return error.stdout;
    throw error;
  }
}

function comparisonIn(text: string): PolicyComparison {
  const document: unknown = JSON.parse(text);
  const { data } = comparisonSchema.safeParse(document);
  if (data !== undefined) return data;
  throw refusalIn(document) ?? new TrunklineError("internal.defect", "the comparison ended without a result");
}

function refusalIn(document: unknown): TrunklineError | undefined {
  const error = (document as { readonly error?: { readonly message?: unknown; readonly hint?: unknown } }).error;
  return typeof error?.message === "string" && typeof error.hint === "string"
    ? new TrunklineError("request.invalid", error.message, { hint: error.hint })
    : undefined;
}
