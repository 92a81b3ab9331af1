import type { HostEntry, Snapshot, VmActivity, VmObservation } from "@trunkline/model";
import { withoutMigrationCopies } from "@trunkline/scheduler";
import { freshSnapshot } from "./fresh-snapshot.ts";
import type { Access } from "./open-client.ts";
import { requestTimeout } from "./request-timeout.ts";

const limits = { pageItems: 1_000, pages: 100 } as const;

export interface ListedVm extends VmObservation {
  /** Absent: the VM has no current task. */
  readonly activity?: VmActivity;
}

export interface CurrentState {
  readonly snapshot: Snapshot;
  readonly hosts: readonly HostEntry[];
  /** A migrating VM is listed once, with the host that runs it. */
  readonly vms: readonly ListedVm[];
}

/** Returns the snapshot, and what the controller reports about the work on its hosts and VMs. */
export async function currentState(access: Access): Promise<CurrentState> {
  const snapshot = await freshSnapshot(access);
  const [{ items }, busy] = await Promise.all([
    access.client.call("hosts.list", {}, { signal: requestTimeout() }),
    vmsWithTasks(access),
  ]);
  const entries = new Map(items.map((host) => [host.name, host]));
  const hasTask = new Set(busy.map(({ id }) => id));
  const others = snapshot.vms.filter(({ id }) => !hasTask.has(id));
  return {
    snapshot,
    hosts: snapshot.hosts.flatMap(({ name }) => entries.get(name) ?? []),
    vms: [...withoutMigrationCopies(others, new Map()), ...busy],
  };
}

async function vmsWithTasks({ client }: Access): Promise<readonly ListedVm[]> {
  const vms: ListedVm[] = [];
  let cursor: string | undefined;
  for (let page = 0; page < limits.pages; page += 1) {
    const query = { tasks: "only", migrating: "once", limit: limits.pageItems, cursor } as const;
    const { items, nextCursor } = await client.call("vms.list", { query }, { signal: requestTimeout() });
    vms.push(...items);
    if (nextCursor === null) break;
    cursor = nextCursor;
  }
  return vms;
}
