/** States, events and effects of a move. The journal stores them as JSON, so their names must not change. */
import type {
  DomainState,
  IdleGuest,
  MoveDriver,
  MoveFailure,
  PowerReason,
  VmLocation,
  VmPlace,
} from "@trunkline/model";
import type { PossibleRun, RunTraces } from "../settle/run-on-target.ts";

export type Cause =
  | { readonly kind: "failure"; readonly failure: MoveFailure }
  | { readonly kind: "cancel" }
  /** The process that ran the move ended, or lost its connections to the hosts. */
  | { readonly kind: "restart"; readonly phase: string }
  /** All calls succeeded, but the hosts do not report the VM on the target. */
  | { readonly kind: "doubt" };

export type MoveState =
  | { readonly phase: "queued"; readonly driver: MoveDriver }
  | {
      readonly phase: "preparing";
      readonly driver: MoveDriver;
      readonly step: "begin" | "prepare";
      readonly cancelRequested: boolean;
      readonly start?: ManagedStart;
    }
  | {
      readonly phase: "copying";
      readonly driver: MoveDriver;
      readonly cancelRequested: boolean;
      /** The target will not be told to run the VM, even if the copy ends. */
      readonly isGivenUp?: true;
      /** Post-copy was requested, and waits for the permit. */
      readonly awaitsPermit?: true;
      /** Post-copy has the permit, and may have begun. */
      readonly postCopy?: boolean;
      readonly start?: ManagedStart;
    }
  | Switching
  /**
   * The VM has moved and is being verified. `attempt` includes earlier queries, so that an unstable host cannot
   * prolong the move forever.
   */
  | {
      readonly phase: "announcing";
      readonly attempt: number;
      readonly alarm: string | null;
      readonly note: string | null;
    }
  | Reconciling
  | {
      readonly phase: "completed";
      readonly alarm: string | null;
      readonly note: string | null;
      /** Set if the guest ran before the move, but is paused on the target. */
      readonly pauseReason?: PowerReason;
    }
  | {
      readonly phase: "failed";
      readonly runsOn: VmLocation;
      readonly failure: MoveFailure;
      readonly alarm: string | null;
      /** Set if the source keeps a paused copy that must not continue. */
      readonly startOn?: PossibleRun["startOn"];
    }
  /** `isGuestOff`: the guest ended the migration by shutting down on the source. */
  | { readonly phase: "cancelled"; readonly isGuestOff?: true }
  /** The move never began: a check blocked it, or the VM or its target was gone. */
  | { readonly phase: "refused"; readonly failure: MoveFailure };

/**
 * `last-pass`: the source is paused and sends its last pages. `permit`: the source's guard is asked to give up its right
 * to resume the guest. `finish`: it has done so, and the target is told to run. `confirm`: the
 * source removes its copy. In `post-copy`, the target runs while it still receives pages. Finish returns after the
 * last page.
 */
export interface Switching {
  readonly phase: "switching" | "post-copy";
  readonly driver: MoveDriver;
  readonly step: "last-pass" | "permit" | "finish" | "confirm";
  readonly cancelRequested: boolean;
  readonly isGivenUp?: true;
  readonly ranOnTarget: boolean;
  readonly postCopy?: boolean;
}

export interface Reconciling {
  readonly phase: "reconciling";
  readonly cause: Cause;
  /** `unwind`: the transfer is being cancelled. `unsettled`: no more queries until a restart. */
  readonly step: "unwind" | "ask" | "settle" | "unsettled";
  readonly attempt: number;
  /** Number of queries that found a migration driven by another client. */
  readonly watched: number;
  readonly mayRunOnTarget: boolean;
  readonly ranOnTarget: boolean;
  readonly isFinishRefused?: true;
  readonly transferIsOurs: boolean;
  /**
   * Post-copy was requested and may have begun. The transfer is then not cancelled, because that would destroy the
   * newer memory. If the source reports a running guest, post-copy has not begun.
   */
  readonly postCopy?: boolean;
  readonly recoveries?: number;
  readonly why: string;
  readonly alarm: string | null;
  readonly start?: ManagedStart;
}

/** What the journal knows about the request to a manager. Only moves with the driver `manager` have it. */
export interface ManagedStart {
  /** Separates the VM's earlier tasks from the task of this request. */
  readonly mark: string;
  readonly task?: string;
  /** Why the request returned no task. */
  readonly problem?: string;
  /** The manager's answer proves that nothing was started. */
  readonly isRefused?: boolean;
}

export interface TaskObserved {
  readonly kind: "task-observed";
  /** `missing`: the manager has no task for the request. `unknown`: the manager could not be asked. */
  readonly task: "waiting" | "running" | "ended" | "missing" | "unknown";
  readonly error?: string;
  readonly place: VmPlace;
  /** Time for which this process has received such answers. */
  readonly quietMs: number;
}

/** Events of `managedStep`. */
export type ManagedEvent =
  | { readonly kind: "marked"; readonly mark: string }
  | { readonly kind: "task-started"; readonly task: string }
  | { readonly kind: "start-failed"; readonly why: string; readonly isRefused: boolean }
  | TaskObserved
  | { readonly kind: "cancel-requested" }
  | { readonly kind: "restarted" };

export type MovePhase = MoveState["phase"];

export interface HostAnswers {
  readonly source: DomainState;
  readonly target: DomainState;
  /** State of the guest before the move, in which it stays. Absent: it ran. */
  readonly guest?: IdleGuest;
  /** Only if the source's paused copy is the last one. */
  readonly traces?: RunTraces;
}

export type MoveEvent =
  | { readonly kind: "start" }
  | { readonly kind: "begun" }
  | { readonly kind: "prepared" }
  | { readonly kind: "performed" }
  | { readonly kind: "permitted" }
  | { readonly kind: "finished" }
  | { readonly kind: "confirmed" }
  | { readonly kind: "call-failed"; readonly call: MoveCall; readonly failure: MoveFailure }
  | { readonly kind: "source-suspended" }
  | { readonly kind: "target-resumed" }
  | { readonly kind: "unwound" }
  | ({ readonly kind: "sighted" } & HostAnswers)
  /** A repair was tried. Both hosts are queried again, because only they can show whether it worked. */
  | { readonly kind: "settled"; readonly problem: string | null }
  | ({ readonly kind: "verified" } & HostAnswers)
  | { readonly kind: "cancel-requested" }
  | { readonly kind: "post-copy-requested" }
  /** The target takes no more data, or has lost its storage. */
  | { readonly kind: "target-given-up" }
  | { readonly kind: "already-there" }
  | { readonly kind: "refused"; readonly failure: MoveFailure }
  | { readonly kind: "restarted" }
  | Exclude<ManagedEvent, { readonly kind: "cancel-requested" | "restarted" }>;

export type MoveCall = "begin" | "prepare" | "perform" | "permit" | "start-post-copy" | "finish" | "confirm";

export type MoveEffect =
  | { readonly kind: "begin" }
  | { readonly kind: "prepare" }
  | { readonly kind: "perform" }
  | { readonly kind: "perform-peer-to-peer" }
  | { readonly kind: "permit" }
  | { readonly kind: "finish" }
  | { readonly kind: "confirm" }
  /** Aborts libvirt's domain job, so that Perform fails. */
  | { readonly kind: "abort" }
  /** Aborts the job, and makes the target end its waiting copy, even if that QEMU hangs. */
  | { readonly kind: "drop-target" }
  /** `performed` reports success. After an error, post-copy may have begun anyway. */
  | { readonly kind: "start-post-copy" }
  /** Cancels a transfer that is not copying: Finish and Confirm, both with `cancelled`. */
  | { readonly kind: "unwind" }
  | { readonly kind: "ask-both"; readonly afterMs: number }
  | { readonly kind: "release-source" }
  | { readonly kind: "resume-source" }
  | { readonly kind: "discard-target" }
  | { readonly kind: "recover-post-copy" }
  | { readonly kind: "verify" };

export interface Step {
  readonly state: MoveState;
  readonly effects: readonly MoveEffect[];
}
