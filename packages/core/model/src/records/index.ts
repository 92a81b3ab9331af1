/**
 * Records that the API returns. Each is declared once, as a schema from which its type is derived. Only the API loads
 * this entry. `@trunkline/model` exports just the types, so that commands start without zod.
 */
export * from "./activity.ts";
export * from "./alarm.ts";
export * from "./balance.ts";
export * from "./drill.ts";
export * from "./problem.ts";
export * from "./batch.ts";
export * from "./bulk-task.ts";
export * from "./check.ts";
export * from "./cpu-baseline.ts";
export * from "./disk-move.ts";
export * from "./disk-place.ts";
export * from "./evacuation.ts";
export * from "./failover.ts";
export * from "./host.ts";
export * from "./host-failure.ts";
export * from "./host-profile.ts";
export * from "./host-updates.ts";
export * from "./update-run.ts";
export * from "./lease-setup.ts";
export * from "./load.ts";
export * from "./maintenance.ts";
export * from "./manager.ts";
export * from "./move.ts";
export * from "./renames.ts";
export * from "./network-matrix.ts";
export * from "./move-report.ts";
export * from "./network.ts";
export * from "./pool.ts";
export * from "./prediction.ts";
export * from "./record.ts";
export * from "./rule.ts";
export * from "./search.ts";
export * from "./setup.ts";
export * from "./snapshot.ts";
export * from "./standby.ts";
export * from "./storage.ts";
export * from "./switch.ts";
export * from "./task.ts";
export * from "./traffic.ts";
export * from "./verdict.ts";
export * from "./vm.ts";
export * from "./vm-details.ts";
export * from "./vm-placement.ts";
