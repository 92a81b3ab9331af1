/** Maps an event to the answers that it invalidates, by the API operation or its prefix. */
import type { ClusterEvent } from "@trunkline/model";

const changedByMoves = ["moves", "vms", "hosts", "balance", "rules", "alarms", "fabric"] as const;
/** Answers with the tasks and the allowed actions of VMs and hosts. */
const activities = ["vms.show", "vms.list", "hosts.show", "hosts.list"] as const;

export function invalidatedBy(event: ClusterEvent): readonly string[] {
  switch (event.kind) {
    case "move":
      return ["moves", ...activities];
    case "move-checked":
    case "move-remark":
      return ["moves"];
    case "move-reported":
      // Plans leave out VMs whose migrations have not ended. After a cancellation, these VMs are still on their host.
      return event.outcome === "cancelled" ? [...changedByMoves, "preview"] : changedByMoves;
    case "disk-move":
      return ["disk-moves", "disks", "storage", "alarms", ...activities];
    case "vm":
      return ["vms"];
    case "host":
    case "host-reach":
      return ["hosts", "vms", "fabric", "alarms", "failover"];
    case "maintenance":
      return ["maintenance", "hosts", "alarms", "updates", "failover"];
    case "evacuation":
    case "host-update":
      return ["maintenance", "hosts", "alarms", "updates"];
    case "batch":
      return ["batches", "maintenance"];
    case "bulk-task":
      return ["bulk", ...activities];
    case "rule":
      return ["rules", "balance", "alarms", "failover"];
    case "quarantine":
      return ["hosts", "balance", "alarms", "failover"];
    case "pool":
      return ["pools", "balance"];
    case "standby":
      return ["standby", "power", "hosts", "alarms"];
    case "host-failure":
    case "vm-restart":
      return ["failover", "hosts", "vms", "alarms"];
    case "alarm":
      return ["alarms"];
    case "problems":
      return ["alarms", "fabric", "failover", "automation"];
    case "guest-reset":
      return ["vms"];
    case "gateway":
      return ["fabric", "balance"];
    case "task":
      return ["tasks", "automation"];
    case "automation":
      return ["automation", "failover", "alarms"];
    case "action":
      return [event.action.split(".")[0] ?? "", "automation"];
  }
}
