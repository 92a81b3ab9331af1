/**
 * Compares two policies on a scenario. For each seed, both policies get the same demand and faults, so that differences
 * come only from the policies. All input is checked before the first run.
 */
import { measureNames } from "@trunkline/api";
import type { PolicyComparison } from "@trunkline/api";
import { TrunklineError } from "@trunkline/model";
import { measurePlay } from "./measure.ts";
import type { MeasuredPlay, Measures } from "./measure.ts";
import { pairedDifference } from "./paired-difference.ts";
import type { Difference } from "./paired-difference.ts";
import { withPolicy } from "./policy.ts";
import type { Scenario } from "./read-scenario.ts";
import { varyScenario } from "./vary.ts";
import type { Variation } from "./vary.ts";

export type Comparison = Omit<PolicyComparison, "violations"> & { readonly violations: readonly PolicyViolation[] };
export type MeasureComparison = PolicyComparison["measures"][number];
type PolicyViolation = Omit<PolicyComparison["violations"][number], "replay">;
type Side = PolicyViolation["policy"];

export interface ComparisonSpec extends Variation {
  readonly policies: Readonly<Record<Side, string>>;
  readonly seeds: number;
}

const sides: readonly Side[] = ["a", "b"];

export interface ComparisonOptions {
  readonly onRun?: (done: number, ofAll: number) => void;
  /** Checked after each seed. If true, only the completed seeds are compared, and `seeds` contains their number. */
  readonly isOver?: () => boolean;
}

export async function comparePolicies(
  scenario: Scenario,
  spec: ComparisonSpec,
  { onRun, isOver }: ComparisonOptions = {},
): Promise<Comparison> {
  const { policies, seed: first, seeds, faults } = spec;
  if (seeds < 1) throw new TrunklineError("usage.invalid", "a comparison takes at least one seed");
  const configs = { a: withPolicy(scenario.config, policies.a), b: withPolicy(scenario.config, policies.b) };
  const plays: Readonly<Record<Side, MeasuredPlay[]>> = { a: [], b: [] };
  const violations: PolicyViolation[] = [];
  for (let seed = first; seed < first + seeds; seed += 1) {
    const varied = varyScenario(scenario, { seed, faults });
    for (const policy of sides) {
      const play = await measurePlay({ ...varied, config: configs[policy] }, seed);
      plays[policy].push(play);
      violations.push(...play.violations.map((message) => ({ seed, policy, message })));
      onRun?.(plays.a.length + plays.b.length, 2 * seeds);
    }
    if (isOver?.() === true) break;
  }
  const figures = (side: Side, name: keyof Measures): readonly number[] =>
    plays[side].map(({ measures }) => measures[name]);
  return {
    scenario: scenario.name,
    about: scenario.cluster.about,
    ...spec,
    seeds: plays.a.length,
    measures: measureNames.map((name) => compared(name, figures("a", name), figures("b", name))),
    violations,
  };
}

function compared(name: keyof Measures, a: readonly number[], b: readonly number[]): MeasureComparison {
  const difference = pairedDifference(a, b);
  return { name, a: mean(a), b: mean(b), difference, better: betterOf(difference) };
}

const betterOf = ({ low, high }: Difference): Side | null => {
  if (low !== null && low > 0) return "a";
  return high !== null && high < 0 ? "b" : null;
};

const mean = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length;
