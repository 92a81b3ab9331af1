export { clustersOf, onNewHosts } from "./clusters.ts";
export type { Cluster, NewHosts } from "./clusters.ts";
export { holdsMemory } from "./estate.ts";
export type { Estate, EstateNetwork, EstateVm } from "./estate.ts";
export { readEstate, readRuleFiles } from "./read-estate.ts";
export { compareRules } from "./rules/compare-rules.ts";
export type { RuleComparison } from "./rules/compare-rules.ts";
export { importRvtools, isRvtoolsFile } from "./rvtools/import-rvtools.ts";
export { idOf, observationOf, snapshotOf } from "./snapshot-of.ts";
export type * from "./config/config-import.ts";
export { importConfigs } from "./config/import-configs.ts";
export { openTrunksCsv } from "./config/tables/csv-tables.ts";
export { importContainerlab } from "./containerlab/import-containerlab.ts";
export { withVariableDefaults } from "./containerlab/variables.ts";
export { importNetbox } from "./netbox/import-netbox.ts";
export { importNetlab } from "./netlab/import-netlab.ts";
export { readImportInput } from "./read-input.ts";
export { prefixedAddress } from "./config/switch-config.ts";
export type {
  GatewayConfig,
  InterfaceConfig,
  PortGuard,
  StatedKey,
  StatedSettings,
  SwitchConfig,
  UnreadLine,
} from "./config/switch-config.ts";
export type { Teaming } from "./rvtools/host-settings.ts";
