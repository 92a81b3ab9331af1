/** Asks which nodes are in the cluster now. The list of resources keeps a silent node's old values for minutes. */
import { TrunklineError } from "@trunkline/model";
import type { PowerState } from "@trunkline/model";
import { clusterStatus } from "./answers.ts";
import type { ProxmoxApi } from "./api.ts";

export interface ClusterState {
  readonly name: string;
  readonly hasQuorum: boolean;
  readonly nodes: readonly { readonly name: string; readonly ip: string | undefined }[];
  /** Why nodes cannot be asked. */
  readonly silent: ReadonlyMap<string, string>;
}

/** Prefers a node with quorum, because the address in use may be the one that is cut off. */
export async function clusterState(api: ProxmoxApi, signal: AbortSignal): Promise<ClusterState> {
  let state = await askState(api, signal);
  for (let tried = 1; !state.hasQuorum && tried < api.addressCount; tried += 1) {
    api.useNextAddress();
    state = await askState(api, signal);
  }
  return state;
}

async function askState(api: ProxmoxApi, signal: AbortSignal): Promise<ClusterState> {
  const entries = await api.get("/cluster/status", clusterStatus, signal);
  const cluster = entries.find(({ type }) => type === "cluster");
  const nodes = entries.filter(({ type }) => type === "node").sort((left, right) => (left.name < right.name ? -1 : 1));
  const [first] = nodes;
  if (first === undefined) throw new TrunklineError("manager.failed", "Proxmox VE lists no node");
  // A single node has no cluster entry.
  const hasQuorum = cluster === undefined || cluster.quorate === true;
  const silent = nodes.flatMap(({ name, online }): readonly [string, string][] => {
    if (!hasQuorum) return [[name, "the cluster has no quorum"]];
    return online === true ? [] : [[name, `the other nodes cannot reach ${name}`]];
  });
  return { name: cluster?.name ?? first.name, hasQuorum, nodes, silent: new Map(silent) };
}

/** While a VM has a process, its status is that of QEMU, such as `paused`, `io-error` or `prelaunch`. */
export function powerOf(status: string | undefined): PowerState {
  if (status === undefined || status === "unknown") return "other";
  return status === "running" ? "running" : status === "stopped" ? "shutoff" : "paused";
}
