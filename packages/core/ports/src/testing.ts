/** `@trunkline/ports/testing`: the contract tests, which every implementation of a port must pass. */
export type { ContractClause, ContractHarness } from "./contract/clause.ts";
export { diskContract } from "./contract/disk-contract.ts";
export type { DiskClause, DiskHarness } from "./contract/disk-contract.ts";
export { evpnContract } from "./contract/evpn-contract.ts";
export { hostPortsContract } from "./contract/host-ports-contract.ts";
export type { HostPortsHarness } from "./contract/host-ports-contract.ts";
export { hypervisorContract } from "./contract/hypervisor-contract.ts";
export { powerContract } from "./contract/power-contract.ts";
export type { PowerClause, PowerHarness } from "./contract/power-contract.ts";
export { hostEnvironmentContract } from "./contract/host-environment-contract.ts";
export { switchContract } from "./contract/switch-contract.ts";
export type { SwitchClause, SwitchHarness } from "./contract/switch-contract.ts";
export { transferContract } from "./contract/transfer-contract.ts";
export { vmPowerContract } from "./contract/vm-power-contract.ts";
