import { taskKey } from "@trunkline/model";
import type { TaskKindName } from "@trunkline/model";

/** Returns the page that shows the progress of a task. */
export function taskAddress({ id, kind }: { readonly id: string; readonly kind: TaskKindName }): string {
  // The key of a host's task is the host's name and a time.
  const host = encodeURIComponent(taskKey(id).replace(/:\d{4}-\d\d-\d\dT.*$/, ""));
  const addresses: Readonly<Record<TaskKindName, string>> = {
    move: `/moves/${taskKey(id)}`,
    "disk-move": "/storage?show=moves",
    batch: "/moves",
    bulk: "/vms",
    evacuation: `/hosts/${host}/maintenance`,
    standby: "/power",
    update: "/updates",
    failover: `/high-availability?host=${host}`,
    lease: "/high-availability",
    "storage-drain": "/storage?show=moves",
    "storage-balance": "/storage?show=moves",
    drill: "/",
  };
  return addresses[kind];
}
