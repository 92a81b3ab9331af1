import type { ClusterEvent } from "./cluster-event.ts";

export const eventSeverities = ["problem", "info"] as const;
export type EventSeverity = (typeof eventSeverities)[number];

export function severityOfEvent(event: ClusterEvent): EventSeverity {
  return isProblem(event) ? "problem" : "info";
}

function isProblem(event: ClusterEvent): boolean {
  switch (event.kind) {
    case "move":
      return event.phase === "failed";
    case "disk-move":
      return event.phase === "failed" || event.phase === "refused" || event.phase === "unsettled";
    case "move-checked":
      return event.checks.some(({ severity }) => severity === "block");
    case "move-reported":
      return event.outcome !== "completed" && event.outcome !== "cancelled";
    case "vm":
      return event.power === "crashed";
    case "host-reach":
      return event.reach.kind === "unreachable" && event.isOrdered !== true;
    case "evacuation":
      return event.evacuation.state === "stuck";
    case "quarantine":
      return event.quarantine !== null;
    case "standby":
      return event.phase === "lost";
    case "host-failure":
      return event.phase !== "up" && event.phase !== "returning";
    case "vm-restart":
      return event.phase === "held" || event.phase === "given-up";
    case "bulk-task":
      return event.task.state === "failed";
    case "task":
      return event.task.isProblem;
    case "automation":
      return event.automation.paused;
    case "action":
      return event.why !== null;
    case "host-update":
      return event.phase === "failed" || event.state === "stopped";
    case "alarm":
      return event.change === "raised";
    case "guest-reset":
      return true;
    case "move-remark":
    case "host":
    case "maintenance":
    case "batch":
    case "rule":
    case "pool":
    case "gateway":
    case "problems":
      return false;
  }
}
