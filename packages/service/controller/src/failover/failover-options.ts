import type { FailoverAutomation, HostName, Snapshot, VmId, VmObservation } from "@trunkline/model";
import type { ServiceLog, Store } from "@trunkline/ports";
import type { StoredVms } from "../state/stored-vms.ts";
import type { SecondDefinitions } from "../definitions/second-definitions.ts";
import type { InformedWorld } from "../knowledge/knowledge.ts";
import type { MoveQueue } from "../moves/move-queue.ts";
import type { Verdicts } from "../moves/planned-verdict.ts";
import type { CurrentIntents } from "../state/current-intents.ts";
import type { MoveEvents } from "../state/move-events.ts";
import type { TaskLog } from "../state/task-log.ts";
import type { RestartRules } from "./restart-order.ts";
import type { WakeFor } from "../state/wake-for.ts";
import type { HostMarks } from "../hosts/host-marks.ts";

export interface FailoverConfig extends RestartRules {
  readonly automation: FailoverAutomation;
  /** Names of VMs to reset if their guest hangs. */
  readonly monitoredVms: readonly string[];
  /** Names of VMs that keep libvirt's autostart. Absent: none. */
  readonly keepAutostart?: readonly string[];
  /** Absent: true. */
  readonly emptyCutOffHosts?: boolean;
}

export interface FailoverOptions {
  readonly world: InformedWorld;
  readonly store: Store;
  readonly intents: CurrentIntents;
  readonly snapshot: () => Snapshot;
  readonly moves: Pick<MoveQueue, "unfinished">;
  readonly marks: Pick<HostMarks, "whyPassive" | "other" | "unmarked">;
  readonly moveEvents: MoveEvents;
  readonly taskLog: TaskLog;
  readonly log: ServiceLog;
  readonly config: FailoverConfig;
  readonly storedVms: StoredVms;
  /** Number of hosts that may fail without a lack of memory. */
  readonly reservedHosts: () => number;
  /** Stopped copies of VMs that belong to another host. */
  readonly second: Pick<SecondDefinitions, "all" | "notAutostarted">;
  readonly startVerdicts: (purpose: "restart") => Verdicts;
  readonly refreshHosts: (hosts: readonly HostName[]) => Promise<void>;
  /** Why the store cannot be written, or soon cannot. */
  readonly storeProblem: () => string | undefined;
  /** True if the VM's definition has changed since it was stored. */
  readonly hasUnreadChange: (vm: VmObservation) => boolean;
  /** True if the controller has not followed the changes of the VM's images and state until now. */
  readonly mayHaveMissed: (vm: VmId) => boolean;
  readonly wakeFor: WakeFor;
  /** False for a single command, which does not watch the cluster. */
  readonly outlivesProcess: boolean;
  /** True if other controllers can take over from this one. */
  readonly hasSharedStore: boolean;
  /** True if the controller put the host to sleep, or is suspending or waking it. */
  readonly isOffByOrder: (host: HostName) => boolean;
}
