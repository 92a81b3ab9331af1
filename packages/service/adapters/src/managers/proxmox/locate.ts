/** Asks where a VM is. The list of resources may be old, so only the answer of a node counts. */
import { TrunklineError, defined, hostName } from "@trunkline/model";
import type { VmPlace } from "@trunkline/model";
import { permissions, resources, vmStatus } from "./answers.ts";
import { isElsewhere, vmPath } from "./api.ts";
import type { ProxmoxApi } from "./api.ts";
import { clusterState, powerOf } from "./cluster-state.ts";
import { requireReadingRights } from "./rights.ts";

export async function locate(api: ProxmoxApi, vm: string, signal: AbortSignal): Promise<VmPlace> {
  try {
    const { hasQuorum, nodes, silent } = await clusterState(api, signal);
    if (!hasQuorum) return { kind: "unknown", why: "the cluster has no quorum" };
    const guests = await api.get("/cluster/resources", resources, signal, { type: "vm" });
    const listed = guests.find(({ type, vmid }) => type === "qemu" && vmid === vm)?.node;
    if (listed === undefined) {
      // A VM that the login may not see is not listed either.
      requireReadingRights(await api.get("/access/permissions", permissions, signal), api.user);
      return { kind: "absent" };
    }
    const why = silent.get(listed);
    if (why !== undefined) return { kind: "unknown", why };
    const others = nodes.map(({ name }) => name).filter((name) => name !== listed && !silent.has(name));
    for (const node of [listed, ...others]) {
      const place = await placeOn(api, node, vm, signal);
      if (place !== undefined) return place;
    }
    return { kind: "unknown", why: "no node that answers has the VM" };
  } catch (error) {
    if (!(error instanceof TrunklineError)) throw error;
    return { kind: "unknown", why: error.message };
  }
}

async function placeOn(api: ProxmoxApi, node: string, vm: string, signal: AbortSignal): Promise<VmPlace | undefined> {
  try {
    const { status, qmpstatus, lock } = await api.get(`${vmPath(node, vm)}/status/current`, vmStatus, signal);
    const state = status === "running" ? (qmpstatus ?? status) : status;
    // The configuration moves only after the switch-over, so the target may already run the VM.
    if (state.endsWith("migrate") || (lock === "migrate" && state === "stopped"))
      return {
        kind: "unknown",
        why: `${node} has the VM's configuration, but its state there is ${state} during a migration`,
      };
    return { kind: "present", host: hostName(node), power: powerOf(state), ...defined({ lock }) };
  } catch (error) {
    if (isElsewhere(error)) return undefined;
    throw error;
  }
}
