/**
 * Decides whether the guest has provably never run on a target that no longer has it. libvirt stores the definition
 * just before it starts the processors (qemuMigrationDstFinishFresh), so a persistent VM that the target does not know
 * has not run there. Without such a proof, the source's paused memory may be older than the disk.
 */
import type { DomainState, HostName } from "@trunkline/model";

/** What the hosts know about a run on the target, apart from the VM's state there. */
export interface RunTraces {
  readonly isPersistent: boolean;
  /** QEMU's log on the target shows an end that only a guest that ran can have. Absent: it does not, or was not read. */
  readonly loggedEnd?: "shutdown" | "saved" | "migrated" | undefined;
  /** A host other than source and target that has a QEMU process of the VM. */
  readonly thirdHost?: HostName | undefined;
}

export interface PossibleRun {
  readonly known: string;
  /** Where the VM may be started from its disk. `none`: it has gone on to another host, and may still run there. */
  readonly startOn: "source" | "target" | "none";
}

export interface RunQuestion {
  /** False only if the target was certainly not told to run the VM. */
  readonly mayRunOnTarget: boolean;
  /** True only if the VM has certainly run on the target: Finish succeeded, or the host reported it. */
  readonly ranOnTarget: boolean;
  /** The target's libvirt answered Finish with an error. It then ends its copy before the processors start. */
  readonly isFinishRefused?: boolean | undefined;
  /** Absent: not read. */
  readonly traces?: RunTraces | undefined;
}

type Answer = Exclude<DomainState, { kind: "unreachable" }>;

/** @returns undefined if it is proven that the guest never ran on the target. */
export function possibleRun(target: Answer, question: RunQuestion): PossibleRun | undefined {
  const trace = traceOfRun(target, question);
  if (trace !== undefined || isNeverStarted(question)) return trace;
  if (target.kind === "present") return toldToRun("has its definition", "target");
  if (target.wasHostOff === true) return toldToRun("has been off since", "source");
  if (question.traces?.isPersistent === true) return undefined;
  return toldToRun("keeps no record of a transient VM", "source");
}

/** Returns only the signs of a run, and not the mere lack of a proof. */
export function traceOfRun(target: Answer, question: RunQuestion): PossibleRun | undefined {
  const traces = isNeverStarted(question) ? undefined : question.traces;
  const { loggedEnd, thirdHost } = traces ?? {};
  if (thirdHost !== undefined) return { known: `the VM is now on ${thirdHost}`, startOn: "none" };
  if (loggedEnd === "migrated") return { known: "the VM ran on the target and was migrated on", startOn: "none" };
  const startOn = target.kind === "present" ? "target" : "source";
  const hasCrashed = target.kind === "present" && target.power === "crashed";
  const hasEnded = traces !== undefined && target.kind === "present" && target.hasShutDown === true;
  if (question.ranOnTarget || hasCrashed || hasEnded || loggedEnd !== undefined)
    return { known: "the VM ran on the target and ended there", startOn };
  return undefined;
}

const isNeverStarted = ({ mayRunOnTarget, isFinishRefused }: RunQuestion): boolean =>
  !mayRunOnTarget || isFinishRefused === true;

const toldToRun = (fact: string, startOn: PossibleRun["startOn"]): PossibleRun => ({
  known: `the target was told to run the VM and ${fact}, so the VM may have run there`,
  startOn,
});
