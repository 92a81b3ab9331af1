import type { MigrationSettings, MoveReport, UpdatedHost } from "@trunkline/model";
import type { ServiceLog, Store, World } from "@trunkline/ports";
import type { AlarmSending } from "./alarms/alarm-watch.ts";
import type { LoadThresholds, StoreProblem } from "./alarms/find-alarms.ts";
import type { BalanceSettings } from "./balance/balance-loop.ts";
import type { StorageSettings } from "./disks/storage-plans.ts";
import type { FailoverConfig } from "./failover/failover-options.ts";
import type { Collector, CollectorLimits } from "./hosts/collector.ts";
import type { PowerConfig } from "./power/power-plan.ts";
import type { PoolSettings } from "./rules/cpu-enforcer.ts";
import type { RetentionSettings } from "./tasks/retention.ts";
import type { UpdateConfig } from "./updates/update-config.ts";
import type { NetworkSettings } from "./network/measurements.ts";

export interface ServiceOptions {
  readonly world: World;
  readonly store: Store;
  readonly as: "service" | "command";
  readonly observeIntervalMs: number;
  readonly observeLimits?: Partial<CollectorLimits>;
  /** True if this controller takes over from another one. Slow hosts then do not delay the start. */
  readonly takesOver?: boolean;
  /** Collector of a former standby controller, with its readings. */
  readonly collector?: Collector;
  /** Maximum number of parallel migrations in the cluster. Hosts and links have their own limits. */
  readonly maxMoves: number;
  /** If absent, the balance is only planned on request. */
  readonly balance?: BalanceSettings;
  /** If absent, hosts enter and leave standby only on request. */
  readonly power?: PowerConfig;
  /** If absent, VMs of a failed host are not restarted. */
  readonly failover?: FailoverConfig;
  /** If absent, disks move only on request. */
  readonly storage?: StorageSettings;
  readonly migration?: MigrationSettings;
  /** If absent, resource pools affect only placement. */
  readonly pools?: PoolSettings;
  /** If absent, traffic is not sampled. */
  readonly network?: NetworkSettings;
  readonly updates?: Partial<UpdateConfig>;
  /** Receivers and load thresholds of alarms. If absent, alarms are only listed on request. */
  readonly alarms?: AlarmSending & LoadThresholds;
  /** Name of the machine on which the controller runs, for alarms. */
  readonly machine?: string;
  /** Reports why the store rejects a test write, or soon will. Errors of real work are always reported. */
  readonly storeProblem?: () => StoreProblem | undefined;
  /** True if other controllers can take over, because the store is a database. */
  readonly hasSharedStore?: boolean;
  /** If absent, no history is deleted. */
  readonly retention?: RetentionSettings;
  readonly log: ServiceLog;
  readonly onReport?: (report: MoveReport) => void;
  /** Called after the update of a host. */
  readonly onHostUpdated?: (host: UpdatedHost) => void;
}
