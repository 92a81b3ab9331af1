import type { VmPlacement } from "../records/vm-placement.ts";

/** Describes who or what placed a VM on its host. Continues a sentence such as "On ada since 14:25, …". */
export function placementText({ cause, from, by, origin, why }: VmPlacement): string {
  const reason = why === null ? "" : ` (${why})`;
  const source = from === null ? "" : ` from ${from}`;
  switch (cause) {
    case "start":
      return `started there by ${by ?? "an unknown user"}${reason}`;
    case "failover":
      return `restarted there after the failure of ${from ?? "its host"}`;
    case "outside":
      return "started by another program or by the host";
    case "migration":
      switch (origin) {
        case "drs":
          return `migrated${source} by balancing${reason}`;
        case "dpm":
          return `migrated${source} by power management${reason}`;
        case "evacuation":
          return `migrated${source} because that host was evacuated by ${by ?? "an unknown user"}`;
        case "update":
          return `returned${source} after an update of its host`;
        default:
          return `migrated${source} by ${by ?? "an unknown user"}${reason}`;
      }
  }
}
