import { readConfig } from "@trunkline/config";
import type { BalanceSettings } from "./balance/balance-loop.ts";
import type { FailoverConfig } from "./failover/failover-options.ts";
import type { StorageSettings } from "./disks/storage-plans.ts";
import type { PowerConfig } from "./power/power-plan.ts";
import type { UpdateConfig } from "./updates/update-config.ts";
import { sharedLimits } from "@trunkline/ports";
import type { NetworkSettings } from "./network/measurements.ts";

/** Hosts enter and leave standby only on request. */
export const manualPower: PowerConfig = { ...readConfig().power, automation: "manual" };

export const manualBalance: BalanceSettings = {
  automation: "manual",
  threshold: 3,
  intervalMs: sharedLimits.balanceIntervalMs,
  watchMs: sharedLimits.balanceWatchMs,
  maxMoves: sharedLimits.balanceMoves,
  shadowThreshold: 0,
};

export const manualStorage: StorageSettings = { ...readConfig().storage, automation: "manual" };

export const manualUpdates: UpdateConfig = readConfig().updates;

export const restartsNothing: FailoverConfig = { automation: "off", firstVms: [], startAfter: [], monitoredVms: [] };

/** Only a full host or storage pool raises an alarm. */
export const noThresholds = { hostCpuRatio: 1, hostMemoryRatio: 1, storageRatio: 1 } as const;

export const noSampling: NetworkSettings = {
  measureTraffic: false,
  sampleIntervalMs: 60_000,
  sites: [],
  capacities: [],
};
