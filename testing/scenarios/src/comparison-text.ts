import { table } from "@trunkline/model";
import type { Comparison, MeasureComparison } from "./compare-policies.ts";

export function comparisonText({ policies, seed, seeds, faults, measures }: Comparison): string {
  const runs = seeds === 1 ? `seed ${seed}` : `${seeds} seeds, starting with ${seed}`;
  return [
    `A  ${policyText(policies.a)}`,
    `B  ${policyText(policies.b)}`,
    `${runs}, faults: ${faults}`,
    "",
    table(measures, columns),
  ].join("\n");
}

export const policyText = (policy: string): string => (policy === "" ? "the scenario's own configuration" : policy);

const columns = [
  { title: "MEAN PER RUN", value: ({ name }: MeasureComparison) => shown[name].label },
  { title: "A", value: ({ name, a }: MeasureComparison) => figure(name, a), isNumber: true },
  { title: "B", value: ({ name, b }: MeasureComparison) => figure(name, b), isNumber: true },
  { title: "B - A", value: ({ name, difference }: MeasureComparison) => signed(name, difference.mean), isNumber: true },
  { title: "95 % INTERVAL", value: intervalText, isNumber: true },
  { title: "", value: verdict },
];

const shown = {
  unmetThreadMinutes: { label: "unmet demand, thread-minutes", digits: 1, scale: 1 },
  busiestHostRatio: { label: "busiest host, CPU demand in %", digits: 1, scale: 100 },
  moves: { label: "moves", digits: 1, scale: 1 },
  movedBack: { label: "migrated back within one hour", digits: 1, scale: 1 },
  copiedMiB: { label: "memory copied, MiB", digits: 0, scale: 1 },
  energyKWh: { label: "energy, kWh", digits: 3, scale: 1 },
} as const satisfies Record<MeasureComparison["name"], { label: string; digits: number; scale: number }>;

function figure(name: MeasureComparison["name"], value: number): string {
  const text = (value * shown[name].scale).toFixed(shown[name].digits);
  return Number(text) === 0 ? text.replace("-", "") : text;
}

function signed(name: MeasureComparison["name"], value: number): string {
  const text = figure(name, value);
  return Number(text) > 0 ? `+${text}` : text;
}

function intervalText({ name, difference: { low, high } }: MeasureComparison): string {
  return low === null || high === null ? "-" : `${signed(name, low)} to ${signed(name, high)}`;
}

function verdict({ better, difference: { mean, low } }: MeasureComparison): string {
  if (better !== null) return `${better.toUpperCase()} is better`;
  if (low === null) return "one seed is too few to compare";
  return mean === 0 ? "the same" : "no significant difference";
}
