/**
 * Events of the whole cluster, in one sequence. Clients that missed events request them by the number of the last
 * event received.
 */
import type { Alarm } from "./records/alarm.ts";
import type { Batch } from "./records/batch.ts";
import type { BulkTask } from "./records/bulk-task.ts";
import type { CheckResult } from "./records/check.ts";
import type { Evacuation } from "./records/evacuation.ts";
import type { FailurePhase, RestartPhase } from "./records/host-failure.ts";
import type { HostName, MoveId, VmId } from "./ids.ts";
import type { Outcome } from "./records/move-report.ts";
import type { Prediction } from "./records/prediction.ts";
import type { HostReach, Maintenance, Quarantine } from "./records/host.ts";
import type { Automation } from "./records/snapshot.ts";
import type { StandbyPhase } from "./records/standby.ts";
import type { UpdatePhase, UpdateRun } from "./records/update-run.ts";
import type { PowerState } from "./records/vm.ts";
import type { ValueChange } from "./value-change.ts";
import type { TaskRecord } from "./records/task.ts";

export type ClusterEvent = Occurrence & {
  /** The operator or automation that made this change. Absent if nobody did, or in events of earlier versions. */
  readonly by?: string;
  /** The task whose end this event is a part of. The list of tasks shows only the task. */
  readonly taskId?: string;
  /** The failover of which this event is a step. The list of tasks shows it below that task. */
  readonly stepOf?: string;
};

type Occurrence =
  | {
      readonly kind: "move";
      readonly move: MoveId;
      readonly vm: VmId;
      readonly vmName: string;
      readonly source: HostName;
      readonly target: HostName;
      readonly phase: string;
      readonly step: string | null;
      /** Set while both hosts are asked how the move ended: why the result is still unknown. */
      readonly why: string | null;
    }
  /** The move has reached the head of the queue and was checked again. */
  | {
      readonly kind: "move-checked";
      readonly move: MoveId;
      readonly vmName: string;
      readonly source: HostName;
      readonly target: HostName;
      readonly memoryMiB: number;
      readonly checks: readonly CheckResult[];
      readonly predicted: Prediction;
    }
  | { readonly kind: "move-remark"; readonly move: MoveId; readonly vmName: string; readonly text: string }
  /** The report of the move is complete. No further events follow. */
  | { readonly kind: "move-reported"; readonly move: MoveId; readonly vmName: string; readonly outcome: Outcome }
  | {
      readonly kind: "disk-move";
      readonly move: MoveId;
      readonly vm: VmId;
      readonly vmName: string;
      readonly host: HostName;
      readonly disk: string;
      readonly to: string;
      readonly phase: string;
      readonly why: string | null;
    }
  | {
      readonly kind: "vm";
      readonly vm: VmId;
      readonly vmName: string;
      readonly host: HostName;
      readonly change: "appeared" | "gone" | "power";
      readonly power: PowerState;
      /** The VM runs again after a pause. */
      readonly isResumed?: true;
    }
  | { readonly kind: "host"; readonly host: HostName; readonly change: "added" | "removed" }
  | {
      readonly kind: "host-reach";
      readonly host: HostName;
      readonly reach: HostReach;
      /** The controller has turned the host off. */
      readonly isOrdered?: true;
      /** The order was a reboot for an update. */
      readonly isRebooting?: true;
    }
  | { readonly kind: "maintenance"; readonly host: HostName; readonly maintenance: Maintenance }
  | { readonly kind: "evacuation"; readonly evacuation: Evacuation }
  | { readonly kind: "batch"; readonly batch: Batch }
  | { readonly kind: "bulk-task"; readonly task: BulkTask }
  | {
      readonly kind: "rule";
      readonly rule: string;
      readonly change: "added" | "changed" | "enabled" | "disabled" | "removed";
    }
  | { readonly kind: "quarantine"; readonly host: HostName; readonly quarantine: Quarantine | null }
  | { readonly kind: "pool"; readonly pool: string; readonly change: "set" | "removed" }
  | { readonly kind: "standby"; readonly host: HostName; readonly phase: StandbyPhase; readonly why: string | null }
  | {
      readonly kind: "host-failure";
      readonly host: HostName;
      readonly phase: FailurePhase | "up";
      readonly why: string | null;
    }
  | {
      readonly kind: "vm-restart";
      readonly vm: VmId;
      readonly vmName: string;
      readonly from: HostName;
      readonly phase: RestartPhase;
      /** The VM was killed or has crashed, while its host kept running. Absent: no. */
      readonly afterCrash?: true;
      readonly target: HostName | null;
      readonly why: string | null;
    }
  | {
      readonly kind: "guest-reset";
      readonly vm: VmId;
      readonly vmName: string;
      readonly host: HostName;
      readonly why: string;
    }
  | {
      readonly kind: "host-update";
      readonly run: string;
      readonly state: UpdateRun["state"];
      /** null: the event concerns the whole run. */
      readonly host: HostName | null;
      readonly phase: UpdatePhase | null;
      readonly why: string | null;
    }
  /** A task has ended. Migrations, disk moves, batches, bulk tasks and evacuations have their own events instead. */
  | { readonly kind: "task"; readonly task: TaskRecord }
  | { readonly kind: "alarm"; readonly change: "raised" | "ended"; readonly alarm: Alarm; readonly raisedAt: string }
  /** The list of problems, a verdict or the matrix of networks has changed. */
  | { readonly kind: "problems"; readonly summary: string }
  /** A gateway has another active router. */
  | { readonly kind: "gateway"; readonly gateway: string; readonly change: string }
  | { readonly kind: "automation"; readonly automation: Automation }
  /** A request that has ended with its answer. Requests that start longer tasks have other events. */
  | {
      readonly kind: "action";
      /** ID of the API operation, such as `vms.power`. */
      readonly action: string;
      readonly verb?: string;
      /** Name of the object. Empty: the action has none. */
      readonly subject: string;
      readonly vm?: VmId;
      readonly host?: HostName;
      readonly changes?: readonly ValueChange[];
      readonly tookMs: number;
      /** Why the action failed. null: it succeeded. */
      readonly why: string | null;
    };

export interface LoggedEvent {
  /** Strictly increasing. Clients of the event stream send it as `Last-Event-ID`. */
  readonly sequence: number;
  readonly at: string;
  readonly event: ClusterEvent;
}
