import { existsSync, rmSync, statSync } from "node:fs";
import { run, runUnchecked } from "../process/run.ts";
import type { LabPlan } from "../topology/lab-plan.ts";

const NAMESPACES = "/run/netns";

export function inNamespace(namespace: string, command: readonly string[]): readonly string[] {
  return ["ip", "netns", "exec", namespace, ...command];
}

/** Runs build tools in a namespace of the lab, so that `down` can end them. */
export const inBuildNamespace = (plan: Pick<LabPlan, "san" | "nodes">, command: readonly string[]): readonly string[] =>
  inNamespace(buildNamespace(plan), command);

export function buildNamespace({ san, nodes }: Pick<LabPlan, "san" | "nodes">): string {
  const node = san?.node ?? nodes[0];
  if (node === undefined) throw new Error("a lab without a node");
  return node.namespace;
}

export function namespaceExists(namespace: string): boolean {
  return existsSync(`${NAMESPACES}/${namespace}`);
}

export async function ensureNamespace(
  plan: Pick<LabPlan, "bridges">,
  namespace: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  const bringUp = ["ip", "-n", namespace, "link", "set", "lo", "up"];
  if (namespaceExists(namespace)) {
    if ((await runUnchecked(bringUp, { signal })).exitCode === 0) return;
    // `ip netns add` was killed before it mounted the namespace.
    await removeNamespace(namespace);
  }
  await run(["ip", "netns", "add", namespace], { signal });
  await run(bringUp, { signal });
  const buffers = plan.bridges.length > 0 ? USERSPACE_SWITCH_BUFFERS : DEFAULT_BUFFERS;
  await run(inNamespace(namespace, ["sysctl", "-qw", ...buffers]), { signal });
  // Ignore errors: kernels without this sysctl have a fixed algorithm.
  await runUnchecked(inNamespace(namespace, ["sysctl", "-qw", `net.ipv4.tcp_congestion_control=${CONGESTION}`]), {
    signal,
  });
}

/** Linux's default. Set explicitly, because it determines how streams share a link. */
const CONGESTION = "cubic";

/** Minimum, default and maximum size of TCP buffers (tcp(7)), as Linux sets them on machines with enough memory. */
const RECEIVE_BUFFER = "net.ipv4.tcp_rmem=4096 131072 6291456";
const DEFAULT_BUFFERS = ["net.ipv4.tcp_wmem=4096 16384 4194304", RECEIVE_BUFFER];

/**
 * A userspace switch port buffers about 90 full-size frames (net.core.rmem_default, 212,992 bytes). Larger send buffers
 * would cause heavy packet loss that hardware switches do not have.
 */
const USERSPACE_SWITCH_BUFFERS = ["net.ipv4.tcp_wmem=4096 16384 131072", RECEIVE_BUFFER];

export async function namespacePids(namespace: string): Promise<readonly number[]> {
  if (!namespaceExists(namespace)) return [];
  const { stdout } = await runUnchecked(["ip", "netns", "pids", namespace]);
  return stdout.split("\n").filter(Boolean).map(Number);
}

/** Check this before sending a signal to a PID from a file: the kernel may have reused the PID. */
export function isInNamespace(pid: number, namespace: string): boolean {
  const [own, wanted] = [`/proc/${pid}/ns/net`, `${NAMESPACES}/${namespace}`].map((path) => {
    try {
      return statSync(path).ino;
    } catch {
      return undefined;
    }
  });
  return own !== undefined && own === wanted;
}

export async function removeNamespace(namespace: string): Promise<void> {
  if (!namespaceExists(namespace)) return;
  await runUnchecked(["ip", "netns", "del", namespace]);
  rmSync(`${NAMESPACES}/${namespace}`, { force: true });
}
