/** Describes how VMs are protected against the failure of their host. Pure. */
import type { FailoverAutomation, FailoverPlan, PlannedRestart } from "@trunkline/model";
import type { Status } from "../../controls/state-label.tsx";

export interface Protection {
  readonly status: Status;
  readonly text: string;
  readonly why?: string;
}

export function protectionOf(
  { held }: PlannedRestart,
  { confirmation }: Pick<FailoverPlan, "confirmation">,
  automation: FailoverAutomation,
): Protection {
  if (automation === "off") return { status: "danger", text: "Stays off", why: "Failover is off" };
  if (typeof held === "string") return { status: "warning", text: "Manual start", why: held };
  return confirmation === null
    ? { status: "success", text: "Automatic restart" }
    : { status: "info", text: "Restart after confirmation" };
}

export interface Outcome {
  readonly restarting: number;
  /** VMs that another host could run, but that do not restart without a user. */
  readonly held: number;
  readonly lost: number;
}

export function outcomeOf({ restarts, lost }: FailoverPlan, automation: FailoverAutomation): Outcome {
  const held = automation === "off" ? restarts.length : restarts.filter((vm) => typeof vm.held === "string").length;
  return { restarting: restarts.length - held, held, lost: lost.length };
}
