export { balanceOfSnapshot } from "./balance-of-snapshot.ts";
export { planCluster, watcherPlan } from "./estate-plan.ts";
export type { ClusterPlan, HostNetworks, PlacedVm, UnplacedVm } from "./estate-plan.ts";
export { evacuationOfSnapshot } from "./evacuation-of-snapshot.ts";
export { exportFormats, exportMoves, withManagedVms } from "./export-moves.ts";
export type { ExportFormat, ExportedPlan } from "./export-moves.ts";
