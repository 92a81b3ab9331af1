export { comparePolicies } from "./compare-policies.ts";
export type { ComparisonSpec } from "./compare-policies.ts";
export { comparisonText, policyText } from "./comparison-text.ts";
export { firstDifference } from "./first-difference.ts";
export { playScenario } from "./play-scenario.ts";
export { withPolicy } from "./policy.ts";
export { expectedLog, isScenarioFolder, readScenario, scenarioFolder } from "./read-scenario.ts";
export { varyScenario } from "./vary.ts";
export type { Variation } from "./vary.ts";
