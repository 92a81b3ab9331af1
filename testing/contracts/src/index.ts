/** The contract tests, which every implementation of a port must pass. */
export type { ContractClause, ContractHarness } from "./clause.ts";
export { diskContract } from "./disk-contract.ts";
export type { DiskClause, DiskHarness } from "./disk-contract.ts";
export { evpnContract } from "./evpn-contract.ts";
export { framesContract } from "./frames-contract.ts";
export { hostPortsContract } from "./host-ports-contract.ts";
export type { HostPortsHarness } from "./host-ports-contract.ts";
export { hypervisorContract } from "./hypervisor-contract.ts";
export { powerContract } from "./power-contract.ts";
export type { PowerClause, PowerHarness } from "./power-contract.ts";
export { hostEnvironmentContract } from "./host-environment-contract.ts";
export { switchContract } from "./switch-contract.ts";
export type { SwitchClause, SwitchHarness } from "./switch-contract.ts";
export { transferContract } from "./transfer-contract.ts";
export { vmPowerContract } from "./vm-power-contract.ts";
