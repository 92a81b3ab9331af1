/**
 * Builds and removes virtual hosts on one machine from a YAML topology: network namespaces, Open vSwitch, libvirt, an
 * iSCSI SAN, and guests that detect damage by migrations. See docs/contributors/lab.md.
 */
export { openCompleteLab } from "./complete/complete-lab.ts";
export type { CompleteLab } from "./complete/complete-lab.ts";
export { addressOf, interfaceXml } from "./complete/machines.ts";
export type { CompleteNic, CompleteVm } from "./complete/machines.ts";
export { openContainerLab } from "./containers/container-lab.ts";
export type { ContainerLab } from "./containers/container-lab.ts";
export { labDown } from "./down.ts";
export type { LabDownOptions } from "./down.ts";
export type { DiskRecords } from "./guest/disk-records.ts";
export type { GuestLoad, GuestStatus } from "./guest/status.ts";
export { findKernel } from "./guest-image/kernel-modules.ts";
export type { GuestKernel } from "./guest-image/kernel-modules.ts";
export { labFabric } from "./fabric.ts";
export type { GatewayEnd } from "./gateway/gateways.ts";
export type { Traffic, TrafficCount } from "./guest/traffic.ts";
export { labInventory, labMachineCommand, labMachines, openLab } from "./lab.ts";
export type { Lab } from "./lab.ts";
export { LabError } from "./lab-error.ts";
export type { LabErrorCode } from "./lab-error.ts";
export type { LabNetwork } from "./network.ts";
export type { ControllerFault } from "./power/controller-files.ts";
export type { LabPower } from "./power/lab-power.ts";
export { serveRedfish } from "./power/redfish/server.ts";
export type { RedfishServer } from "./power/redfish/server.ts";
export { labFolder } from "./state/lab-folder.ts";
export { listLabs } from "./state/list-labs.ts";
export { labStatus } from "./status.ts";
export type { LabOptions, LabStatus } from "./lab-status.ts";
export { labUp } from "./up.ts";
export type { LabUpOptions } from "./up.ts";
export type { FilterKind, FilterPlan, LabPlan } from "./topology/lab-plan.ts";
export type { Counter, EndCounters, LinkCounters, MacEntry } from "./world/counters.ts";
export type { VlanCounter } from "./world/vlan-counters.ts";
export type { SanSession } from "./world/tgt-show.ts";
export type { LabLeases } from "./world/leases.ts";
export { cachePath, ensureCompleteRoot, ensureRoot } from "./world/releases.ts";
export { REDFISH_SESSIONS_MAX } from "./limits.ts";
