/**
 * Parameters of a comparison: read from the address, and written as a command. Policies use the syntax of the command,
 * for example `threshold=5,power=automatic`. Settings that the form does not show are kept.
 */
import { faultLevels } from "@trunkline/api";
import type { FaultLevel, InputOf } from "@trunkline/api";
import { commandLine } from "@trunkline/model";

export interface Spec {
  readonly scenario: string;
  readonly a: string;
  readonly b: string;
  readonly seed: number;
  readonly seeds: number;
  readonly faults: FaultLevel;
}

/** Selectable numbers of runs. The API allows up to 20. */
export const seedCounts = [1, 3, 5, 10, 20] as const;

const usual = {
  scenario: "one-host-hot",
  a: "automation=full,threshold=3,power=off",
  b: "automation=full,threshold=5,power=off",
  seeds: 5,
} as const;

export function specOf(get: (name: string) => string | undefined, scenarios: readonly string[]): Spec {
  const requested = get("scenario") ?? usual.scenario;
  const seed = get("seed") ?? "";
  return {
    scenario: scenarios.includes(requested) ? requested : (scenarios[0] ?? requested),
    a: get("a") ?? usual.a,
    b: get("b") ?? usual.b,
    seed: /^\d{1,9}$/.test(seed) ? Number(seed) : 1,
    seeds: seedCounts.find((count) => String(count) === get("seeds")) ?? usual.seeds,
    faults: faultLevels.find((level) => level === get("faults")) ?? "none",
  };
}

export const valueIn = (policy: string, name: string): string | undefined =>
  policy
    .split(",")
    .find((pair) => pair.startsWith(`${name}=`))
    ?.slice(name.length + 1);

export function withValue(policy: string, name: string, value: string): string {
  const pair = `${name}=${value}`;
  if (valueIn(policy, name) === undefined) return policy === "" ? pair : `${policy},${pair}`;
  return policy
    .split(",")
    .map((other) => (other.startsWith(`${name}=`) ? pair : other))
    .join(",");
}

export const commandOf = ({ scenario, a, b, seed, seeds, faults }: Spec): string =>
  commandLine`trunkline simulate scenarios/${scenario} --compare ${a} --compare ${b} --seed ${seed} --seeds ${seeds} --faults ${faults}`;

export const requestOf = ({ scenario, a, b, seed, seeds, faults }: Spec): InputOf<"scenarios.compare"> => ({
  params: { name: scenario },
  query: { a, b, seed, seeds, faults },
});
