/** Describes how VMs are protected against the failure of their host. Pure. */
import type { FailoverAutomation, FailoverPlan, PlannedRestart } from "@trunkline/model";
import type { Status } from "../../controls/state-label.tsx";
import { plural } from "../../show/units.ts";

export interface Protection {
  readonly status: Status | undefined;
  readonly text: string;
  readonly why?: string;
}

export function protectionOf({ held }: PlannedRestart, automation: FailoverAutomation): Protection {
  if (automation === "off") return { status: "danger", text: "Stays off", why: "High availability is off" };
  if (typeof held === "string") return { status: "warning", text: "Manual start", why: held };
  return automation === "automatic"
    ? { status: "success", text: "Automatic restart" }
    : { status: "info", text: "Restart after confirmation" };
}

export interface Outcome {
  readonly restarting: number;
  /** VMs that another host could run, but that do not restart without a user. */
  readonly held: number;
  readonly lost: number;
  readonly summary: Protection;
}

export function outcomeOf({ restarts, lost }: FailoverPlan, automation: FailoverAutomation): Outcome {
  const held = automation === "off" ? restarts.length : restarts.filter((vm) => typeof vm.held === "string").length;
  const all = restarts.length + lost.length;
  const staying = held + lost.length;
  const summary: Protection =
    all === 0
      ? { status: undefined, text: "No running VMs" }
      : staying === 0
        ? { status: "success", text: "All VMs restart" }
        : {
            status: lost.length > 0 || automation === "off" ? "danger" : "warning",
            text: staying === all ? "No VM restarts" : `${plural(staying, "VM")} of ${all} will not restart`,
          };
  return { restarting: restarts.length - held, held, lost: lost.length, summary };
}
