export { clustersOf, onNewHosts } from "./clusters.ts";
export type { Cluster, NewHosts } from "./clusters.ts";
export { holdsMemory } from "./estate.ts";
export type { Estate, EstateNetwork, EstateVm } from "./estate.ts";
export { readEstate, readRuleFiles } from "./read-estate.ts";
export { compareRules } from "./rules/compare-rules.ts";
export type { RuleComparison } from "./rules/compare-rules.ts";
export { importRvtools, isRvtoolsFile } from "./rvtools/import-rvtools.ts";
export { idOf, observationOf, snapshotOf } from "./snapshot-of.ts";
